import type { CoreV1Api } from "@kubernetes/client-node";
import { z } from "zod";

const errorLine = z.object({ level: z.literal("error"), message: z.string(), error: z.string() });

/**
 * Reads the error of a failed driver from its log.
 *
 * @returns undefined if no driver of the run failed, or if its log has no error
 */
export async function driverError(
  api: Pick<CoreV1Api, "listNamespacedPod" | "readNamespacedPodLog">,
  namespace: string,
  run: string,
): Promise<string | undefined> {
  const { items } = await api.listNamespacedPod({ namespace, labelSelector: `job-name=run-${run}` });
  const failed = items.find(({ status }) =>
    status?.containerStatuses?.some(({ state }) => (state?.terminated?.exitCode ?? 0) !== 0),
  );
  const name = failed?.metadata?.name;
  if (name === undefined) return undefined;
  const log = await api.readNamespacedPodLog({ name, namespace, container: "driver", tailLines: 100 });
  if (log.includes("JavaScript heap out of memory")) {
    return `${name} ran out of memory. Check what network.connector retains, or send fewer or smaller operations per worker (workload.workers).`;
  }
  const found = log.split("\n").findLast((line) => line.includes('"level":"error"'));
  const { data } = errorLine.safeParse(found === undefined ? undefined : JSON.parse(found));
  return data && `${name}: ${data.message}: ${data.error}`;
}
