import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { dataRecordName } from "../schema/actions/upgrades.ts";
import type { Experiment } from "../schema/experiment.ts";
import { needsLogs } from "../schema/logs/log-format.ts";
import { withoutGroupPods } from "../schema/network/groups.ts";
import { declaredZones, readsZoneLabels } from "../schema/placement/declared-zones.ts";
import { endpointGroups, groupPodCount } from "../schema/placement/endpoint-groups.ts";
import { type Endpoint, holdName } from "../schema/run/spec.ts";
import { savedNetworkOf } from "../schema/saved/layout.ts";
import { systemOf } from "../schema/systems/index.ts";
import type { ClusterTarget } from "./cluster-target.ts";
import { afterFilling } from "./initial-data.ts";
import { type Deployed, keepClaimTemplates, nothingDeployed } from "./kubernetes/deployed.ts";
import { dedicatedFileSystemKey, labelsOf } from "./kubernetes/labels.ts";
import { annotateExpiry, securedNamespace } from "./kubernetes/namespace.ts";
import { denyAll } from "./kubernetes/network-policy.ts";
import { applyScheduling } from "./kubernetes/scheduling.ts";
import { buildDataRecord, deployedDataRecord } from "./kubernetes/stored-data.ts";
import { conductorName, conductorPort, namespaceOf } from "./names.ts";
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
  holdsMembers,
  requiredExpressions,
  upgradesMembers,
} from "./workload/run-spec.ts";
import { WorkloadRun } from "./workload/workload-run.ts";

export interface SimulationArgs {
  readonly experiment: Experiment;
  readonly target: ClusterTarget;
  /** The stack's random root secret, 32 bytes in hex. Every key is derived from it. */
  readonly rootSecret: pulumi.Output<string>;
  /** The ID of the run to execute. If omitted, only the network and its supporting services are deployed. */
  readonly run?: string;
  /** The time at which the `ttl` expires, in ISO 8601 format. If omitted, the deployment never expires. */
  readonly expires?: string;
  /** The experiment's objects that are already deployed. */
  readonly deployed?: Deployed;
  /** The bundled source code of the connector, for a system that is not built in. */
  readonly connector?: string;
  /** The source code of the project's user-defined checkers, by file name. */
  readonly checkers?: Readonly<Record<string, string>>;
  /** Fills the volumes of a StatefulSet before it is deployed. Orrery's own program supplies it for `from`. */
  readonly fillVolumes?: (statefulSet: object) => Promise<void>;
}

/**
 * An experiment deployed on a cluster: its namespace, network and conductor, and one workload run if `run` is set.
 *
 * It creates a Namespace that denies all traffic by default and enforces the restricted Pod Security Standard (baseline
 * if a program runs as root), a ConfigMap that describes the stored data, the network of the experiment's system, a
 * {@link Conductor}, the {@link Observability} stack and, for each run, a {@link WorkloadRun}.
 *
 * ```ts
 * new Simulation("simulation", {experiment, target, rootSecret, run: "20261121-101500"});
 * ```
 */
export class Simulation extends pulumi.ComponentResource {
  readonly namespace: pulumi.Output<string>;
  /** The conductor's Service and port, for access through the API server's service proxy. */
  readonly conductor: { readonly service: string; readonly port: number };
  readonly endpoints: pulumi.Output<readonly string[]>;
  /** The members of the network, with their URLs and public attributes. */
  readonly members: pulumi.Output<readonly Endpoint[]>;
  /** The number of ready pods in the network's StatefulSets at the time of the last deployment. */
  readonly readyReplicas: pulumi.Output<number>;

