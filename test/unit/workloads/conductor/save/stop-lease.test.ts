import { expect, onTestFinished, test, vi } from "vitest";
import { saveLeaseMs, stoppedImagePrefix } from "../../../../../schema/saved/api.ts";
import { podSchema } from "../../../../../workloads/conductor/pod.ts";
import { startStopLease } from "../../../../../workloads/conductor/save/stop-lease.ts";

test("only stopped members restart, once the lease has expired and the API server responds", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const pods = Object.entries({ stopped: `${stoppedImagePrefix}node`, running: "node" }).map(([name, image]) =>
    podSchema.parse({ metadata: { name, uid: name }, spec: { containers: [{ name: "member", image }] } }),
  );
  const list = vi.fn(async () => ({ pods, version: "1" })).mockRejectedValueOnce(new Error("unavailable"));
  const deleted: string[] = [];
  const renew = startStopLease({ pods: list, delete: async (_, { name }) => deleted.push(name) > 0 }, "orrery-x");
  for (let turn = 0; turn < 5; turn += 1) {
    await vi.advanceTimersByTimeAsync(saveLeaseMs - 1);
    renew();
  }
  expect(deleted).toEqual([]);
  await vi.advanceTimersByTimeAsync(5 * saveLeaseMs);
  expect(deleted).toEqual(["stopped"]);
});
