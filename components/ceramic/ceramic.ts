import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { groupLabel } from "../../schema/network/member-pods.ts";
import { withChosenIpfs } from "../../schema/systems/ceramic-network.ts";
import { formatBytes } from "../../schema/units.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { servicePorts } from "../kubernetes/pod.ts";
import { headless, type Program } from "../kubernetes/program.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import type { NetworkArgs, NetworkHandle } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { adminIdentityOf } from "./admin.ts";
import { createAnchors } from "./anchors.ts";
import { createBootstrap } from "./bootstrap.ts";
import {
  type CeramicPeerGroup,
  type CeramicPlan,
  peersDocument,
  peersWithIdentities,
  peerVolumes,
  planCeramic,
} from "./ceramic-plan.ts";
import { derivePassword } from "./identity.ts";
import { peerPod } from "./pod.ts";
import { createPolicies } from "./policies.ts";
import type { CeramicScope } from "./scope.ts";
import { daemonConfig, kuboConfig, ports } from "./settings.ts";

/**
 * A Ceramic network: groups of identical peers that run js-ceramic on top of kubo or ceramic-one.
 *
 * For each group, it creates a StatefulSet with two volumes per peer, a headless Service, a ConfigMap, and the Secret
 * from which the peers' keys are derived. For the whole network, it creates the admin Secret, the peers file
 * `keramik-peers`, a PodDisruptionBudget, NetworkPolicies, and the Job that connects the peers.
 * Cost per peer: 300m CPU, 768Mi memory and 2Gi of storage, unless the `network` section overrides them.
 *
 * ```ts
 * const network = new CeramicNetwork("network", {experiment, target, namespace, rootSecret, callers: [driverLabels]},
 *   {provider: target.provider});
 * network.handle.endpoints.apply((peers) => peers.map((peer) => peer.url));
 * ```
 */
export class CeramicNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"ceramic">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:ceramic:CeramicNetwork", name, {}, opts);
    const { experiment, target } = args;
    const network = withChosenIpfs(experiment.network, target.pullsImages);
    const chosen = { ...args, experiment: { ...experiment, network } };
    const { seed } = experiment;
    const plan = planCeramic(network, seed, args.namespace.name);
    const peers = networkProgram(name, "ceramic", chosen, this);
    const scope: CeramicScope = { name, args: chosen, plan, peers, parent: this };

    const keys = Object.fromEntries(
      plan.groups.map((group) => [group.name, args.rootSecret.apply((root) => groupKey(root, "ceramic", group.name))]),
    );
    // The result contains only public identities.
    const identifiedPeers = pulumi.unsecret(pulumi.all(keys).apply((hex) => peersWithIdentities(plan, hex)));
    const admin = adminIdentityOf(scope);
    // Drivers need the admin seed to request model indexing. `private-key` is Keramik's name for the same value.
    const credentials = peers.secret("admin", "ceramic-admin", { "admin-seed": admin.seed, "private-key": admin.seed });
    // The ConfigMap has a fixed name and is updated in place. Peers read it only at startup, so adding peers restarts
    // no pods.
    const list = peers.configMap("peers", "keramik-peers", { "peers.json": identifiedPeers.apply(peersDocument) });
    peers.disruptionBudget("budget", "ceramic", { maxUnavailable: 1 });
    createPolicies(scope);
    const anchors = createAnchors(scope);
    const sets = plan.groups.map((group) => createGroup(scope, group, { key: keys[group.name], admin, list, anchors }));
    const bootstrap = createBootstrap(scope, list.metadata.name, sets);

    this.handle = {
      system: "ceramic",
      namespace: args.namespace.created,
      endpoints: identifiedPeers.apply((list) => list.map((peer) => endpointOf(peer, network.networkType))),
      podSelector: peers.selector,
      credentials: credentials.metadata.name,
      servicePorts: [ports.api, ports.rpc, ...(usesCeramicOne(plan) ? [ports.ipfsMetrics] : [])],
      scrapeTargets: plan.groups.map((group) => ({
        selector: groupProgramOf(scope, group).selector,
        service: group.name,
        portName: "metrics",
        port: ports.metrics,
        path: "/metrics",
      })),
      ready: [...sets, ...(bootstrap === undefined ? [] : [bootstrap])],
    };
    this.registerOutputs({ endpoints: this.handle.endpoints, peers: identifiedPeers, adminDid: admin.did });
  }
}

