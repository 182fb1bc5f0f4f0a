import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import { groupLabel } from "../../schema/network/member-pods.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { dataVolume, memberPodOf, spreadOverNodes } from "../kubernetes/pod.ts";
import { headless, type Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";
import { createJobsAfterStart } from "./after-start.ts";
import { type GroupPlan, planGroups } from "./custom-plan.ts";
import {
  configMapDataOf,
  filesHashOf,
  filesOfGroup,
  type GroupPod,
  groupPod,
  servicePortsOf,
  userVariables,
} from "./group-pod.ts";
import { extractLongValues, longValuesConfigMapName } from "./long-values.ts";
import type { createPresetAccounts } from "./preset-accounts.ts";
import { createSetup, startedConfigMapName, withStartContainer } from "./setup.ts";
import { startTimeSource } from "./setup-job.ts";
import { planSetup } from "./setup-plan.ts";
import { addressSource, createStableAddresses, formerHostNames } from "./stable-addresses.ts";
import type { copyUserSecrets } from "./user-secrets.ts";

export interface PodScope extends ReturnType<typeof copyUserSecrets> {
  readonly program: Program;
  readonly groups: readonly GroupPlan[];
  readonly accounts: ReturnType<typeof createPresetAccounts>;
  /** The NetworkPolicy of the network. */
  readonly traffic: pulumi.Resource;
  readonly parent: pulumi.Resource;
}

/** Creates the pods that the experiment itself describes, and everything that they need to start. */
export function createDescribedPods(name: string, args: NetworkArgs<"custom">, scope: PodScope) {
  const { experiment, namespace, target } = args;
  const { program, groups, accounts, secrets, pullSecret, copies, annotations, traffic, parent } = scope;
  const [members] = groups as [GroupPlan];
  const files = groups.map((group) => createFiles(program, group));
  const setup = planSetup(experiment.network, namespace.name);
  const saved = savedNetworkOf(experiment.network);
  const formerNames = saved?.manifest.names.filter((former) => former !== experiment.name) ?? [];
  const addresses =
    experiment.network.stableAddresses || formerNames.length > 0 ? createStableAddresses(program, groups) : undefined;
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
    setup && !saved && createSetup(`${name}-setup`, args, setup, { podWith, needs: configuration, parent });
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

  const needs = [...sets, ...started, traffic];
  const jobs = saved
    ? []
    : createJobsAfterStart(name, args, { podWith, needs, parent, network: program, groups, setup });
  return { ready: [...sets, ...started, ...jobs], addresses };
}

function createFiles(network: Program, group: GroupPlan): k8s.core.v1.ConfigMap | undefined {
  const name = `${group.set}-files`;
  const mounted = filesOfGroup(group);
  return mounted.length === 0
    ? undefined
    : network.only({ [groupLabel]: group.group }).files(name, name, configMapDataOf(mounted));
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
  const program = network.only({ [groupLabel]: group.group });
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
