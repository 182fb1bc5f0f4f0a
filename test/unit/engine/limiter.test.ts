import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { createLimiter } from "../../../engine/limiter.ts";

test("queued tasks start in order when others end, even if those fail", async () => {
  const limit = createLimiter(2);
  const events: string[] = [];
  const task = async (name: string) => {
    events.push(`+${name}`);
    await nextTurn();
    events.push(`-${name}`);
    throw new Error(name);
  };
  await Promise.allSettled(["a", "b", "c", "d"].map((name) => limit(() => task(name))));
  expect(events.join(" ")).toBe("+a +b -a +c -b +d -c -d");
  expect(await limit(async () => "free")).toBe("free");
});
