import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { dataRecordName } from "../schema/actions/upgrades.ts";
import type { Experiment } from "../schema/experiment.ts";
import { holdsMembers } from "../schema/faults/faults.ts";
import { needsLogs } from "../schema/logs/log-format.ts";
import { withoutGroupPods } from "../schema/network/groups.ts";
import { declaredZones, readsZoneLabels } from "../schema/placement/declared-zones.ts";
import { endpointGroups, groupPodCount } from "../schema/placement/endpoint-groups.ts";
import { holdName } from "../schema/run/spec.ts";
import { savedNetworkOf } from "../schema/saved/layout.ts";
import { systemOf } from "../schema/systems/index.ts";
import type { ClusterTarget } from "./cluster-target.ts";
import { afterFilling } from "./initial-data.ts";
import { type Deployed, keepClaimTemplates, nothingDeployed } from "./kubernetes/deployed.ts";
import { dedicatedFileSystemKey, labelsOf } from "./kubernetes/labels.ts";
import { annotateExpiry, securedNamespace } from "./kubernetes/namespace.ts";
import { denyAll } from "./kubernetes/network-policy.ts";
import { Program } from "./kubernetes/program.ts";
import { applyScheduling } from "./kubernetes/scheduling.ts";
import { buildDataRecord, deployedDataRecord } from "./kubernetes/stored-data.ts";
import { namespaceOf } from "./names.ts";
import type { NetworkArgs } from "./network-handle.ts";
import { Observability } from "./observability/observability.ts";
import {
  createClusterScopedObjects,
  createNetwork,
  securityLevelOf,
  storedData,
  upgradePatchBuilder,
} from "./systems.ts";
import { ChaosMeshLinks, withLinkProbeSidecar } from "./workload/chaos-mesh.ts";
import { Conductor, conductorSelector, driverSelector } from "./workload/conductor.ts";
import { FaultAgents } from "./workload/fault-agents.ts";
import { withHoldContainer } from "./workload/holds.ts";
import {
  changesLinks,
  changesNodes,
  faultsNeed,
  hasAgentMemberFaults,
  holdsContainers,
  requiredExpressions,
  upgradesMembers,
} from "./workload/run-spec.ts";
import type { WorkloadRunArgs } from "./workload/workload-run.ts";
import { WorkloadRun } from "./workload/workload-run.ts";

export interface SimulationArgs {
  /** The result of `defineExperiment` or `readExperiment`. */
  readonly experiment: Experiment;
  /** The result of `clusterTarget`. */
  readonly target: ClusterTarget;
  /** The stack's random root secret, 32 bytes in hex. Every key is derived from it. */
  readonly rootSecret: pulumi.Output<string>;
  /** The ID of the run to execute. If omitted, only the network and its supporting services are deployed. */
  readonly run?: string;
  /** The time at which the `ttl` expires, in ISO 8601 format. If omitted, the deployment never expires. */
  readonly expires?: string;
  /** The experiment's objects that are already deployed. By default, they are read from the stack's state. */
  readonly deployed?: Deployed;
  /** The bundled source code of the connector, for a system that is not built in. */
  readonly connector?: string;
  /** The source code of the project's user-defined checkers, by file name. */
  readonly checkers?: Readonly<Record<string, string>>;
  /** Fills the volumes of a StatefulSet before it is deployed. By default, the component does that for `from`. */
  readonly fillVolumes?: (statefulSet: object) => Promise<void>;
}

export const simulationType = "orrery:components:Simulation";

export interface DeclarationArgs
  extends Omit<SimulationArgs, "rootSecret">,
    Pick<NetworkArgs, "secretData" | "secretInputs"> {
  /** A function can keep the root secret in the namespace. */
  readonly rootSecret: pulumi.Output<string> | ((program: Program) => pulumi.Output<string>);
  /** Distinguishes the resource names of several simulations in one program. */
  readonly prefix?: string;
  readonly transformations?: readonly pulumi.ResourceTransformation[];
}

/** Returns the permissions and programs that the runs of an experiment need besides the members. */
export const deploymentNeeds = (experiment: Experiment, target: Pick<ClusterTarget, "forbidsLogs">) => ({
  keepsLogs:
    needsLogs(experiment) ||
    experiment.capture?.goroutines === true ||
    (experiment.observe.logs !== false && !target.forbidsLogs),
  wipes: faultsNeed(experiment, "volume-deletion"),
  holds: holdsMembers(experiment),
  holdsContainers: holdsContainers(experiment),
  rollsOut: faultsNeed(experiment, "rollout"),
  evicts: faultsNeed(experiment, "eviction"),
  upgradesCharts: faultsNeed(experiment, "chart"),
  upgrades: upgradesMembers(experiment),
  proposes: experiment.actions.some(({ upgrade }) => upgrade?.proposal !== undefined),
  replays: systemOf(experiment.network).replaysHistory === true,
  readsNodes: readsZoneLabels(experiment),
  changesLinks: changesLinks(experiment),
  changesNodes: changesNodes(experiment),
  hasMemberAgents: hasAgentMemberFaults(experiment),
  hasOwnFileSystems: faultsNeed(experiment, "own-file-system"),
  hasPrometheus: experiment.observe.prometheus,
});

/**
 * Declares the resources of an experiment below a component, without reading the stack's state or the cluster.
 *
 * It creates a Namespace that denies all traffic by default and enforces the restricted Pod Security Standard (baseline
 * if a program runs as root), a ConfigMap that describes the stored data, the network of the experiment's system, a
 * {@link Conductor}, the {@link Observability} stack and, if `run` is set, a {@link WorkloadRun}.
 */
