/** The work that the components do on the cluster during an update. It loads the engine, so previews do not import it. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { conclusion } from "../../analysis/report/conclusion.ts";
import { upgradesMembers } from "../../components/workload/run-spec.ts";
import { workloadRunType } from "../../components/workload/workload-run.ts";
import { storeNetworkDescription } from "../../engine/network/cluster/network-description.ts";
import { describeDrift, findDrift, requireAllowedDrift } from "../../engine/network/drift/find-drift.ts";
import type { AppliedResource } from "../../engine/network/drift/live-objects.ts";
import { hasUpgradedMembers } from "../../engine/network/pulumi/namespaces.ts";
import { Redactor } from "../../engine/redaction/redactor.ts";
import { withStartupWatch } from "../../engine/run/deploy/deploy.ts";
import { finishRun } from "../../engine/run/finish.ts";
import { describeRun, readDescription, storeDescription } from "../../engine/run/journal/description.ts";
import { projectCommit } from "../../engine/run/journal/project-commit.ts";
import type { RunOutcome } from "../../engine/run/judge/judge.ts";
import { judgeRun } from "../../engine/run/judge/judge.ts";
import type { RunContext } from "../../engine/run/request.ts";
import { placeOf } from "../../engine/run/request.ts";
import { programsFingerprint } from "../../engine/run/tested/record.ts";
import { findReplacedContent } from "../../engine/run/tested/replaced-content.ts";
import { findOverwritten } from "../../engine/run/tested/verify.ts";
import type { DriftPolicy } from "../../engine/session.ts";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { resourcesInState } from "../../pulumi-internals/stack-state.ts";
import { inputsField } from "../../pulumi-internals/state-fields.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import { RunFailure } from "../../schema/errors.ts";
import { imagesNamedIn } from "../../schema/images/image-references.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import type { Tested } from "../../schema/results/environment.ts";
import type { DeclaredNetwork } from "../../stacks/component/declare-network.ts";
import { stateOfNetwork } from "../../stacks/component/network-state.ts";
import { clusterOf } from "../../stacks/component/provider-access.ts";
import { apiErrorText } from "../../targets/kube-client.ts";
import type { ReadyCluster } from "../../targets/module.ts";
import { sessionFor } from "./session.ts";
import type { VerdictOptions } from "./verdict.ts";
import { reusedRunId } from "./verdict.ts";

export interface ComponentRun extends VerdictOptions {
  readonly resource: pulumi.Resource;
  readonly network: DeclaredNetwork;
  readonly loaded: LoadedExperiment;
  readonly facts?: Partial<ReadyCluster>;
  readonly drift?: DriftPolicy | undefined;
}

/** Resolves once Pulumi has deployed all resources of a network. */
const whenDeployed = ({ children }: DeclaredNetwork) => knownValue(children.map(({ resource }) => resource.urn));

/** Reports pods that cannot start while Pulumi waits for them, and replaces those that are stuck with earlier settings. */
export async function superviseDeployment({ resource, network, loaded }: ComponentRun): Promise<void> {
  const connection = await clusterOf(network.target);
  if (connection === undefined) return;
  // The pods of a network that is being replaced may well be failing.
  if (network.isRenewed) await knownValue(network.namespace);
  const watched = { ...sessionFor(resource), connection, loaded, secretImages: network.inputs.secretImages };
  await withStartupWatch(watched, watched.signals.command, async (signals, images) => {
    for (const image of [
      ...network.plan.images.map(network.target.images),
      ...imagesNamedIn(versionsOf(loaded.experiment)),
    ])
      images.add(image);
    await Promise.race([whenDeployed(network), once(signals.children, "abort")]);
    signals.children.throwIfAborted();
  });
}

/** The deployment does not depend on this, so a failure causes only a warning. */
export async function describeForSaving({ resource, network, loaded }: ComponentRun): Promise<void> {
  await whenDeployed(network);
  try {
    const connection = await clusterOf(network.target);
    const known = await knownValue({ rootSecret: network.rootSecret, members: network.members });
    if (connection && known)
      await storeNetworkDescription(placeOf({ target: { connection }, loaded }), { source: loaded.source, ...known });
  } catch (error) {
    await pulumi.log.warn(`\`orrery save\` will not find this network: ${apiErrorText(error)}`, resource);
  }
}

