/** Decides which Ingress owns a host. A cluster routes each host and path to only one Ingress. */
import type { V1Ingress } from "@kubernetes/client-node";

/**
 * The domains of the placeholders that replace the hosts which an Ingress must not claim. No name below `.invalid`
 * resolves (RFC 6761).
 */
export const placeholderDomains = { copy: "copy.invalid", taken: "taken.invalid" } as const;

export const isPlaceholder = (host: string | undefined, domain?: string): boolean =>
  (domain === undefined ? Object.values(placeholderDomains) : [domain]).some((one) => host?.endsWith(`.${one}`));

/** The requests that one path of an Ingress receives. The host is empty for the requests that match no other host. */
export interface Route {
  readonly host: string;
  readonly path: string;
}

export function routesOf({ spec }: V1Ingress): Route[] {
  const rules = spec?.rules ?? (spec?.defaultBackend === undefined ? [] : [{}]);
  return rules.flatMap(({ host = "", http }) =>
    (http?.paths.map(({ path }) => path) ?? [undefined]).map((path) => ({ host, path: path || "/" })),
  );
}

export const hasRoute = (ingress: V1Ingress, { host, path }: Route): boolean =>
  routesOf(ingress).some((route) => route.host === host && route.path === path);

export const hasPlaceholder = (ingress: V1Ingress, domain?: string): boolean =>
  routesOf(ingress).some(({ host }) => isPlaceholder(host, domain));

export const classOf = ({ metadata, spec }: V1Ingress): string | undefined =>
  spec?.ingressClassName ?? metadata?.annotations?.["kubernetes.io/ingress.class"];

/** Returns an Ingress of the same class in another namespace that has one of the routes. */
export const findRival = (all: readonly V1Ingress[], own: V1Ingress, routes: readonly Route[]): V1Ingress | undefined =>
  all.find(
    (other) =>
      other.metadata?.namespace !== own.metadata?.namespace &&
      classOf(other) === classOf(own) &&
      routes.some((route) => hasRoute(other, route)),
  );

export const routesWithoutHost = (ingress: V1Ingress): Route[] => routesOf(ingress).filter(({ host }) => host === "");
