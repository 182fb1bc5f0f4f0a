import type { V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { driverError } from "../../../../../engine/run/load/driver-error.ts";

const pod = (name: string, exitCode: number): V1Pod => ({
  metadata: { name },
  status: {
    containerStatuses: [
      { name: "driver", image: "", imageID: "", ready: false, restartCount: 0, state: { terminated: { exitCode } } },
    ],
  },
});
const errorOf = (pods: readonly V1Pod[], log: string) =>
  driverError(
    { listNamespacedPod: async () => ({ items: [...pods] }), readNamespacedPodLog: async () => log },
    "orrery-x",
    "1",
  );

test("returns the logged error of a failed driver pod, or undefined if no pod failed with a logged error", async () => {
  const line = { level: "error", message: "the worker failed", error: "no operation totl" };
  const log = `{"level":"info","message":"joined"}\n${JSON.stringify(line)}\n`;
  expect(await errorOf([pod("run-1-0", 0), pod("run-1-1", 4)], log)).toBe(`run-1-1: ${line.message}: ${line.error}`);
  expect(await errorOf([pod("run-1-0", 0)], log)).toBeUndefined();
  expect(await errorOf([pod("run-1-0", 137)], "")).toBeUndefined();
  const heap = "FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory\n 1: 0xe1 node\n";
  expect(await errorOf([pod("run-1-0", 139)], heap)).toMatch(/^run-1-0 ran out of memory/);
});