/** Judges a run whose Job Pulumi creates. Its description comes first, so that `orrery collect` works after an interruption. */
export async function judgeDeclaredRun(inputs: ComponentRun, run: string, tested: Tested | undefined) {
  const { network, requirePass = false } = inputs;
  const request = await contextOf(inputs, run);
  const { results, loaded, target, reporter } = request;
  const place = placeOf(request);
  await knownValue(network.namespace);
  const stored = await readDescription(place, run);
  const folder = join(results, loaded.experiment.name, run);
  if (stored === undefined ? existsSync(folder) : (stored.source ?? loaded.source) !== loaded.source)
    throw reusedRunId();
  const testedBefore = stored?.environment.tested;
  if (tested && testedBefore && programsFingerprint(tested) !== programsFingerprint(testedBefore)) throw reusedRunId();
  const description = stored ?? describeRun(loaded, target, { tested, commit: await projectCommit(request, reporter) });
  if (stored === undefined) await storeDescription(place, run, description);
  await whenDeployed(network);
  const drift = await allowedDifferences(network, request, !requirePass);
  const environment = { ...description.environment, ...(drift.length > 0 && { drift }) };
  const outcome = existsSync(folder)
    ? await judgeRun(folder)
    : await finishRun(request, { ...description, environment });
  if (outcome === undefined) throw new RunFailure(`the conductor has no results of run ${run}. Choose a new ID.`);
  return verdictOf(outcome);
}

export async function contextOf({ resource, network, loaded, facts, results = "results" }: ComponentRun, run: string) {
  const connection = await clusterOf(network.target);
  if (connection === undefined) throw new RunFailure("a run needs a provider that deploys to a cluster");
  await mkdir(results, { recursive: true });
  const { secretImages } = network.inputs;
  return {
    ...sessionFor(resource),
    target: { versions: {}, networkPolicyEnforced: false, ...facts, connection },
    loaded: { ...loaded, source: new Redactor(secretImages).text(loaded.source) },
    results: resolve(results),
    run,
    secretImages,
  };
}

/** Returns the objects of a network as Pulumi has applied them. The plugin keeps an object's inputs among its outputs. */
export async function appliedResourcesOf(
  { name, tracker }: DeclaredNetwork,
  namespace: string,
): Promise<AppliedResource[]> {
  if (tracker !== undefined) return tracker.applied();
  return stateOfNetwork(await resourcesInState(), name, namespace).map(({ type, outputs }) => ({
    type,
    outputs: Object(outputs),
    inputs: Object(Object(outputs)[inputsField]),
  }));
}

export async function allowedDifferences(
  network: DeclaredNetwork,
  request: RunContext,
  isAllowed: boolean,
): Promise<string[]> {
  const place = placeOf(request);
  const applied = await appliedResourcesOf(network, place.namespace);
  const declared = (await network.tracker?.declared()) ?? [];
  const drift = [
    ...(await findDrift(place.config, applied)),
    ...(await findOverwritten(place, declared)),
    ...findReplacedContent(declared, applied),
  ];
  // The cluster keeps these texts for `orrery collect`, which does not know the secret inputs.
  const differences = new Redactor(network.inputs.secretImages).record([...new Set(describeDrift(drift))]);
  // The Job of a declared run has ended by now, so its own upgrade is expected.
  const isOwnUpgrade =
    network.children.some(({ type }) => type === workloadRunType) && upgradesMembers(request.loaded.experiment);
  if (!isOwnUpgrade && (await hasUpgradedMembers(request.target.connection, place.namespace)))
    differences.push("an earlier run has upgraded the members, which `pulumi up --refresh` undoes");
  const fix =
    'In a Run, `drift: "restore"` undoes changes by hand, and `drift: "allow"` states the differences in the verdict. ' +
    "`ignoreChanges` and transformations must not replace the members' files, commands or variables.";
  requireAllowedDrift(request.loaded.experiment.name, differences, isAllowed ? "allow" : undefined, fix);
  return differences;
}

export const verdictOf = ({ summary, reports }: RunOutcome) => ({
  verdict: summary.verdict,
  conclusion: conclusion(summary),
  metrics: JSON.stringify(summary.metrics),
  report: reports.html,
});
