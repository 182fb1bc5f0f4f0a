import type { KubeConfig, V1Ingress } from "@kubernetes/client-node";
import {
  classOf,
  findRival,
  hasPlaceholder,
  hasRoute,
  placeholderDomains,
  routesOf,
  routesWithoutHost,
} from "../../components/kubernetes/ingress-hosts.ts";
import { advisoryCheck, type Check, check } from "../../toolchain/doctor.ts";
import { listIfAllowed, listIngresses } from "../ingress-url.ts";
import type { GraphObject } from "./resource-requirements.ts";

/** The name of the checks that warn if the controller will not serve an Ingress. */
export const controllerCheckName = "ingress controller";

/**
 * These controllers configure a load balancer outside the cluster. It cannot reach a ClusterIP Service, or the
 * NetworkPolicies block it because it is not a pod.
 */
const externalControllers = ["ingress.k8s.aws/alb", "eks.amazonaws.com/alb", "azure/application-gateway"];

interface CheckedNetwork {
  readonly namespace: string;
  /** True for a study's copy of a network, which claims no hosts. */
  readonly isCopy: boolean;
}

/** Checks that the Ingresses of a network can be served. A network without any has no checks. */
export async function ingressChecks(
  config: KubeConfig,
  graph: readonly GraphObject[],
  { namespace, isCopy }: CheckedNetwork,
): Promise<Check[]> {
  const wanted = graph
    .filter(({ type }) => type.endsWith(":Ingress"))
    .map(({ inputs }): V1Ingress => ({ ...inputs, metadata: { ...Object(inputs.metadata), namespace } }));
  if (wanted.length === 0 || isCopy) return [];
  const all = await listIngresses(config);
  const own = all.filter(({ metadata }) => metadata?.namespace === namespace);
  if (own.some((ingress) => hasPlaceholder(ingress, placeholderDomains.copy))) return [];
  return [hostCheck(wanted, own, all), ...missingHostWarnings(wanted, all), await controllerCheck(config, wanted)];
}

/** A network keeps the hosts that it already serves, so that an existing conflict does not block its updates. */
function hostCheck(wanted: readonly V1Ingress[], own: readonly V1Ingress[], all: readonly V1Ingress[]): Check {
  const taken = wanted.flatMap((ingress) =>
    routesOf(ingress)
      .filter((route) => route.host !== "" && !own.some((deployed) => hasRoute(deployed, route)))
      .flatMap((route) => {
        const rival = findRival(all, ingress, [route])?.metadata;
        return rival === undefined ? [] : [`${route.host} is served by the Ingress ${rival.namespace}/${rival.name}`];
      }),
  );
  return check(
    "ingress hosts",
    taken.length === 0,
    taken.join(", ") || "no conflict",
    "hosts that no other namespace serves",
    "Choose another host, or remove the other Ingress or its network.",
  );
}

/** The deployment gives these Ingresses a placeholder host, and the command does not print Pulumi's own warning about that. */
function missingHostWarnings(wanted: readonly V1Ingress[], all: readonly V1Ingress[]): Check[] {
  return wanted.flatMap((ingress) => {
    const rival = findRival(all, ingress, routesWithoutHost(ingress))?.metadata?.namespace;
    if (rival === undefined) return [];
    const name = ingress.metadata?.name;
    const found = `${name} has no URL, because an Ingress in ${rival} also has no host`;
    const needed = `a \`host\` for one of them, or \`orrery open ${name}\``;
    return [advisoryCheck(controllerCheckName, false, found, needed, "Set `host` for one of them.")];
  });
}

async function controllerCheck(config: KubeConfig, wanted: readonly V1Ingress[]): Promise<Check> {
  const classes = await listIfAllowed(config, (api) => api.listIngressClass());
  const external = classes.find(
    ({ metadata, spec }) =>
      externalControllers.includes(spec?.controller ?? "") &&
      wanted.some((ingress) => classOf(ingress) === metadata?.name),
  );
  return advisoryCheck(
    controllerCheckName,
    external === undefined,
    external === undefined
      ? "no known problem"
      : `the IngressClass ${external.metadata?.name} uses a load balancer outside the cluster (${external.spec?.controller}), which cannot reach the web apps`,
    "an `ingressClass` whose controller proxies from pods, such as Traefik",
    "Change the target option `ingressClass`, or use `orrery open`, which needs no Ingress.",
  );
}
