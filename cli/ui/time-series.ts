import type { TimePoint } from "../../analysis/metrics/merge-workers.ts";
import type { HeightSample } from "../../analysis/report/charts/block-heights.ts";
import type { Progress, RunStatus } from "../../schema/run/conductor-api.ts";

const secondMs = 1_000;
/** The maximum number of points in a chart. In longer runs, each point covers more time. */
const maxPoints = 240;

interface SecondBucket {
  offered: number;
  completed: number;
  failed: number;
  p99Ms: number | null;
}

const counts = ["offered", "completed", "failed"] as const;

/**
 * Creates a per-second time series from worker reports, which arrive about once a second but are not synchronized. The
 * counts between two reports are spread evenly over that interval.
 */
export function createTimeSeries() {
  const last = new Map<number, Pick<Progress, (typeof counts)[number]> & { readonly atMs: number }>();
  const seconds: SecondBucket[] = [];
  const heights: HeightSample[] = [];
  return {
    add({ startAtMs, state, workers }: Pick<RunStatus, "startAtMs" | "state" | "workers">): void {
      for (const { index, progress, lastSeenAtMs } of workers) {
        if (startAtMs === null || progress === null || lastSeenAtMs === null) continue;
        const before = last.get(index) ?? { atMs: 0, offered: 0, completed: 0, failed: 0 };
        const atMs = lastSeenAtMs - startAtMs;
        if (progress.heights && atMs > (heights.at(-1)?.atMs ?? 0)) heights.push({ atMs, heights: progress.heights });
        // After the load, a result upload also updates `lastSeenAtMs`, but it is not a progress report.
        if (atMs <= before.atMs || (state !== "running" && progress.completed === before.completed)) continue;
        for (let second = Math.floor(before.atMs / secondMs); second * secondMs < atMs; second += 1) {
          const overlapMs = Math.min(atMs, (second + 1) * secondMs) - Math.max(before.atMs, second * secondMs);
          const one = seconds[second] ?? { offered: 0, completed: 0, failed: 0, p99Ms: null };
          seconds[second] = one;
          for (const count of counts) {
            one[count] += ((progress[count] - before[count]) * overlapMs) / (atMs - before.atMs);
          }
          // Percentiles cannot be combined, so the highest p99 of any worker is shown.
          if (progress.p99Ms !== null && overlapMs > secondMs / 4) one.p99Ms = Math.max(one.p99Ms ?? 0, progress.p99Ms);
        }
        last.set(index, { ...progress, atMs });
      }
    },
    /** Returns the members' block heights, downsampled for a chart. */
    heights: (warmupMs: number): HeightSample[] =>
      heights
        .filter((_, index) => index % Math.ceil(heights.length / maxPoints) === 0)
        .map((sample) => ({ ...sample, atMs: sample.atMs - warmupMs })),
    /** Returns the chart points up to the last second that all workers have reported. */
    points(warmupMs: number): TimePoint[] {
      const known = Math.floor(Math.min(Infinity, ...[...last.values()].map(({ atMs }) => atMs)) / secondMs);
      const complete = seconds.slice(0, known);
      const width = Math.ceil(complete.length / maxPoints);
      return Array.from({ length: Math.floor(complete.length / Math.max(1, width)) }, (_, index) => {
        const own = complete.slice(index * width, (index + 1) * width);
        const rate = (pick: (one: SecondBucket) => number): number =>
          own.reduce((sum, one) => sum + pick(one), 0) / width;
        const p99s = own.flatMap(({ p99Ms }) => p99Ms ?? []);
        return {
          startMs: index * width * secondMs - warmupMs,
          widthMs: width * secondMs,
          offeredRate: rate(({ offered }) => offered),
          achievedRate: rate(({ completed, failed }) => completed - failed),
          failedRate: rate(({ failed }) => failed),
          p50Ms: null,
          p99Ms: p99s.length === 0 ? null : Math.max(...p99s),
        };
      });
    },
  };
}
