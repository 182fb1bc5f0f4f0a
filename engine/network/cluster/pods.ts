import type { KubeConfig, V1Pod } from "@kubernetes/client-node";
import { nameLabel } from "../../../components/kubernetes/labels.ts";
import { coreApi } from "../../../targets/kube-client.ts";

/** Returns true if a pod passes its readiness checks. */
export const isReady = ({ status }: V1Pod): boolean =>
  status?.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True") === true;

/** Lists the ready pods whose name label equals `program`. */
export async function readyPodsOf(config: KubeConfig, namespace: string, program: string): Promise<V1Pod[]> {
  const { items } = await coreApi(config).listNamespacedPod({ namespace, labelSelector: `${nameLabel}=${program}` });
  return items.filter(isReady);
}
