/** Derives what Orrery needs from any Kubernetes provider, so that its user need not configure it for Orrery. */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget, TargetConnection } from "../../components/cluster-target.ts";
import { knownValue, providerSetting } from "../../pulumi-internals/outputs.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import { defaultKubeconfig } from "../../targets/kubeconfig.ts";
import { providerSettings } from "../../targets/providers.ts";

const settingOf = (provider: pulumi.ProviderResource, name: keyof k8s.ProviderArgs) => providerSetting(provider, name);

/** Returns the provider's cluster, or undefined if it has none or a preview does not know it yet. */
export async function clusterOf({
  name,
  provider,
}: Pick<ClusterTarget, "name" | "provider">): Promise<TargetConnection | undefined> {
  if (isMocked()) return undefined;
  const names = ["kubeconfig", "context", "renderYamlToDirectory"] as const;
  const settings = await knownValue(names.map((one) => settingOf(provider, one)));
  const [given, context, folder] = settings ?? [];
  if (settings === undefined || folder) return undefined;
  const { KubeConfig } = await import("@kubernetes/client-node"); // It loads slowly.
  const { readKubeconfig } = await import("../../targets/kube-client.ts");
  const isText = given !== undefined && /^\s*\{|\n/.test(given);
  let kubeconfig = isText
    ? `${given}\n`
    : defaultKubeconfig({ ...process.env, ...(given && { KUBECONFIG: given.replace(/^~/, homedir()) }) });
  if (!isText && !existsSync(kubeconfig) && process.env.KUBERNETES_SERVICE_HOST !== undefined) {
    const config = new KubeConfig();
    config.loadFromCluster();
    kubeconfig = `${config.exportConfig()}\n`;
  }
  return { name, kubeconfig, context: context || readKubeconfig(kubeconfig).getCurrentContext() };
}

/**
 * By default, a provider replaces a changed ConfigMap together with every StatefulSet that mounts it. In that case, this
 * transformation gives the ConfigMaps to a copy of the provider that updates them in place.
 */
export async function withMutableConfigMaps(
  name: string,
  given: k8s.Provider,
  parent: pulumi.Resource,
): Promise<pulumi.ResourceTransformation[]> {
  if (String(await knownValue(settingOf(given, "enableConfigMapMutable"))) === "true") return [];
  const texts = ["kubeconfig", "context", "cluster", "clusterIdentifier", "renderYamlToDirectory"] as const;
  const values = [
    "deleteUnreachable",
    "skipUpdateUnreachable",
    "enablePatchForce",
    "enableServerSideApply",
    "kubeClientSettings",
  ] as const;
  const parse = (value: unknown) => (typeof value === "string" ? JSON.parse(value) : value);
  const copied = Object.fromEntries([
    ...texts.map((one) => [one, settingOf(given, one)]),
    ...values.map((one) => [one, settingOf(given, one).apply(parse)]),
  ]);
  const provider = new k8s.Provider(`${name}-config-maps`, { ...copied, ...providerSettings }, { parent });
  return [
    ({ type, props, opts }) =>
      type === "kubernetes:core/v1:ConfigMap" ? { props, opts: { ...opts, provider } } : undefined,
  ];
}
