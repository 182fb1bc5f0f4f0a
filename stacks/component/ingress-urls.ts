import { setTimeout as sleep } from "node:timers/promises";
import type { V1IngressSpec } from "@kubernetes/client-node";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { isPlaceholder } from "../../components/kubernetes/ingress-hosts.ts";
import { namespaceOf } from "../../components/names.ts";
import type { DeclaredNetwork } from "./declare-network.ts";
import { clusterOf } from "./provider-access.ts";
import { noUrlWarning } from "./withheld-hosts.ts";

/** The time that an ingress controller gets to publish its address. ingress-nginx does that once a minute. */
const addressLimitMs = 90_000;

/** Returns the URLs that the network's Ingresses serve, by the name of the Service. */
export function ingressUrls(network: DeclaredNetwork): pulumi.Output<Record<string, string>> {
  const entries = network.children.flatMap(({ resource, props }) => {
    if (!k8s.networking.v1.Ingress.isInstance(resource)) return [];
    return pulumi
      .output<V1IngressSpec>(props.spec)
      .apply(({ rules = [], tls }) =>
        rules
          .filter(({ host }) => !isPlaceholder(host))
          .map(({ host, http }) => [
            http?.paths[0]?.backend.service?.name,
            host
              ? `${tls ? "https" : "http"}://${host}/`
              : resource.id.apply(() => assignedUrl(network, resource, props.metadata.name)),
          ]),
      );
  });
  return pulumi
    .output(entries)
    .apply((all) => pulumi.output(all.flat()))
    .apply((all): Record<string, string> => Object.fromEntries(all.filter(([, url]) => url !== undefined)));
}

/** The time that a controller gets once the network is ready. An update does not need the address of a named host. */
const laterAddressLimitMs = 10_000;

/** Returns the address that the controller has assigned to the network's Ingresses, or an empty string if there is none. */
export function ingressAddressOf(network: DeclaredNetwork): pulumi.Output<string> {
  const ids = network.children.flatMap(({ resource }) =>
    k8s.networking.v1.Ingress.isInstance(resource) ? [resource.id] : [],
  );
  if (ids.length === 0) return pulumi.output("");
  return pulumi.all([network.readyReplicas, pulumi.all(ids)]).apply(async () => {
    const cluster = await clusterOf(network.target);
    if (cluster === undefined) return "";
    // The Kubernetes client loads slowly.
    const config = (await import("../../targets/kube-client.ts")).kubeConfigOf(cluster);
    const { waitForControllerAddress } = await import("../../targets/ingress-url.ts");
    const limitMs = pulumi.runtime.isDryRun() ? 0 : laterAddressLimitMs;
    return (await waitForControllerAddress(config, namespaceOf(network.plan.experiment.name), limitMs)) ?? "";
  });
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
  await pulumi.log.warn(noUrlWarning(name, rival), ingress);
  return undefined;
}
