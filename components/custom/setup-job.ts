/** The parts that the setup Job and the Jobs after the start have in common. */
import type * as k8s from "@pulumi/kubernetes";
import {
  ownContainerName,
  type SetupSteps,
  setupName,
  setupPath,
  startTimeSecret,
} from "../../schema/network/setup.ts";
import { cpuLimitOf } from "../../schema/systems/custom-pods.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { containerOf, dataVolume, podOf, readOnlyMounts } from "../kubernetes/pod.ts";
import { type GroupPlan, imageReferenceOf } from "./custom-plan.ts";
import type { GroupPod, UserContainer } from "./group-pod.ts";
import type { CommandPlan } from "./setup-plan.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;

export const setupResult = {
  volume: { name: "setup", emptyDir: {} },
  mount: { name: "setup", mountPath: setupPath },
};

/** The credentials of the setup ServiceAccount. Only Orrery's own containers mount them, never the user's commands. */
export const setupToken = {
  account: setupName,
  volume: {
    name: "token",
    projected: {
      sources: [
        { serviceAccountToken: { path: "token" } },
        { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
      ],
    },
  },
  mounts: readOnlyMounts({ token: "/var/run/secrets/kubernetes.io/serviceaccount" }),
};

/** The source of the start time variable. */
export const startTimeSource = { secretRef: { name: startTimeSecret } };

/** Returns the resources of a short-lived container: minimal requests, and the given limits in cores and bytes. */
export const shortLivedResources = (cpu: number, memory: number) => ({
  requests: { cpu: "10m", memory: "8Mi" },
  limits: { cpu: String(Math.ceil(cpu)), memory: `${Math.ceil(memory / 2 ** 20)}Mi` },
});

/** Returns a container that runs a step of workloads/setup/main.ts. */
export const ownContainer = <Step extends keyof SetupSteps>(
  step: Step,
  settings: SetupSteps[Step],
  target: ClusterTarget,
) =>
  containerOf({
    name: ownContainerName(step),
    image: target.images("driver"),
    args: ["workloads/setup/main.ts", step, JSON.stringify(settings)],
    resources: shortLivedResources(1, 384 * 2 ** 20),
    terminationMessagePolicy: "FallbackToLogsOnError",
  });

/** Returns a copy of the members' first container that runs one of the user's commands instead of their program. */
export function commandContainer(
  { container }: GroupPod,
  { name, image, command, memory }: CommandPlan,
  members: GroupPlan,
  target: ClusterTarget,
): UserContainer {
  const {
    args: _args,
    ports: _ports,
    readinessProbe: _ready,
    livenessProbe: _live,
    lifecycle: _hooks,
    ...shared
  } = container;
  return {
    ...shared,
    name,
    ...(image !== undefined && { image: imageReferenceOf(image, target.images) }),
    command,
    resources: shortLivedResources(cpuLimitOf(members), memory ?? Math.max(members.memory, 256 * 2 ** 20)),
    terminationMessagePolicy: "FallbackToLogsOnError", // A plain `pulumi up` prints the termination message.
  };
}

/** Returns the spec of a pod that runs commands as the members' user and with their files. Its data volume is temporary. */
export const commandPod = (
  { securityContext, imagePullSecrets, volumes }: GroupPod,
  spec: Omit<PodSpec, "volumes">,
  moreVolumes: readonly k8s.types.input.core.v1.Volume[] = [],
): PodSpec =>
  podOf({
    securityContext,
    ...(imagePullSecrets && { imagePullSecrets }),
    volumes: [...volumes, { name: dataVolume, emptyDir: {} }, ...moreVolumes],
    ...spec,
  });

/** Returns the arguments of a Job whose pod runs once. The next update replaces the Job if it has failed. */
export const jobOf = (
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  podMetadata: k8s.types.input.meta.v1.ObjectMeta,
  pod: PodSpec,
) => ({
  metadata: { ...metadata, annotations: { "pulumi.com/replaceUnready": "true" } },
  spec: {
    backoffLimit: 0,
    template: { metadata: podMetadata, spec: { ...pod, restartPolicy: "Never", terminationGracePeriodSeconds: 1 } },
  },
});
