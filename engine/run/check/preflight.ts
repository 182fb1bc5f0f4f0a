import type { KubeConfig } from "@kubernetes/client-node";
import type { ClusterTarget, TargetConnection, TargetTraits } from "../../../components/cluster-target.ts";
import { agentNamespaceOf, namespaceOf } from "../../../components/names.ts";
import type { DeploymentPlan } from "../../../components/plan.ts";
import { chaosMeshRole } from "../../../components/workload/chaos-mesh.ts";
import { agentObjects } from "../../../components/workload/fault-agents.ts";
import { changesLinks, changesNodes, faultsNeed, hasAgentMemberFaults } from "../../../components/workload/run-spec.ts";
import { peakMemberCount } from "../../../schema/actions/actions.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { tolerationsOf } from "../../../schema/placement/declared-zones.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { inputSecretPath } from "../../../stacks/component/inputs.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { findImages } from "../../../targets/images.ts";
import { coreApi, kubeConfigOf, withClusterErrors } from "../../../targets/kube-client.ts";
import { capacityChecks } from "../../../targets/preflight/capacity-checks.ts";
import { freeCapacityOf } from "../../../targets/preflight/free-capacity.ts";
import { imageArchitectureChecks } from "../../../targets/preflight/image-architectures.ts";
import { ingressChecks } from "../../../targets/preflight/ingress-checks.ts";
import { chaosMeshCheck, linkAgentCheck, memberAgentCheck } from "../../../targets/preflight/link-access.ts";
import { nameCheck } from "../../../targets/preflight/name-check.ts";
import { nodeChecks } from "../../../targets/preflight/node-checks.ts";
import { resourceRequirementsOf } from "../../../targets/preflight/resource-requirements.ts";
import { powerFaultCheck } from "../../../targets/preflight/volume-file-systems.ts";
import { targetTraits } from "../../../targets/registry.ts";
import type { Check } from "../../../toolchain/doctor.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { type ChosenTarget, defaultTarget } from "../prepare/target.ts";
import type { ProposalOnCluster } from "./proposal.ts";

/**
 * Runs all preflight checks for an experiment, for `orrery doctor`.
 *
 * @param file The file that describes the experiment's images, for the commands that the checks suggest
 */
export async function preflightChecks(
  chosen: ChosenTarget,
  connection: TargetConnection,
  plan: DeploymentPlan,
  file?: string,
): Promise<Check[]> {
  const rendered = await renderPlan({ chosen, connection, hasDrivers: true }, plan, file);
  return [...(await capabilityChecks(rendered)), ...(await conflictChecks(rendered))];
}

export type RenderedPlan = Awaited<ReturnType<typeof renderPlan>>;

export async function renderPlan(
  { chosen, connection, hasDrivers }: Pick<ProposalOnCluster, "chosen" | "connection" | "hasDrivers">,
  plan: DeploymentPlan,
  file?: string,
) {
  const found = await findImages(chosen.module, chosen.settings, plan.images, OrreryHome.fromEnvironment(), file);
  const graph = await peakGraph(plan, found.images, hasDrivers);
  const namespace = namespaceOf(plan.experiment.name);
  return { ...found, chosen, plan, graph, namespace, config: kubeConfigOf(connection) };
}

/** Checks that the cluster has the capacity, the permissions and the features that the experiment needs. */
export async function capabilityChecks(rendered: RenderedPlan): Promise<Check[]> {
  const { chosen, plan, graph, namespace, config, images, missing } = rendered;
  const { experiment, traits } = plan;
  const free = await freeCapacityOf(config, [namespace, agentNamespaceOf(namespace)], tolerationsOf(experiment));
  const { items: nodes } = await withClusterErrors(config, () => coreApi(config).listNode());
  const needs = resourceRequirementsOf(graph);
  // Images for upgrades appear only in the plan.
  const allImages = [...new Set([...needs.images, ...plan.images.map(images)])];
  const checks = [
    ...capacityChecks(needs, free, clusterFlags(chosen), chosen.settings.options.autoscaling === "true"),
    ...(changesLinks(experiment) ? [await linkCheck(traits, config, experiment.name, images)] : []),
    ...nodeChecks(experiment, { version: free.version, nodes }),
    ...(await imageArchitectureChecks(experiment, allImages, { nodes, isLocal: chosen.module.takesImages })),
    ...(hasAgentMemberFaults(experiment)
      ? [await memberAgentCheck(config, agentObjects(namespace, images, changesNodes(experiment)))]
      : []),
    ...(faultsNeed(experiment, "own-file-system") ? [await powerFaultCheck(config, traits.storageClass)] : []),
  ];
  if (missing === undefined) return checks;
  return checks.map((check) => (check.name === "images" ? { ...check, found: missing.what, fix: missing.fix } : check));
}

