import { type KubeConfig, NetworkingV1Api } from "@kubernetes/client-node";

/**
 * Returns the URL of an Ingress, built from its host or from the address that its controller assigned. One request
 * checks that the URL works from this machine.
 *
 * @returns undefined if the Ingress does not exist, has no address yet, or is unreachable from this machine
 */
export async function ingressAddress(config: KubeConfig, namespace: string, name: string): Promise<string | undefined> {
  const { items } = await config.makeApiClient(NetworkingV1Api).listNamespacedIngress({
    namespace,
    fieldSelector: `metadata.name=${name}`,
  });
  const [ingress] = items;
  const [assigned] = ingress?.status?.loadBalancer?.ingress ?? [];
  const host = ingress?.spec?.rules?.[0]?.host ?? assigned?.ip ?? assigned?.hostname;
  if (assigned === undefined || host === undefined) return undefined;
  const url = `${ingress?.spec?.tls === undefined ? "http" : "https"}://${host}/`;
  // The request fails if the name does not resolve, there is no route, or the certificate is not trusted.
  const onUnreachable = () => false;
  const isServed = await fetch(url, { signal: AbortSignal.timeout(5_000) }).then(({ ok }) => ok, onUnreachable);
  return isServed ? url : undefined;
}
