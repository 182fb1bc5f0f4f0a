import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { ExperimentOf } from "../../schema/experiment.ts";
import type { PlannedUpgrade } from "../../schema/run/spec.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import { memberGroup } from "../../schema/systems/custom-containers.ts";
import { portOf, portsFor } from "../../schema/systems/custom-pods.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { ipRange, pods, tcp, toDns, udp } from "../kubernetes/network-policy.ts";
import { dataVolume, memberPodOf, spreadOverNodes } from "../kubernetes/pod.ts";
import { headless, type Program } from "../kubernetes/program.ts";
import type { ProgramPlace } from "../network-component.ts";
import type { NetworkArgs, NetworkHandle, ScrapeTarget } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { createJobsAfterStart } from "./after-start.ts";
import { connectorPodOf } from "./connector-pod.ts";
import {
  type ContainerPlan,
  type CustomNetworkSection,
  endpointsOf,
  type GroupPlan,
  planGroups,
} from "./custom-plan.ts";
import { exposePorts } from "./exposed-ports.ts";
import { planGroupEndpoints } from "./group-endpoints.ts";
import {
  configMapDataOf,
  filesHashOf,
  filesOfGroup,
  type GroupPod,
  groupPod,
  programOf,
  servicePortsOf,
  userVariables,
} from "./group-pod.ts";
import { extractLongValues, longValuesConfigMapName } from "./long-values.ts";
import { createPresetAccounts } from "./preset-accounts.ts";
import { createSetup, startedConfigMapName, withStartContainer } from "./setup.ts";
import { startTimeSource } from "./setup-job.ts";
import { planSetup } from "./setup-plan.ts";
import { addressSource, createStableAddresses, formerHostNames, withStableAddresses } from "./stable-addresses.ts";
import { copyUserSecrets, secretCopies } from "./user-secrets.ts";

/**
 * A network whose members run a user-supplied image, with optional groups of supporting pods.
 *
 * It creates a NetworkPolicy and, for each group, a StatefulSet, a headless Service, a PodDisruptionBudget, and a
 * ConfigMap if the group has files. It creates a Job each for `setup`, the start time and `afterStart`, and a Service for
 * each stable address, if the network has them. With a preset that signs transactions, it creates a Secret and a ConfigMap for the accounts.
 * Each port in an `ingress` field gets a Service, an Ingress and a NetworkPolicy.
 * Cost per pod: the CPU, memory and storage in the experiment's `network` section.
 */
