import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { asyncBufferFromFile, parquetMetadataAsync, parquetReadObjects } from "hyparquet";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { decodeHistogram, mergeHistograms, percentilesMs } from "../../../../analysis/metrics/histogram.ts";
import { readEvents } from "../../../../analysis/results/events.ts";
import { eventColumns } from "../../../../schema/results/run-files.ts";
import type { Outcome } from "../../../../workloads/core/connector.ts";
import { cpuBetween, readCpu } from "../../../../workloads/core/driver-overload.ts";
import { EventLog } from "../../../../workloads/core/event-log.ts";
import { emptyHistogram, encodeHistogram, maxTrackableUs, recordUs } from "../../../../workloads/core/histogram.ts";
import type { Completed } from "../../../../workloads/core/load.ts";
import { OperationStats } from "../../../../workloads/core/operation-stats.ts";

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-recorder-"));
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

const startUs = 1_700_000_000_000_000;

const completion = (
  intended: number,
  sent: number,
  completed: number,
  changes: Partial<Completed> = {},
): Completed => ({
  operation: "put",
  intendedUs: startUs + intended,
  sentUs: startUs + sent,
  completedUs: startUs + completed,
  outcome: { ok: true, endpoint: 1, attempts: 1 },
  ...changes,
});

describe("histograms", () => {
  test("merging partial histograms gives exactly the histogram of all values", () => {
    fc.assert(
      fc.property(fc.array(fc.array(fc.integer({ min: 0, max: 700_000_000 }), { maxLength: 40 })), (parts) => {
        const encode = (values: readonly number[]): string => {
          const histogram = emptyHistogram();
          for (const value of values) {
            recordUs(histogram, value);
          }
          return encodeHistogram(histogram);
        };
        const combined = decodeHistogram(encode(parts.flat()));
        const merged = mergeHistograms(parts.map(encode));
        expect(merged.totalCount).toBe(combined.totalCount);
        expect(percentilesMs(merged)).toEqual(percentilesMs(combined));
        expect(merged.outputPercentileDistribution()).toBe(
          mergeHistograms([encode(parts.flat())]).outputPercentileDistribution(),
        );
      }),
      { numRuns: 30 },
    );
  });

  test("records 1 µs to 10 min with three significant digits and clamps longer values to 10 min", () => {
    for (const us of [1, 999, 123_456, 59_999_999, maxTrackableUs]) {
      const histogram = emptyHistogram();
      recordUs(histogram, us);
      expect(Math.abs(histogram.getValueAtPercentile(50) - us) / us).toBeLessThanOrEqual(0.001);
    }
    const histogram = emptyHistogram();
    recordUs(histogram, 2 * maxTrackableUs);
    expect(histogram.getValueAtPercentile(100)).toBeGreaterThanOrEqual(maxTrackableUs);
  });
});

