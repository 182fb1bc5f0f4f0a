import { readFile } from "node:fs/promises";
import { parse } from "yaml";
import type { ClusterPaths } from "./paths.ts";
import { readIfExists, writeFileAtomically } from "./state.ts";

/** Returns the name of the context in a cluster's kubeconfig. */
export function contextName(cluster: string): string {
  return `orrery-${cluster}`;
}

/**
 * Writes a self-contained kubeconfig for the host that only its owner can read. The user's kubeconfig is not modified.
 */
export async function writeKubeconfig(paths: ClusterPaths): Promise<void> {
  const { clusters, users } = parse(await readFile(paths.admin, "utf8"));
  const name = contextName(paths.name);
  const config = {
    apiVersion: "v1",
    kind: "Config",
    "current-context": name,
    clusters: [{ ...clusters[0], name }],
    users: [{ ...users[0], name }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  };
  await writeFileAtomically(paths.kubeconfig, `${JSON.stringify(config, null, 2)}\n`, 0o600);
}

/** Returns the content of a cluster's kubeconfig, or undefined if the file is missing or marked as stopped. */
export async function readKubeconfig({ kubeconfig }: ClusterPaths): Promise<string | undefined> {
  const text = await readIfExists(kubeconfig);
  return text?.includes("client-key-data") ? text : undefined;
}

/**
 * Marks a kubeconfig as stopped, so that Pulumi and kubectl print how to start the cluster instead of contacting an
 * unused address. The credentials are replaced with a nonexistent exec plugin, whose install hint the clients print.
 */
export async function markStopped({ kubeconfig }: ClusterPaths): Promise<void> {
  const text = await readIfExists(kubeconfig);
  if (text === undefined) return;
  const config = JSON.parse(text);
  const exec = {
    apiVersion: "client.authentication.k8s.io/v1",
    command: "a-local-cluster-that-runs",
    installHint: "The local cluster is not running. Start it: npx orrery local up",
    interactiveMode: "Never",
  };
  // The client certificate is removed, because clients would otherwise skip the exec plugin.
  config.users[0].user = { exec };
  await writeFileAtomically(kubeconfig, `${JSON.stringify(config, null, 2)}\n`, 0o600);
}