const usesCeramicOne = (plan: CeramicPlan): boolean => plan.peers.some(({ ipfsKind }) => ipfsKind === "rust");

function endpointOf(peer: ReturnType<typeof peersWithIdentities>[number], network: string) {
  return {
    group: peer.group,
    ordinal: peer.ordinal,
    pod: peer.pod,
    url: `http://${peer.host}:${ports.api}`,
    attributes: {
      ipfs: `http://${peer.host}:${ports.rpc}`,
      ipfsKind: peer.ipfsKind,
      ...(peer.ipfsKind === "rust" ? { metrics: `http://${peer.host}:${ports.ipfsMetrics}` } : {}),
      network,
      peerId: peer.peerId,
      did: peer.did,
    },
  };
}

interface GroupParts {
  readonly key: pulumi.Output<string> | undefined;
  readonly admin: ReturnType<typeof adminIdentityOf>;
  /** The ConfigMap that lists all peers. */
  readonly list: k8s.core.v1.ConfigMap;
  /** The resources that must be ready before a peer starts. */
  readonly anchors: readonly pulumi.Resource[];
}

/**
 * Returns the peers of one group. Without the group label, a group's Service would also select the peers of other
 * groups.
 */
const groupProgramOf = ({ peers }: CeramicScope, group: CeramicPeerGroup): Program =>
  peers.only({ [groupLabel]: group.name });

function createGroup(scope: CeramicScope, group: CeramicPeerGroup, parts: GroupParts): k8s.apps.v1.StatefulSet {
  const { args } = scope;
  const { network } = args.experiment;
  const peers = groupProgramOf(scope, group);
  const key = pulumi.secret(parts.key ?? "");
  const identity = peers.secret(`${group.name}-identity`, `${group.name}-identity`, {
    "group-key": key,
    ...(group.index === "postgres"
      ? { "postgres-password": key.apply((hex) => derivePassword(hex, `${group.name}/postgres`)) }
      : {}),
  });
  const rust = group.ipfs.kind === "rust";
  const data = parts.admin.did.apply((did) => ({
    "daemon-config.json": formatJson(daemonConfig(network, group, did)),
    ...(rust ? {} : { "kubo-config.json": formatJson(kuboConfig(network, group)) }),
  }));
  const settings = peers.configMap(`${group.name}-settings`, `${group.name}-settings`, data);
  const pod = peerPod(group, {
    network,
    bootstrap: scope.plan.bootstrap,
    target: args.target,
    settings: settings.metadata.name,
    identity: identity.metadata.name,
    peers: parts.list.metadata.name,
    selector: peers.selector,
  });
  const service = peers.service(`${group.name}-service`, group.name, {
    ...headless,
    ports: servicePorts({
      api: ports.api,
      ipfs: ports.rpc,
      ...(rust ? { flight: ports.flight } : {}),
      "swarm-tcp": ports.swarm,
      metrics: ports.metrics,
      ...(rust ? { "ipfs-metrics": ports.ipfsMetrics } : {}),
    }),
  });
  const volumes = peerVolumes(group).map(({ claim, bytes, storageClass = args.target.storageClass }) => ({
    name: claim,
    size: formatBytes(bytes),
    storageClass,
  }));
  const annotations = { "orrery.dev/configuration": data.apply((files) => shortHash(files, 12)) };
  const { replicas } = group;
  return peers.members(
    group.name,
    group.name,
    { service, replicas, pod, annotations, volumes },
    { dependsOn: [...parts.anchors] },
  );
}

const formatJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
