import { replacedOnChange } from "../kubernetes/await.ts";
import { selectorOf } from "../kubernetes/labels.ts";
import { ipRange, pods, tcp, toDns, udp } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  httpProbes,
  podOf,
  readOnlyMounts,
  resources,
  secretVolume,
  variables,
} from "../kubernetes/pod.ts";
import { networkProgram } from "../network-program.ts";
import { bootnodeService, ports } from "./quorum-plan.ts";
import { agentInstaller, agentPath, clientImage, identityPath, type QuorumScope, runPath } from "./scope.ts";

const label = "quorum-bootnode";

/** Returns the labels that select the bootnode's pod. */
export const bootnodeSelector = (instance: string) => selectorOf({ instance, name: label, component: "network" });

/** Creates a bootnode with a stable address. It consists of five objects and requests 20m CPU and 64Mi memory. */
export function createBootnode(scope: QuorumScope): void {
  const { name, args, nodes, parent } = scope;
  const program = networkProgram(`${name}-bootnode`, label, args, parent);
  const identity = program.secret("identity", "bootnode-identity", { "group-key": scope.keys.bootnode });
  const { bootnode } = scope.network.addresses;
  program.service("service", bootnodeService, {
    ...(bootnode === undefined ? {} : { clusterIP: bootnode }),
    publishNotReadyAddresses: true,
    ports: [{ name: "discovery", port: ports.discovery, protocol: "UDP" }],
  });
  const container = containerOf({
    name: "bootnode",
    image: clientImage(scope),
    command: [`${agentPath}/orrery-quorum`, "bootnode"],
    env: variables({
      QUORUM_GROUP_KEY_FILE: `${identityPath}/group-key`,
      QUORUM_RUN_DIR: runPath,
      QUORUM_LISTEN: `0.0.0.0:${ports.agent}`,
      QUORUM_DISCOVERY_PORT: String(ports.discovery),
    }),
    ports: [
      { name: "http", containerPort: ports.agent },
      { name: "discovery", containerPort: ports.discovery, protocol: "UDP" },
    ],
    resources: resources(0.02, 64 * 2 ** 20, 0.2),
    ...httpProbes,
    volumeMounts: [
      ...readOnlyMounts({ agent: agentPath, identity: identityPath }),
      { name: "run", mountPath: runPath },
    ],
  });
  const pod = podOf({
    terminationGracePeriodSeconds: 5,
    initContainers: [agentInstaller(scope)],
    containers: [container],
    volumes: [
      { name: "agent", emptyDir: { sizeLimit: "64Mi" } },
      secretVolume("identity", identity.metadata.name),
      { name: "run", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } },
    ],
  });
  program.deployment("", "bootnode", { replicas: 1, strategy: { type: "Recreate" }, pod }, replacedOnChange);
  program.allow("traffic", {
    ingress: [
      { from: [pods(nodes.selector)], ports: udp(ports.discovery) },
      { from: [ipRange(args.target.apiServerCidr)], ports: tcp(ports.agent) }, // Health probes.
    ],
    egress: [toDns, { to: [pods(nodes.selector)], ports: udp(ports.p2p) }],
  });
}