  constructor(name: string, args: SimulationArgs, opts?: pulumi.ComponentResourceOptions) {
    const { experiment, target, rootSecret, connector } = args;
    const { deployed = nothingDeployed } = args;
    let record: k8s.core.v1.ConfigMap | undefined;
    const transformations = [
      applyScheduling(experiment),
      ...annotateExpiry(args.expires),
      keepClaimTemplates(deployed),
      ...afterFilling(experiment.network, args.fillVolumes, () => record?.id),
    ];
    super("orrery:components:Simulation", name, {}, { ...opts, provider: target.provider, transformations });
    const labels = labelsOf({ instance: experiment.name, name: experiment.name, component: "simulation" });
    const namespaceName = namespaceOf(experiment.name);
    const outside = createClusterScopedObjects("network", experiment, namespaceName, { parent: this });
    const namespace = securedNamespace(
      `${name}-namespace`,
      namespaceName,
      {
        level: securityLevelOf(experiment),
        labels: { ...labels, ...(faultsNeed(experiment, "own-file-system") && { [dedicatedFileSystemKey]: "true" }) },
      },
      { parent: this, dependsOn: [...outside] },
    );
    // Avoid `deletedWith`: if deleting the namespace failed, Pulumi would already have dropped these resources from its
    // state.
    const inside = { parent: this };
    denyAll(`${name}-deny-all`, { namespace: namespace.created, labels }, inside);
    const stored = storedData(experiment, target);
    const data = buildDataRecord(stored, deployedDataRecord(deployed, stored));
    const metadata = { name: dataRecordName, namespace: namespace.created, labels };
    record = new k8s.core.v1.ConfigMap(`${name}-${dataRecordName}`, { metadata, data }, inside);

    const { observe } = experiment;
    const isAwaited = requiredExpressions(experiment).length > 0;
    const observability = new Observability(
      "observability",
      { experiment: experiment.name, observe, isAwaited, namespace, target },
      { parent: this }, // Some of its objects are cluster-scoped.
    );
    const { telemetry } = observability;
    const callers = [driverSelector(experiment.name), conductorSelector(experiment.name)];
    const usesChaosMesh = changesLinks(experiment) && target.networkFaults === "chaos-mesh";
    const holds = holdsMembers(experiment);
    if (holds) new k8s.core.v1.ConfigMap(`${name}-holds`, { metadata: { ...metadata, name: holdName } }, inside);
    const additions = [
      ...(usesChaosMesh ? [withLinkProbeSidecar(target)] : []),
      ...(holds ? [withHoldContainer(target)] : []),
    ];
    const saved = savedNetworkOf(experiment.network);
    const networkSecret = saved === undefined ? rootSecret : pulumi.secret(saved.keys.rootSecret);
    const network = createNetwork(
      "network",
      { experiment, target, namespace, rootSecret: networkSecret, callers, telemetry, deployed, connector },
      { ...inside, transformations: additions },
    );
    const members = systemOf(experiment.network).members(experiment.network);
    const endpointCount = members + groupPodCount(experiment);
    const conductor = new Conductor(
      "conductor",
      {
        experiment: experiment.name,
        namespace,
        target,
        network,
        members: endpointCount,
        rootSecret,
        keepsLogs:
          needsLogs(experiment) ||
          experiment.capture?.goroutines === true ||
          (observe.logs !== false && !target.forbidsLogs),
        wipes: faultsNeed(experiment, "volume-deletion"),
        holds,
        holdsContainers: holdsContainers(experiment),
        upgrades: upgradesMembers(experiment),
        proposes: experiment.actions.some(({ upgrade }) => upgrade?.proposal !== undefined),
        replays: systemOf(experiment.network).replaysHistory === true,
        readsNodes: readsZoneLabels(experiment),
      },
      inside,
    );
    observability.scrape(network, conductor);
    const chaosMesh = usesChaosMesh
      ? new ChaosMeshLinks("link-agents", { experiment, namespace, conductor, network }, inside)
      : undefined;
    const agents =
      hasAgentMemberFaults(experiment) || (changesLinks(experiment) && !usesChaosMesh)
        ? new FaultAgents(
            usesChaosMesh ? "fault-agents" : "link-agents",
            {
              experiment: experiment.name,
              namespace: namespaceName,
              target,
              conductor,
              network,
              members: endpointCount,
              changesNodes: changesNodes(experiment),
            },
            { parent: this },
          )
        : undefined;
    if (args.run !== undefined) {
      const injected = { ...experiment, prepareFor: [] };
      new WorkloadRun(
        "run",
        {
          experiment,
          run: args.run,
          checkers: args.checkers,
          namespace,
          target,
          network,
          conductor,
          linkAgents: changesLinks(injected) ? (chaosMesh ?? agents) : undefined,
          memberAgents: hasAgentMemberFaults(injected) ? agents : undefined,
          watching: observability,
          programOf: upgradePatchBuilder(experiment, { namespace: namespaceName, images: target.images }),
        },
        inside,
      );
    }

    this.namespace = namespace.created;
    this.conductor = { service: conductorName, port: conductorPort };
    const zones = declaredZones(experiment, members, endpointGroups(experiment));
    this.members = network.endpoints.apply((all) =>
      all.map((member) => (zones?.has(member.ordinal) ? { ...member, zone: zones.get(member.ordinal) } : member)),
    );
    this.readyReplicas = pulumi
      .all(network.ready.filter((one) => k8s.apps.v1.StatefulSet.isInstance(one)).map(({ status }) => status))
      .apply((sets) => sets.reduce((sum, status) => sum + (status?.readyReplicas ?? 0), 0));
    this.endpoints = network.endpoints.apply((all) => withoutGroupPods(all).map((member) => member.url));
    this.registerOutputs({ namespace: this.namespace, endpoints: this.endpoints });
  }
}
