import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Experiment } from "../../schema/experiment.ts";
import { shapeOf } from "../../schema/faults/link-faults.ts";
import { faultOccurrences } from "../../schema/faults/timing.ts";
import { linkProbesContainer, podShell } from "../../schema/run/spec.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { ConfigError } from "../kubernetes/config-error.ts";
import type { NamespaceHandle } from "../kubernetes/namespace.ts";
import { pods, tcp } from "../kubernetes/network-policy.ts";
import { containerOf, podNameVariable, readOnlyMounts, resources, secretVolume } from "../kubernetes/pod.ts";
import { headless, Program } from "../kubernetes/program.ts";
import { agentName } from "../names.ts";
import type { NetworkHandle } from "../network-handle.ts";
import { type Conductor, conductorSelector, grantInNamespace } from "./conductor.ts";
import {
  agentArguments,
  agentPort,
  agentToken,
  allowProbes,
  type LinkFaultInjector,
  tokenPath,
} from "./fault-agents.ts";

interface ChaosMeshArgs {
  readonly experiment: Experiment;
  readonly namespace: NamespaceHandle;
  readonly conductor: Conductor;
  readonly network: NetworkHandle;
}

/**
 * Lets the conductor inject link faults through Chaos Mesh, on clusters that have it and forbid {@link FaultAgents}.
 * The agents then only measure the links, as unprivileged sidecars in the members' pods ({@link withLinkProbeSidecar}).
 *
 * It creates six objects: a Secret, a Service, a Role with its binding, and NetworkPolicies.
 * Cost per member: 0.05 cores and 32 MiB.
 *
 * ```ts
 * new ChaosMeshLinks("link-agents", {experiment, namespace, conductor, network}, {parent});
 * ```
 */
export class ChaosMeshLinks extends pulumi.ComponentResource implements LinkFaultInjector {
  readonly address: LinkFaultInjector["address"];
  readonly ready: readonly pulumi.Resource[];

  constructor(name: string, args: ChaosMeshArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:workload:ChaosMeshLinks", name, {}, opts);
    const { experiment, namespace, conductor, network } = args;
    checkChaosMeshSupport(name, experiment);
    const inside = { parent: this };
    const owner = { instance: experiment.name, name: agentName, component: agentName };
    const program = new Program({ name, owner, namespace, opts: inside });
    const token = program.secret("token", agentName, { token: agentToken(conductor) });
    const metadata = program.metadata(agentName);
    const service = new k8s.core.v1.Service(
      `${name}-service`,
      { metadata, spec: { ...headless, selector: network.podSelector, ports: [{ name: "control", port: agentPort }] } },
      inside,
    );
    const binding = grantInNamespace(name, metadata, [networkChaosRule], conductor.account, inside);
    const callers = { from: [pods(conductorSelector(experiment.name))], ports: tcp(agentPort) };
    const probes = allowProbes(name, network, program.labels, [callers], inside);
    conductor.allow("to-link-agents", [{ to: [pods(network.podSelector)], ports: tcp(agentPort) }]);
    this.address = {
      host: `${agentName}.${namespace.name}.svc.cluster.local`,
      port: agentPort,
      changedBy: "Chaos Mesh",
    };
    this.ready = [token, service, binding, probes];
    this.registerOutputs({ address: this.address });
  }
}

const networkChaosRule = {
  apiGroups: ["chaos-mesh.org"],
  resources: ["networkchaos"],
  verbs: ["create", "list", "deletecollection"],
};

/** Returns the conductor's Chaos Mesh Role as a plain object, for checking whether the API server would accept it. */
export const chaosMeshRole = (namespace: string) => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "Role",
  metadata: { name: agentName, namespace },
  rules: [networkChaosRule],
});

/** Returns a transformation that adds a sidecar to each member pod to measure its links. */
export const withLinkProbeSidecar =
  (target: ClusterTarget): pulumi.ResourceTransformation =>
  ({ props, opts }) => {
    const { template } = props.spec ?? {};
    const containers: readonly k8s.types.input.core.v1.Container[] = template?.spec?.containers ?? [];
    if (!containers.some(({ name }) => name === podShell.container)) return undefined;
    const pod = {
      ...template.spec,
      containers: [...containers, probeContainer(target)],
      volumes: [...(template.spec.volumes ?? []), secretVolume(linkProbesContainer, agentName)],
    };
    return { props: { ...props, spec: { ...props.spec, template: { ...template, spec: pod } } }, opts };
  };

const probeContainer = (target: ClusterTarget): k8s.types.input.core.v1.Container =>
  containerOf({
    name: linkProbesContainer,
    image: target.images(agentName),
    args: ["--only", "probes", ...agentArguments],
    env: [podNameVariable("ORRERY_NODE")],
    resources: resources(0.05, 32 * 2 ** 20, 0.5),
    volumeMounts: readOnlyMounts({ [linkProbesContainer]: tokenPath }),
  });

/**
 * Checks that Chaos Mesh supports the experiment's link settings and faults.
 *
 * @throws ConfigError if it does not
 */
function checkChaosMeshSupport(component: string, { network, faults }: Experiment): void {
  const fix = "Leave it out, or use a cluster that allows Orrery's own agents (docs/reference/network-faults.md).";
  if (network.links !== undefined) {
    throw new ConfigError(component, "network.links", network.links, "Chaos Mesh has no profiles of links.", fix);
  }
  const shaping = faults
    .flatMap(faultOccurrences)
    .flatMap((fault) => ("links" in fault && !shapeOf(fault).cut ? fault : []))
    .sort((a, b) => a.at - b.at);
  for (const [index, fault] of shaping.entries()) {
    if ("inOrder" in fault && fault.inOrder) {
      throw new ConfigError(component, "faults", fault, "Chaos Mesh has no jitter that keeps packets in order.", fix);
    }
    const next = shaping[index + 1];
    if (next !== undefined && next.at < fault.at + fault.for + marginMs) {
      const rule = `only one of two such faults at a time has an effect with Chaos Mesh, and the next begins at ${next.at} ms.`;
      throw new ConfigError(component, "faults", fault, rule, `Leave ${marginMs / 1000} s between them.`);
    }
  }
}

/** The minimum gap between traffic-shaping faults. Chaos Mesh needs some time to start and stop a fault. */
const marginMs = 5_000;
