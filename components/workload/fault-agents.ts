import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { linkAgentToken } from "../../schema/derived-keys.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { selectorOf } from "../kubernetes/labels.ts";
import { securedNamespace, securityLabels } from "../kubernetes/namespace.ts";
import { denyAll, pods, podsInNamespace, tcp, udp } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  nodeNameVariable,
  podOf,
  podUidVariable,
  readOnlyMounts,
  resources,
  secretVolume,
} from "../kubernetes/pod.ts";
import { headless, Program } from "../kubernetes/program.ts";
import { agentName, agentNamespaceOf } from "../names.ts";
import type { NetworkHandle } from "../network-handle.ts";
import { type Conductor, conductorSelector } from "./conductor.ts";
import { agentCpu } from "./cpu-requests.ts";
import type { RunDeployment } from "./run-spec.ts";

export interface FaultAgentsArgs {
  readonly experiment: string;
  /** Namespace of the experiment. The agents run in a separate namespace. */
  readonly namespace: string;
  readonly target: ClusterTarget;
  readonly conductor: Conductor;
  readonly network: NetworkHandle;
  /** The number of members. An agent keeps a record for each link to a pod on its node. @default 0 */
  readonly members?: number;
  /**
   * True if the agents remount volumes or change memory limits, which requires a privileged container. @default false
   */
  readonly changesNodes?: boolean;
}

export const agentPort = 8_075;
export const probePort = 8_076;
export const tokenPath = "/run/orrery/token";
export const agentArguments = [
  "--port",
  String(agentPort),
  "--probe-port",
  String(probePort),
  "--token-file",
  `${tokenPath}/token`,
];

/** A mechanism that changes the links between members during a run. */
export interface LinkFaultInjector {
  /** DNS name and port of the agents, and the tool that changes the links if the agents only measure. */
  readonly address: NonNullable<RunDeployment["linkAgents"]>;
  /** Resources that must exist before a run. */
  readonly ready: readonly pulumi.Resource[];
}

/** Returns the token that authenticates requests to the agents. */
export const agentToken = ({ key }: Conductor): pulumi.Output<string> => pulumi.secret(key.apply(linkAgentToken));

/** Allows probes between the members' pods, and the additional `ingress` traffic. */
export function allowProbes(
  name: string,
  network: NetworkHandle,
  labels: Readonly<Record<string, string>>,
  ingress: readonly k8s.types.input.networking.v1.NetworkPolicyIngressRule[],
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const members = pods(network.podSelector);
  const spec = {
    podSelector: members.podSelector,
    policyTypes: ["Ingress", "Egress"],
    ingress: [{ from: [members], ports: udp(probePort) }, ...ingress],
    egress: [{ to: [members], ports: udp(probePort) }],
  };
  const metadata = { namespace: network.namespace, labels };
  return new k8s.networking.v1.NetworkPolicy(`${name}-probes`, { metadata, spec }, opts);
}

/**
 * Agents that inject link faults and some member faults: one per node, deployed only if the experiment needs them.
 *
 * The agents enter the namespaces of the experiment's pods, which Pod Security forbids in the experiment's namespace. They
 * run in a separate namespace, accept requests only from the conductor, and have no access to the API server.
 *
 * It creates: a Namespace, a DaemonSet, its Service and Secret, and NetworkPolicies for them and for their probes. Eight
 * objects. Cost: 0.1 cores and 64 MiB a node, or 0.25 cores and 256 MiB for more than 100 members.
 *
 * ```ts
 * new FaultAgents("link-agents", {experiment: "kv", namespace: "orrery-kv", target, conductor, network}, {parent});
 * ```
 */
export class FaultAgents extends pulumi.ComponentResource implements LinkFaultInjector {
  readonly address: LinkFaultInjector["address"];
  readonly ready: readonly pulumi.Resource[];

