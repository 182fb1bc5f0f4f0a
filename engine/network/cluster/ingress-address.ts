import type { KubeConfig } from "@kubernetes/client-node";
import { readIngressUrl } from "../../../targets/ingress-url.ts";

/**
 * Returns the URL of an Ingress. One request checks that the URL works from this machine.
 *
 * @returns undefined if the Ingress does not exist, has no address of its own, or is unreachable from this machine
 */
export async function ingressAddress(config: KubeConfig, namespace: string, name: string): Promise<string | undefined> {
  const { url, rival } = (await readIngressUrl(config, namespace, name)) ?? {};
  if (url === undefined || rival !== undefined) return undefined;
  // An API may refuse a plain GET. A controller answers 404 if it has no route, and 5xx if it has no backend.
  const isAnswer = ({ status }: Response) => status < 500 && status !== 404;
  // The request fails if the name does not resolve, there is no route, or the certificate is not trusted.
  const onUnreachable = () => false;
  const isServed = await fetch(url, { signal: AbortSignal.timeout(5_000) }).then(isAnswer, onUnreachable);
  return isServed ? url : undefined;
}
