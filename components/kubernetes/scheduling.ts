import type * as pulumi from "@pulumi/pulumi";
import type { Experiment } from "../../schema/experiment.ts";
import { runsNetworkPrograms } from "../../schema/network/member-pods.ts";
import { tolerationsOf } from "../../schema/placement/declared-zones.ts";
import { formatCpu, parseCores } from "../../schema/units.ts";

/** Karpenter and the Cluster Autoscaler do not remove a node that has a pod with these annotations. */
const doNotEvictAnnotations = {
  "karpenter.sh/do-not-disrupt": "true",
  "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
};

/**
 * Applies the experiment's node selection, tolerations and `maxCpuRequest` to every pod of a component, and protects the
 * pods from autoscalers. DaemonSet pods are not protected, because they would prevent the removal of any node.
 */
export function applyScheduling(experiment: Experiment): pulumi.ResourceTransformation {
  const { nodeSelectorTerms } = experiment.network;
  const { maxCpuRequest } = experiment;
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  return ({ type, props, opts }) => {
    const { template } = props.spec ?? {};
    if (template?.spec?.containers === undefined) return undefined;
    const tolerations = [...(template.spec.tolerations ?? []), ...tolerationsOf(experiment)];
    const spec = {
      ...template.spec,
      ...(maxCpuRequest !== undefined &&
        runsNetworkPrograms(template.metadata?.labels) &&
        limitedContainers(template.spec, maxCpuRequest)),
      ...(nodeSelectorTerms.length > 0 && { affinity: { ...template.spec.affinity, ...affinity } }),
      ...(tolerations.length > 0 && { tolerations }),
    };
    const metadata = type.endsWith(":DaemonSet")
      ? template.metadata
      : { ...template.metadata, annotations: { ...template.metadata?.annotations, ...doNotEvictAnnotations } };
    return { props: { ...props, spec: { ...props.spec, template: { metadata, spec } } }, opts };
  };
}

interface SizedContainer {
  readonly resources?: Partial<Record<"requests" | "limits", { readonly cpu?: string | number }>>;
}

/** Returns the containers of a pod with CPU requests of at most `maxCores`. */
export function limitedContainers(
  pod: Partial<Record<"containers" | "initContainers", readonly SizedContainer[]>>,
  maxCores: number,
) {
  const limit = (container: SizedContainer): SizedContainer => {
    const { requests, limits } = container.resources ?? {};
    // Kubernetes takes the limit for a missing request.
    if (parseCores(String(requests?.cpu ?? limits?.cpu ?? 0)) <= maxCores) return container;
    return { ...container, resources: { ...container.resources, requests: { ...requests, cpu: formatCpu(maxCores) } } };
  };
  const { containers = [], initContainers } = pod;
  return { containers: containers.map(limit), ...(initContainers && { initContainers: initContainers.map(limit) }) };
}