export class CustomNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"custom">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:custom:CustomNetwork", name, {}, opts);
    const { experiment, namespace, target, callers } = args;
    const program = networkProgram(name, "custom", args, this);
    const groups = planGroups(experiment.network, namespace.name, target.images);
    const [members] = groups as [GroupPlan];
    const { secrets, pullSecret, copies, annotations } = copyUserSecrets(name, args, program, this);
    const files = groups.map((group) => createFiles(program, group));
    const setup = planSetup(experiment.network, namespace.name);
    const saved = savedNetworkOf(experiment.network);
    const formerNames = saved?.manifest.names.filter((former) => former !== experiment.name) ?? [];
    const addresses =
      experiment.network.stableAddresses || formerNames.length > 0 ? createStableAddresses(program, groups) : undefined;
    const accounts = createPresetAccounts(name, experiment.network, {
      program,
      rootSecret: args.rootSecret,
      parent: this,
    });
    const envFrom = [
      ...(setup?.startsInSeconds === undefined ? [] : [startTimeSource]),
      ...(addresses === undefined ? [] : [addressSource]),
      ...(accounts === undefined ? [] : [accounts.source]),
    ];
    const references = { secrets, pullSecret, envFrom };
    const setupKeys = accounts?.setupKeys;
    const commandSources = [...envFrom, ...(setupKeys === undefined ? [] : [setupKeys.source])];
    const membersPod = groupPod(members, { ...references, envFrom: commandSources, files: `${members.set}-files` });
    const podWith = (env: GroupPlan["env"]) => ({
      ...membersPod,
      container: { ...membersPod.container, env: userVariables(env, secrets) },
    });
    const configuration = [...copies, ...files, addresses?.variables, accounts?.variables, setupKeys?.secret].flatMap(
      (one) => one ?? [],
    );
    const record =
      setup && !saved && createSetup(`${name}-setup`, args, setup, { podWith, needs: configuration, parent: this });
    const { chain, waitForPeers = false } = experiment.network;
    const startsTogether = waitForPeers || setup !== undefined || chain !== undefined;
    const versions = versionsOf(experiment).flatMap((section) => planGroups(section, namespace.name, String));
    const containers = versions.flatMap((group) => [group, ...group.further, ...group.init]);
    const texts = Object.assign({}, ...containers.map((container) => extractLongValues(container).texts));
    const needed = [
      ...copies,
      record,
      addresses?.variables,
      accounts?.variables,
      Object.keys(texts).length > 0 && program.configMap("texts", longValuesConfigMapName, texts),
    ];
    const dependsOn = needed.flatMap((resource) => resource || []);
    const aliases = addresses &&
      formerNames.length > 0 && { hostAliases: formerHostNames(formerNames, groups, addresses) };
    const sets = groups.map((group, index) => {
      const pod = groupPod(group, { ...references, files: files[index]?.metadata.name ?? "" });
      const started = startsTogether ? withStartContainer(pod, group, groups, setup, target) : pod;
      return createGroup(program, group, { ...started, ...aliases }, target, annotations, { dependsOn });
    });
    const started = startsTogether
      ? [program.configMap("started", startedConfigMapName, { started: "" }, { dependsOn: sets })]
      : [];

    const numbers = (field: "ports" | "udpPorts") => new Set(groups.flatMap((group) => Object.values(group[field])));
    const tcpPorts = tcp(...numbers("ports"));
    const udpPorts = udp(...numbers("udpPorts"));
    const network = pods(program.selector);
    const udpCallers = experiment.network.connector === undefined ? [] : callers.map(pods);
    const traffic = program.allow("traffic", {
      ingress: [
        { from: [network, ...callers.map(pods), ipRange(target.apiServerCidr)], ports: tcpPorts },
        ...(udpPorts.length === 0 ? [] : [{ from: [network, ...udpCallers], ports: udpPorts }]),
      ],
      egress: [toDns, { to: [network], ports: [...tcpPorts, ...udpPorts] }],
    });
    const exposed = exposePorts(name, args, groups, (group) => program.only(groupLabel(group)), this);

    const needs = [...sets, ...started, traffic];
    const jobs = saved
      ? []
      : createJobsAfterStart(name, args, { podWith, needs, parent: this, network: program, groups, setup });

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
      ready: [...sets, ...started, ...jobs],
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
  const { selector } = network.only(groupLabel(group.group));
  return [group, ...group.further].flatMap(({ name, ownPorts, metrics }) => {
    if (metrics === undefined) return [];
    const ports = portsFor("TCP", ownPorts);
    const { port: portName = Object.keys(ports)[0] ?? "", path } = metrics;
    const port = portOf(ports, portName) ?? 0;
    return { selector, service: group.set, portName, port, path, ...(group.further.length > 0 && { container: name }) };
  });
}

const groupLabel = (group: string) => ({ "orrery.dev/group": group });

function createFiles(network: Program, group: GroupPlan): k8s.core.v1.ConfigMap | undefined {
  const name = `${group.set}-files`;
  const mounted = filesOfGroup(group);
  return mounted.length === 0
    ? undefined
    : network.only(groupLabel(group.group)).files(name, name, configMapDataOf(mounted));
}

function createGroup(
  network: Program,
  group: GroupPlan,
  { container, further, initContainers, ...spec }: GroupPod,
  target: ClusterTarget,
  ofSecrets: Readonly<Record<string, pulumi.Output<string>>>,
  opts?: pulumi.CustomResourceOptions,
): k8s.apps.v1.StatefulSet {
  const { set, volume } = group;
  const program = network.only(groupLabel(group.group));
  const pod = {
    ...spec,
    ...(group.gracePeriod !== undefined && { terminationGracePeriodSeconds: Math.ceil(group.gracePeriod / 1000) }),
    topologySpreadConstraints: spreadOverNodes(program.selector),
    ...(initContainers.length > 0 && { initContainers: [...initContainers] }),
    containers: [container, ...further],
  };
  const ports = servicePortsOf(group);
  // Running pods do not see updated files, so this hash restarts them when a file changes.
  const annotations = {
    ...ofSecrets,
    ...(filesOfGroup(group).length > 0 && { "orrery.dev/configuration": filesHashOf(group) }),
  };
  const members = program.members(
    set,
    set,
    {
      service: program.service(`${set}-service`, set, { ...headless, ports }),
      replicas: group.replicas,
      volumes: volume === undefined ? [] : [{ name: dataVolume, size: volume.size, storageClass: target.storageClass }],
      pod: memberPodOf(pod, target),
      ...(Object.keys(annotations).length > 0 && { annotations }),
    },
    opts,
  );
  program.disruptionBudget(`${set}-budget`, set, { maxUnavailable: 1 });
  return members;
}
