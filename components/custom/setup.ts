import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  type StartStep,
  type StoreStep,
  setupName,
  setupPath,
  setupRecordName,
  setupSecrets,
} from "../../schema/network/setup.ts";
import { cpuLimitOf, podVariables } from "../../schema/systems/custom-pods.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { toApiServer } from "../kubernetes/network-policy.ts";
import { containerOf, dataVolume, podOf, readOnlyMounts } from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";
import { grantInNamespace } from "../workload/conductor.ts";
import { type GroupPlan, imageReferenceOf, type SetupPlan } from "./custom-plan.ts";
import { type GroupPod, ordinalVariable, type UserContainer } from "./group-pod.ts";

/** The name of the ConfigMap that is created once all pods have become ready for the first time. */
export const startedConfigMapName = "members-started";

const setupResult = { volume: { name: "setup", emptyDir: {} }, mount: { name: "setup", mountPath: setupPath } };
const paths = { archive: "/run/orrery/archive", started: "/run/orrery/started" };

/** Returns the resources of a short-lived container: minimal requests, and the given limits in cores and bytes. */
const shortLivedResources = (cpu: number, memory: number) => ({
  requests: { cpu: "10m", memory: "8Mi" },
  limits: { cpu: String(Math.ceil(cpu)), memory: `${Math.ceil(memory / 2 ** 20)}Mi` },
});

const setupStepContainer = (name: "store" | "start", settings: StoreStep | StartStep, target: ClusterTarget) => ({
  name: `orrery-${name}`,
  image: target.images("driver"),
  args: ["workloads/setup/main.ts", name, JSON.stringify(settings)],
  resources: shortLivedResources(1, 384 * 2 ** 20),
  terminationMessagePolicy: "FallbackToLogsOnError",
});

/**
 * Creates the Job that runs the setup command and stores its result in Secrets, which Pulumi never reads.
 *
 * @param pod The members' pod, with the variables that they all share
 * @param needs Resources that the pod mounts
 * @returns the record of the inputs, which is created only after the Job has succeeded
 */
export function createSetup(
  name: string,
  { experiment, namespace, target, deployed }: NetworkArgs<"custom">,
  { command, image, inputs, members, twins }: SetupPlan,
  { pod, needs, parent }: { pod: GroupPod; needs: readonly pulumi.Resource[]; parent: pulumi.Resource },
): pulumi.Resource {
  const owner = { instance: experiment.name, name: setupName, component: setupName };
  const program = new Program({ name, owner, namespace, opts: { parent } });
  const metadata = program.metadata(setupName);
  const account = new k8s.core.v1.ServiceAccount(
    `${name}-account`,
    { metadata, automountServiceAccountToken: false },
    { parent },
  );
  const rules = [
    { apiGroups: [""], resources: ["secrets"], resourceNames: setupSecrets, verbs: ["get", "create", "patch"] },
    { apiGroups: [""], resources: ["configmaps"], resourceNames: [setupRecordName], verbs: ["get"] },
  ];
  const binding = grantInNamespace(name, metadata, rules, account.metadata.name, { parent });
  const policy = program.allow("traffic", { ingress: [], egress: toApiServer(target) });

  const { args: _, ports: __, readinessProbe: ___, ...container } = pod.container;
  const folders = ["shared", ...members.pods.map(({ ordinal }) => ordinal)].map((one) => `${setupPath}/${one}`);
  const token = [
    { serviceAccountToken: { path: "token" } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
  ];
  const spec = podOf({
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 1,
    serviceAccountName: setupName,
    securityContext: pod.securityContext,
    ...(pod.imagePullSecrets && { imagePullSecrets: pod.imagePullSecrets }),
    volumes: [
      ...pod.volumes,
      { name: dataVolume, emptyDir: {} },
      setupResult.volume,
      { name: "token", projected: { sources: token } },
    ],
    initContainers: [
      containerOf({
        name: "folders",
        image: target.images("shell"),
        command: ["/bin/busybox", "mkdir", "-p", ...folders],
        resources: shortLivedResources(1, 16 * 2 ** 20),
        volumeMounts: [setupResult.mount],
      }),
      {
        ...container,
        name: setupName,
        ...(image !== undefined && { image: imageReferenceOf(image, target.images) }),
        command,
        resources: shortLivedResources(cpuLimitOf(members), Math.max(members.memory, 256 * 2 ** 20)),
        volumeMounts: [...container.volumeMounts, setupResult.mount],
        terminationMessagePolicy: "FallbackToLogsOnError", // A plain `pulumi up` prints the termination message.
      },
    ],
    containers: [
      containerOf({
        ...setupStepContainer("store", { namespace: namespace.name, members: members.replicas, inputs, twins }, target),
        // Only this container mounts the ServiceAccount token. The user's command cannot read it.
        volumeMounts: readOnlyMounts({ setup: setupPath, token: "/var/run/secrets/kubernetes.io/serviceaccount" }),
      }),
    ],
  });
  const job = new k8s.batch.v1.Job(
    name,
    {
      // The next update replaces a failed Job.
      metadata: { ...metadata, annotations: { "pulumi.com/replaceUnready": "true" } },
      spec: { backoffLimit: 0, template: { metadata: { labels: program.labels }, spec } },
    },
    {
      parent,
      dependsOn: [binding, policy, ...needs],
      // A permitted change, such as a new image, must not run the setup command again.
      ...(deployed?.configMaps[setupRecordName] !== undefined && { ignoreChanges: ["spec"] }),
    },
  );
  return program.configMap("record", setupRecordName, { [setupRecordName]: inputs }, { dependsOn: [job] });
}

/**
 * Adds the init container that unpacks the pod's part of the setup result and waits until the names of all pods resolve. No other
 * container mounts the archive, which has the keys of all members.
 *
 * @param groups All groups, starting with the members
 */
export function withStartContainer(
  pod: GroupPod,
  group: GroupPlan,
  groups: readonly GroupPlan[],
  setup: SetupPlan | undefined,
  target: ClusterTarget,
): GroupPod {
  const own = group === groups[0] ? { ordinal: `$(${podVariables.ordinal})`, copyTo: setup?.copyTo } : undefined;
  const settings: StartStep = {
    services: Object.fromEntries(groups.map(({ domain, replicas }) => [domain, replicas])),
    startedFile: `${paths.started}/started`,
    ...(setup && { setup: { archive: paths.archive, ...own } }),
  };
  const { volumeMounts } = pod.container;
  const start = {
    ...containerOf({ ...setupStepContainer("start", settings, target), env: [ordinalVariable] }),
    volumeMounts: [
      ...readOnlyMounts(setup === undefined ? { started: paths.started } : paths),
      ...(setup === undefined ? [] : [setupResult.mount]),
      ...volumeMounts.filter(({ name }) => name === dataVolume && own?.copyTo !== undefined),
    ],
  };
  const volumes = [...pod.volumes, { name: "started", configMap: { name: startedConfigMapName, optional: true } }];
  if (setup === undefined) return { ...pod, volumes, initContainers: [start, ...pod.initContainers] };
  const archive = { name: "archive", projected: { sources: setupSecrets.map((name) => ({ secret: { name } })) } };
  const withResult = (container: UserContainer): UserContainer => ({
    ...container,
    volumeMounts: [...container.volumeMounts, { ...setupResult.mount, readOnly: true }],
  });
  return {
    ...pod,
    volumes: [...volumes, archive, setupResult.volume],
    initContainers: [start, ...pod.initContainers.map(withResult)],
    container: withResult(pod.container),
    further: pod.further.map(withResult),
  };
}