describe("OperationStats", () => {
  const populatedRecorder = () => {
    const recorder = new OperationStats(["put", "get"], startUs, startUs + 1e6, new EventLog(0));
    const fail = { ok: false, code: "timeout", endpoint: 2, attempts: 3 };
    const all = [
      completion(500_000, 500_000, 501_000), // This operation is in the warm-up.
      completion(999_999, 1_000_000, 1_200_000), // The intended time is still in the warm-up.
      completion(1_000_000, 1_000_500, 1_004_000),
      completion(1_500_000, 1_500_000, 3_500_000, { outcome: fail }),
    ];
    for (const done of all) {
      recorder.offered(done.operation, done.intendedUs);
      recorder.sent(done.operation, done.intendedUs);
    }
    recorder.offered("put", startUs + 1_600_000);
    recorder.dropped("put", startUs + 1_600_000);
    for (const done of all) {
      recorder.completed(done);
    }
    return recorder;
  };

  test("assigns operations to the measure phase by their intended send time, and includes failures in the latency histogram", () => {
    const recorder = populatedRecorder();
    const put = recorder.finish(startUs + 3_600_000).put;
    expect(put).toMatchObject({ offered: 3, sent: 2, succeeded: 1, dropped: 1, errors: { timeout: 1 } });
    const percentilesOf = (encoded: string | undefined) => percentilesMs(decodeHistogram(encoded ?? ""));
    expect(percentilesOf(put?.latency)?.max).toBeCloseTo(2000, -1);
    expect(percentilesOf(put?.successLatency)?.max).toBeCloseTo(4, 1);
    expect(percentilesOf(put?.serviceTime)?.p50).toBeCloseTo(3.5, 1);
    expect(recorder.peakInFlight).toBe(4);
  });

  test("records system-specific times, such as the time to inclusion", () => {
    const recorder = new OperationStats(["put", "get"], startUs, startUs, new EventLog(0));
    const included = { ok: true, endpoint: 0, attempts: 1, earlierMs: { inclusion: 250 } };
    recorder.completed(completion(0, 10_000, 1_500_000, { outcome: included }));
    recorder.completed(completion(0, 10_000, 9_500_000));
    const { put, get } = recorder.finish(startUs + 10_000_000);
    const histogram = decodeHistogram(put?.times?.inclusion ?? "");
    expect([histogram.totalCount, Math.round(histogram.maxValue / 10_000)]).toEqual([1, 125]);
    expect(get).not.toHaveProperty("times");
  });

  test("per-second intervals count an operation as offered when it was due to be sent, and as completed when its response arrived", () => {
    const result = populatedRecorder().finish(startUs + 3_600_000);
    const intervals = result.put?.intervals.map(({ atMs, offered, completed, failed, latency }) => [
      atMs,
      offered,
      completed,
      failed,
      decodeHistogram(latency).totalCount,
    ]);
    expect(intervals).toEqual([
      [0, 2, 1, 0, 1],
      [1000, 3, 2, 0, 2],
      [2000, 0, 0, 0, 0],
      [3000, 0, 1, 1, 1],
    ]);
    expect(result.get?.intervals.map(({ completed }) => completed)).toEqual([0, 0, 0, 0]);
  });

  test("progress reports the totals and the rate and p99 of the last complete second", () => {
    const recorder = populatedRecorder();
    recorder.roll(startUs + 4_000_001);
    expect(recorder.progress()).toMatchObject({ offered: 5, completed: 4, failed: 1, inFlight: 0, ratePerSecond: 1 });
    expect(recorder.progress().p99Ms).toBeCloseTo(2000, -1);
  });
});

describe("event log", () => {
  test("round-trips rows across several Parquet row groups, with the columns that the schema defines", async () => {
    const log = new EventLog(3);
    const rows = 150_000;
    for (let row = 0; row < rows; row += 1) {
      const ok = row % 7 !== 0;
      const outcome = { ok, endpoint: row % 3, attempts: 1 + (row % 2), ...(ok ? {} : { code: "no_leader" }) };
      const done = completion(row, row + 5, row + 1005, { operation: row % 2 === 0 ? "put" : "get", outcome });
      log.add(done, row >= 1000, ok ? "ok" : "no_leader");
    }
    const file = join(folder, "events.parquet");
    await log.write(file);
    const buffer = await asyncBufferFromFile(file);
    const { row_groups: groups } = await parquetMetadataAsync(buffer);
    expect(groups).toHaveLength(3);
    const [first] = await parquetReadObjects({ file: buffer, rowStart: 70_000, rowEnd: 70_001 });
    expect(Object.keys(first ?? {})).toEqual(eventColumns.map(({ name }) => name));
    expect(first).toEqual({
      worker: 3,
      operation: "put",
      phase: "measure",
      endpoint: 1,
      intended_us: BigInt(startUs + 70_000),
      sent_us: BigInt(startUs + 70_005),
      completed_us: BigInt(startUs + 71_005),
      outcome: "no_leader",
      attempts: 1,
      key: null,
      value: null,
      effect: null,
    });
    const table = await readEvents(file, 3); // The analysis uses the same reader.
    expect(table.rows).toBe(rows);
    expect(table.measured.reduce((sum, measured) => sum + measured, 0)).toBe(rows - 1000);
    expect(table.intendedUs[149_999]).toBe(startUs + 149_999);
    const failed = table.outcomes.indexOf("no_leader");
    expect(table.outcome.filter((outcome) => outcome === failed)).toHaveLength(Math.ceil(rows / 7));
  });

  test("records the key and a numeric ID of the value for each read and write, and whether each write took effect", async () => {
    const log = new EventLog(0);
    const add = (outcome: Omit<Outcome, "endpoint" | "attempts">): void =>
      log.add(completion(0, 1, 2, { outcome: { ...outcome, endpoint: 0, attempts: 1 } }), true, outcome.code ?? "ok");
    const written = { key: "a", value: "one", lingering: false };
    const long = "0".repeat(100_000);
    add({ ok: true, write: written });
    add({ ok: true, read: { key: "a", value: "one" } });
    add({ ok: true, write: { ...written, value: `${long}1`, lingering: true } });
    add({ ok: false, code: "timeout", write: { ...written, key: "b", value: `1${long}` } });
    add({ ok: false, code: "busy", write: { ...written, refused: true } });
    add({ ok: true, write: { ...written, value: null } });
    add({ ok: true, read: { key: "b", value: null } });
    add({ ok: false, code: "timeout" });
    const file = join(folder, "events.parquet");
    await log.write(file);
    const { accesses } = await readEvents(file, 0);
    const { key = [], keys = [], value = [], effect = [], effects = [] } = accesses ?? {};
    expect(Array.from(key, (index) => keys[index])).toEqual(["a", "a", "a", "b", "a", "a", "b", undefined]);
    const expectedEffects = ["once", undefined, "repeated", "unknown", "none", "once", undefined, undefined];
    expect(Array.from(effect, (index) => effects[index])).toEqual(expectedEffects);
    const [one, read, second, third, ...others] = value;
    expect(read).toBe(one);
    expect(new Set([one, second, third]).size).toBe(3);
    expect(others).toEqual([one, Number.NaN, Number.NaN, Number.NaN]);
  });

  test("writes a valid Parquet file for an empty log", async () => {
    const file = join(folder, "events.parquet");
    await new EventLog(0).write(file);
    expect((await readEvents(file, 0)).rows).toBe(0);
  });
});

