import { setTimeout as sleep } from "node:timers/promises";
import { ApiException, type KubeConfig, NetworkingV1Api, type V1Ingress } from "@kubernetes/client-node";
import { findRival, hasPlaceholder, routesWithoutHost } from "../components/kubernetes/ingress-hosts.ts";
import { withClusterErrors } from "./kube-client.ts";

/** Lists objects. The list is empty for a user who may not list them, such as one who is restricted to some namespaces. */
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

export const listIngressesIn = (config: KubeConfig, namespace: string): Promise<V1Ingress[]> =>
  listIfAllowed(config, (api) => api.listNamespacedIngress({ namespace }));

/** Returns the IP address or the host name that a controller has assigned to an Ingress. */
export function controllerAddressOf({ status }: V1Ingress): string | undefined {
  const [assigned] = status?.loadBalancer?.ingress ?? [];
  return assigned?.ip ?? assigned?.hostname;
}

/** Returns the address of a namespace's Ingresses, or undefined if no controller has assigned one within the limit. */
export async function waitForControllerAddress(config: KubeConfig, namespace: string, limitMs: number) {
  const deadlineMs = Date.now() + limitMs;
  for (;;) {
    const ingresses = await listIngressesIn(config, namespace);
    const [address] = ingresses.flatMap((ingress) => controllerAddressOf(ingress) ?? []);
    if (address !== undefined || ingresses.length === 0 || Date.now() >= deadlineMs) return address;
    await sleep(1_000);
  }
}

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
  const address = controllerAddressOf(ingress);
  const host = address && (ingress.spec?.rules?.[0]?.host ?? address);
  const url = host && `${ingress.spec?.tls === undefined ? "http" : "https"}://${host}/`;
  const routes = routesWithoutHost(ingress);
  if (url === undefined || routes.length === 0) return { url };
  return { url, rival: findRival(await listIngresses(config), ingress, routes)?.metadata?.namespace };
}