/** Checks the experiment's objects against each other and against the objects in the cluster. */
export async function conflictChecks({ plan, graph, config, namespace }: RenderedPlan): Promise<Check[]> {
  return [
    await nameCheck(config, graph, plan.experiment.name),
    ...(await ingressChecks(config, graph, { namespace, isCopy: plan.isCopy })),
    ...(await secretChecks(config, plan.experiment)),
  ];
}

/** Returns the command-line options that select the same cluster in another command, each with a leading space. */
function clusterFlags({ name, settings: { context } }: ChosenTarget): string {
  if (name === "context") return ` --context ${context}`;
  return name === defaultTarget().name ? "" : ` --target ${name}`;
}

/**
 * Checks that a cluster allows link faults between pods.
 *
 * @param images Resolves the fault agent's image, which admission policies may inspect
 */
async function linkCheck(
  { networkFaults }: Pick<TargetTraits, "networkFaults">,
  config: KubeConfig,
  experiment: string,
  images: ClusterTarget["images"],
): Promise<Check> {
  const namespace = namespaceOf(experiment);
  return networkFaults === "chaos-mesh"
    ? await chaosMeshCheck(config, chaosMeshRole(namespace))
    : await linkAgentCheck(config, agentObjects(namespace, images));
}

/**
 * Checks whether a cluster supports link faults and power failures, for `orrery doctor`. Failures become warnings,
 * because the user may not need these faults.
 */
export async function doctorFaultChecks(
  { name, settings }: ChosenTarget,
  connection: TargetConnection,
): Promise<Check[]> {
  const traits = await targetTraits(name, settings.options);
  const config = kubeConfigOf(connection);
  const checks = await Promise.all([
    linkCheck(traits, config, "doctor", (image) => `orrery.dev/${image}:sample`),
    powerFaultCheck(config, traits.storageClass),
  ]);
  return checks.map((check) => (check.status === "fail" ? { ...check, status: "warn" } : check));
}

/** Returns the resources of a run at the time when it has the most members. */
export const peakGraph = (
  { experiment, traits }: Pick<DeploymentPlan, "experiment" | "traits">,
  images: ClusterTarget["images"],
  hasDrivers = true,
) => sampleGraph(withPeakMembers(experiment), { ...(hasDrivers && { run: "sample" }), target: { ...traits, images } });

/** Returns the experiment resized to the largest member count that it reaches during a run. */
function withPeakMembers(experiment: Experiment): Experiment {
  const { network, actions } = experiment;
  const { members, resizable } = systemOf(network);
  const peakMembers = peakMemberCount(members(network), actions);
  return { ...experiment, network: resizable?.to(network, peakMembers) ?? network } as Experiment;
}

/** Checks that the Secrets which a network reads exist and have the expected contents. */
export async function secretChecks(config: KubeConfig, experiment: Experiment): Promise<Check[]> {
  const all = versionsOf(experiment).flatMap((network) => systemOf(network).secrets?.(network) ?? []);
  const existing = all.filter(({ path }) => path !== inputSecretPath);
  const needed = [...new Map(existing.map((one) => [`${one.setting} ${one.path}`, one])).values()];
  const checks = needed.map(async ({ setting, path, holds, isUsable }): Promise<Check> => {
    const [namespace = "", name = ""] = path.split("/");
    const { items } = await withClusterErrors(config, () =>
      coreApi(config).listNamespacedSecret({ namespace, fieldSelector: `metadata.name=${name}` }),
    );
    const usable = isUsable(items[0]?.data ?? {});
    return {
      name: `secret ${path}`,
      status: usable ? "ok" : "fail",
      found: items.length === 0 ? "none" : usable ? "a key" : "other content",
      needed: holds,
      fix: usable ? "" : `Create the Secret, or omit network.${setting}.`,
    };
  });
  return await Promise.all(checks);
}
