import { open } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { exec } from "../../toolchain/exec.ts";
import { ifMissing } from "../../toolchain/files.ts";
import type { ClusterApi } from "./api.ts";
import { clusterDomain } from "./config.ts";
import type { ClusterPaths } from "./paths.ts";
import { hangTimeoutMs, waitUntil } from "./processes.ts";
import { isReady } from "./status.ts";

const conditionSchema = z.object({ type: z.string(), status: z.string(), lastHeartbeatTime: z.iso.datetime() });
const nodeSchema = z.object({ status: z.object({ conditions: z.array(conditionSchema).default([]) }) });

/** A readiness condition that is checked during a boot. */
export interface ReadinessCheck {
  /** The name used in messages, such as `node Ready`. */
  readonly name: string;
  /** The services whose logs are shown if the check fails. */
  readonly services: readonly string[];
  holds(): Promise<boolean>;
}

/** Returns the check that the API server is ready. */
export function apiReady(api: ClusterApi): ReadinessCheck {
  return {
    name: "API server ready",
    services: ["kube-apiserver", "etcd"],
    holds: () => api.respondsOk("/readyz"),
  };
}

/**
 * Returns the checks that a cluster must pass after its API server is ready.
 *
 * @param since The start of the boot, in epoch milliseconds. A node that was Ready at shutdown still appears Ready in
 * the next boot until its kubelet reports.
 */
export function clusterReady(api: ClusterApi, nodeName: string, since = 0): ReadinessCheck[] {
  return [
    {
      name: "node Ready",
      services: ["kubelet", "containerd"],
      holds: () => nodeIsReady(api, nodeName, since),
    },
    {
      name: "default ServiceAccount",
      services: ["kube-controller-manager"],
      holds: () => api.respondsOk("/api/v1/namespaces/default/serviceaccounts/default"),
    },
  ];
}

/**
 * Returns the check that cluster DNS resolves the API server's Service. The query runs in the cluster's network
 * namespace, because the host cannot reach the DNS server.
 *
 * @param enterNetwork The command prefix that runs a program in that namespace
 */
export function dnsReady(enterNetwork: readonly string[], nodeAddress: string): ReadinessCheck {
  const [program = "", ...args] = enterNetwork;
  const query = `
    const { Resolver } = require("node:dns").promises;
    const resolver = new Resolver({ timeout: 2000, tries: 1 });
    resolver.setServers([process.argv[1]]);
    resolver.resolve4(process.argv[2]).then(() => process.exit(0), () => process.exit(1));
  `;
  const name = `kubernetes.default.svc.${clusterDomain}`;
  return {
    name: "DNS answers",
    services: ["coredns"],
    holds: async () =>
      (await exec(program, [...args, process.execPath, "-e", query, nodeAddress, name], { timeoutMs: 10_000 })).code ===
      0,
  };
}

/**
 * Returns the check that the NetworkPolicy controller has installed the rules for all policies that existed at its
 * start.
 */
export function networkPoliciesReady(paths: ClusterPaths): ReadinessCheck {
  return {
    name: "NetworkPolicies hold",
    services: ["network-policy"],
    holds: () => isReady(paths, "network-policy"),
  };
}

/** Returns true if the kubelet has reported Ready after `since`. Heartbeat times have a resolution of one second. */
async function nodeIsReady(api: ClusterApi, name: string, since: number): Promise<boolean> {
  const response = await api.tryGet(`/api/v1/nodes/${name}`);
  if (response?.status !== 200) return false;
  const node = nodeSchema.safeParse(JSON.parse(response.text));
  return (
    node.success &&
    node.data.status.conditions.some(
      ({ type, status, lastHeartbeatTime }) =>
        type === "Ready" && status === "True" && Date.parse(lastHeartbeatTime) > since - 1_000,
    )
  );
}

/**
 * Waits until a check passes.
 *
 * @throws Error with the last log lines of the related services if the check times out
 */
export async function waitFor(check: ReadinessCheck, paths: ClusterPaths, signal?: AbortSignal): Promise<void> {
  if (await waitUntil(check.holds, hangTimeoutMs, { intervalMs: 100, signal })) return;
  const logs: string[] = [];
  for (const service of check.services) {
    logs.push(`--- ${service}\n${await lastLines(join(paths.logs, service, "current"), 12)}`);
  }
  throw new Error(
    `cluster ${paths.name}: ${check.name}: not within ${hangTimeoutMs / 1000} s. Logs are in ${paths.logs}.\n${logs.join("\n")}`,
  );
}

/** Returns the last lines of a log file, without reading the entire file. */
export async function lastLines(path: string, count: number): Promise<string> {
  const file = await ifMissing(open(path), undefined);
  if (file === undefined) return "(no log)";
  try {
    const { size } = await file.stat();
    const length = Math.min(size, 16_384);
    const { buffer } = await file.read(Buffer.alloc(length), 0, length, size - length);
    return buffer.toString("utf8").trimEnd().split("\n").slice(-count).join("\n");
  } finally {
    await file.close();
  }
}
