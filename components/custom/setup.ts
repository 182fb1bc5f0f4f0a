import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  type StartStep,
  setupFolders,
  setupName,
  setupPath,
  setupRecordName,
  setupSecrets,
  startTimeSecret,
  startTimeVariable,
} from "../../schema/network/setup.ts";
import { podShell } from "../../schema/run/spec.ts";
import { memberGroup } from "../../schema/systems/custom-containers.ts";
import { podVariables } from "../../schema/systems/custom-pods.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { toApiServer } from "../kubernetes/network-policy.ts";
import { containerOf, dataVolume, readOnlyMounts } from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";
import { grantInNamespace } from "../workload/conductor.ts";
import type { GroupPlan } from "./custom-plan.ts";
import { type GroupPod, ordinalVariable, type UserContainer } from "./group-pod.ts";
import {
  commandContainer,
  commandPod,
  jobOf,
  ownContainer,
  setupResult,
  setupToken,
  shortLivedResources,
  startTimeSource,
} from "./setup-job.ts";
import type { SetupPlan } from "./setup-plan.ts";

/** The name of the ConfigMap that is created once all pods have become ready for the first time. */
export const startedConfigMapName = "members-started";

const paths = { archive: "/run/orrery/archive", started: "/run/orrery/started" };

const archiveVolume = { name: "archive", projected: { sources: setupSecrets.map((name) => ({ secret: { name } })) } };

/** The inputs of a Job that runs the user's commands. */
export interface JobParts {
  /** Returns the members' pod with other variables. */
  readonly podWith: (env: GroupPlan["env"]) => GroupPod;
  /** The resources that must be ready before the Job starts. */
  readonly needs: readonly pulumi.Resource[];
  readonly parent: pulumi.Resource;
}

/** Returns the resource builder for a Job. Its pod has labels of its own, so that it is not taken for a member. */
export const jobProgram = (
  name: string,
  label: string,
  { experiment, namespace }: NetworkArgs<"custom">,
  parent: pulumi.Resource,
): Program =>
  new Program({
    name,
    owner: { instance: experiment.name, name: label, component: label },
    namespace,
    opts: { parent },
  });

/**
 * Creates the Job that runs the setup commands and stores their result in Secrets, which Pulumi never reads.
 *
 * @returns the record of the inputs, which is created only after the Job has succeeded
 */
export function createSetup(
  name: string,
  args: NetworkArgs<"custom">,
  plan: SetupPlan,
  { podWith, needs, parent }: JobParts,
): pulumi.Resource {
  const program = jobProgram(name, setupName, args, parent);
  const metadata = program.metadata(setupName);
  const account = new k8s.core.v1.ServiceAccount(
    `${name}-account`,
    { metadata, automountServiceAccountToken: false },
    { parent },
  );
  const hasStartTime = plan.startsInSeconds !== undefined;
  const secrets = hasStartTime ? [...setupSecrets, startTimeSecret] : setupSecrets;
  const rules = [
    { apiGroups: [""], resources: ["secrets"], resourceNames: secrets, verbs: ["get", "create", "patch"] },
    { apiGroups: [""], resources: ["configmaps"], resourceNames: [setupRecordName], verbs: ["get"] },
    ...(hasStartTime ? [{ apiGroups: [""], resources: ["pods"], verbs: ["list"] }] : []),
  ];
  const binding = grantInNamespace(name, metadata, rules, account.metadata.name, { parent });
  const policy = program.allow("traffic", { ingress: [], egress: toApiServer(args.target) });
  const pod = setupPod(args, plan, podWith(plan.env));
  const job = new k8s.batch.v1.Job(name, jobOf(metadata, { labels: program.labels }, pod), {
    parent,
    dependsOn: [binding, policy, ...needs],
    // A permitted change, such as a new image, must not run the setup commands again.
    ...(args.deployed?.configMaps[setupRecordName] !== undefined && { ignoreChanges: ["spec"] }),
  });
  return program.configMap("record", setupRecordName, { [setupRecordName]: plan.inputs }, { dependsOn: [job] });
}

