import type * as k8s from "@pulumi/kubernetes";
import { parseCores } from "../../schema/units.ts";
import { pods, tcp, udp } from "../kubernetes/network-policy.ts";
import { containerOf, podOf, type resources } from "../kubernetes/pod.ts";
import type { NetworkHandle } from "../network-handle.ts";
import { connectorCpu } from "./cpu-requests.ts";

type Container = k8s.types.input.core.v1.Container;

/** The container that runs the driver image. */
export interface DriverContainer extends Container {
  readonly env: k8s.types.input.core.v1.EnvVar[];
  readonly resources: ReturnType<typeof resources>;
  readonly volumeMounts: k8s.types.input.core.v1.VolumeMount[];
}

interface DriverPod extends Omit<k8s.types.input.core.v1.PodSpec, "containers"> {
  readonly container: DriverContainer;
  readonly volumes: k8s.types.input.core.v1.Volume[];
}

/** Returns the spec of a driver's or the conductor's pod, with what `network.connector` needs. */
export function driverPodOf({ container, ...spec }: DriverPod, { connectorPod }: NetworkHandle) {
  const { volumes = [], imagePullSecrets = [], volumeMounts = [], env = [] } = connectorPod ?? {};
  const sidecar = connectorPod?.sidecar?.(connectorCpu(parseCores(container.resources.requests.cpu)));
  const initContainers = [...(connectorPod?.initContainers ?? []), ...(sidecar ? [sidecar] : [])];
  return podOf({
    ...spec,
    ...(initContainers.length > 0 && { initContainers }),
    ...(imagePullSecrets.length > 0 && { imagePullSecrets: [...imagePullSecrets] }),
    containers: [
      containerOf({
        ...container,
        env: [...container.env, ...env],
        volumeMounts: [...container.volumeMounts, ...volumeMounts],
      }),
    ],
    volumes: [...spec.volumes, ...volumes],
  });
}

/**
 * Returns the volumes and mounts of every pod that runs the driver image: a writable /tmp, and the connector of a
 * system that the image lacks.
 */
export function driverVolumes({ connector, system }: NetworkHandle) {
  const volumes = [{ name: "tmp", emptyDir: {} }];
  const volumeMounts = [{ name: "tmp", mountPath: "/tmp" }];
  if (connector === undefined) return { volumes, volumeMounts };
  const name = "connector";
  return {
    volumes: [...volumes, { name, configMap: { name: connector } }],
    volumeMounts: [...volumeMounts, { name, mountPath: `/app/workloads/${system}`, readOnly: true }],
  };
}

/** Returns the egress rule that lets the drivers and the conductor reach the network. */
export const toNetwork = ({ podSelector, servicePorts, udpServicePorts = [] }: NetworkHandle) => ({
  to: [pods(podSelector)],
  ports: [...tcp(...servicePorts), ...udp(...udpServicePorts)],
});
