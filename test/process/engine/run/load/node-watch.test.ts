import { describe, expect, test } from "vitest";
import { createNodeWatchFixture } from "../../../../support/node-watch.ts";

describe("NodeWatch", () => {
  test("if a node's heartbeat is overdue when the run ends, waits to see whether the node has failed", async () => {
    const { state, watch, advance, record } = createNodeWatchFixture();
    record();
    state.frozenAtMs.set("busy", 0);
    await advance(16);
    const settled = watch.settle(new AbortController().signal);
    expect(watch.incidents).toEqual([]);
    state.nowMs += 10_000;
    await settled;
    expect(watch.incidents).toHaveLength(1);
  });
});
