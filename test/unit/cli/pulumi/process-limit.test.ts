import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { createLimiter, engineLimit } from "../../../../cli/pulumi/process-limit.ts";

test.each([
  [2, 20, 3],
  [16, 8, 5],
  [64, 256, 12],
  [4, 0.5, 1],
])("%d cores and %d GiB allow %d engines", (cores, gibibytes, engines) => {
  expect(engineLimit(cores, gibibytes * 2 ** 30)).toBe(engines);
});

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