function setupPod({ namespace, target }: NetworkArgs<"custom">, plan: SetupPlan, pod: GroupPod) {
  const { commands, inputs, members, twins, groupSizes: groups, startsInSeconds } = plan;
  const folders = setupFolders(members.replicas, groups).map((folder) => `${setupPath}/${folder}`);
  const createFolders = containerOf({
    name: "folders",
    image: target.images("shell"),
    command: ["/bin/busybox", "mkdir", "-p", ...folders],
    resources: shortLivedResources(1, 16 * 2 ** 20),
    volumeMounts: [setupResult.mount],
  });
  const steps = commands.map((command) => {
    const container = commandContainer(pod, command, members, target);
    return { ...container, volumeMounts: [...container.volumeMounts, setupResult.mount] };
  });
  const store = {
    ...ownContainer("store", { namespace: namespace.name, members: members.replicas, inputs, twins, groups }, target),
    volumeMounts: [...readOnlyMounts({ setup: setupPath }), ...setupToken.mounts],
  };
  const clock = startsInSeconds === undefined ? [] : clockContainers(namespace.name, startsInSeconds, target);
  return commandPod(
    pod,
    {
      serviceAccountName: setupToken.account,
      initContainers: [createFolders, ...clock, ...steps],
      containers: [store],
    },
    [setupResult.volume, setupToken.volume],
  );
}

/**
 * Returns the containers that choose the start time. The kubelet caches Secrets and could still have the time of a failed
 * attempt, so the second container verifies the value that all later containers receive.
 */
function clockContainers(namespace: string, startsInSeconds: number, target: ClusterTarget) {
  const file = "/tmp/.orrery-start-time";
  const tmp = { name: "tmp", mountPath: "/tmp" };
  const script = `[ -f "$0" ] || exit 0
read -r chosen < "$0"
[ "$chosen" = "$${startTimeVariable}" ] || { echo "the node has not received the new start time yet" >&2; exit 1; }`;
  return [
    {
      ...ownContainer("clock", { namespace, startsInSeconds, file }, target),
      volumeMounts: [tmp, ...setupToken.mounts],
    },
    containerOf({
      name: "orrery-verify-clock",
      image: target.images("shell"),
      command: [...podShell.command, "-c", script, file],
      envFrom: [startTimeSource],
      resources: shortLivedResources(1, 16 * 2 ** 20),
      volumeMounts: [tmp],
    }),
  ];
}

/**
 * Adds the init container that unpacks the pod's part of the setup result and waits until the names of all pods resolve. No other
 * container mounts the archive, which has the keys of all members.
 *
 * @param group The pod's group, or undefined if the pod belongs to none
 * @param groups All groups, starting with the members
 */
export function withStartContainer(
  pod: GroupPod,
  group: GroupPlan | undefined,
  groups: readonly GroupPlan[],
  setup: SetupPlan | undefined,
  target: ClusterTarget,
): GroupPod {
  const own = group && setup && privateFolderOf(group, setup);
  const settings: StartStep = {
    services: Object.fromEntries(groups.map(({ domain, replicas }) => [domain, replicas])),
    startedFile: `${paths.started}/started`,
    ...(setup && { setup: { archive: paths.archive, ...own } }),
  };
  const start = {
    ...ownContainer("start", settings, target),
    env: [ordinalVariable],
    volumeMounts: [
      ...readOnlyMounts(setup === undefined ? { started: paths.started } : paths),
      ...(setup === undefined ? [] : [setupResult.mount]),
      ...pod.container.volumeMounts.filter(({ name }) => name === dataVolume && own?.copyTo !== undefined),
    ],
  };
  const volumes = [...pod.volumes, { name: "started", configMap: { name: startedConfigMapName, optional: true } }];
  if (setup === undefined) return { ...pod, volumes, initContainers: [start, ...pod.initContainers] };
  const withResult = (container: UserContainer): UserContainer => ({
    ...container,
    volumeMounts: [...container.volumeMounts, { ...setupResult.mount, readOnly: true }],
  });
  return {
    ...pod,
    volumes: [...volumes, archiveVolume, setupResult.volume],
    initContainers: [start, ...pod.initContainers.map(withResult)],
    container: withResult(pod.container),
    further: pod.further.map(withResult),
  };
}

/** Returns the parts that give a pod outside the network the shared files of the setup result, and no private ones. */
export function sharedSetupFiles(target: ClusterTarget) {
  const unpack = {
    ...ownContainer("start", { services: {}, setup: { archive: paths.archive } }, target),
    volumeMounts: [...readOnlyMounts({ archive: paths.archive }), setupResult.mount],
  };
  return {
    initContainers: [unpack],
    volumes: [archiveVolume, setupResult.volume],
    volumeMounts: [{ ...setupResult.mount, readOnly: true }],
  };
}

/** Returns the settings that select a pod's private folder, or undefined if the pods of its group have none. */
function privateFolderOf({ group }: GroupPlan, { privateFolders }: SetupPlan) {
  const folder = privateFolders.get(group);
  const ordinal = `$(${podVariables.ordinal})`;
  return folder && { ordinal, ...(group !== memberGroup && { group }), copyTo: folder.copyTo };
}
