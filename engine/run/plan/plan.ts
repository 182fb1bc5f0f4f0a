import { z } from "zod";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import type { Deployed } from "../../../components/kubernetes/deployed.ts";
import { isOriginField, withDeployedClaimNames } from "../../../components/kubernetes/stored-data.ts";
import { namespaceOf } from "../../../components/names.ts";
import { type DeploymentPlan, planDeployment } from "../../../components/plan.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { DataChange } from "../../../schema/results/preview.ts";
import { endpointSchema } from "../../../schema/run/spec.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { targetTraits } from "../../../targets/registry.ts";
import { dataChangesOnCluster, readDeployedObjects } from "../../../targets/volumes.ts";
import type { ExperimentStack } from "../../network/pulumi/stack.ts";
import type { KeptNetwork } from "../check/proposal.ts";
import type { ChosenTarget } from "../prepare/target.ts";

/** The effect of a deployment on stored data. */
interface PlannedData {
  readonly outcome: "none" | "kept" | "discarded";
  readonly changes: readonly DataChange[];
}

export interface PlanWithData {
  readonly plan: DeploymentPlan;
  readonly data: PlannedData;
}

/** Plans a deployment to the chosen target, by default a first deployment. Contacts no cluster. */
export const planFor = async (
  { name, settings }: Pick<ChosenTarget, "name" | "settings">,
  loaded: Pick<LoadedExperiment, "experiment" | "assumed">,
  deployed?: Deployed,
): Promise<DeploymentPlan> => planDeployment(loaded, await targetTraits(name, settings.options), deployed);

/**
 * Plans a deployment to a running cluster and determines its effect on stored data. Changes nothing.
 *
 * @param discard Allows data loss. A function is called only if data would be lost.
 * @returns the plan, and whether any existing data is kept or discarded. The checks refuse changes that would lose kept data.
 */
export async function planOnCluster(
  chosen: ChosenTarget,
  connection: TargetConnection,
  loaded: LoadedExperiment,
  discard: boolean | (() => Promise<boolean>) = false,
): Promise<PlanWithData> {
  const place = { config: kubeConfigOf(connection), namespace: namespaceOf(loaded.experiment.name) };
  const deployed = await readDeployedObjects(place);
  const plan = await planFor(chosen, loaded, deployed);
  const changes = await dataChangesOnCluster(place, plan.known, withDeployedClaimNames(deployed, plan.wanted));
  const losesData = changes.some(({ outcome }) => outcome === "lost");
  const discards = losesData && (typeof discard === "boolean" ? discard : await discard());
  const outcome = Object.keys(plan.known).length === 0 ? "none" : discards ? "discarded" : "kept";
  return { plan, data: { outcome, changes } };
}

/** Plans a deployment that replaces the deployed network, and so keeps neither its data nor its settings. */
export async function planFromScratch(chosen: ChosenTarget, loaded: LoadedExperiment): Promise<PlanWithData> {
  return { plan: await planFor(chosen, loaded), data: { outcome: "discarded", changes: [] } };
}

/** Describes the network that the command keeps, for the checks. */
export function keptNetwork({ outcome, changes }: PlannedData, stack: () => Promise<ExperimentStack | undefined>) {
  if (outcome !== "kept") return undefined;
  const option = changes.some(({ field }) => isOriginField(field)) ? "--fresh" : "--discard-data";
  return {
    changes,
    members: async () => membersIn((await (await stack())?.outputs())?.members),
    newNetworkAdvice: `use ${option}, which destroys the deployed experiment with all its data`,
  } satisfies KeptNetwork;
}

const membersIn = (output: unknown) => z.array(endpointSchema).default([]).parse(output);

/** Describes the effect on stored data, one line per change. */
export function describeData({ outcome, changes }: PlannedData): string[] {
  return outcome === "none"
    ? []
    : [`data is ${outcome}`, ...changes.map(({ field, reason }) => `  ${field}: ${reason}`)];
}
