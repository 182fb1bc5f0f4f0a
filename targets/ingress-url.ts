import { type KubeConfig, NetworkingV1Api, type V1Ingress } from "@kubernetes/client-node";

const hasHost = ({ spec }: V1Ingress): boolean => spec?.rules?.every(({ host }) => host !== undefined) === true;

/**
 * Reads the URL of an Ingress: its host, or else the address that its controller has assigned.
 *
 * @returns undefined if the Ingress does not exist. `url` is undefined until a controller serves it. `rival` is the namespace of
 * another Ingress that claims the same requests, so that the URL may lead there.
 */
export async function readIngressUrl(config: KubeConfig, namespace: string, name: string) {
  const api = config.makeApiClient(NetworkingV1Api);
  const [ingress] = (await api.listNamespacedIngress({ namespace, fieldSelector: `metadata.name=${name}` })).items;
  if (ingress === undefined) return undefined;
  const [assigned] = ingress.status?.loadBalancer?.ingress ?? [];
  const host = assigned && (ingress.spec?.rules?.[0]?.host ?? assigned.ip ?? assigned.hostname);
  const url = host && `${ingress.spec?.tls === undefined ? "http" : "https"}://${host}/`;
  if (url === undefined || hasHost(ingress)) return { url };
  const { items } = await api.listIngressForAllNamespaces().catch((error: { code?: unknown }) => {
    if (error.code === 403) return { items: [] }; // The user may be restricted to some namespaces.
    throw error;
  });
  const rival = items.find(
    (other) =>
      other.metadata?.namespace !== namespace &&
      other.spec?.ingressClassName === ingress.spec?.ingressClassName &&
      !hasHost(other),
  );
  return { url, rival: rival?.metadata?.namespace };
}
