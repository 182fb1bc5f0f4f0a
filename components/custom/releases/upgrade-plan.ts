/** Plans the chart upgrades of a run as steps that the conductor can take without Helm. */
import { isDeepStrictEqual } from "node:util";
import {
  type ChartObject,
  type DeployedKind,
  deployedKinds,
  hasPods,
  hooksOf,
  inInstallOrder,
  isHook,
  objectId,
  withPodAnnotation,
} from "../../../schema/charts/objects.ts";
import type { Release } from "../../../schema/charts/releases.ts";
import { type PlannedChartUpgrade, pack, type UpgradeStep } from "../../../schema/charts/upgrade-steps.ts";
import { changesRelease, upgradedReleases, upgradeKeyOf } from "../../../schema/charts/upgrades.ts";
import type { ExperimentOf } from "../../../schema/experiment.ts";
import { faultOccurrences } from "../../../schema/faults/timing.ts";
import { type Adaptation, adaptObject } from "./adapt-objects.ts";
import { type RenderPlace, renderObjects, runsOnlyAtInstall } from "./stored-release.ts";

/** The annotation that restarts the pods of a release when it changes. */
export const revisionAnnotation = "orrery.dev/revisions";

export interface DeployedReleases {
  /** The objects of each release, before Orrery's additions. */
  readonly objects: ReadonlyMap<string, readonly ChartObject[]>;
  readonly place: RenderPlace;
  readonly adaptation: Adaptation;
}

/** Returns the plans in the form in which the conductor reads them, or undefined if the run has no chart upgrade. */
export function planChartUpgrades(ofRun: ExperimentOf<"custom">, deployed: DeployedReleases): string | undefined {
  const { deploy = [], rendered } = ofRun.network;
  const plans = ofRun.faults
    .flatMap((fault) => faultOccurrences(fault))
    .flatMap((fault, index): PlannedChartUpgrade[] => {
      if (fault.kind !== "chart-upgrade") return [];
      const isChanged = changesRelease(fault.to ?? {});
      const releases = upgradedReleases(deploy, fault.to).map((release) => {
        const digest = rendered?.digests[isChanged ? upgradeKeyOf(release) : release.name];
        return planRelease(release, digest, ofRun, deployed);
      });
      const steps = releases.flatMap((release) => release.steps);
      // The members must use what a release without pods has changed, such as a genesis.
      if (!steps.some(({ action }) => action === "await"))
        steps.push(...restartSteps([...deployed.objects.values()].flat()));
      return [{ index, steps, ...(!isChanged && { regenerated: releases.flatMap(({ regenerated }) => regenerated) }) }];
    });
  return plans.length === 0 ? undefined : pack(plans);
}

function planRelease(
  release: Release,
  digest: string | undefined,
  ofRun: ExperimentOf<"custom">,
  deployed: DeployedReleases,
) {
  const existing = deployed.objects.get(release.name) ?? [];
  const rendered = renderObjects(release, digest, deployed.place, existing).filter((one) => !runsOnlyAtInstall(one));
  // The pods keep the additions for all runs of the network, but the images are those that this run has pinned.
  const { adaptation } = deployed;
  const others = adaptation.policies.filter((policy) => !existing.includes(policy));
  const policies = [...others, ...rendered.filter(({ kind }) => kind === "NetworkPolicy")];
  const images = { ...ofRun.network.images, ...adaptation.experiment.network.images };
  const experiment = { ...adaptation.experiment, network: { ...ofRun.network, images } };
  const before = new Map(existing.map((object) => [objectId(object), adaptObject(object, adaptation)]));
  const after = rendered.map((object) => adaptObject(object, { ...adaptation, experiment, policies }));

  const apply = (object: ChartObject): UpgradeStep[] => {
    const old = before.get(objectId(object));
    if (isDeepStrictEqual(old, object)) return [];
    return [{ action: "apply", ...addressOf(object), before: old ?? {}, after: object }];
  };
  const runHook = (job: ChartObject): UpgradeStep[] => {
    if (job.kind !== "Job") return apply(job);
    const isDeletedAfterSuccess = /hook-succeeded/.test(job.metadata.annotations?.["helm.sh/hook-delete-policy"] ?? "");
    return [{ action: "run", ...addressOf(job), job, isDeletedAfterSuccess }];
  };
  const ordinary = inInstallOrder(after.filter((object) => !isHook(object)));
  const removed = [...before.values()].filter(
    (old) => !isHook(old) && !after.some((one) => objectId(one) === objectId(old)),
  );
  const rolled = ordinary.filter(
    (set) => hasPods(set) && !isDeepStrictEqual(set.spec?.template, before.get(objectId(set))?.spec?.template),
  );
  const steps: UpgradeStep[] = [
    ...hooksOf(after, "pre-upgrade").flatMap(runHook),
    ...ordinary.flatMap(apply),
    ...removed.map((object) => ({ action: "delete" as const, ...addressOf(object) })),
    ...hooksOf(after, "post-upgrade").flatMap(runHook),
    ...rolled.map(({ metadata }) => ({ action: "await" as const, set: metadata.name })),
    ...restartSteps(ordinary.filter((object) => !rolled.includes(object))),
  ];
  return { steps, regenerated: after.flatMap((object) => changedKeysOf(object, before.get(objectId(object)))) };
}

/** Restarts StatefulSets in turn. A changed Secret or ConfigMap would otherwise show its effect only in production. */
const restartSteps = (objects: readonly ChartObject[]): UpgradeStep[] =>
  objects.filter(hasPods).flatMap((set) => [
    { action: "apply", ...addressOf(set), before: set, after: withPodAnnotation(set, revisionAnnotation, "upgraded") },
    { action: "await", set: set.metadata.name },
  ]);

function addressOf(object: ChartObject) {
  const { name, namespace } = object.metadata;
  const { apiVersion, resource } = deployedKinds[object.kind as DeployedKind];
  const collection = `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/namespaces/${namespace}/${resource}`;
  return { id: objectId(object), collection, name };
}

function changedKeysOf({ kind, metadata, data = {} }: ChartObject, old: ChartObject | undefined): string[] {
  const changed = Object.entries(old?.data ?? {}).filter(([key, value]) => kind === "Secret" && data[key] !== value);
  return changed.map(([key]) => `${metadata.name}/${key}`);
}