describe("CPU accounting", () => {
  const writeFiles = async (files: Readonly<Record<string, string>>): Promise<string> => {
    for (const [path, text] of Object.entries(files)) {
      await mkdir(join(folder, path, ".."), { recursive: true });
      await writeFile(join(folder, path), text);
    }
    return folder;
  };

  test("reads cgroup v2 statistics from both the container's and the host's directory layout", async () => {
    const stat = "usage_usec 2500000\nuser_usec 1\nnr_throttled 3\nthrottled_usec 750000\n";
    const files = { "sys/fs/cgroup/cpu.stat": stat, "sys/fs/cgroup/cpu.max": "150000 100000\n" };
    const root = await writeFiles({ "proc/self/cgroup": "0::/kubepods/pod1/c1\n", ...files });
    expect(readCpu(root)).toEqual({ usedSeconds: 2.5, throttledSeconds: 0.75, limitCores: 1.5 });
    await writeFiles({
      "sys/fs/cgroup/kubepods/pod1/c1/cpu.stat": stat.replace("2500000", "1000000"),
      "sys/fs/cgroup/kubepods/pod1/c1/cpu.max": "max 100000\n",
    });
    expect(readCpu(root)).toEqual({ usedSeconds: 1, throttledSeconds: 0.75, limitCores: null });
  });

  test("reads cgroup v1 statistics", async () => {
    const root = await writeFiles({
      "proc/self/cgroup": "9:cpu,cpuacct:/pod1/c1\n4:memory:/pod1/c1\n",
      "sys/fs/cgroup/cpu,cpuacct/cpuacct.usage": "3000000000\n",
      "sys/fs/cgroup/cpu,cpuacct/cpu.stat": "nr_periods 9\nnr_throttled 2\nthrottled_time 500000000\n",
      "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "200000\n",
      "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
    });
    expect(readCpu(root)).toEqual({ usedSeconds: 3, throttledSeconds: 0.5, limitCores: 2 });
  });

  test("returns null if the statistics are unavailable, and otherwise the difference between two readings", async () => {
    expect(readCpu(folder)).toBeNull();
    expect(cpuBetween(null, { usedSeconds: 1, throttledSeconds: 0, limitCores: null })).toBeNull();
    expect(
      cpuBetween(
        { usedSeconds: 1, throttledSeconds: 0.5, limitCores: 2 },
        { usedSeconds: 4, throttledSeconds: 0.75, limitCores: 2 },
      ),
    ).toEqual({ usedSeconds: 3, throttledSeconds: 0.25, limitCores: 2 });
  });
});
