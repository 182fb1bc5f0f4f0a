/** Measures the CPU that the pods of a run use. The kubelets report it, so the cluster needs no metrics server. */
import { setTimeout as delay } from "node:timers/promises";
import type { CoreV1Api } from "@kubernetes/client-node";
import { z } from "zod";
import { runsNetworkPrograms } from "../../../schema/network/member-pods.ts";
import { sum } from "../../../targets/preflight/resource-requirements.ts";

type UsageApi = Pick<CoreV1Api, "listNamespacedPod" | "connectGetNodeProxyWithPath">;

const statsSchema = z.object({
  pods: z.array(
    z.object({
      podRef: z.object({ name: z.string(), namespace: z.string() }),
      cpu: z.object({ usageNanoCores: z.number().optional() }).optional(),
    }),
  ),
});

export interface CpuUsage {
  /** The cores of all pods in the namespace. */
  readonly total: number;
  /** The cores of the network's busiest pod. */
  readonly busiestPod: number;
}

/**
 * Samples the cores that the pods in a namespace use, until `stop` is aborted.
 *
 * @returns the highest of the last samples, and the latest total. The earlier samples include the deployment, and those of a
 * short run may still include the start of its pods.
 * @throws if there is no sample, for example because the user may not read from the kubelets
 */
export async function watchCpuUsage(
  api: UsageApi,
  namespace: string,
  stop: AbortSignal,
  intervalMs = 5_000,
): Promise<CpuUsage & { readonly latestTotal: number }> {
  const samples: CpuUsage[] = [];
  let failure: unknown = new Error("the kubelets report no CPU usage");
  while (!stop.aborted) {
    try {
      samples.push(await readCpuUsage(api, namespace));
    } catch (error) {
      failure = error;
    }
    await delay(intervalMs, undefined, { signal: stop }).catch(() => undefined); // An abort ends the loop.
  }
  const highest = (figure: keyof CpuUsage): number => Math.max(0, ...samples.slice(-3).map((one) => one[figure]));
  if (highest("total") === 0) throw failure;
  return { total: highest("total"), busiestPod: highest("busiestPod"), latestTotal: samples.at(-1)?.total ?? 0 };
}

async function readCpuUsage(api: UsageApi, namespace: string): Promise<CpuUsage> {
  const { items } = await api.listNamespacedPod({ namespace });
  const nodes = new Set(items.flatMap(({ spec }) => spec?.nodeName ?? []));
  const answers: unknown[] = await Promise.all(
    [...nodes].map((name) => api.connectGetNodeProxyWithPath({ name, path: "stats/summary" })),
  );
  const pods = answers
    .flatMap((answer) => statsSchema.parse(answer).pods)
    .filter(({ podRef }) => podRef.namespace === namespace)
    .map(({ podRef, cpu }) => ({ name: podRef.name, cores: (cpu?.usageNanoCores ?? 0) / 1e9 }));
  const ofNetwork = new Set(
    items.flatMap(({ metadata }) => (runsNetworkPrograms(metadata?.labels) ? metadata?.name : [])),
  );
  return {
    total: sum(pods.map(({ cores }) => cores)),
    busiestPod: Math.max(0, ...pods.flatMap(({ name, cores }) => (ofNetwork.has(name) ? cores : []))),
  };
}
