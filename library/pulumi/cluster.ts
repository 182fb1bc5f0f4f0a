/** Chooses the cluster of a `Network`. If Orrery manages that cluster, it starts it and loads the images. */

import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import pLimit from "p-limit";
import type { ClusterTarget, TargetConnection } from "../../components/cluster-target.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import type { ChosenTarget } from "../../engine/run/prepare/target.ts";
import { chooseTarget, prepareCluster } from "../../engine/run/prepare/target.ts";
import { unknownOutput } from "../../pulumi-internals/outputs.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import { pendingValue } from "../../schema/files/pending-values.ts";
import { imagesNamedIn } from "../../schema/images/image-references.ts";
import type { NetworkRequest } from "../../stacks/component/declare-network.ts";
import { clusterOf } from "../../stacks/component/provider-access.ts";
import { configuredSettings } from "../../stacks/program.ts";
import { apiServerPort, logAccess } from "../../targets/api-server.ts";
import { requireImages } from "../../targets/images.ts";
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
  readonly chosen: ChosenTarget;
  /** The facts that results record. They are known once the target has been created. */
  facts(): Partial<ReadyCluster>;
}

export async function chooseCluster(scope: ProviderScope): Promise<ChosenCluster> {
  const given = scope.parent.getProvider("kubernetes:core/v1:Namespace");
  const { images: image, options: targetOption, ...context } = configuredSettings();
  const target = new pulumi.Config("orrery").get("target") ?? (given && (await targetBehind(given)));
  const chosen = await chooseTarget(
    { ...context, ...(target !== undefined && { target }), image, targetOption },
    false,
  );
  const { name, module, settings } = chosen;
  const program = await targetProgram(name);
  const traits = program.traits(settings.options);
  const isPreview = pulumi.runtime.isDryRun();
  let ready: ReadyCluster | undefined;

  const createTarget = async (plan: DeploymentPlan, isDeployed: boolean): Promise<ClusterTarget> => {
    // A first preview must not create a cluster, and needs no credentials.
    if (isMocked() || (isPreview && !isDeployed)) {
      const args = { kubeconfig: unknownOutput<string>(), ...providerSettings };
      const provider = given ?? new k8s.Provider(scope.name, args, { parent: scope.parent });
      return { ...traits, provider, images: (one) => settings.images[one] ?? `orrery.dev/${one}:built-during-update` };
    }
    if (given === undefined || module.takesImages) {
      const references = imagesNamedIn(versionsOf(plan.experiment)).filter((one) => !one.includes(pendingValue));
      ready = await oneAtATime(() => prepareCluster(chosen, plan, sessionFor(scope.parent), references));
    }
    return given === undefined ? await program.create(settings, plan.images, scope) : await targetOf(given, plan);
  };
  const targetOf = async (provider: k8s.Provider, { images }: DeploymentPlan): Promise<ClusterTarget> => {
    const connection = await clusterOf({ name, provider });
    const queried = connection && { ...(await apiServerPort(connection)), ...(await logAccess(connection)) };
    return { ...traits, ...queried, provider, images: await requireImages(module, settings, images) };
  };
  return { chosen, traits, createTarget, facts: () => ready ?? {} };
}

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
