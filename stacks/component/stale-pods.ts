/** Finds the pods that may have read an edited ConfigMap or Secret. Kubernetes restarts no pod when the edit is undone. */

import type { KubeConfig, KubernetesObject, V1Pod } from "@kubernetes/client-node";

/** The annotation of a pod that must restart before the next run. */
const staleAnnotation = "orrery.dev/stale-file";

interface FileIdentity {
  readonly kind: string;
  readonly name: string;
}

/** Returns true if one of the pod's volumes or variables refers to the ConfigMap or Secret. */
export function usesFile({ spec }: V1Pod, { kind, name }: FileIdentity): boolean {
  const references = (value: unknown): string[] =>
    Object.entries(typeof value === "object" ? (value ?? {}) : {}).flatMap(([key, child]) => {
      const [, referredKind] = /^(configMap|secret)(Ref|KeyRef)?$/.exec(key) ?? [];
      const fileName = Object(child).secretName ?? Object(child).name;
      return referredKind === undefined ? references(child) : `${referredKind.toLowerCase()}/${fileName}`;
    });
  return references(spec).includes(`${kind.toLowerCase()}/${name}`);
}

/** Marks the pods that use a file. The mark is on the pod, because the next run may belong to a later update. */
export async function markStalePods(config: KubeConfig, { kind = "", metadata }: KubernetesObject): Promise<void> {
  const { PatchStrategy, setHeaderOptions } = await import("@kubernetes/client-node");
  const { coreApi, ifFound } = await import("../../targets/kube-client.ts");
  const { name = "", namespace = "" } = metadata ?? {};
  const body = { metadata: { annotations: { [staleAnnotation]: `${kind} ${name}` } } };
  const asMergePatch = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
  const { items } = await coreApi(config).listNamespacedPod({ namespace });
  for (const pod of items.filter((one) => usesFile(one, { kind, name })))
    await ifFound(
      coreApi(config).patchNamespacedPod({ namespace, name: pod.metadata?.name ?? "", body }, asMergePatch),
    );
}

export const isMarkedStale = ({ metadata }: V1Pod): boolean => metadata?.annotations?.[staleAnnotation] !== undefined;
