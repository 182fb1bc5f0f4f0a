import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { registeredBuiltInCheckers } from "../../schema/checkers/registry.ts";
import type { Progress } from "../../schema/run/conductor-api.ts";
import { checkerFile, type RunSpec } from "../../schema/run/spec.ts";
import type {
  BuiltInRecorder,
  BuiltInRecording,
  DriverWorker,
  RecordingChecker,
  RecoveryMoment,
  RecoveryOperation,
  RecoveryState,
} from "./recorder.ts";

/**
 * Loads the built-in checkers and the run's custom checkers.
 *
 * @param folder The folder with the code of the custom checkers. A checker without a file there records nothing.
 */
export async function loadCheckers({ checkers = [] }: RunSpec, folder: string): Promise<RecordingChecker[]> {
  const files = checkers.map((name) => join(folder, checkerFile(name))).filter(existsSync);
  const modules = await Promise.all(files.map((file) => import(pathToFileURL(file).href)));
  return [...registeredBuiltInCheckers(), ...modules.map((module) => module.default)];
}

/** Starts the recorder of each checker in one worker, and combines them into one. */
export async function startRecorders(checkers: readonly RecordingChecker[], worker: DriverWorker) {
  const recorders = new Map<string, BuiltInRecorder>();
  for (const checker of checkers) {
    const recorder = await checker.record?.(worker);
    if (recorder !== undefined) recorders.set(checker.name, recorder);
  }
  return {
    completed(operation: RecoveryOperation, isMeasured: boolean): void {
      for (const recorder of recorders.values()) recorder.completed?.(operation, isMeasured);
    },
    progress: (): Partial<Progress> => Object.assign({}, ...[...recorders.values()].map((one) => one.progress?.())),
    async checkRecovery(moment: RecoveryMoment): Promise<RecoveryState> {
      const states = await Promise.all([...recorders.values()].map((recorder) => recorder.checkRecovery?.(moment)));
      return {
        pending: states.flatMap((state) => state?.pending ?? []),
        isViolated: states.some((state) => state?.isViolated),
        isOver: states.some((state) => state?.isOver),
        isStartup: states.some((state) => state?.isStartup),
      };
    },
    async afterLoad(unusedCooldownMs: number): Promise<void> {
      const untilMs = worker.clock.nowUs() / 1000 + unusedCooldownMs;
      for (const recorder of recorders.values())
        await recorder.afterLoad?.(Math.max(0, untilMs - worker.clock.nowUs() / 1000));
    },
    async finish(): Promise<Required<Pick<BuiltInRecording, "result" | "files">>> {
      const result = {};
      const files = {};
      const observations = {};
      for (const [name, recorder] of recorders) {
        const recording = await recorder.finish();
        Object.assign(result, recording.result);
        Object.assign(files, recording.files);
        if (recording.observations !== undefined)
          Object.assign(observations, { [name]: withoutUndefined(recording.observations) });
      }
      return { result: { ...result, ...(Object.keys(observations).length > 0 && { observations }) }, files };
    },
  };
}

/** Removes fields whose value is undefined, which the schema of a worker's result rejects. */
function withoutUndefined(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutUndefined);
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(fields.map(([name, field]) => [name, withoutUndefined(field)]));
}
