import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { LoadedExperiment } from "../../schema/load.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { ClusterRetryOptions } from "../network/cluster/retry.ts";
import type { ExperimentStack } from "../network/pulumi/stack.ts";
import type { Session } from "../session.ts";
import { resultsName } from "../studies/slots/slot-names.ts";
import type { RunJournal } from "./journal/journal.ts";
import type { PreparedTarget } from "./prepare/target.ts";

/** A stack that is ready for `pulumi up`. */
export interface ReadyStack {
  readonly stack: ExperimentStack;
  readonly target: PreparedTarget;
  /** True if the network was deployed before this command. A failed first deployment does not count. */
  readonly wasDeployed: boolean;
}

/** Inputs of one run. */
export interface RunRequest extends Session, Omit<ReadyStack, "wasDeployed"> {
  readonly loaded: LoadedExperiment;
  readonly run: string;
  /** Results folder. */
  readonly results: string;
  /** The run's journal, if the caller has already opened it. */
  readonly journal?: RunJournal;
  /** Returns true if the network is certain to be destroyed after a run with this result, so that diagnostics may harm it. */
  readonly isDestroyedAfter?: (summary: Summary) => boolean;
  /** Returns the highest number of other networks that the command has had during the run. */
  readonly networksBeside?: () => number;
}

/** A run id that sorts by time: `20261121-101500`, UTC. */
export function newRunId(now: Date): string {
  return now.toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-");
}

/** Returns a source of unique run IDs. If several runs start in one second, the later ones get the following seconds. */
export function runIdSequence(taken: readonly string[] = []): (now: Date) => string {
  const used = new Set(taken);
  return (now) => {
    let atMs = now.getTime();
    while (used.has(newRunId(new Date(atMs)))) atMs += 1_000;
    const id = newRunId(new Date(atMs));
    used.add(id);
    return id;
  };
}

/** Returns the retry options for requests after the load, so that one failed request does not lose the results. */
export const retryOptions = ({ signals, reporter }: RunRequest): ClusterRetryOptions => ({
  signal: signals.command,
  warn: reporter.warn,
});

/** Prints how to recover the results after the command has failed. */
export function warnWhereResultsAre({ results, loaded, run, reporter }: RunRequest): void {
  const id = `${resultsName(loaded)}/${run}`;
  const folder = relative(process.cwd(), results);
  const argument = folder === "results" ? id : `${id} --results ${folder}`;
  reporter.warn(
    existsSync(join(results, id))
      ? `the results of run ${run} are in ${join(folder, id)}; \`orrery report ${argument}\` judges them`
      : `the results of run ${run} are still in the cluster; \`orrery collect ${argument}\` fetches and judges them`,
  );
}
