import * as pulumi from "@pulumi/pulumi";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { groupLabel, releaseNetworkLabel } from "../../schema/network/member-pods.ts";
import type { PlannedUpgrade } from "../../schema/run/spec.ts";
import { memberGroup } from "../../schema/systems/custom-containers.ts";
import { portOf, portsFor } from "../../schema/systems/custom-pods.ts";
import { ipRange, pods, tcp, toDns, udp } from "../kubernetes/network-policy.ts";
import type { Program } from "../kubernetes/program.ts";
import type { ProgramPlace } from "../network-component.ts";
import type { NetworkArgs, NetworkHandle, ScrapeTarget } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { connectorPodOf } from "./connector-pod.ts";
import {
  type ContainerPlan,
  type CustomNetworkSection,
  endpointsOf,
  type GroupPlan,
  planGroups,
} from "./custom-plan.ts";
import { createDescribedPods } from "./described-pods.ts";
import { exposePorts } from "./exposed-ports.ts";
import { planGroupEndpoints } from "./group-endpoints.ts";
import { programOf } from "./group-pod.ts";
import { createPresetAccounts } from "./preset-accounts.ts";
import { createReleases } from "./releases/create-releases.ts";
import { withStableAddresses } from "./stable-addresses.ts";
import { copyUserSecrets, secretCopies } from "./user-secrets.ts";

/**
 * A network whose members run a user-supplied image, with optional groups of supporting pods.
 *
 * It creates a NetworkPolicy and, for each group, a StatefulSet, a headless Service, a PodDisruptionBudget, and a
 * ConfigMap if the group has files. It creates a Job each for `setup`, the start time and `afterStart`, and a Service for
 * each stable address, if the network has them. With a preset that signs transactions, it creates a Secret and a ConfigMap for the accounts.
 * Each port in an `ingress` field gets a Service, an Ingress and a NetworkPolicy.
 * With `deploy`, the objects of the releases take the place of the StatefulSets and of what they need.
 * Cost per pod: the CPU, memory and storage in the experiment's `network` section.
 */
export class CustomNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"custom">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:custom:CustomNetwork", name, {}, opts);
    const { experiment, namespace, target, callers } = args;
    const hasReleases = experiment.network.deploy !== undefined;
    const selector = hasReleases ? { [releaseNetworkLabel]: experiment.name } : undefined;
    const program = networkProgram(name, "custom", args, this, selector);
    const groups = planGroups(experiment.network, namespace.name, target.images);
    const [members] = groups as [GroupPlan];
    const references = copyUserSecrets(name, args, program, this);
    const accounts = createPresetAccounts(name, experiment.network, {
      program,
      rootSecret: args.rootSecret,
      parent: this,
    });

    const numbers = (field: "ports" | "udpPorts") => new Set(groups.flatMap((group) => Object.values(group[field])));
    const tcpPorts = tcp(...numbers("ports"));
    const udpPorts = udp(...numbers("udpPorts"));
    const network = pods(program.selector);
    const udpCallers = experiment.network.connector === undefined ? [] : callers.map(pods);
    // The releases decide on the traffic among their own pods.
    const peers = hasReleases ? [] : [network];
    const udpSources = udpPorts.length === 0 ? [] : [...peers, ...udpCallers];
    const traffic = program.allow("traffic", {
      ingress: [
        { from: [...peers, ...callers.map(pods), ipRange(target.apiServerCidr)], ports: tcpPorts },
        ...(udpSources.length === 0 ? [] : [{ from: udpSources, ports: udpPorts }]),
      ],
      egress: hasReleases ? [] : [toDns, { to: peers, ports: [...tcpPorts, ...udpPorts] }],
    });
    const exposed = exposePorts(name, args, groups, (group) => program.only({ [groupLabel]: group }), this);

    const scope = { ...references, program, groups, accounts, traffic, parent: this };
    const { addresses, ...deployed } = hasReleases
      ? { ...createReleases(name, args, scope), addresses: undefined }
      : createDescribedPods(name, args, scope);

    const memberPorts = Object.values(members.ports);
    const ofGroups = planGroupEndpoints(experiment, groups);
    const connectorPod = connectorPodOf(experiment.network, references, target);
    this.handle = {
      system: "custom",
      namespace: namespace.created,
      endpoints: withStableAddresses([...endpointsOf(members, experiment.network), ...ofGroups.endpoints], addresses),
      ...(accounts && { credentials: accounts.credentials.metadata.name }),
      ...(connectorPod && { connectorPod }),
      podSelector: program.selector,
      servicePorts: [...memberPorts, ...new Set(ofGroups.ports.filter((port) => !memberPorts.includes(port)))],
      ...(udpCallers.length > 0 && { udpServicePorts: [...numbers("udpPorts")] }),
      exposed,
      scrapeTargets: groups.flatMap((group) => scrapeTargetsOf(program, group)),
      ...deployed,
    };
    this.registerOutputs({ endpoints: this.handle.endpoints });
  }
}

/**
 * Returns the container patch that upgrades a pod to another `network` section. It replaces the image, command,
 * arguments and environment completely. Init containers follow the first container, whose variables they have.
 */
export function customUpgradePatch(
  experiment: ExperimentOf<"custom">,
  network: CustomNetworkSection,
  { namespace, images, container, group = memberGroup }: ProgramPlace,
): PlannedUpgrade["program"] {
  const upgraded = planGroups(network, namespace, images).find((one) => one.group === group) as GroupPlan;
  const patchOf = (plan: ContainerPlan) => {
    const { image, command = null, args = null, env } = programOf(plan, upgraded, secretCopies(experiment));
    return { image, command, args, env: [{ $patch: "replace" }, ...env] };
  };
  const namedPatchOf = (plan: ContainerPlan) => ({ name: plan.name, ...patchOf(plan) });
  const further = upgraded.further.find(({ name }) => name === container);
  if (further !== undefined) return namedPatchOf(further);
  return {
    ...(upgraded.further.length === 0 ? patchOf(upgraded) : namedPatchOf(upgraded)),
    ...(upgraded.init.length > 0 && { initContainers: upgraded.init.map(namedPatchOf) }),
  };
}

/** Returns a Prometheus scrape target for each container of a group that exposes metrics. */
function scrapeTargetsOf(network: Program, group: GroupPlan): ScrapeTarget[] {
  const { selector } = network.only({ [groupLabel]: group.group });
  return [group, ...group.further].flatMap(({ name, ownPorts, metrics }) => {
    if (metrics === undefined) return [];
    const ports = portsFor("TCP", ownPorts);
    const { port: portName = Object.keys(ports)[0] ?? "", path } = metrics;
    const port = portOf(ports, portName) ?? 0;
    return { selector, service: group.set, portName, port, path, ...(group.further.length > 0 && { container: name }) };
  });
}
