import type { RegisteredChecker } from "../../schema/checkers/definition.ts";
import { registeredBuiltInCheckers } from "../../schema/checkers/registry.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { ResultTable } from "../../schema/systems/system.ts";

/** The optional hooks of a built-in checker that stores its observations in separate files instead of worker.json. */
export interface ObservationStorage<Observations = unknown> extends RegisteredChecker {
  /** The tables that recorders deliver as `workers/<i>/<name>.parquet`, for `orrery sql`. */
  readonly tables?: Readonly<Record<string, ResultTable>>;
  /** Reads the observations of one worker from its files. */
  read?(files: WorkerFiles): Promise<Observations>;
}

/** The results of one worker in a run folder. */
export interface WorkerFiles {
  readonly spec: RunSpec;
  readonly result: WorkerResult;
  /** Reads a file of the worker. If the file is missing or changed, or `read` throws, the results count as damaged. */
  read<Content>(name: string, read: (path: string) => Promise<Content>): Promise<Content>;
}

/** Returns the storage hooks of all built-in checkers. */
export const observationStorages = (): readonly ObservationStorage[] => registeredBuiltInCheckers();
