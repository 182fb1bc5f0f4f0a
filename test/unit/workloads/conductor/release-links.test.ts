import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { canReleaseLinks } from "../../../../workloads/conductor/network/release.ts";

const delay = { kind: "delay", links: [], shape: { ...unshapedLink, delayMs: 3_000 } };
const partition = { kind: "partition", links: [], shape: { ...unshapedLink, cut: true } };
const kill = { kind: "kill" };
const specOf = (faults: readonly object[], profile?: object) =>
  ({ faults, linkAgents: { host: "agents", port: 1, profile } }) as unknown as RunSpec;
const notOver = new AbortController().signal;

test("probing can stop 10 s after the delayed packets of the last link fault have arrived, even if a kill still lasts", async () => {
  let endDelay = (): void => undefined;
  const delaying = new Promise<void>((resolve) => {
    endDelay = resolve;
  });
  const running = [new Promise<void>(() => undefined), delaying, Promise.resolve()];
  const wait = vi.fn(async (_ms: number) => undefined);
  const answer = canReleaseLinks(specOf([kill, delay, partition]), running, notOver, wait);
  await nextTurn();
  expect(wait).not.toHaveBeenCalled();
  endDelay();
  expect(await answer).toBe(true);
  expect(wait.mock.calls).toEqual([[13_000]]);
});

test("probing lasts until the run ends with a network profile, or without a link fault", async () => {
  expect(await canReleaseLinks(specOf([partition], {}), [Promise.resolve()], notOver)).toBe(false);
  expect(await canReleaseLinks(specOf([kill]), [Promise.resolve()], notOver)).toBe(false);
});

test("the end of the run ends the wait, and the run then restores the links itself", async () => {
  const over = new AbortController();
  const answer = canReleaseLinks(specOf([partition]), [Promise.resolve()], over.signal);
  await nextTurn();
  over.abort();
  expect(await answer).toBe(false);
});
