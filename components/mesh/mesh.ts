import * as pulumi from "@pulumi/pulumi";
import { copySecret } from "../kubernetes/copy-secret.ts";
import { ipRange, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  httpProbes,
  memberPodOf,
  podNameVariable,
  podOf,
  readOnlyMounts,
  resources,
  secretVolume,
  servicePorts,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { headless } from "../kubernetes/program.ts";
import type { NetworkArgs, NetworkHandle } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";

const ports = { http: 8080, peer: 7000 } as const;
/** The name of the peers' StatefulSet and Service. */
const peerSet = "mesh";
const coordinatorName = "mesh-coordinator";
const mebi = 2 ** 20;

/**
 * A mesh of peers that share one document, and a coordinator for peer discovery.
 *
 * It creates seven objects, regardless of size: a StatefulSet of peers, a Deployment of one coordinator, their headless
 * Services, a PodDisruptionBudget and NetworkPolicies. It also copies the Secret in `network.secret`, if set.
 * Cost: per peer, the CPU and memory in the experiment's `network` section; for the coordinator, 0.01 cores, and 32 MiB
 * per 200 peers.
 *
 * ```ts
 * const network = new MeshNetwork("network", {experiment, target, namespace, rootSecret, callers: [driverLabels],
 *   telemetry: undefined}, {provider: target.provider});
 * ```
 */
export class MeshNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"mesh">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:mesh:MeshNetwork", name, {}, opts);
    const { experiment, namespace, target, callers } = args;
    const { network, seed } = experiment;
    const peers = networkProgram(name, "mesh", args, this);
    const coordinator = networkProgram(`${name}-coordinator`, coordinatorName, args, this);
    const host = (service: string) => `${service}.${namespace.name}.svc.cluster.local`;
    const headlessPorts = { ...headless, ports: servicePorts(ports) };
    const secret =
      network.secret === undefined
        ? undefined
        : copySecret(network.secret, name, peers.metadata("mesh-secret"), { ...args, parent: this }).copy;
    const mounts = secret && { volumeMounts: readOnlyMounts({ secret: "/etc/mesh" }) };
    const volumes = secret && { volumes: [secretVolume("secret", secret.metadata.name)] };
    const container = (role: string, environment: Readonly<Record<string, string>>) => ({
      name: role,
      image: network.image ?? target.images("mesh"),
      args: [role],
      env: [podNameVariable("MESH_NAME"), ...variables(environment)],
      ports: containerPorts(ports),
      ...mounts,
      ...httpProbes,
      // Aim for at most 20 probes per second. At 100 per second, probes cost the peers 0.2 cores and the node another
      // 0.2 cores.
      readinessProbe: { ...httpProbes.readinessProbe, periodSeconds: Math.min(10, Math.ceil(network.peers / 20)) },
    });

    coordinator.service("service", coordinatorName, headlessPorts);
    const graph = {
      MESH_PEERS: String(network.peers),
      MESH_GRAPH: network.graph,
      MESH_DEGREE: String(network.degree),
      MESH_SEED: String(seed),
    };
    const coordinatorDeployment = coordinator.deployment("deployment", coordinatorName, {
      replicas: 1,
      strategy: { type: "Recreate" },
      pod: podOf({
        terminationGracePeriodSeconds: 5,
        ...volumes,
        containers: [
          containerOf({
            ...container("coordinator", graph),
            resources: resources(0.01, 32 * Math.ceil(network.peers / 200) * mebi, 1),
          }),
        ],
      }),
    });
    const members = peers.members("peers", peerSet, {
      service: peers.service("service", peerSet, headlessPorts),
      replicas: network.peers,
      pod: memberPodOf(
        {
          terminationGracePeriodSeconds: 5,
          ...volumes,
          topologySpreadConstraints: spreadOverNodes(peers.selector),
          containers: [
            containerOf({
              ...container("peer", { MESH_COORDINATOR: `${host(coordinatorName)}:${ports.peer}` }),
              resources: resources(network.cpu, network.memory, Math.max(1, network.cpu)),
            }),
          ],
        },
        target,
      ),
    });

    peers.disruptionBudget("budget", peerSet, { maxUnavailable: 1 });

    const fromPeers = { from: [pods(peers.selector)], ports: tcp(ports.peer) };
    const fromCallers = { from: callers.map(pods), ports: tcp(ports.http) };
    // The API server's service proxy, and health probes.
    const fromCluster = { from: [ipRange(target.apiServerCidr)], ports: tcp(ports.http) };
    peers.allow("traffic", {
      ingress: [fromPeers, fromCallers, fromCluster],
      egress: [toDns, { to: [peers, coordinator].map(({ selector }) => pods(selector)), ports: tcp(ports.peer) }],
    });
    coordinator.allow("traffic", { ingress: [fromPeers, fromCluster], egress: [] });

    this.handle = {
      system: "mesh",
      namespace: namespace.created,
      endpoints: pulumi.output(
        Array.from({ length: network.peers }, (_, ordinal) => {
          const pod = `${peerSet}-${ordinal}`;
          const url = `http://${pod}.${host(peerSet)}:${ports.http}`;
          return { group: "peer", ordinal, pod, url, attributes: { peerId: pod } };
        }),
      ),
      podSelector: peers.selector,
      servicePorts: [ports.http],
      scrapeTargets: [
        { selector: peers.selector, service: peerSet, portName: "http", port: ports.http, path: "/metrics" },
      ],
      ready: [coordinatorDeployment, members],
    };
    this.registerOutputs({ endpoints: this.handle.endpoints });
  }
}
