import { open } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { exec } from "../../toolchain/exec.ts";
import { ifMissing } from "../../toolchain/files.ts";
import type { ClusterApi } from "./api.ts";
import { clusterDomain } from "./config.ts";
import type { ClusterPaths } from "./paths.ts";
import { hangMs, waitUntil } from "./processes.ts";
import { isReady } from "./status.ts";

const conditionSchema = z.object({ type: z.string(), status: z.string(), lastHeartbeatTime: z.iso.datetime() });
const nodeSchema = z.object({ status: z.object({ conditions: z.array(conditionSchema).default([]) }) });

/** One check, in the order in which a boot brings things up. */
export interface ReadinessCheck {
  /** For messages, e.g. `node Ready`. */
  readonly name: string;
  /** Services whose logs explain a failure. */
  readonly services: readonly string[];
  holds(): Promise<boolean>;
}

/** The API server answers. */
export function apiReady(api: ClusterApi): ReadinessCheck {
  return {
    name: "API server ready",
    services: ["kube-apiserver", "etcd"],
    holds: () => api.answers("/readyz"),
  };
}

/**
 * Checks that make a cluster usable once its API server answers.
 *
 * @param since When the boot began, ms since 1970: a node that was Ready when it was stopped still is in the first seconds
 *   of the next boot, until its kubelet reports.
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
      holds: () => api.answers("/api/v1/namespaces/default/serviceaccounts/default"),
    },
  ];
}

/**
 * The cluster's DNS answers for the API server's Service. Asked from inside the cluster's network namespace, as the
 * host cannot reach it.
 *
 * @param enterNetwork Command that runs a program in that namespace.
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

/** NetworkPolicies hold: the program has made the rules of all that were there when it started. */
export function policiesHold(paths: ClusterPaths): ReadinessCheck {
  return {
    name: "NetworkPolicies hold",
    services: ["network-policy"],
    holds: () => isReady(paths, "network-policy"),
  };
}

/** True when the kubelet has said so after `since`; it tells whole seconds. */
async function nodeIsReady(api: ClusterApi, name: string, since: number): Promise<boolean> {
  const answer = await api.tryGet(`/api/v1/nodes/${name}`);
  if (answer?.status !== 200) return false;
  const node = nodeSchema.safeParse(JSON.parse(answer.text));
  return (
    node.success &&
    node.data.status.conditions.some(
      ({ type, status, lastHeartbeatTime }) =>
        type === "Ready" && status === "True" && Date.parse(lastHeartbeatTime) > since - 1_000,
    )
  );
}

/**
 * Waits for a check.
 *
 * @throws Error with the last lines of the logs concerned when it does not hold in time
 */
export async function waitFor(check: ReadinessCheck, paths: ClusterPaths, signal?: AbortSignal): Promise<void> {
  if (await waitUntil(check.holds, hangMs, { intervalMs: 100, signal })) return;
  const logs: string[] = [];
  for (const service of check.services) {
    logs.push(`--- ${service}\n${await lastLines(join(paths.logs, service, "current"), 12)}`);
  }
  throw new Error(
    `cluster ${paths.name}: ${check.name}: not within ${hangMs / 1000} s. Logs are in ${paths.logs}.\n${logs.join("\n")}`,
  );
}

/** The last lines of a log file, read from its end. */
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
