/** Declares a network so that an update keeps its data. Orrery's own program and the public components all use this. */

import * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget, TargetTraits } from "../../components/cluster-target.ts";
import { namespaceOf } from "../../components/names.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import type { SimulationArgs } from "../../components/simulation.ts";
import { declareSimulation } from "../../components/simulation.ts";
import { bundleProjectCode } from "../../components/systems.ts";
import { knownValue, unknownOutput } from "../../pulumi-internals/outputs.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { TransferOptions } from "../restore/transfer-progress.ts";
import { dataGuards } from "./data-guards.ts";
import { volumeFiller } from "./initial-data.ts";
import { InputResolver, inputSecretPath } from "./inputs.ts";
import type { OriginRequest } from "./network-origin.ts";
import { findOrigin } from "./network-origin.ts";
import { clusterOf, withMutableConfigMaps } from "./provider-access.ts";
import { allowRemovedMembers } from "./removed-members.ts";
import { rootSecretKeeper } from "./root-secret.ts";
import { planFromState, planOnVolumes } from "./stored-data.ts";
import { ObjectTracker } from "./tracked-objects.ts";
import { withholdHosts } from "./withheld-hosts.ts";

export interface NetworkRequest extends Omit<SimulationArgs, "experiment" | "target" | "rootSecret">, OriginRequest {
  readonly loaded: Pick<LoadedExperiment, "experiment" | "assumed">;
  readonly traits: TargetTraits;
  /** Absent only in the program of the command, which has already run the checks. */
  readonly checks?: NetworkChecks;
  /** It is called once the plan has passed its checks. */
  createTarget(plan: DeploymentPlan, isDeployed: boolean): Promise<ClusterTarget>;
  readonly inputs?: InputResolver;
  /** The component's `dependsOn`, which may create the Secrets that the experiment names. */
  readonly dependsOn?: pulumi.ResourceOptions["dependsOn"];
  /** Reports and interrupts the filling of volumes. By default, Pulumi prints the progress. */
  readonly transfer?: TransferOptions | undefined;
}

/** The state of a network whose deployment is about to be checked. */
export interface CheckedNetwork {
  readonly plan: DeploymentPlan;
  readonly isDeployed: boolean;
  /** Returns the members as of the last update. */
  members(): readonly Endpoint[];
}

/** The engine's checks before a deployment, which a lower layer cannot import. */
export interface NetworkChecks {
  ofPlan(network: CheckedNetwork): Promise<void>;
  onCluster(network: CheckedNetwork, target: ClusterTarget): Promise<void>;
}

export type DeclaredNetwork = Awaited<ReturnType<typeof declareNetwork>>;

/** @throws InputError or EnvironmentError if the experiment cannot be deployed. In that case nothing is changed. */
export async function declareNetwork(parent: pulumi.Resource, component: string, request: NetworkRequest) {
  const { loaded, traits, forRuns, inputs = new InputResolver() } = request;
  const origin = await findOrigin(component, namespaceOf(loaded.experiment.name), request);
  const { name, state, deployed, isRenewed, keepsData, members } = origin;
  const isDeployed = deployed.length > 0;
  const isPreview = pulumi.runtime.isDryRun();
  // A preview that lacks values cannot decide whether they have changed, so it leaves the checks to the update.
  const checks = inputs.hasUnknowns && isDeployed ? undefined : request.checks;
  const fromState = planFromState(loaded, traits, keepsData ? deployed : []);
  const recorded = inputs.hasUnknowns ? { ...fromState, changes: [] } : fromState;
  await checks?.ofPlan({ plan: recorded, isDeployed, members });
  const rootSecret = request.rootSecret ?? rootSecretKeeper(deployed, keepsData);
  // An inline program runs again in the same process, and the files may have changed since its last update.
  const projectCode = await bundleProjectCode(recorded.experiment, { rereads: request.checks !== undefined });
  const target = await request.createTarget(recorded, isDeployed);
  const connect = async () => {
    const cluster = await clusterOf(target);
    return cluster && (await import("../../targets/kube-client.ts")).kubeConfigOf(cluster);
  };
  const { plan, prepare } = await planOnVolumes(loaded, recorded, keepsData ? connect : undefined);
  const awaitsSecrets = isPreview && (await hasPendingResource(request.dependsOn));
  const isFirstPreview = isPreview && !isDeployed;
  const isCheckedOnCluster = !isFirstPreview && !awaitsSecrets;
  if (isCheckedOnCluster) await checks?.onCluster({ plan, isDeployed, members }, target);

  // The cluster changes only from here on.
  if (!isPreview && !inputs.hasUnknowns) await prepare();
  const fillVolumes = request.fillVolumes ?? volumeFiller(plan, connect, request.transfer);

  const children: pulumi.ResourceTransformationArgs[] = [];
  const guardsData = request.checks === undefined ? [] : await dataGuards({ ...origin, parent, connect });
  const tracker = forRuns && (await ObjectTracker.create(parent, deployed, connect));
  const ofConfigMaps = await withMutableConfigMaps(name, target.provider, parent);
  const declared = declareSimulation(parent, name, {
    deployed: { ...plan.deployed, keepsSizes: isPreview },
    ...projectCode,
    ...request,
    experiment: plan.experiment,
    target,
    fillVolumes,
    rootSecret,
    prefix: origin.prefix,
    secretData: (path) => (path === inputSecretPath ? inputs.secretData : awaitsSecrets ? unknownOutput() : undefined),
    secretInputs: inputs.variables,
    transformations: [
      ...ofConfigMaps,
      ...guardsData,
      withholdHosts(plan, state, connect),
      (child) => void children.push(child),
      inputs.transformation,
      // The tracker comes after the renewal, so that an object of an earlier generation counts as not updated.
      ...origin.ofRenewal,
      ...(tracker === undefined ? [] : [tracker.transformation]),
      ...(forRuns?.keepsScale ? [allowRemovedMembers(keepsData)] : []),
      origin.ofAdoption,
    ],
  });
  tracker?.useRootSecret(declared.rootSecret);
  return {
    ...declared,
    name,
    plan,
    target,
    state,
    inputs,
    children,
    ofConfigMaps,
    isCheckedOnCluster,
    isRenewed,
    tracker,
  };
}

/** Returns true if a preview creates or replaces one of the resources, or does not know them. */
async function hasPendingResource(dependsOn: NetworkRequest["dependsOn"] = []): Promise<boolean> {
  const resources = await knownValue(dependsOn);
  const ids = [resources ?? []].flat().flatMap((one) => (pulumi.CustomResource.isInstance(one) ? [one.id] : []));
  return resources === undefined || (await knownValue(ids)) === undefined;
}
