import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { type FileContent, isExecutableContent } from "../../schema/systems/custom-files.ts";
import { cpuLimitOf, podVariables, portOf, portsFor } from "../../schema/systems/custom-pods.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  podNameVariable,
  readinessPeriod,
  resources,
  restrictedPod,
  secretVariable,
  servicePorts,
  variables,
} from "../kubernetes/pod.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import type { ContainerPlan, GroupPlan } from "./custom-plan.ts";
import { extractLongValues, longValueVariables } from "./long-values.ts";

type Container = k8s.types.input.core.v1.Container;
type Environment = k8s.types.input.core.v1.EnvVar[];

/** A container that runs one of the user's images. */
export type UserContainer = Omit<Container, "volumeMounts"> & {
  readonly volumeMounts: k8s.types.input.core.v1.VolumeMount[];
};

/** A partial pod spec for a group, with only the user's containers. */
export interface GroupPod {
  readonly securityContext: k8s.types.input.core.v1.PodSecurityContext;
  /** Every pod that runs one of the user's images needs these. */
  readonly imagePullSecrets?: k8s.types.input.core.v1.LocalObjectReference[];
  readonly volumes: k8s.types.input.core.v1.Volume[];
  readonly hostAliases?: pulumi.Output<k8s.types.input.core.v1.HostAlias[]>;
  /** The first container. */
  readonly container: UserContainer;
  readonly further: readonly UserContainer[];
  readonly initContainers: readonly UserContainer[];
}

/** Maps the path of each user Secret to the name of its copy. */
export type SecretCopyNames = ReadonlyMap<string, pulumi.Input<string>>;

/** The names of the objects that a group's pods refer to. */
export interface PodReferences {
  readonly secrets: SecretCopyNames;
  readonly pullSecret: pulumi.Input<string> | undefined;
  /** The ConfigMap with the group's files, if it has any. */
  readonly files: pulumi.Input<string>;
  /** The objects with variables whose values are known only during the deployment. */
  readonly envFrom: k8s.types.input.core.v1.EnvFromSource[];
}

/** Returns the security context, volumes and containers of a group's pod. */
export function groupPod(group: GroupPlan, { secrets, pullSecret, files, envFrom }: PodReferences): GroupPod {
  const { runAsUser } = group;
  const mounted = filesOfGroup(group);
  const security = runAsUser === undefined ? {} : { runAsUser, runAsNonRoot: runAsUser !== 0 };
  const render = (container: ContainerPlan) => ({
    ...containerFor(container, group, secrets),
    ...(envFrom.length > 0 && { envFrom }),
  });
  return {
    securityContext: { ...restrictedPod, ...security },
    ...(pullSecret !== undefined && { imagePullSecrets: [{ name: pullSecret }] }),
    volumes: [
      { name: "tmp", emptyDir: {} },
      ...(mounted.length === 0 ? [] : [{ name: "files", configMap: { name: files, ...fileModesOf(mounted) } }]),
    ],
    container: render(group),
    further: group.further.map(render),
    initContainers: group.init.map(render),
  };
}

const overUdp = <Port>(ports: readonly Port[]) => ports.map((port) => ({ ...port, protocol: "UDP" }));

export const servicePortsOf = ({ ports, udpPorts }: GroupPlan) => [
  ...servicePorts(ports),
  ...overUdp(servicePorts(udpPorts)),
];

