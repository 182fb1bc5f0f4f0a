import type { V1Pod, V1PodTemplateSpec } from "@kubernetes/client-node";
import { podShell } from "../../schema/run/spec.ts";

export const loaderVolumePath = "/volume";

/**
 * Returns a pod that only mounts a claim. The first pod that uses a claim decides its node or zone, so this one has the
 * labels, the scheduling rules, the requests and the user of the member.
 */
export function loaderPod(name: string, claimName: string, { metadata, spec }: V1PodTemplateSpec): V1Pod {
  const shell = spec?.containers.find((container) => container.name === podShell.container);
  if (spec === undefined || shell === undefined) throw new Error(`the pod template of ${claimName} has no shell`);
  const containers = spec.containers.map(({ name: container, resources = {} }) => ({
    ...shell,
    name: container,
    // The kernel's caches for many files count toward the memory limit.
    resources: container === shell.name ? { ...resources, limits: { cpu: "2", memory: "512Mi" } } : resources,
    volumeMounts: [{ name: "volume", mountPath: loaderVolumePath }],
  }));
  const volumes = [{ name: "volume", persistentVolumeClaim: { claimName } }];
  return {
    metadata: { ...metadata, name },
    spec: {
      ...spec,
      initContainers: [],
      containers,
      volumes,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
    },
  };
}
