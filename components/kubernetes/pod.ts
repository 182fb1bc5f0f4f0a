import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { podShell } from "../../schema/run/spec.ts";
import { formatBytes, formatCpu } from "../../schema/units.ts";
import type { ClusterTarget } from "../cluster-target.ts";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;
type Volume = k8s.types.input.core.v1.Volume;

/** Numeric user and group of every container: no image needs a name for it, and `runAsNonRoot` can check it. */
export const userId = 65_532;

/** Pod settings the restricted Pod Security Standard asks for, and `fsGroup` so that volumes can be written. */
export const restrictedPod: k8s.types.input.core.v1.PodSecurityContext = {
  runAsNonRoot: true,
  runAsUser: userId,
  runAsGroup: userId,
  fsGroup: userId,
  fsGroupChangePolicy: "OnRootMismatch",
  seccompProfile: { type: "RuntimeDefault" },
};

/** Container settings the restricted Pod Security Standard asks for, with a read-only root file system. */
export const restrictedContainer: k8s.types.input.core.v1.SecurityContext = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ["ALL"] },
};

/** A pod under the restricted Pod Security Standard, without a token of the API server unless it is told otherwise. */
export const podOf = (spec: PodSpec): PodSpec => ({
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: restrictedPod,
  ...spec,
});

/** A container under the same standard. */
export const containerOf = (spec: Container): Container => ({
  imagePullPolicy: "IfNotPresent",
  securityContext: restrictedContainer,
  ...spec,
});

/**
 * Spec of a member's pod. Its containers share their processes, and one more has a shell that sees them all: faults stop
 * and kill them by it, whatever the members' images hold.
 */
export const memberPodOf = ({ containers, ...spec }: MemberPod, target: ClusterTarget): PodSpec =>
  podOf({ ...spec, shareProcessNamespace: true, containers: [...containers, shellContainer(target)] });

interface MemberPod extends Omit<PodSpec, "containers"> {
  readonly containers: readonly Container[];
}

const shellContainer = (target: ClusterTarget): Container =>
  containerOf({
    name: podShell.container,
    image: target.images("shell"),
    command: ["/bin/busybox", "sleep", "infinity"],
    // CRI-O with runc refuses a limit below 12 MiB.
    resources: { requests: { cpu: "1m", memory: "8Mi" }, limits: { cpu: "500m", memory: "16Mi" } },
  });

/** Environment variables, in the order given. */
export const variables = (environment: Readonly<Record<string, pulumi.Input<string>>>) =>
  Object.entries(environment).map(([name, value]) => ({ name, value }));

/** Ports by name, for a Service and for a container. */
export const servicePorts = (ports: Readonly<Record<string, number>>) =>
  Object.entries(ports).map(([name, port]) => ({ name, port }));
export const containerPorts = (ports: Readonly<Record<string, number>>) =>
  Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort }));

/** An environment variable with the value of one key of a Secret. */
export const secretVariable = (name: string, secret: pulumi.Input<string>, key: string) => ({
  name,
  valueFrom: { secretKeyRef: { name: secret, key } },
});

/** A Secret as a volume that the pod's group may read. */
export const secretVolume = (name: string, secret: pulumi.Input<string>): Volume => ({
  name,
  secret: { secretName: secret, defaultMode: 0o440 },
});

/** Mounts of volumes that are only read, by name. */
export const readOnly = (paths: Readonly<Record<string, string>>) =>
  Object.entries(paths).map(([name, mountPath]) => ({ name, mountPath, readOnly: true }));

/** Requests, and limits that leave room for bursts of CPU but none of memory. Cores and bytes. */
export function resources(cpu: number, memory: number, cpuLimit: number = cpu * 2) {
  return {
    requests: { cpu: formatCpu(cpu), memory: formatBytes(memory) },
    limits: { cpu: formatCpu(cpuLimit), memory: formatBytes(memory) },
  };
}

/** Pods with these labels go to different nodes as far as there are any; where there are too few they share. */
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

/** Name of the volume that a program keeps its data on, in its pod and as a claim template. */
export const dataVolume = "data";

/**
 * A volume that one node at a time may use. Kubernetes keeps it when its StatefulSet is replaced or shrinks; it goes with
 * its namespace.
 *
 * @param storage Its size, as a Kubernetes quantity.
 * @param storageClassName Absent means the cluster's default.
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
 * Readiness asked every second, so that a deployment waits no longer than it must. Liveness rarely, and for five minutes: on a busy
 * machine a program may take one to start, and people pause a member for minutes to see the others go on.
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

/** Returns the period of readiness probes in seconds. Probing hundreds of members every second would take much of a node's CPU. */
export const readinessPeriod = (members: number): number => (members <= 100 ? 1 : 10);

/** The pod's own name, for an environment variable. */
export const podNameVariable = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: "metadata.name" } } });
/** The node the pod runs on, for an environment variable. */
export const nodeNameVariable = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } });
