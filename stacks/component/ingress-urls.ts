import { setTimeout as sleep } from "node:timers/promises";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { namespaceOf } from "../../components/names.ts";
import type { DeclaredNetwork } from "./declare-network.ts";
import { clusterOf } from "./provider-access.ts";

/** The time that an ingress controller gets to publish its address. ingress-nginx does that once a minute. */
const addressLimitMs = 90_000;

/** Returns the URLs that the network's Ingresses serve, by the name of the Service. */
export function ingressUrls(network: DeclaredNetwork): pulumi.Output<Record<string, string>> {
  const entries = network.children.flatMap(({ resource, props }) => {
    if (!k8s.networking.v1.Ingress.isInstance(resource)) return [];
    const { rules, tls }: k8s.types.output.networking.v1.IngressSpec = props.spec;
    return rules.map(({ host, http }) => [
      http.paths[0]?.backend.service.name,
      host
        ? pulumi.interpolate`${tls ? "https" : "http"}://${host}/`
        : resource.id.apply(() => assignedUrl(network, resource, props.metadata.name)),
    ]);
  });
  return pulumi
    .output(entries)
    .apply((all): Record<string, string> => Object.fromEntries(all.filter(([, url]) => url !== undefined)));
}

/** Waits for the address of an Ingress without a host. Pulumi does not, because a missing address must not fail the update. */
async function assignedUrl({ target, plan }: DeclaredNetwork, ingress: pulumi.Resource, name: string) {
  const cluster = await clusterOf(target);
  if (cluster === undefined) return undefined;
  // The Kubernetes client loads slowly.
  const config = (await import("../../targets/kube-client.ts")).kubeConfigOf(cluster);
  const { readIngressUrl } = await import("../../targets/ingress-url.ts");
  const read = () => readIngressUrl(config, namespaceOf(plan.experiment.name), name);
  const deadlineMs = Date.now() + (pulumi.runtime.isDryRun() ? 0 : addressLimitMs);
  let found = await read();
  while (found !== undefined && found.url === undefined && Date.now() < deadlineMs)
    found = await sleep(1_000).then(read);
  const { url, rival } = found ?? {};
  if (url !== undefined && rival === undefined) return url;
  const problem =
    rival === undefined
      ? `No ingress controller has given ${name} an address, so it has no URL.`
      : `${name} has no URL, because an Ingress in ${rival} also has no host. Set \`host\` for one of them.`;
  await pulumi.log.warn(`${problem} \`orrery open ${name}\` still opens it.`, ingress);
  return undefined;
}