function containerFor(plan: ContainerPlan, group: GroupPlan, secrets: SecretCopyNames): UserContainer {
  const { name, ownPorts, ready, live, preStop, mount, readOnlyRootFilesystem } = plan;
  const { image, command, args, env } = programOf(plan, group, secrets);
  const tcpPorts = portsFor("TCP", ownPorts);
  const ports = [...containerPorts(tcpPorts), ...overUdp(containerPorts(portsFor("UDP", ownPorts)))];
  const port = portOf(tcpPorts, ready?.port);
  const container = containerOf({
    name,
    image,
    ...(command === undefined ? {} : { command }),
    ...(args === undefined ? {} : { args }),
    env,
    ...(ports.length > 0 && { ports }),
    resources: resources(plan.cpu, plan.memory, cpuLimitOf(plan)),
    // A container without TCP ports is ready as soon as its program runs.
    ...(port !== undefined && {
      readinessProbe: {
        ...(ready === undefined ? { tcpSocket: { port } } : { httpGet: { path: ready.get, port } }),
        periodSeconds: readinessPeriod(group.replicas),
        timeoutSeconds: 2,
      },
    }),
    ...(live !== undefined && {
      livenessProbe: {
        httpGet: { path: live.get, port: portOf(tcpPorts, live.port) ?? 0 },
        periodSeconds: Math.ceil(live.every / 1000),
        timeoutSeconds: 2,
        failureThreshold: live.failures,
      },
    }),
    ...(preStop !== undefined && { lifecycle: { preStop: { exec: { command: [...preStop] } } } }),
  });
  const folder = mount?.folder === undefined ? {} : { subPath: mount.folder };
  const volumeMounts = [
    { name: "tmp", mountPath: "/tmp" },
    ...(mount === undefined ? [] : [{ name: dataVolume, mountPath: mount.path, ...folder }]),
    ...filesOf(plan, group).map(({ key, path }) => ({ name: "files", mountPath: path, subPath: key, readOnly: true })),
  ];
  return { ...container, volumeMounts, securityContext: { ...container.securityContext, readOnlyRootFilesystem } };
}

export const ordinalVariable = {
  name: podVariables.ordinal,
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } },
};

const ipVariable = { name: podVariables.ip, valueFrom: { fieldRef: { fieldPath: "status.podIP" } } };

export const userVariables = (env: ContainerPlan["env"], secrets: SecretCopyNames): Environment =>
  Object.entries(env).map(([name, value]) =>
    typeof value === "string" ? { name, value } : secretVariable(name, secrets.get(value.secret) ?? "", value.key),
  );

/** Returns the fields of a container that an upgrade can change. */
export function programOf(plan: ContainerPlan, { domain }: GroupPlan, secrets: SecretCopyNames) {
  const { image, command, args, env, texts } = extractLongValues(plan);
  const usesIp = JSON.stringify([command, args, Object.values(env)]).includes(podVariables.ip);
  const environment: Environment = [
    podNameVariable(podVariables.name),
    ordinalVariable,
    ...variables({ [podVariables.host]: `$(${podVariables.name}).${domain}` }),
    ...(usesIp ? [ipVariable] : []),
    ...longValueVariables(texts),
    ...userVariables(env, secrets),
  ];
  return { image, command, args, env: environment };
}

/** A file that is mounted into a group's pods, and its key in their ConfigMap. */
interface MountedFile {
  readonly path: string;
  readonly key: string;
  readonly content: FileContent;
}

/** Returns the files of a container. Init containers mount those of the first container. */
function filesOf(container: ContainerPlan, { further }: GroupPlan): MountedFile[] {
  const prefix = further.includes(container) ? `${container.name}-file` : "file";
  return Object.entries(container.files).map(([path, content], index) => ({
    path,
    key: `${prefix}-${index}`,
    content,
  }));
}

export const filesOfGroup = (group: GroupPlan): MountedFile[] =>
  [group, ...group.further].flatMap((container) => filesOf(container, group));

/** Returns a hash that changes whenever a file of one of the group's containers does. */
export const filesHashOf = ({ files, further }: GroupPlan): string =>
  shortHash(further.length === 0 ? files : [files, ...further.map((container) => container.files)], 12);

export function configMapDataOf(files: readonly MountedFile[]) {
  const texts = new Map<string, string>();
  const others = new Map<string, string>();
  for (const { key, content } of files) {
    if (typeof content === "string") texts.set(key, content);
    else others.set(key, content.base64);
  }
  return { data: Object.fromEntries(texts), ...(others.size > 0 && { binaryData: Object.fromEntries(others) }) };
}

/**
 * Returns the ConfigMap volume `items` that give executable files mode 0555, or an empty object if no file is
 * executable.
 */
function fileModesOf(files: readonly MountedFile[]) {
  if (!files.some(({ content }) => isExecutableContent(content))) return {};
  return {
    items: files.map(({ key, content }) => ({ key, path: key, ...(isExecutableContent(content) && { mode: 0o555 }) })),
  };
}
