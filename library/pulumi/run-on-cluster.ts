/** The step of a `Run`: it verifies the deployed network, sends the load, and judges the results. */

import { AppsV1Api, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import { labelSelectorOf } from "../../components/kubernetes/labels.ts";
import { workloadObjects } from "../../components/workload/workload-run.ts";
import type { RunPlace } from "../../engine/network/cluster/run-objects.ts";
import { removeRunObjects } from "../../engine/network/cluster/run-objects.ts";
import { findDrift } from "../../engine/network/drift/find-drift.ts";
import { objectText } from "../../engine/network/drift/live-objects.ts";
import { restartStalePods, restoreObjects, undoUpgrades } from "../../engine/network/drift/restore.ts";
import { waitForRollouts } from "../../engine/network/drift/rollouts.ts";
import type { RunHost } from "../../engine/run/deploy/run-deployment.ts";
import { executeOnHost } from "../../engine/run/execute.ts";
import { describedRuns } from "../../engine/run/journal/description.ts";
import { openJournal } from "../../engine/run/journal/journal.ts";
import type { ChosenTarget } from "../../engine/run/prepare/target.ts";
import { newRunId, placeOf } from "../../engine/run/request.ts";
import { findAddedFields } from "../../engine/run/tested/replaced-content.ts";
import { testedImagesOf } from "../../engine/run/tested/tested-images.ts";
import { requireDeclaredContent } from "../../engine/run/tested/verify.ts";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { formatNameList, RunFailure } from "../../schema/errors.ts";
import { isOfNetwork, networkSelector } from "../../schema/network/member-pods.ts";
import type { Tested } from "../../schema/results/environment.ts";
import { apiErrorText, coreApi } from "../../targets/kube-client.ts";
import type { ComponentRun } from "./on-cluster.ts";
import { allowedDifferences, appliedResourcesOf, contextOf, verdictOf } from "./on-cluster.ts";
import type { Judgement } from "./stored-verdict.ts";

interface VerifiedRun extends ComponentRun {
  readonly tested: Tested | undefined;
  readonly chosen: ChosenTarget;
}

/** @throws RunFailure or EnvironmentError if the cluster does not run the declared content. No load is sent in that case. */
export async function verifyAndRun(inputs: VerifiedRun): Promise<Judgement> {
  const { network, drift, tested } = inputs;
  const request = await contextOf(inputs, newRunId(new Date()));
  const { results, loaded, run, reporter } = request;
  const place = placeOf(request);
  const data = await originOfData(inputs, place);
  const applied = await appliedResourcesOf(network, place.namespace);
  const declared = (await network.tracker?.declared()) ?? [];
  const host: RunHost = {
    rootSecret: async () => String(await knownValue(network.rootSecret)),
    drift: () => allowedDifferences(network, request, drift === "allow"),
    async prepare() {
      await removeRunObjects(place);
      await undoUpgrades(place, applied, request);
      await restartStalePods(place, request);
      // Pods may never start without an object that Pulumi has failed to create, which the verification then reports.
      const created = new Set(applied.map(objectText));
      if (drift === "restore" && declared.every((object) => created.has(objectText(object)))) {
        await restoreObjects(place, await findDrift(place.config, applied), request);
        await waitForRollouts(place, request);
      }
      await requireDeclaredContent(place, declared, applied);
      const objects = await knownValue(workloadObjects(network.workloadOf(loaded.experiment, run)));
      return { objects: objects ?? [], followsSuccess: false };
    },
  };
  const journal = await openJournal(results, loaded, run, reporter);
  const outcome = await executeOnHost(host, { ...request, journal, drift, verified: { tested, data } });
  const { conclusion, ...verdict } = verdictOf(outcome);
  const running = outcome.summary.environment?.images ?? [];
  const images = await testedImagesOf(loaded.experiment, inputs.chosen, running, network.target.images);
  return {
    ...verdict,
    conclusion: [conclusion, ...conditionsOf(data, findAddedFields(declared, applied))].join(" "),
    images,
    hasSecrets: network.inputs.secretImages.length > 0,
  };
}

/** Returns the sentences about what has influenced a run besides its experiment. */
function conditionsOf(data: "new" | "kept", addedFields: readonly string[]): string[] {
  return [
    ...(data === "kept" ? ["The network had data from before this run."] : []),
    ...(addedFields.length > 0 ? [`Resource options changed ${formatNameList(addedFields)}.`] : []),
  ];
}

/** @throws RunFailure if the run needs a new network, and this one is not */
async function originOfData({ network, tested }: VerifiedRun, place: RunPlace): Promise<"new" | "kept"> {
  const usesHostFolders = network.children.some(({ type }) => type.endsWith(":PersistentVolume"));
  const isNew = network.tracker?.hasCreated(place.namespace) && (await describedRuns(place)).length === 0;
  if (isNew && !usesHostFolders) return "new";
  if (!tested?.fresh) return "kept";
  throw new RunFailure(
    usesHostFolders
      ? "`fresh` cannot empty volumes that are folders on the nodes. Use volumes of a StorageClass."
      : "the run needs a new network, but this update has not created one. Run `pulumi up` without --target and --exclude. " +
          "If only a transformation has changed, or the Run is declared in `apply` or in another language, also change the Network's `discardData`. " +
          "A network with `retainOnDelete` cannot be replaced.",
  );
}

/** Frees the capacity and the volumes of a network's members. The verdict does not depend on it, so a failure is a warning. */
export async function removeMembers(inputs: ComponentRun): Promise<void> {
  const { config, namespace } = placeOf(await contextOf(inputs, ""));
  const apps = config.makeApiClient(AppsV1Api);
  const asMergePatch = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
  const stop = (name = "") => ({ namespace, name, body: { spec: { replicas: 0 } } });
  try {
    const sets = (await apps.listNamespacedStatefulSet({ namespace })).items.filter(isOfNetwork);
    for (const { metadata } of sets) await apps.patchNamespacedStatefulSet(stop(metadata?.name), asMergePatch);
    for (const { metadata } of (await apps.listNamespacedDeployment({ namespace })).items.filter(isOfNetwork))
      await apps.patchNamespacedDeployment(stop(metadata?.name), asMergePatch);
    // A claim that a StatefulSet has created has only the labels of its selector.
    const ofSets = sets.flatMap(({ spec }) =>
      spec?.selector.matchLabels === undefined ? [] : [labelSelectorOf(spec.selector.matchLabels)],
    );
    for (const labelSelector of [networkSelector, ...ofSets])
      await coreApi(config).deleteCollectionNamespacedPersistentVolumeClaim({ namespace, labelSelector });
  } catch (error) {
    await pulumi.log.warn(`the members in ${namespace} were not removed: ${apiErrorText(error)}`, inputs.resource);
  }
}
