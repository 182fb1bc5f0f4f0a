import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import { membersWithoutReads, type RunSpec, readBackPods } from "../../schema/run/spec.ts";
import { memberRecoveryMs, readBackLimitMs } from "../../schema/run/time-limits.ts";
import { seededRandom } from "../../workloads/core/random.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import { ForeignValues } from "./foreign-values.ts";
import { checkDurability, createKeyReader } from "./read-back.ts";
import { WriteLog } from "./write-log.ts";

/** The read-back time limit if the run is stopped early. A worker whose pod is being deleted has only 30 s in total. */
const stoppedLimitMs = 5_000;

/** Returns true if a planned fault, or the recovery from it, may cover a time since the start of the load. */
function mayBeDuringFault({ faults, phases }: RunSpec, elapsedMs: number): boolean {
  const measuredMs = elapsedMs - phases.warmupMs;
  return faults.some((fault) => {
    const forMs = "forMs" in fault ? (fault.forMs ?? 0) : 0;
    return (
      (fault.when !== undefined || measuredMs >= fault.atMs) && measuredMs <= fault.atMs + forMs + memberRecoveryMs
    );
  });
}

/** Logs the writes of one worker and reads them back. Returns undefined if the connector cannot read keys back. */
export function record({ spec, index, connector, startUs = 0, stop, hung }: DriverWorker): BuiltInRecorder | undefined {
  const reader = createKeyReader(connector, readBackPods(spec));
  if (reader === undefined) return undefined;
  const writes = new WriteLog();
  const foreignValues = new ForeignValues();
  let durability: WorkerResult["durability"] = null;
  return {
    completed: (operation) => {
      writes.completed(operation, mayBeDuringFault(spec, (operation.completedUs - startUs) / 1000));
      foreignValues.completed(operation);
    },
    afterLoad: async (extraMs = 0) => {
      if (hung() > 0) {
        // A hung operation may have written a value that the log does not contain.
        log("error", "operations never settled, so lost writes cannot be detected", { operations: hung() });
        return;
      }
      const startMs = performance.now();
      const limitMs = stop.aborted ? stoppedLimitMs : readBackLimitMs + extraMs;
      const { result, reasons } = await checkDurability(writes, reader, {
        run: spec.run,
        unconfirmed: membersWithoutReads(spec),
        earlierWrites: connector.earlierWrites,
        random: seededRandom(spec.seed, index),
        timePassed: () => (performance.now() - startMs) / limitMs,
        pause: () => sleep(100),
      });
      if (result.keysUnread > 0) log("warn", "keys could not be read back", { keys: result.keysUnread, reasons });
      durability = result;
    },
    finish: () => ({
      result: { durability, readsBack: true },
      ...(foreignValues.found.reads > 0 && { observations: foreignValues.found }),
    }),
  };
}
