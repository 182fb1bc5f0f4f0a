import { readFile } from "node:fs/promises";
import { parse } from "yaml";
import type { ClusterPaths } from "./paths.ts";
import { readIfExists, writeWhole } from "./state.ts";

/** Name of the context in a cluster's kubeconfig. */
export function contextName(cluster: string): string {
  return `orrery-${cluster}`;
}

/** Writes the kubeconfig the host uses: self-contained, for its owner alone. The user's own is never touched. */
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
  await writeWhole(paths.kubeconfig, `${JSON.stringify(config, null, 2)}\n`, 0o600);
}

/** The text of a cluster's kubeconfig; undefined while there is none that leads to a running one. */
export async function readKubeconfig({ kubeconfig }: ClusterPaths): Promise<string | undefined> {
  const text = await readIfExists(kubeconfig);
  return text?.includes("client-key-data") ? text : undefined;
}

/**
 * Has Pulumi and kubectl say how a stopped cluster is started, in place of requests to an address that nobody has: they ask
 * a program for credentials first, and tell this hint when it is not there.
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
  config.users[0].user = { exec }; // with a certificate beside it, no program would be asked for
  await writeWhole(kubeconfig, `${JSON.stringify(config, null, 2)}\n`, 0o600);
}
