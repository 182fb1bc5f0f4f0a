import type { KubeConfig, V1Pod } from "@kubernetes/client-node";
import { labelSelectorOf } from "../../../components/kubernetes/labels.ts";
import { coreApi } from "../../../targets/kube-client.ts";

/** Returns true if a pod passes its readiness checks. */
export const isReady = ({ status }: V1Pod): boolean =>
  status?.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True") === true;

/** Lists the ready pods that have all these labels. */
export async function readyPodsOf(
  config: KubeConfig,
  namespace: string,
  labels: Readonly<Record<string, string>>,
): Promise<V1Pod[]> {
  const { items } = await coreApi(config).listNamespacedPod({ namespace, labelSelector: labelSelectorOf(labels) });
  return items.filter(isReady);
}
