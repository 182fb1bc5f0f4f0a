/** Finds an uncollected run by its name, and finishes it. */

import { existsSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { uncollectedRuns, uncollectedSuffix } from "../../analysis/results/run-folders.ts";
import { namespaceOf } from "../../components/names.ts";
import { fileInputError } from "../../schema/errors.ts";
import { parseExperiment } from "../../schema/load.ts";
import { kubeConfigOf, withClusterErrors } from "../../targets/kube-client.ts";
import { acquireNetwork } from "../network/lease.ts";
import { withStackLocks } from "../network/locks.ts";
import { stackName, withStoredOptions } from "../network/pulumi/find-stack.ts";
import { storedSettings } from "../network/pulumi/stack-file.ts";
import type { RunOptions, Session, TargetOptions } from "../session.ts";
import { inSlot } from "../studies/slots/slot-names.ts";
import { finishRun, resumeRun } from "./finish.ts";
import { describedRuns, readDescription } from "./journal/description.ts";
import { markedExperiment, markerPath, unmarkUncollected } from "./journal/uncollected.ts";
import type { RunOutcome } from "./judge/judge.ts";
import { planFor } from "./plan/plan.ts";
import { chooseTarget, startClusterAndBuildImages } from "./prepare/target.ts";
import type { RunContext } from "./request.ts";

/**
 * @param argument `<experiment>/<run-id>`, or `<experiment>` for its newest uncollected run
 * @throws InputError if neither this machine nor the cluster knows such a run
 */
export async function collectRun(argument: string, given: RunOptions, session: Session): Promise<RunOutcome> {
  const path = argument.replace(/\/$/, "");
  const results =
    path.endsWith(uncollectedSuffix) && existsSync(path) ? resolve(path, "../..") : resolve(given.results);
  const [name = "", id] = path.replace(uncollectedSuffix, "").split("/").slice(-2);
  const isWanted = (run: string) => (id ?? run) === run && !existsSync(join(results, name, run));
  const marked = await uncollectedRuns(results, name);
  const own = marked.findLast(isWanted);
  const loaded = own === undefined ? undefined : await markedExperiment(results, name, own);
  const options = await withStoredOptions(name, given);
  if (own !== undefined && loaded !== undefined)
    return await collectOwnRun({ ...session, loaded, run: own, results }, options);

  const { module, settings } = await chooseTarget(options);
  const connection = await module.find(settings);
  const place = connection && { config: kubeConfigOf(connection), namespace: namespaceOf(name) };
  const described = place === undefined ? [] : await withClusterErrors(place.config, () => describedRuns(place));
  const run = own ?? described.findLast(isWanted);
  if (run === undefined) {
    const others = [...new Set([...marked, ...described])].join(", ");
    const fix = `\`orrery results\` lists the collected runs.${others && ` There are ${others}.`}`;
    throw fileInputError(argument, `there is no such uncollected run in ${results} or in the cluster.`, fix);
  }
  const description = place && (await readDescription(place, run));
  if (connection === undefined || description?.source === undefined) {
    const marker = relative(process.cwd(), markerPath(results, name, run));
    const fix = `Restore the experiment file as it was when the run started: cp <file> ${marker}`;
    throw fileInputError(marker, "the experiment of this run is missing.", fix);
  }
  const recorded = inSlot(parseExperiment(description.source, argument, { recorded: true }), description.slot);
  const request = { ...session, target: { connection }, loaded: recorded, run, results };
  return (await finishRun(request, description)) ?? (await forget(request));
}

/** The cluster of a run from this machine is started if it has stopped. */
async function collectOwnRun(request: Omit<RunContext, "target">, options: TargetOptions): Promise<RunOutcome> {
  const { loaded, run } = request;
  const chosen = await chooseTarget(options);
  const target = await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), request);
  const outcome = await resumeRun({ ...request, target });
  const name = stackName(loaded.experiment.name, options);
  const settings = await storedSettings(name);
  if (outcome === undefined && settings.target === undefined) {
    const fix = "Specify where it was deployed with --target or --context.";
    throw fileInputError(loaded.experiment.name, `there is no stack ${name}.`, fix);
  }
  // Earlier versions left the run in the setting that makes `pulumi up` repeat it.
  if (settings.run === run)
    await withStackLocks(async (locks) =>
      (await acquireNetwork(name, locks, request)).stack.configure({ run: undefined }),
    );
  return outcome ?? (await forget(request));
}

async function forget({ results, loaded, run }: Omit<RunContext, "target">): Promise<never> {
  await unmarkUncollected(results, loaded, run);
  const rule = "the conductor has no record of this run: it never started, or later runs replaced it.";
  throw fileInputError(`${loaded.experiment.name}/${run}`, rule, "Run it again.");
}