  constructor(name: string, args: FaultAgentsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:workload:LinkAgents", name, {}, opts); // Existing stacks store this type token.
    const { experiment, target, conductor, network } = args;
    const owner = { instance: experiment, name: agentName, component: agentName };
    const agentNamespace = agentNamespaceOf(args.namespace);
    const labels = { ...selectorOf(owner) };
    const namespace = securedNamespace(
      `${name}-namespace`,
      agentNamespace,
      { level: "privileged", labels },
      { parent: this },
    );
    const inside = { parent: this };
    const program = new Program({ name, owner, namespace, opts: inside });
    denyAll(`${name}-deny-all`, { namespace: namespace.created, labels }, inside);
    const secret = program.secret("token", agentName, { token: agentToken(conductor) });
    const service = program.service("service", agentName, {
      ...headless,
      ports: [{ name: "control", port: agentPort }],
    });
    const callers = podsInNamespace(args.namespace, conductorSelector(experiment));
    const policy = program.allow("traffic", { ingress: [{ from: [callers], ports: tcp(agentPort) }], egress: [] });
    const agents = program.onEachNode(
      "",
      agentName,
      agentPod(target, secret.metadata.name, args.changesNodes, args.members),
      {
        dependsOn: [policy],
      },
    );
    conductor.allow("to-link-agents", [
      { to: [podsInNamespace(agentNamespace, program.selector)], ports: tcp(agentPort) },
    ]);
    const probes = allowProbes(name, network, labels, [], { parent: this });
    this.address = { host: `${agentName}.${agentNamespace}.svc.cluster.local`, port: agentPort };
    this.ready = [agents, service, probes];
    this.registerOutputs({ address: this.address });
  }
}

/** Returns the objects that a cluster must admit for the agents to run. The preflight check submits them. */
export function agentObjects(namespace: string, images: ClusterTarget["images"], changesNodes = false) {
  const name = agentNamespaceOf(namespace);
  const labels = { "app.kubernetes.io/name": agentName };
  const metadata = { name: agentName, namespace: name, labels };
  const spec = agentPod({ images }, agentName, changesNodes);
  const template = { metadata: { labels }, spec };
  return {
    namespace: { apiVersion: "v1", kind: "Namespace", metadata: { name, labels: securityLabels("privileged") } },
    inside: [
      { apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec: { selector: { matchLabels: labels }, template } },
      { apiVersion: "v1", kind: "Pod", metadata, spec },
    ],
  };
}

/**
 * The agent enters other pods' namespaces through their processes, which requires the host PID namespace and three
 * capabilities. Only a privileged container can mount a disk.
 */
export const agentPod = (
  target: Pick<ClusterTarget, "images">,
  secret: pulumi.Input<string>,
  changesNodes = false,
  members = 0,
): k8s.types.input.core.v1.PodSpec =>
  podOf({
    hostPID: true,
    // A node keeps running its members after it gets a NoSchedule taint, so it still needs an agent.
    tolerations: [{ operator: "Exists", effect: "NoSchedule" }],
    securityContext: { seccompProfile: { type: "RuntimeDefault" } },
    terminationGracePeriodSeconds: 5,
    containers: [
      containerOf({
        name: agentName,
        image: target.images(agentName),
        args: agentArguments,
        env: [nodeNameVariable("ORRERY_NODE"), podUidVariable("ORRERY_POD_UID")],
        ports: containerPorts({ control: agentPort }),
        securityContext: {
          runAsUser: 0,
          readOnlyRootFilesystem: true,
          appArmorProfile: { type: "Unconfined" }, // The default profile hides the processes of other pods.
          ...(changesNodes
            ? { privileged: true }
            : { capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "SYS_ADMIN", "SYS_PTRACE"] } }),
        },
        readinessProbe: { tcpSocket: { port: "control" }, periodSeconds: 1 },
        resources: resources(agentCpu(members), (members <= 100 ? 64 : 256) * 2 ** 20, 2),
        volumeMounts: readOnlyMounts({ token: tokenPath }),
      }),
    ],
    volumes: [secretVolume("token", secret)],
  });
