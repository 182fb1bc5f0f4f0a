import type { Awaitable, RegisteredChecker } from "../../schema/checkers/definition.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { Progress, RunStatus } from "../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { SampleCheck } from "../../schema/saved/api.ts";
import type { Clock } from "./clock.ts";
import type { ConnectorModule, OperationContext } from "./connector.ts";
import type { LedgerConnector } from "./ledger-reader.ts";
import type { Completed } from "./load.ts";

/** The part of a checker that runs in the drivers. */
export interface RecordingChecker extends RegisteredChecker {
  /** Waits for a condition without which the run could not be judged. An exception ends the run without a verdict. */
  beforeJoin?(worker: JoiningWorker): Promise<void>;
  /** Checks, in the conductor, that the members still have the sample in `spec.saved` after `orrery save`. */
  afterSave?(worker: JoiningWorker & Pick<DriverWorker, "connector">): Promise<SampleCheck>;
  /** Starts recording in one worker, before the load. Returns undefined if the run has nothing to record. */
  record?(worker: DriverWorker): Awaitable<BuiltInRecorder | undefined>;
}

/** The worker in which a recorder runs. */
export interface Worker {
  readonly spec: RunSpec;
  readonly index: number;
  /** Aborts when the run is stopped early. */
  readonly stop: AbortSignal;
}

/** Collects the observations of one worker. */
export interface Recorder<Observations = unknown> {
  /** Receives every operation that has ended, also in the recovery phase. It runs on the path of the load, so it must be fast. */
  completed?(operation: Completed, isMeasured: boolean): void;
  /** Waits for the network or queries it, after the cool-down. */
  afterLoad?(): Promise<void>;
  finish(): Awaitable<Recording<Observations>>;
}

/** The data that a worker delivers for one checker. */
export interface Recording<Observations = unknown> {
  /** Any value that JSON can represent. */
  readonly observations: Observations;
}

/** A worker with the parts of the driver that built-in recorders use. */
export interface DriverWorker extends Worker {
  /** The queries of the system that are independent of the load. */
  readonly system: Pick<ConnectorModule, "blocks" | "role">;
  readonly connector: LedgerConnector;
  /** The conductor's clock. */
  readonly clock: Clock;
  /** The start of the load on that clock. Until then, the driver must be idle, because it measures the noise of the machine. */
  readonly startUs?: number;
  /** Aborts when the worker ends for any reason. */
  readonly over: AbortSignal;
  /** Returns the number of operations that never settled. */
  hung(): number;
  /** Fetches the state of the faults and of the pods from the conductor. */
  status(): Promise<Pick<RunStatus, "faults" | "unreadyPods"> & Partial<Pick<RunStatus, "workers">>>;
}

/** A worker before the start barrier. Its clock is still that of its node. */
export type JoiningWorker = Pick<DriverWorker, "spec" | "system" | "clock" | "stop">;

/** A moment after the measure phase. Times are in Unix milliseconds. */
export interface RecoveryMoment {
  readonly nowMs: number;
  /** Every operation that was due before this time has ended. Of the later ones, only the fast ones have. */
  readonly settledMs: number;
  readonly faults: RunStatus["faults"];
  readonly unreadyPods: NonNullable<RunStatus["unreadyPods"]>;
}

/** An operation of the recovery phase. */
export interface RecoveryOperation extends Completed {
  /** True if the driver chose its pod or its account, so that it says nothing about the operation as a whole. */
  readonly isTargeted?: boolean;
  /** True for an operation of the recovery phase. */
  readonly isRecovery?: boolean;
}

/** A pod or an account that an operation should be tried at. */
export interface Target {
  readonly operation: string;
  readonly context: Pick<OperationContext, "endpoint" | "account">;
}

/** Something that has not been shown to work again. */
export interface PendingSubject {
  /** Completes "waiting for". */
  readonly name: string;
  readonly untilMs: number;
  readonly target?: Target | undefined;
}

export interface RecoveryState {
  readonly pending: readonly PendingSubject[];
  readonly isViolated?: boolean;
  /** True if the network is damaged so that its recovery has no meaning, as after a fork. */
  readonly isOver?: boolean;
  /** True while a fault lasts or a pod is not ready. */
  readonly isStartup?: boolean;
}

export interface BuiltInRecorder extends Omit<Recorder, "completed" | "afterLoad" | "finish"> {
  completed?(operation: RecoveryOperation, isMeasured: boolean): void;
  /** Returns what the recovery phase must still wait for. It is called at least once, before `afterLoad`. */
  checkRecovery?(moment: RecoveryMoment): Awaitable<RecoveryState>;
  /** @param extraMs The unused part of the cool-down, which extends the recorder's own limit for waiting */
  afterLoad?(extraMs?: number): Promise<void>;
  /** Returns fields for the worker's progress report, about once a second. */
  progress?(): Partial<Progress>;
  finish(): Awaitable<BuiltInRecording>;
}

export interface BuiltInRecording extends Partial<Recording> {
  /** Fields of worker.json. */
  readonly result?: Partial<WorkerResult>;
  /** Writers of further files, by file name. */
  readonly files?: Readonly<Record<string, (path: string) => Promise<void>>>;
}
