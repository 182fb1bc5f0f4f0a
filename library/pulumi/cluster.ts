/** Chooses the cluster of a `Network`. If Orrery manages that cluster, it starts it and loads the images. */

import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import pLimit from "p-limit";
import type { ClusterTarget, TargetConnection } from "../../components/cluster-target.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import type { ChosenTarget } from "../../engine/run/prepare/target.ts";
import { chooseTarget, prepareCluster } from "../../engine/run/prepare/target.ts";
import { type PinnedImages, pinImages, type ResolvedTags } from "../../engine/run/tested/pinned-images.ts";
import { unknownOutput } from "../../pulumi-internals/outputs.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { pendingValue } from "../../schema/files/pending-values.ts";
import { mapImages } from "../../schema/images/image-places.ts";
import { imagesNamedIn } from "../../schema/images/image-references.ts";
import type { NetworkRequest } from "../../stacks/component/declare-network.ts";
import { clusterOf } from "../../stacks/component/provider-access.ts";
import { configuredSettings } from "../../stacks/program.ts";
import { apiServerPort, logAccess } from "../../targets/api-server.ts";
import { plannedImages, requireImages } from "../../targets/images.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import type { ReadyCluster } from "../../targets/module.ts";
import type { ProviderScope } from "../../targets/providers.ts";
import { providerSettings } from "../../targets/providers.ts";
import type { TargetName } from "../../targets/registry.ts";
import { targetModule, targetNames, targetProgram } from "../../targets/registry.ts";
import { sessionFor } from "./session.ts";

/** Networks share a cluster and its images. */
const oneAtATime = pLimit(1);

export interface ChosenCluster extends Pick<NetworkRequest, "traits" | "createTarget"> {
  /** Once `pin` has been called, it has the pinned overrides. */
  readonly chosen: ChosenTarget;
  /** Pins the images of the network's experiment, or of a run's. It must be called before the target is created. */
  pin(experiment: Experiment): Promise<Omit<PinnedImages, "chosen">>;
  /** Returns the cluster before the target is created, or undefined if it is not running. */
  findConnection(): Promise<TargetConnection | undefined>;
  /** The facts that results record. They are known once the target has been created. */
  facts(): Partial<ReadyCluster>;
}

export async function chooseCluster(scope: ProviderScope): Promise<ChosenCluster> {
  const given = scope.parent.getProvider("kubernetes:core/v1:Namespace");
  const { images: image, options: targetOption, ...context } = configuredSettings();
  const target = new pulumi.Config("orrery").get("target") ?? (given && (await targetBehind(given)));
  let chosen = await chooseTarget({ ...context, ...(target !== undefined && { target }), image, targetOption }, false);
  const { name, module } = chosen;
  const program = await targetProgram(name);
  const traits = program.traits(chosen.settings.options);
  const isPreview = pulumi.runtime.isDryRun();
  let ready: ReadyCluster | undefined;
  const resolved: ResolvedTags = new Map();

  const pin: ChosenCluster["pin"] = async (experiment) => {
    if (isMocked()) return { experiment, unresolved: [] };
    const pinned = await pinImages(experiment, chosen, sessionFor(scope.parent), resolved);
    chosen = pinned.chosen;
    return pinned;
  };
  const createTarget = async (plan: DeploymentPlan, isDeployed: boolean): Promise<ClusterTarget> => {
    const { settings } = chosen;
    // A first preview must not create a cluster, and needs no credentials.
    if (isMocked() || (isPreview && !isDeployed)) {
      const args = { kubeconfig: unknownOutput<string>(), ...providerSettings };
      const provider = given ?? new k8s.Provider(scope.name, args, { parent: scope.parent });
      return { ...traits, provider, images: (one) => settings.images[one] ?? `orrery.dev/${one}:built-during-update` };
    }
    if (isPreview && module.takesImages) {
      // A preview reads from the cluster. If it failed on a stopped one, `pulumi up` would never reach its update.
      if ((await module.find(settings)) === undefined) await prepare(withoutAnyImage(plan));
      return { ...(await targetWith([])), images: await plannedImages(settings, plan.images) };
    }
    if (given === undefined || module.takesImages) await prepare(plan);
    return await targetWith(plan.images);
  };
  const prepare = async (plan: DeploymentPlan): Promise<void> => {
    const references = imagesNamedIn(versionsOf(plan.experiment)).filter((one) => !one.includes(pendingValue));
    ready = await oneAtATime(() => prepareCluster(chosen, plan, sessionFor(scope.parent), references));
  };
  const targetWith = async (images: readonly string[]): Promise<ClusterTarget> => {
    if (given === undefined) return await program.create(chosen.settings, images, scope);
    const connection = await clusterOf({ name, provider: given });
    const queried = connection && { ...(await apiServerPort(connection)), ...(await logAccess(connection)) };
    return { ...traits, ...queried, provider: given, images: await requireImages(module, chosen.settings, images) };
  };
  return {
    get chosen() {
      return chosen;
    },
    traits,
    pin,
    createTarget,
    async findConnection() {
      if (isMocked()) return undefined;
      return await (given === undefined ? module.find(chosen.settings) : clusterOf({ name, provider: given }));
    },
    facts: () => ready ?? {},
  };
}

const withoutAnyImage = (plan: DeploymentPlan): DeploymentPlan => ({
  ...plan,
  experiment: mapImages(plan.experiment, () => undefined),
  images: [],
  hasPages: false,
});

/** Recognizes a cluster on this machine by its address, because Orrery can load its images into it. */
async function targetBehind(provider: k8s.Provider): Promise<TargetName> {
  const serverOf = (cluster: TargetConnection | undefined) =>
    cluster && kubeConfigOf(cluster).getCurrentCluster()?.server;
  const server = serverOf(await clusterOf({ name: "context", provider }));
  for (const name of server === undefined ? [] : targetNames) {
    const module = await targetModule(name);
    if (!module.takesImages) continue;
    // A target whose tools are not installed has no cluster.
    const found = await module.find(module.complete({ images: {}, options: {} })).catch(() => undefined);
    if (serverOf(found) === server) return name;
  }
  return "context";
}
