import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { PodRecord } from "../../schema/network/member-pods.ts";
import { type MemorySeries, minMemorySpanMs } from "../../schema/results/memory.ts";
import { exemptPods, type RunSpec } from "../../schema/run/spec.ts";
import { shellCommand } from "./faults/signal-scripts.ts";
import type { Kubernetes } from "./kubernetes.ts";
import { pause } from "./pause.ts";

const maxPods = 20;
const maxSamples = 60;
/** The interval at which new pods are looked for. */
const pollMs = 1_000;

interface MemoryContext {
  readonly kubernetes: Pick<Kubernetes, "exec">;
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
  echo $(/bin/busybox grep -hs RssAnon: /proc/[0-9]*/status) || exit
  /bin/busybox sleep ${seconds}
done`);

/**
 * Samples the memory of the network's pods until the load ends. In a large network, it takes an evenly spaced selection.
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
  // The drivers measure the noise of the idle machine until the start.
  await pause(startAtMs - now(), over);
  for (; !over.aborted && now() < endMs - minMemorySpanMs; await pause(pollMs, over)) {
    for (const { pod, uid, readyAtMs, goneAtMs } of records) {
      if (series.has(uid) || readyAtMs === null || goneAtMs !== null || !selected.includes(pod)) continue;
      const own: MemorySeries = { pod, uid, samples: [] };
      series.set(uid, own);
      void samplePod(spec, own, endMs, context);
    }
  }
  await pause(endMs - now(), over);
  return [...series.values()].filter(({ samples }) => samples.length > 0);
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
    const sizes = [...(lines.at(-1) ?? "").matchAll(/RssAnon: (\d+) kB/g)];
    const bytes = sizes.reduce((sum, [, kibibytes]) => sum + 1024 * Number(kibibytes), 0);
    if (bytes > 0) samples.push({ atMs: Math.round(now()), bytes });
  };
  const command = samplingCommand(Math.ceil(leftMs / 1000 / seconds), seconds);
  const { failure } = await kubernetes
    .exec(spec.pods.namespace, pod, command, { limitMs: leftMs, onOutput })
    .catch((error: unknown) => ({ failure: messageOf(error) }));
  if (samples.length === 0) log("warn", "the memory of a pod could not be sampled", { pod, failure });
}
