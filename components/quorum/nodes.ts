import type * as k8s from "@pulumi/kubernetes";
import { formatBytes } from "../../schema/units.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  httpProbes,
  memberPodOf,
  readOnlyMounts,
  resources,
  secretVolume,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { createClaim, keepClaims, type NodeClaim } from "./claims.ts";
import { managerAddressOf, managerContainers, managerInitContainers, managerPath, managerVolumes } from "./managers.ts";
import { ports, setName } from "./quorum-plan.ts";
import {
  agentInstaller,
  agentPath,
  clientImage,
  dataPath,
  identityPath,
  memberNameVariable,
  networkPath,
  type QuorumScope,
  runPath,
} from "./scope.ts";

const genesisPath = "/etc/orrery/genesis";

/** The Secrets, ConfigMaps and Service that the node pods use. */
export interface NodeParts {
  readonly identity: k8s.core.v1.Secret;
  readonly managerIdentity: k8s.core.v1.Secret | undefined;
  readonly network: k8s.core.v1.ConfigMap;
  readonly genesis: k8s.core.v1.ConfigMap;
  readonly service: k8s.core.v1.Service;
}

/**
 * Creates the nodes' StatefulSets: either a single one with a claim template, or one per node with a dedicated claim.
 */
export function createNodes(scope: QuorumScope, parts: NodeParts): k8s.apps.v1.StatefulSet[] {
  const { args, network, members, nodes } = scope;
  const { service } = parts;
  if (network.layout === "one-set") {
    const volumes = [{ name: dataVolume, size: formatBytes(network.storage), storageClass: args.target.storageClass }];
    const pod = podSpec(scope, parts);
    return [nodes.members("nodes", setName, { service, replicas: members.length, pod, volumes })];
  }
  keepClaims(scope);
  return members.map((member) => {
    // The selectors of different StatefulSets must not overlap.
    const nodeProgram = nodes.only({ "orrery.dev/ordinal": String(member.ordinal) });
    const pod = podSpec(scope, parts, createClaim(scope, member));
    return nodeProgram.members(`node-${member.ordinal}`, member.set, { service, replicas: 1, pod });
  });
}

function podSpec(scope: QuorumScope, parts: NodeParts, claim?: NodeClaim): k8s.types.input.core.v1.PodSpec {
  const spec = {
    terminationGracePeriodSeconds: 20, // geth needs time to flush its state to disk.
    topologySpreadConstraints: spreadOverNodes(scope.nodes.selector),
    initContainers: [agentInstaller(scope), ...managerInitContainers(scope, claim?.ordinal)],
    containers: [nodeContainer(scope, claim), ...managerContainers(scope, claim?.ordinal)],
    volumes: [
      ...(claim === undefined ? [] : [{ name: dataVolume, persistentVolumeClaim: { claimName: claim.name } }]),
      { name: "agent", emptyDir: { sizeLimit: "64Mi" } },
      { name: "run", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } }, // Private keys must never be written to disk.
      secretVolume("identity", parts.identity.metadata.name),
      { name: "network", configMap: { name: parts.network.metadata.name } },
      { name: "genesis", configMap: { name: parts.genesis.metadata.name } },
      ...managerVolumes(scope, parts.managerIdentity),
    ],
  };
  return memberPodOf(spec, scope.args.target);
}

function nodeContainer(scope: QuorumScope, claim: NodeClaim | undefined): k8s.types.input.core.v1.Container {
  const { cpu, memory, privacy } = scope.network;
  return containerOf({
    name: "node",
    image: clientImage(scope),
    command: [`${agentPath}/orrery-quorum`, "node"],
    env: [
      memberNameVariable("QUORUM_POD_NAME", claim?.ordinal),
      { name: "QUORUM_POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      ...variables({
        QUORUM_GROUP_KEY_FILE: `${identityPath}/group-key`,
        QUORUM_NETWORK_FILE: `${networkPath}/network.json`,
        QUORUM_GENESIS_DIR: genesisPath,
        QUORUM_DATA_DIR: `${dataPath}/node`,
        QUORUM_RUN_DIR: runPath,
        QUORUM_LISTEN: `0.0.0.0:${ports.agent}`,
        HOME: runPath,
        GOMEMLIMIT: String(Math.floor(memory * 0.8)),
        ...(privacy === "none" ? {} : { QUORUM_PTM: managerAddressOf(privacy) }),
      }),
    ],
    ports: [
      ...containerPorts({ http: ports.agent, rpc: ports.rpc, ws: ports.ws, metrics: ports.metrics, p2p: ports.p2p }),
      { name: "discovery", containerPort: ports.p2p, protocol: "UDP" },
    ],
    resources: resources(cpu, memory, cpu * 10),
    ...httpProbes,
    volumeMounts: [
      ...readOnlyMounts({ agent: agentPath }),
      { name: dataVolume, mountPath: dataPath },
      { name: "run", mountPath: runPath },
      ...readOnlyMounts({ identity: identityPath, network: networkPath, genesis: genesisPath }),
      ...(privacy === "none" ? [] : [{ name: "ptm", mountPath: managerPath }]),
    ],
  });
}
