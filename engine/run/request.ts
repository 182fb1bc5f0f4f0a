import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { namespaceOf } from "../../components/names.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import type { ClusterRetryOptions } from "../network/cluster/retry.ts";
import type { RunPlace } from "../network/cluster/run-objects.ts";
import type { LeasedStack, NetworkLease } from "../network/lease.ts";
import type { DriftPolicy, Session } from "../session.ts";
import { resultsName } from "../studies/slots/slot-names.ts";
import type { RunJournal } from "./journal/journal.ts";
import type { PreparedTarget } from "./prepare/target.ts";

/** A stack that is ready for `pulumi up`. */
export interface ReadyStack {
  readonly network: NetworkLease;
  readonly stack: LeasedStack;
  readonly target: PreparedTarget;
}

/** Inputs of one run. */
export interface RunRequest extends RunContext {
  readonly stack: LeasedStack;
  readonly target: PreparedTarget;
  /** The run's journal, if the caller has already opened it. */
  readonly journal?: RunJournal;
  readonly drift?: DriftPolicy | undefined;
}

/** The inputs of the stages after the deployment. */
export interface RunContext extends Session {
  readonly target: Pick<PreparedTarget, "connection">;
  readonly loaded: LoadedExperiment;
  readonly run: string;
  /** Results folder. */
  readonly results: string;
  /** The names of images that are secret inputs of a Pulumi program. */
  readonly secretImages?: readonly string[];
  /** Returns true if the network is certain to be destroyed after a run with this result, so that diagnostics may harm it. */
  readonly isDestroyedAfter?: (summary: Summary) => boolean;
  /** Returns the highest number of other networks that the command has had during the run. */
  readonly networksBeside?: () => number;
  /** Called when the drivers have joined. */
  readonly onLoadStarted?: () => void;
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
export const retryOptions = ({ signals, reporter }: RunContext): ClusterRetryOptions => ({
  signal: signals.command,
  warn: reporter.warn,
});

/** Prints how to recover the results after the command has failed. */
export function warnWhereResultsAre({ results, loaded, run, reporter }: RunContext): void {
  const id = `${resultsName(loaded)}/${run}`;
  const folder = relative(process.cwd(), results);
  const argument = folder === "results" ? id : `${id} --results ${folder}`;
  reporter.warn(
    existsSync(join(results, id))
      ? `the results of run ${run} are in ${join(folder, id)}; \`orrery report ${argument}\` judges them`
      : `the results of run ${run} are still in the cluster; \`orrery collect ${argument}\` fetches and judges them`,
  );
}

export const placeOf = ({ target, loaded }: Pick<RunContext, "target" | "loaded">): RunPlace => ({
  config: kubeConfigOf(target.connection),
  namespace: namespaceOf(loaded.experiment.name),
});
