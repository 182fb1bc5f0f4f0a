import { ApiException, type KubeConfig, NetworkingV1Api, type V1Ingress } from "@kubernetes/client-node";
import { findRival, hasPlaceholder, routesWithoutHost } from "../components/kubernetes/ingress-hosts.ts";
import { withClusterErrors } from "./kube-client.ts";

/** Lists objects of the whole cluster. The list is empty for a user who is restricted to some namespaces. */
export const listIfAllowed = <Item>(config: KubeConfig, list: (api: NetworkingV1Api) => Promise<{ items: Item[] }>) =>
  withClusterErrors(config, async (): Promise<Item[]> => {
    try {
      return (await list(config.makeApiClient(NetworkingV1Api))).items;
    } catch (error) {
      if (error instanceof ApiException && error.code === 403) return [];
      throw error;
    }
  });

export const listIngresses = (config: KubeConfig): Promise<V1Ingress[]> =>
  listIfAllowed(config, (api) => api.listIngressForAllNamespaces());

/**
 * Reads the URL of an Ingress: its host, or else the address that its controller has assigned.
 *
 * @returns undefined if the Ingress does not exist or has a placeholder for its host. `url` is undefined until a controller
 * serves it. `rival` is the namespace of another Ingress that claims the same requests, so that the URL may lead there.
 */
export async function readIngressUrl(config: KubeConfig, namespace: string, name: string) {
  const api = config.makeApiClient(NetworkingV1Api);
  const [ingress] = (await api.listNamespacedIngress({ namespace, fieldSelector: `metadata.name=${name}` })).items;
  if (ingress === undefined || hasPlaceholder(ingress)) return undefined;
  const [assigned] = ingress.status?.loadBalancer?.ingress ?? [];
  const host = assigned && (ingress.spec?.rules?.[0]?.host ?? assigned.ip ?? assigned.hostname);
  const url = host && `${ingress.spec?.tls === undefined ? "http" : "https"}://${host}/`;
  const routes = routesWithoutHost(ingress);
  if (url === undefined || routes.length === 0) return { url };
  return { url, rival: findRival(await listIngresses(config), ingress, routes)?.metadata?.namespace };
}
