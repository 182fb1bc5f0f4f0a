/** The types of `deploy`, `run` and `check`. */

import type { StudyOutcome } from "../analysis/study/outcome.ts";
import type { ProgressEvent } from "../engine/events.ts";
import type { ParallelOptions, RunOptions } from "../engine/session.ts";
import type { Experiment, WrittenExperiment } from "../schema/experiment.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import type { Summary } from "../schema/results/summary.ts";

/** The path of an experiment file, an object with the same fields, or the result of `defineExperiment` or `readExperiment`. */
export type ExperimentSource = string | WrittenExperiment | Experiment | LoadedExperiment;

export type OrreryEvent = Exclude<ProgressEvent, { readonly type: "verdict" }>;

/** The options have the names and the defaults of the command's. */
export interface DeployOptions extends Partial<RunOptions> {
  /** Stops the deployment and the runs. The network is still destroyed. */
  readonly signal?: AbortSignal;
  /** Receives the progress. The library prints nothing. */
  readonly onEvent?: (event: OrreryEvent) => void;
}

/** Each field replaces that of the experiment, and so does each field of `workload`. */
export interface RunChanges extends Partial<Pick<WrittenExperiment, "faults" | "actions" | "objectives">> {
  readonly workload?: Partial<WrittenExperiment["workload"]>;
}

interface Judged {
  /** The reason for the verdict. */
  readonly conclusion: string;
  /** The path of the HTML report. */
  readonly report: string;
}

export interface RunResult extends Judged {
  readonly verdict: Summary["verdict"];
  readonly summary: Summary;
  readonly folder: string;
}

/** A deployed network that belongs to the calling program. */
export interface Network extends AsyncDisposable {
  readonly namespace: string;
  /** Forwards a local port to a port of a pod, given by name or number, and returns `http://127.0.0.1:<port>`. */
  forward(pod: string, port: string | number): Promise<string>;
  /** Runs the load and the faults. The data stays from one run to the next, and concurrent calls take turns. */
  run(changes?: RunChanges): Promise<RunResult>;
  /** Stops any run, closes the forwarded ports, and destroys the network with its data. */
  destroy(): Promise<void>;
}

export interface CheckOptions extends DeployOptions, ParallelOptions {
  readonly only?: readonly string[];
  readonly skip?: readonly string[];
  readonly scale?: number;
}

export interface CheckResult extends Judged {
  readonly verdict: StudyOutcome;
  readonly scenarios: readonly { readonly name: string; readonly state: string }[];
}
