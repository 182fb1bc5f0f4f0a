/** Shows where a network's Ingresses can be reached. */
import type { KubeConfig } from "@kubernetes/client-node";
import { hasPages } from "../../../components/images.ts";
import { isPlaceholder } from "../../../components/kubernetes/ingress-hosts.ts";
import { namespaceOf } from "../../../components/names.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { controllerAddressOf, listIngressesIn } from "../../../targets/ingress-url.ts";
import type { Reporter } from "../../events.ts";

/** One rule of an Ingress. */
export interface IngressRoute {
  readonly service: string;
  /** The URL. It is undefined for a rule without a host that has no address yet. */
  readonly url: string | undefined;
  /** The address of the ingress controller. It is undefined until the controller has assigned it. */
  readonly address: string | undefined;
}

/** Returns the rules of a namespace's Ingresses, except those whose host is a placeholder. */
export async function readIngressRoutes(config: KubeConfig, namespace: string): Promise<IngressRoute[]> {
  return (await listIngressesIn(config, namespace)).flatMap((ingress) => {
    const { rules = [], tls } = ingress.spec ?? {};
    const address = controllerAddressOf(ingress);
    return rules
      .filter(({ host }) => !isPlaceholder(host))
      .map(({ host = address, http }) => ({
        service: http?.paths[0]?.backend.service?.name ?? ingress.metadata?.name ?? "",
        url: host && `${tls === undefined ? "http" : "https"}://${host}/`,
        address,
      }));
  });
}

export function formatRoute({ service, url, address }: IngressRoute): string {
  if (address === undefined)
    return `Ingress ${service}: ${url === undefined ? "" : `${url}; `}no ingress controller has given it an address yet`;
  if (url?.endsWith(`//${address}/`)) return `Ingress ${service}: ${url}`;
  return `Ingress ${service}: ${url} at ${address}; without DNS: curl --connect-to ::${address}: ${url}`;
}

/** Prints the routes of a deployed experiment. A failure causes only a warning, because nothing depends on them. */
export async function reportIngressRoutes(
  config: KubeConfig,
  experiment: Experiment,
  reporter: Pick<Reporter, "info" | "warn">,
): Promise<void> {
  if (!hasPages(experiment)) return;
  try {
    for (const route of await readIngressRoutes(config, namespaceOf(experiment.name)))
      reporter.info(formatRoute(route));
  } catch (error) {
    reporter.warn(`the addresses of the Ingresses cannot be read: ${messageOf(error)}`);
  }
}
