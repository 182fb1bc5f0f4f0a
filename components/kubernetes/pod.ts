import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { podShell } from "../../schema/run/spec.ts";
import { formatBytes, formatCpu } from "../../schema/units.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { shellMountsOf } from "./shell-mounts.ts";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;
type Volume = k8s.types.input.core.v1.Volume;

/**
 * The user and group ID of every container. It is numeric so that images need no passwd entry and `runAsNonRoot` can
 * verify it.
 */
export const userId = 65_532;

/**
 * The pod security context that the restricted Pod Security Standard requires, plus `fsGroup` to make volumes writable.
 */
export const restrictedPod: k8s.types.input.core.v1.PodSecurityContext = {
  runAsNonRoot: true,
  runAsUser: userId,
  runAsGroup: userId,
  fsGroup: userId,
  fsGroupChangePolicy: "OnRootMismatch",
  seccompProfile: { type: "RuntimeDefault" },
};

/**
 * The container security context that the restricted Pod Security Standard requires, plus a read-only root file system.
 */
export const restrictedContainer: k8s.types.input.core.v1.SecurityContext = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ["ALL"] },
};

/**
 * Returns a pod spec that meets the restricted Pod Security Standard. By default, it mounts no ServiceAccount token.
 */
export const podOf = (spec: PodSpec): PodSpec => ({
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: restrictedPod,
  ...spec,
});

/** Returns a container that meets the restricted Pod Security Standard. */
export const containerOf = (spec: Container): Container => ({
  imagePullPolicy: "IfNotPresent",
  securityContext: restrictedContainer,
  ...spec,
});

/**
 * Returns the pod spec of a member, with a shared process namespace and a shell sidecar. Faults use the shell to pause
 * and kill the member's processes, so they work with any member image. The shell runs as the pod's user and mounts the
 * member's data, which therefore stays readable while the member crashes.
 */
export const memberPodOf = ({ containers, ...spec }: MemberPod, target: ClusterTarget): PodSpec =>
  podOf({
    ...spec,
    shareProcessNamespace: true,
    containers: [...containers, shellContainer(target, shellMountsOf({ ...spec, containers: [...containers] }))],
  });

interface MemberPod extends Omit<PodSpec, "containers"> {
  readonly containers: readonly Container[];
}

export const shellContainer = (target: ClusterTarget, volumeMounts: k8s.types.input.core.v1.VolumeMount[]): Container =>
  containerOf({
    name: podShell.container,
    image: target.images("shell"),
    command: ["/bin/busybox", "sleep", "infinity"],
    // CRI-O with runc rejects a memory limit below 12 MiB.
    resources: { requests: { cpu: "1m", memory: "8Mi" }, limits: { cpu: "500m", memory: "16Mi" } },
    ...(volumeMounts.length > 0 && { volumeMounts }),
  });

/** Converts a record to a list of environment variables, preserving the order. */
export const variables = (environment: Readonly<Record<string, pulumi.Input<string>>>) =>
  Object.entries(environment).map(([name, value]) => ({ name, value }));

/** Converts a map of port names and numbers to Service ports. `containerPorts` does the same for a container. */
export const servicePorts = (ports: Readonly<Record<string, number>>) =>
  Object.entries(ports).map(([name, port]) => ({ name, port }));
export const containerPorts = (ports: Readonly<Record<string, number>>) =>
  Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort }));

/** Returns an environment variable that reads one key of a Secret. */
export const secretVariable = (name: string, secret: pulumi.Input<string>, key: string) => ({
  name,
  valueFrom: { secretKeyRef: { name: secret, key } },
});

/** Returns a Secret volume that is readable by the pod's `fsGroup`. */
export const secretVolume = (name: string, secret: pulumi.Input<string>): Volume => ({
  name,
  secret: { secretName: secret, defaultMode: 0o440 },
});

/** Returns read-only volume mounts from a map of volume names to mount paths. */
export const readOnlyMounts = (paths: Readonly<Record<string, string>>) =>
  Object.entries(paths).map(([name, mountPath]) => ({ name, mountPath, readOnly: true }));

/**
 * Returns resource requests and limits from values in cores and bytes. CPU may burst above its request, but memory may
 * not.
 */
export function resources(cpu: number, memory: number, cpuLimit: number = cpu * 2) {
  return {
    requests: { cpu: formatCpu(cpu), memory: formatBytes(memory) },
    limits: { cpu: formatCpu(cpuLimit), memory: formatBytes(memory) },
  };
}

/** Returns a soft constraint that spreads the matching pods across nodes. Pods share nodes if there are too few. */
export function spreadOverNodes(
  matchLabels: Readonly<Record<string, string>>,
): k8s.types.input.core.v1.TopologySpreadConstraint[] {
  return [
    {
      maxSkew: 1,
      topologyKey: "kubernetes.io/hostname",
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector: { matchLabels },
    },
  ];
}

/** The name of a program's data volume, both in its pod and as a claim template. */
export const dataVolume = "data";

/**
 * Returns the spec of a ReadWriteOnce claim. Kubernetes keeps the claim if its StatefulSet is replaced or scaled down,
 * and deletes it with the namespace.
 *
 * @param storage The size, as a Kubernetes quantity.
 * @param storageClassName Undefined means the cluster's default.
 */
export function claimSpec(
  storage: string,
  storageClassName: string | undefined,
): k8s.types.input.core.v1.PersistentVolumeClaimSpec {
  return {
    accessModes: ["ReadWriteOnce"],
    ...(storageClassName === undefined ? {} : { storageClassName }),
    resources: { requests: { storage } },
  };
}

/**
 * The default HTTP probes. Readiness is checked every second to keep deployments fast. Liveness tolerates five minutes
 * of failures, because startup can take a minute on a busy machine and experiments may pause a member for several
 * minutes.
 */
export const httpProbes = {
  readinessProbe: { httpGet: { path: "/readyz", port: "http" }, periodSeconds: 1, timeoutSeconds: 2 },
  livenessProbe: {
    httpGet: { path: "/healthz", port: "http" },
    initialDelaySeconds: 10,
    periodSeconds: 10,
    timeoutSeconds: 5,
    failureThreshold: 30,
  },
};

/**
 * Returns the readiness probe period, in seconds. Probing hundreds of members every second would use much of a node's
 * CPU.
 */
export const readinessPeriod = (members: number): number => (members <= 100 ? 1 : 10);

/** Returns an environment variable that holds the pod's name. */
export const podNameVariable = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: "metadata.name" } } });
/** Returns an environment variable that holds the pod's UID. */
export const podUidVariable = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: "metadata.uid" } } });
/** Returns an environment variable that holds the name of the pod's node. */
export const nodeNameVariable = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } });
