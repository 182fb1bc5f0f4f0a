/** What every call of the engine receives from its caller. */

import type { Changes } from "../schema/load.ts";
import type { Reporter } from "./events.ts";

export interface InterruptSignals {
  /** Stops the call. */
  readonly command: AbortSignal;
  /** Stops its child processes. It is not aborted if a terminal has already sent them SIGINT. */
  readonly children: AbortSignal;
}

export interface Session {
  readonly reporter: Reporter;
  readonly signals: InterruptSignals;
}

/** Returns a session's progress reporter and abort signal, as options for long-running tasks. */
export const workOptions = ({ reporter, signals }: Session) => ({
  progress: reporter.progress,
  signal: signals.command,
});

/** Selects a cluster and the settings of a deployment. The names are those of the command-line options. */
export interface TargetOptions {
  readonly target?: string;
  readonly context?: string;
  readonly image?: Readonly<Record<string, string>>;
  readonly targetOption?: Readonly<Record<string, string>>;
  readonly set?: Changes;
}

/** What to do with changes that were made by hand in the cluster. By default, a run is refused. */
export type DriftPolicy = "restore" | "allow";

export interface RunOptions extends TargetOptions {
  readonly drift?: DriftPolicy | undefined;
  /** The results folder. */
  readonly results: string;
}

/** The number of networks that may run at once. */
export type Parallelism = number | "auto";

export interface ParallelOptions {
  readonly parallel?: Parallelism;
}

/** Returns the session of a program, whose child processes get no interrupt from a terminal. */
export const sessionOf = (reporter: Reporter, signal: AbortSignal = new AbortController().signal): Session => ({
  reporter,
  signals: { command: signal, children: signal },
});
