import { honestMembers } from "../../schema/network/validators.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import { ReplicationWatch } from "./watch.ts";

/** Tracks the replication of one worker's writes to every member. */
export function record(
  { spec, index, connector, clock, startUs = 0, stop, over }: DriverWorker,
  { deadlineMs }: { readonly deadlineMs: number },
): BuiltInRecorder {
  const observe = connector.observe?.bind(connector);
  if (observe === undefined) {
    throw new Error(`members of ${spec.system} have no feed; drop observe.replication from the experiment.`);
  }
  const endpoints = honestMembers(spec.endpoints);
  const timeoutMs = spec.timeoutMs;
  const measureFromUs = startUs + spec.phases.warmupMs * 1000;
  const plan = { endpoints, timeoutMs, worker: index, deadlineMs, measureFromUs };
  const watch = new ReplicationWatch(plan, observe, clock, over);
  return {
    completed: (operation, isMeasured) => {
      // The tracked writes must match the event log. The recovery phase has its own log, and counts toward no metric.
      if (!operation.isRecovery) watch.completed(operation, isMeasured);
    },
    afterLoad: () => watch.settled(stop),
    finish: async () => ({
      result: { replication: await watch.stop() },
      files: { "replication.parquet": (path) => watch.write(path) },
    }),
  };
}
