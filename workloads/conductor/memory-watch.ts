import { once } from "node:events";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { PodRecord } from "../../schema/network/member-pods.ts";
import { type MemorySeries, minMemorySpanMs } from "../../schema/results/memory.ts";
import { exemptPods, podShell, type RunSpec } from "../../schema/run/spec.ts";
import { shellCommand } from "./faults/signal-scripts.ts";
import type { Kubernetes } from "./kubernetes.ts";
import { pause } from "./pause.ts";

const maxPods = 20;
const maxSamples = 60;
/** The interval at which new pods are looked for. */
const pollMs = 1_000;
/** Kernels before Linux 6.2 reveal the number of open files only by listing them, which stops at this count. */
const maxListedFiles = 10_000;
const volumeLimitMs = 5_000;

interface MemoryContext {
  readonly kubernetes: Pick<Kubernetes, "exec" | "pod">;
  readonly now: () => number;
  readonly over: AbortSignal;
}

/**
 * One session prints all samples of a pod, because starting a session costs far more CPU than a sample. Anonymous memory
 * excludes the page cache and mapped files, which grow with any database. Faults recognize the script's processes by the
 * name `busybox`.
 */
const samplingCommand = (count: number, seconds: number) =>
  shellCommand(`left=${count}
while [ $((left -= 1)) -ge 0 ]; do
  files=$(($(/bin/busybox stat -c '%s +' /proc/[0-9]*/fd 2> /dev/null) 0))
  [ $files -gt 0 ] ||
    files=$(/bin/busybox find /proc/[0-9]*/fd -type l 2> /dev/null | /bin/busybox head -n ${maxListedFiles} | /bin/busybox wc -l)
  echo $(/bin/busybox grep -hs RssAnon: /proc/[0-9]*/status) Files: $files || exit
  /bin/busybox sleep ${seconds}
done`);

/**
 * Samples the memory and the open files of the network's pods until the load ends, and measures their volumes when the
 * run is over. In a large network, it takes an evenly spaced selection.
 *
 * @param records The records that the pod watch keeps up to date
 */
export async function watchMemory(
  spec: RunSpec,
  records: readonly PodRecord[],
  startAtMs: number,
  context: MemoryContext,
): Promise<MemorySeries[]> {
  const { now, over } = context;
  const { warmupMs, measureMs } = spec.phases;
  if (measureMs <= minMemorySpanMs) return [];
  const endMs = startAtMs + warmupMs + measureMs;
  const exempt = exemptPods(spec);
  const judged = spec.endpoints.map(({ pod }) => pod).filter((pod) => !exempt.includes(pod));
  const selected = judged.toReversed().filter((_, place) => place % Math.ceil(judged.length / maxPods) === 0);
  const series = new Map<string, MemorySeries>();
  const runningPods = () =>
    records.filter(({ pod, readyAtMs, goneAtMs }) => readyAtMs !== null && goneAtMs === null && selected.includes(pod));
  // The drivers measure the noise of the idle machine until the start.
  await pause(startAtMs - now(), over);
  for (; !over.aborted && now() < endMs - minMemorySpanMs; await pause(pollMs, over)) {
    for (const { pod, uid } of runningPods()) {
      if (series.has(uid)) continue;
      const own: MemorySeries = { pod, uid, samples: [] };
      series.set(uid, own);
      void samplePod(spec, own, endMs, context);
    }
  }
  if (!over.aborted) await once(over, "abort");
  // A run that ended early does not wait for its volumes.
  const measurements = (now() < endMs ? [] : runningPods()).map(async ({ pod, uid }) => {
    const volumeBytes = await measureVolume(spec, pod, context);
    if (volumeBytes !== undefined) series.set(uid, { pod, uid, samples: series.get(uid)?.samples ?? [], volumeBytes });
  });
  await Promise.all(measurements);
  return [...series.values()].filter(({ samples, volumeBytes }) => samples.length > 0 || volumeBytes !== undefined);
}

/** Returns the size of a pod's largest persistent mount. Sizes are not added up, because one mount can contain another. */
async function measureVolume({ pods: { namespace } }: RunSpec, pod: string, { kubernetes }: MemoryContext) {
  try {
    const { volumePaths = [] } = (await kubernetes.pod(namespace, pod)) ?? {};
    if (volumePaths.length === 0) return undefined;
    const command = { container: podShell.container, command: ["/bin/busybox", "du", "-skx", ...volumePaths] };
    // The command fails if a file disappears while it runs, but still prints the total.
    const { output, failure } = await kubernetes.exec(namespace, pod, command, { limitMs: volumeLimitMs });
    const sizes = [...output.matchAll(/^(\d+)\t/gm)].map(([, kibibytes]) => 1024 * Number(kibibytes));
    if (sizes.length === 0) throw new Error(failure ?? output);
    return Math.max(...sizes);
  } catch (error) {
    log("warn", "the volume of a pod could not be measured", { pod, failure: messageOf(error) });
    return undefined;
  }
}

async function samplePod(
  spec: RunSpec,
  { pod, samples }: MemorySeries,
  endMs: number,
  { kubernetes, now }: MemoryContext,
) {
  const seconds = Math.ceil(spec.phases.measureMs / maxSamples / 1000);
  const leftMs = endMs - now();
  let unfinished = "";
  const onOutput = (text: string): void => {
    const lines = `${unfinished}${text}`.split("\n");
    unfinished = lines.pop() ?? "";
    const line = lines.at(-1) ?? "";
    const files = Number(/Files: (\d+)/.exec(line)?.[1] ?? 0);
    const sizes = [...line.matchAll(/RssAnon: (\d+) kB/g)];
    const bytes = sizes.reduce((sum, [, kibibytes]) => sum + 1024 * Number(kibibytes), 0);
    if (bytes > 0) samples.push({ atMs: Math.round(now()), bytes, ...(files > 0 && { files }) });
  };
  const command = samplingCommand(Math.ceil(leftMs / 1000 / seconds), seconds);
  const { failure } = await kubernetes
    .exec(spec.pods.namespace, pod, command, { limitMs: leftMs, onOutput })
    .catch((error: unknown) => ({ failure: messageOf(error) }));
  if (samples.length === 0) log("warn", "the memory of a pod could not be sampled", { pod, failure });
}
