/** Finds leaks in the samples of the pods: growing memory, growing numbers of open files, and overfull volumes. */
import { isGroupPod } from "../../schema/network/groups.ts";
import { type MemorySeries, minMemorySpanMs } from "../../schema/results/memory.ts";
import { layoutOf } from "../../schema/saved/layout.ts";
import { memberGroup, placeOfGroup } from "../../schema/systems/custom-containers.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { formatCount, formatMs, plural } from "../report/format.ts";

const parts = 5;
const mebibyte = 2 ** 20;
/** Growth is stated if it has this share of the first value, and in every part this share of its mean rate. */
const notable = { share: 0.1, steadiness: 0.5 };
/**
 * Samples are taken at least a second apart, and get the time of their arrival. After an outage of the API server they
 * arrive in a burst, in which only the last one has the right time.
 */
const burstMs = 250;

interface Resource {
  readonly sizeOf: (sample: MemorySeries["samples"][number]) => number | undefined;
  /** The smallest growth that is stated, in the unit of `sizeOf`. */
  readonly minGrowth: number;
}

const memory: Resource = { sizeOf: ({ bytes }) => bytes / mebibyte, minGrowth: 16 };
const openFiles: Resource = { sizeOf: ({ files }) => files, minGrowth: 50 };

type Run = Pick<MeasuredRun, "spec" | "conductor" | "measureFromMs">;

/** Returns the trend of each pod between its restarts in the measure phase, the fastest growth first. */
function trendsOf({ spec, conductor, measureFromMs }: Run, { sizeOf, minGrowth }: Resource) {
  const trends = (conductor.memory ?? []).flatMap(({ pod, uid, samples }) => {
    const { ends = [], goneAtMs } = conductor.members?.pods.find((record) => record.uid === uid) ?? {};
    const toMs = Math.min(measureFromMs + spec.phases.measureMs, goneAtMs ?? Infinity);
    const measured = samples.flatMap((sample, index) => {
      const { atMs } = sample;
      if ((samples[index + 1]?.atMs ?? Infinity) - atMs < burstMs) return [];
      const size = sizeOf(sample);
      return size !== undefined && atMs >= measureFromMs && atMs <= toMs ? { atMs, size } : [];
    });
    const lives = Map.groupBy(measured, ({ atMs }) => ends.filter((end) => end.atMs <= atMs).length);
    // An exit is detected late, so the last samples before it may already lack the process.
    return [...lives].flatMap(
      ([exits, life]) => trendOf(pod, exits < ends.length ? life.slice(0, -2) : life, minGrowth) ?? [],
    );
  });
  return trends.sort((one, other) => other.perMinute - one.perMinute);
}

/** The minimum of each part ignores garbage that is collected, and the slowest rise ignores a step or a cache that fills. */
function trendOf(pod: string, samples: readonly { atMs: number; size: number }[], minGrowth: number) {
  const spanMs = (samples.at(-1)?.atMs ?? 0) - (samples[0]?.atMs ?? 0);
  if (spanMs < minMemorySpanMs || samples.length < 2 * parts) return undefined;
  const groups = Map.groupBy(samples, (_, index) => Math.floor((index * parts) / samples.length));
  const floors = [...groups.values()].map((part) => ({
    minutes: (part[0]?.atMs ?? 0) / 60_000,
    size: Math.min(...part.map(({ size }) => size)),
  }));
  const rates = floors.flatMap((floor, index) => {
    const next = floors[index + 1];
    return next === undefined ? [] : (next.size - floor.size) / (next.minutes - floor.minutes);
  });
  const perMinute = Math.max(0, Math.min(...rates));
  const meanRate = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
  const from = samples[0]?.size ?? 0;
  const to = samples.at(-1)?.size ?? 0;
  const isLarge = Math.min(to - from, (perMinute * spanMs) / 60_000) >= Math.max(minGrowth, notable.share * from);
  return { pod, from, to, spanMs, perMinute, isNotable: isLarge && perMinute >= notable.steadiness * meanRate };
}

/** Returns the fastest sustained growth of any pod in MiB per minute, or the reason why it is unknown. */
export const memoryGrowth = (run: Run): number | string =>
  trendsOf(run, memory)[0]?.perMinute ??
  `no member's memory was sampled for ${formatMs(minMemorySpanMs)} of the measure phase without a restart`;

function describeGrowth(run: Run, resource: Resource, subject: string, unit: string): string | undefined {
  const growing = trendsOf(run, resource).filter(({ isNotable }) => isNotable);
  if (growing[0] === undefined) return undefined;
  const { pod, from, to, spanMs } = growing[0];
  const others = new Set(growing.map((trend) => trend.pod)).size - 1;
  const more = others === 0 ? "" : `, and that of ${plural(others, "other pod")} grew too`;
  return `${subject} of ${pod} grew steadily from ${Math.round(from)} to ${Math.round(to)}${unit} in ${Math.round(spanMs / 1000)} s${more}`;
}

/** Returns a clause about the pods whose memory grew steadily, or undefined if there is none. */
export function describeMemoryGrowth(run: Run): string | undefined {
  const growth = describeGrowth(run, memory, "the memory", " MiB");
  return growth && `${growth} (an objective on memory_growth can limit that)`;
}

/** Returns a clause about the pods that opened more and more files or sockets, or undefined if there is none. */
export const describeFileGrowth = (run: Run): string | undefined =>
  describeGrowth(run, openFiles, "the number of open files", "");

/** Returns a clause about the pods whose data exceeds the declared size of their volume, or undefined if there is none. */
export function describeOverfullVolumes({
  spec,
  conductor,
  experiment: { network },
}: Pick<MeasuredRun, "spec" | "conductor" | "experiment">): string | undefined {
  const volumes = layoutOf(network)?.volumes ?? [];
  const overfull = (conductor.memory ?? []).flatMap(({ pod, volumeBytes = 0 }) => {
    const group = spec.endpoints.find((endpoint) => endpoint.pod === pod && isGroupPod(endpoint))?.group ?? memberGroup;
    const volume = volumes.find(({ section }) => section === placeOfGroup(group));
    return volume !== undefined && volumeBytes > volume.bytes ? { pod, volumeBytes, ...volume } : [];
  });
  const [worst, ...others] = overfull.sort(
    (one, other) => other.volumeBytes / other.bytes - one.volumeBytes / one.bytes,
  );
  if (worst === undefined) return undefined;
  const format = (bytes: number): string => `${formatCount(Math.ceil(bytes / mebibyte))} MiB`;
  const more = others.length === 0 ? "" : `, and ${plural(others.length, "other pod")} exceeded the size too`;
  return `${worst.pod} has ${format(worst.volumeBytes)} of data on a volume of ${format(worst.bytes)} (${worst.sizeField})${more}`;
}
