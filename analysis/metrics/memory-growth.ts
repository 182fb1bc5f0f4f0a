import { type MemorySeries, minMemorySpanMs } from "../../schema/results/memory.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { formatMs, plural } from "../report/format.ts";

const parts = 5;
const mebibyte = 2 ** 20;
/** Growth is stated if it has this size, this share of the first value, and in every part this share of its mean rate. */
const notable = { mebibytes: 16, share: 0.1, steadiness: 0.5 };

type Run = Pick<MeasuredRun, "spec" | "conductor" | "measureFromMs">;

/** Returns the trend of each pod between its restarts in the measure phase, the fastest growth first. */
function memoryTrends({ spec, conductor, measureFromMs }: Run) {
  const trends = (conductor.memory ?? []).flatMap(({ pod, uid, samples }) => {
    const { ends = [], goneAtMs } = conductor.members?.pods.find((record) => record.uid === uid) ?? {};
    const toMs = Math.min(measureFromMs + spec.phases.measureMs, goneAtMs ?? Infinity);
    const measured = samples.filter(({ atMs }) => atMs >= measureFromMs && atMs <= toMs);
    const lives = Map.groupBy(measured, ({ atMs }) => ends.filter((end) => end.atMs <= atMs).length);
    // An exit is detected late, so the last samples before it may already lack the process.
    return [...lives].flatMap(([exits, life]) => trendOf(pod, exits < ends.length ? life.slice(0, -2) : life) ?? []);
  });
  return trends.sort((one, other) => other.perMinute - one.perMinute);
}

/** The minimum of each part ignores garbage that is collected, and the slowest rise ignores a step or a cache that fills. */
function trendOf(pod: string, samples: MemorySeries["samples"]) {
  const spanMs = (samples.at(-1)?.atMs ?? 0) - (samples[0]?.atMs ?? 0);
  if (spanMs < minMemorySpanMs || samples.length < 2 * parts) return undefined;
  const groups = Map.groupBy(samples, (_, index) => Math.floor((index * parts) / samples.length));
  const floors = [...groups.values()].map((part) => ({
    minutes: (part[0]?.atMs ?? 0) / 60_000,
    size: Math.min(...part.map(({ bytes }) => bytes)) / mebibyte,
  }));
  const rates = floors.flatMap((floor, index) => {
    const next = floors[index + 1];
    return next === undefined ? [] : (next.size - floor.size) / (next.minutes - floor.minutes);
  });
  const perMinute = Math.max(0, Math.min(...rates));
  const meanRate = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
  const from = (samples[0]?.bytes ?? 0) / mebibyte;
  const to = (samples.at(-1)?.bytes ?? 0) / mebibyte;
  const isLarge =
    Math.min(to - from, (perMinute * spanMs) / 60_000) >= Math.max(notable.mebibytes, notable.share * from);
  return { pod, from, to, spanMs, perMinute, isNotable: isLarge && perMinute >= notable.steadiness * meanRate };
}

/** Returns the fastest sustained growth of any pod in MiB per minute, or the reason why it is unknown. */
export const memoryGrowth = (run: Run): number | string =>
  memoryTrends(run)[0]?.perMinute ??
  `no member's memory was sampled for ${formatMs(minMemorySpanMs)} of the measure phase without a restart`;

/** Returns a clause about the pods whose memory grew steadily, or undefined if there is none. */
export function describeMemoryGrowth(run: Run): string | undefined {
  const growing = memoryTrends(run).filter(({ isNotable }) => isNotable);
  if (growing[0] === undefined) return undefined;
  const { pod, from, to, spanMs } = growing[0];
  const others = new Set(growing.map((trend) => trend.pod)).size - 1;
  const more = others === 0 ? "" : `, and that of ${plural(others, "other pod")} grew too`;
  return `the memory of ${pod} grew steadily from ${Math.round(from)} to ${Math.round(to)} MiB in ${Math.round(spanMs / 1000)} s${more} (an objective on memory_growth can limit that)`;
}
