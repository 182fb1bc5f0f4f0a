/** Runs the experiments of a CI job, each time on a new network. */
import { randomUUID } from "node:crypto";
import { toLoadedRun } from "../analysis/compare/runs.ts";
import { type ExperimentRunner, type JudgedRun, runAndDestroy } from "../ci/job-experiment.ts";
import { stackName } from "../engine/network/pulumi/find-stack.ts";
import type { RunOutcome } from "../engine/run/judge/judge.ts";
import { runIdSequence } from "../engine/run/request.ts";
import { type ClusterSlots, isInvalidForLackOfCpu } from "../engine/studies/slots/cluster-slots.ts";
import { SlotQueue } from "../engine/studies/slots/slot-queue.ts";
import { type Slot, StackRuns } from "../engine/studies/slots/stack-runs.ts";
import { fileInputError } from "../schema/errors.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import type { CommandSession, ResultsOptions } from "./terminal/session.ts";
import { printVerdict } from "./terminal/verdict.ts";

type FinishedRun = RunOutcome & Pick<JudgedRun, "destroyError">;

/** Returns a factory of runners that share the slots. */
export function newNetworkRunners(
  slots: ClusterSlots,
  options: ResultsOptions,
  { console }: CommandSession,
): (loaded: LoadedExperiment) => ExperimentRunner {
  const queue = new SlotQueue<FinishedRun>(slots.pool, (run) => !run.destroyError && isInvalidForLackOfCpu(run));
  const nextId = runIdSequence();
  return (loaded) => ({
    slots: () => slots.expected,
    async run() {
      const outcome = await queue.submit((slot) => {
        slots.progress.begin(slot, loaded.experiment.name);
        return runOnNewNetwork(loaded, nextId(new Date()), options, slots.slot(slot)).finally(() =>
          slots.pool.vacate(slot),
        );
      });
      // Standard output is reserved for the verdict of the job.
      printVerdict(outcome, { ...console, result: console.info });
      const { summary, analysis, destroyError } = outcome;
      return { summary, record: toLoadedRun(analysis).record, destroyError };
    },
  });
}

async function runOnNewNetwork(
  loaded: LoadedExperiment,
  run: string,
  options: ResultsOptions,
  slot: Slot,
): Promise<FinishedRun> {
  const { name } = loaded.experiment;
  const rule = `the network ${name} is already deployed, and a CI job needs a new one.`;
  const fix = `Run \`orrery destroy ${stackName(name, options)}\` if it is no longer needed, or pass --set name=<another>.`;
  const refusal = fileInputError("name", rule, fix);
  const stack = new StackRuns(loaded, { ...options, claim: { id: randomUUID() }, destroy: true, refusal }, slot);
  await stack.discardNetwork(loaded); // The network of an earlier run is still there if it could not be destroyed.
  const request = await stack.prepareRun(loaded, run);
  return await runAndDestroy(
    () => slot.execute({ ...request, isDestroyedAfter: () => true }),
    () => stack.close(!request.signals.command.aborted),
  );
}
