/**
 * Keeps a network's Ingresses from claiming requests that belong to another network. As a transformation, this also covers the
 * systems of packages. A transformation cannot omit a resource, so it replaces the hosts with placeholders.
 */

import type { KubeConfig, V1Ingress, V1IngressSpec } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import {
  findRival,
  hasPlaceholder,
  placeholderDomains,
  routesWithoutHost,
} from "../../components/kubernetes/ingress-hosts.ts";
import { shortHash } from "../../components/kubernetes/short-hash.ts";
import { namespaceOf } from "../../components/names.ts";
import type { DeploymentPlan } from "../../components/plan.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";

const ingressType = "kubernetes:networking.k8s.io/v1:Ingress";

/**
 * A study's copy of a network gets placeholders for all hosts. Any other network gets one only for a rule without a host,
 * if another namespace already has such a rule. ingress-nginx would reject that Ingress, and other controllers would pick one of them.
 *
 * @param state The network's resources as of the last update
 * @param connect Returns undefined if the program runs without a cluster
 */
export function withholdHosts(
  plan: Pick<DeploymentPlan, "experiment" | "isCopy">,
  state: StateResources,
  connect: () => Promise<KubeConfig | undefined>,
): pulumi.ResourceTransformation {
  const namespace = namespaceOf(plan.experiment.name);
  const deployed = new Map<string, V1Ingress>(
    state.filter(({ type }) => type === ingressType).map(({ name, outputs }) => [name, Object(outputs)]),
  );
  // Plain `pulumi` does not know that a stack is a slot's, and a study can leave a copy to the user.
  const isCopy = plan.isCopy || [...deployed.values()].some((one) => hasPlaceholder(one, placeholderDomains.copy));

  async function isTaken(wanted: V1Ingress, before: V1Ingress | undefined, parent: pulumi.Resource | undefined) {
    const routes = routesWithoutHost(wanted);
    if (routes.length === 0 || routesWithoutHost(before ?? {}).length > 0) return false;
    const isFirstPreview = state.length === 0 && pulumi.runtime.isDryRun();
    const config = isFirstPreview ? undefined : await connect();
    if (config === undefined) return hasPlaceholder(before ?? {}, placeholderDomains.taken);
    const { listIngresses } = await import("../../targets/ingress-url.ts"); // The Kubernetes client loads slowly.
    const rival = findRival(await listIngresses(config), wanted, routes)?.metadata?.namespace;
    // A warning for the Ingress itself would wait for its registration, which waits for this result.
    if (rival !== undefined) await pulumi.log.warn(noUrlWarning(wanted.metadata?.name ?? "", rival), parent);
    return rival !== undefined;
  }

  return ({ type, name, props, opts }) => {
    if (type !== ingressType) return undefined;
    const placeholder = (host: string | undefined, domain: string) =>
      `${shortHash(`${name}/${host ?? ""}`)}.${namespace}.${domain}`;
    const written = pulumi.all([props.metadata?.name, props.metadata?.annotations, props.spec ?? {}]);
    const spec = written.apply(async ([objectName, annotations, given]): Promise<V1IngressSpec> => {
      const { tls: _, defaultBackend, rules, ...rest }: V1IngressSpec = given;
      const paths = defaultBackend && [{ path: "/", pathType: "Prefix", backend: defaultBackend }];
      const allRules = rules ?? (paths === undefined ? [] : [{ http: { paths } }]);
      if (isCopy) {
        const renamed = allRules.map((rule) => ({ ...rule, host: placeholder(rule.host, placeholderDomains.copy) }));
        return { ...rest, rules: renamed };
      }
      const wanted = { metadata: { name: objectName, namespace, annotations }, spec: given };
      if (!(await isTaken(wanted, deployed.get(name), opts.parent))) return given;
      const host = placeholder(undefined, placeholderDomains.taken);
      return {
        ...given,
        defaultBackend: undefined,
        rules: allRules.map((rule) => ({ ...rule, host: rule.host || host })),
      };
    });
    return { props: { ...props, spec }, opts };
  };
}

/** Explains why an Ingress without a host has no URL. `rival` is the namespace of the Ingress that gets its requests. */
export function noUrlWarning(name: string, rival: string | undefined): string {
  const problem =
    rival === undefined
      ? `No ingress controller has given ${name} an address, so it has no URL.`
      : `${name} has no URL, because an Ingress in ${rival} also has no host. Set \`host\` for one of them.`;
  return `${problem} \`orrery open ${name}\` still opens it.`;
}
