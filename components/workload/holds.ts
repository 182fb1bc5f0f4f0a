import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { holdName, podShell } from "../../schema/run/spec.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { containerOf, podNameVariable, readOnlyMounts, resources } from "../kubernetes/pod.ts";

const holdsPath = "/run/orrery/holds";

/**
 * A script that waits until the Unix time (in seconds) in this pod's hold file has passed or the file is removed.
 * SIGTERM ends the wait.
 */
export const holdScript = `trap "exit 0" TERM
while [ -f "$0/$POD_NAME" ]; do
  read -r expiry < "$0/$POD_NAME"
  [ "$expiry" -gt "$(/bin/busybox date +%s)" ] || break
  sleep 1 &
  wait
done`;

/**
 * Prepends an init container to member pods that lets the conductor keep a member down. The container exits immediately
 * unless the ConfigMap of the same name lists the pod. See docs/decisions/0028-an-init-container-holds-members-down.md.
 */
export const withHoldContainer =
  (target: ClusterTarget): pulumi.ResourceTransformation =>
  ({ props, opts }) => {
    const { template } = props.spec ?? {};
    const containers: readonly k8s.types.input.core.v1.Container[] = template?.spec?.containers ?? [];
    const shell = containers.find(({ name }) => name === podShell.container);
    if (shell === undefined) return undefined;
    const hold = containerOf({
      name: holdName,
      ...(shell.securityContext && { securityContext: shell.securityContext }),
      image: target.images("shell"),
      command: [...podShell.command, "-c", holdScript, holdsPath],
      env: [podNameVariable("POD_NAME")],
      resources: resources(0.001, 16 * 2 ** 20, 0.5),
      volumeMounts: readOnlyMounts({ [holdName]: holdsPath }),
    });
    const { initContainers = [], volumes = [] } = template.spec;
    const pod = {
      ...template.spec,
      initContainers: [hold, ...initContainers],
      volumes: [...volumes, { name: holdName, configMap: { name: holdName, optional: true } }],
    };
    return { props: { ...props, spec: { ...props.spec, template: { ...template, spec: pod } } }, opts };
  };
