import type { PodObject } from "../../workloads/conductor/pod.ts";
import { awaitStartTime } from "../../workloads/setup/start-time.ts";

/** @param started The Unix time at which each container started, or undefined if it is not running. */
export const pod = (name: string, started: Record<string, number | undefined>): PodObject => ({
  metadata: { name, uid: name },
  spec: { containers: [] },
  status: {
    containerStatuses: Object.entries(started).map(([container, time]) => ({
      name: container,
      state: time === undefined ? { waiting: {} } : { running: { startedAt: new Date(1_000 * time).toISOString() } },
    })),
  },
});
const settings = { namespace: "n", startsInSeconds: 30, sets: { member: 1, "member-boot": 1 } };

/** Waits for the start time, and checks that `member-0` and `member-boot-0` started in time. */
export const check = (pods: PodObject[], time = 1_000) =>
  awaitStartTime({ pods: async () => ({ pods, version: "" }) }, settings, time);
export const punctual = pod("member-0", { member: 990 });