export function declareSimulation(parent: pulumi.Resource, name: string, args: DeclarationArgs) {
  const { experiment, target, connector, secretData, secretInputs, deployed = nothingDeployed, prefix = "" } = args;
  const needs = deploymentNeeds(experiment, target);
  let record: k8s.core.v1.ConfigMap | undefined;
  const transformations = [
    applyScheduling(experiment),
    ...annotateExpiry(args.expires),
    keepClaimTemplates(deployed),
    ...afterFilling(experiment.network, args.fillVolumes, () => record?.id),
    ...(args.transformations ?? []),
  ];
  // Avoid `deletedWith`: if deleting the namespace failed, Pulumi would already have dropped these resources from its state.
  const inside = { parent, provider: target.provider, transformations };
  const owner = { instance: experiment.name, name: experiment.name, component: "simulation" };
  const labels = labelsOf(owner);
  const namespaceName = namespaceOf(experiment.name);
  const outside = createClusterScopedObjects(`${prefix}network`, experiment, namespaceName, inside);
  const namespace = securedNamespace(
    `${name}-namespace`,
    namespaceName,
    {
      level: securityLevelOf(experiment),
      labels: { ...labels, ...(needs.hasOwnFileSystems && { [dedicatedFileSystemKey]: "true" }) },
    },
    { ...inside, dependsOn: [...outside] },
  );
  denyAll(`${name}-deny-all`, { namespace: namespace.created, labels }, inside);
  const rootSecret =
    typeof args.rootSecret === "function"
      ? args.rootSecret(new Program({ name, owner, namespace, opts: inside }))
      : args.rootSecret;
  const stored = storedData(experiment, target);
  const data = buildDataRecord(stored, deployedDataRecord(deployed, stored));
  const metadata = { name: dataRecordName, namespace: namespace.created, labels };
  record = new k8s.core.v1.ConfigMap(`${name}-${dataRecordName}`, { metadata, data }, inside);

  const { observe } = experiment;
  const isAwaited = requiredExpressions(experiment).length > 0;
  const { hasBlocks = false } = systemOf(experiment.network);
  const observability = new Observability(
    `${prefix}observability`,
    { experiment: experiment.name, observe, isAwaited, hasBlocks, namespace, target },
    inside,
  );
  const { telemetry } = observability;
  const callers = [driverSelector(experiment.name), conductorSelector(experiment.name)];
  const usesChaosMesh = needs.changesLinks && target.networkFaults === "chaos-mesh";
  const { holds } = needs;
  if (holds) new k8s.core.v1.ConfigMap(`${name}-holds`, { metadata: { ...metadata, name: holdName } }, inside);
  const additions = [
    ...(usesChaosMesh ? [withLinkProbeSidecar(target)] : []),
    ...(holds ? [withHoldContainer(target)] : []),
  ];
  const saved = savedNetworkOf(experiment.network);
  const networkSecret = saved === undefined ? rootSecret : pulumi.secret(saved.keys.rootSecret);
  const network = createNetwork(
    `${prefix}network`,
    {
      experiment,
      target,
      namespace,
      rootSecret: networkSecret,
      callers,
      telemetry,
      deployed,
      connector,
      secretData,
      secretInputs,
    },
    { ...inside, transformations: [...additions, ...transformations] },
  );
  const members = systemOf(experiment.network).members(experiment.network);
  const endpointCount = members + groupPodCount(experiment);
  const conductor = new Conductor(
    `${prefix}conductor`,
    {
      experiment: experiment.name,
      namespace,
      target,
      network,
      members: endpointCount,
      rootSecret,
      ...needs,
    },
    inside,
  );
  observability.scrape(network, conductor);
  const chaosMesh = usesChaosMesh
    ? new ChaosMeshLinks(`${prefix}link-agents`, { experiment, namespace, conductor, network }, inside)
    : undefined;
  const agents =
    needs.hasMemberAgents || (needs.changesLinks && !usesChaosMesh)
      ? new FaultAgents(
          `${prefix}${usesChaosMesh ? "fault-agents" : "link-agents"}`,
          {
            experiment: experiment.name,
            namespace: namespaceName,
            target,
            conductor,
            network,
            members: endpointCount,
            changesNodes: needs.changesNodes,
          },
          inside,
        )
      : undefined;
  const workloadOf = (ofRun: Experiment, run: string): WorkloadRunArgs => {
    const injected = { ...ofRun, prepareFor: [] };
    return {
      experiment: ofRun,
      run,
      checkers: args.checkers,
      namespace,
      target,
      network,
      conductor,
      linkAgents: changesLinks(injected) ? (chaosMesh ?? agents) : undefined,
      memberAgents: hasAgentMemberFaults(injected) ? agents : undefined,
      watching: observability,
      programOf: upgradePatchBuilder(ofRun, { namespace: namespaceName, images: target.images }),
    };
  };
  if (args.run !== undefined) new WorkloadRun(`${prefix}run`, workloadOf(experiment, args.run), inside);

  const zones = declaredZones(experiment, members, endpointGroups(experiment));
  return {
    workloadOf,
    rootSecret,
    namespace: namespace.created,
    endpoints: network.endpoints.apply((all) => withoutGroupPods(all).map((member) => member.url)),
    members: network.endpoints.apply((all) =>
      all.map((member) => (zones?.has(member.ordinal) ? { ...member, zone: zones.get(member.ordinal) } : member)),
    ),
    readyReplicas: pulumi
      .all(network.ready.filter((one) => k8s.apps.v1.StatefulSet.isInstance(one)).map(({ status }) => status))
      .apply((sets) => sets.reduce((sum, status) => sum + (status?.readyReplicas ?? 0), 0)),
  };
}
