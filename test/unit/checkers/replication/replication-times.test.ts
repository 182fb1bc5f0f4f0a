import { rm } from "node:fs/promises";
import { join } from "node:path";
import fc from "fast-check";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { describe, expect, test } from "vitest";
import type { WorkerData } from "../../../../analysis/results/read-run.ts";
import { replicationColumns } from "../../../../checkers/replication/columns.ts";
import { replicationMetrics, replicationOf } from "../../../../checkers/replication/replication-times.ts";
import type { Summary } from "../../../../schema/results/summary.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { logNormal, uniformRandom } from "../../../support/random.ts";
import { analyseSimulatedRun, failedChecks, fastClock, shortRun } from "../../../support/results/analysed-run.ts";
import { simulate } from "../../../support/results/operation-results.ts";
import { writeRows } from "../../../support/results/parquet.ts";
import { followedWrites, type SimulatedReplication } from "../../../support/results/replication-results.ts";
import { editJson, truncateFile } from "../../../support/results/results.ts";

const quantiles = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, p999: 0.999, max: 1 } as const;

/** Returns the nearest-rank quantile by sorting. It serves as the reference implementation. */
function exactQuantile(values: readonly number[], quantile: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.max(1, Math.ceil(values.length * quantile)) - 1] ?? Number.NaN;
}

/** Returns a deterministic delay function: the same write and member always produce the same delay. */
const delayOf = (medianMs: number) => (write: number, member: number) =>
  member === 0 ? -1 : logNormal(uniformRandom(write * 3 + member), medianMs * member, 0.6);

const simulatedReplication = (changes: Partial<SimulatedReplication> = {}): SimulatedReplication => ({
  deadlineMs: 1_000,
  delayMs: delayOf(20),
  ...changes,
});

const nodeOf = (summary: Summary, ordinal: number) => summary.nodes?.find((node) => node.ordinal === ordinal);

describe("time to replicate", () => {
  test("is not measured at Byzantine twins", async () => {
    const withTwins = (document: object) => {
      const spec = document as RunSpec;
      const copies = [3, 4].map((ordinal) => ({
        ...spec.endpoints[0],
        ordinal,
        pod: `kv-${ordinal}`,
        twin: 7 - ordinal,
      }));
      return { ...spec, endpoints: [...spec.endpoints, ...copies] };
    };
    const { summary } = await analyseSimulatedRun({ replication: simulatedReplication() }, (folder) =>
      editJson(folder, "spec.json", withTwins),
    );
    expect(summary.nodes?.map(({ ordinal }) => ordinal)).toEqual([0, 1, 2]);
    expect(summary.metrics).toMatchObject({ replicated_ratio: 1 });
  });

  test("percentiles for each member, a majority and all members match the injected delays", async () => {
    const { summary } = await analyseSimulatedRun({ replication: simulatedReplication() });
    expect(summary.reasons).toEqual([]);
    const expectedDelays = [0, 1].flatMap((worker) =>
      followedWrites(simulate(shortRun).filter((operation) => operation.worker === worker)).flatMap(
        (operation, write) =>
          operation.phase === "measure" ? [[0, 1, 2].map((member) => Math.max(0, delayOf(20)(write, member)))] : [],
      ),
    );
    const acceptors = [0, 1].flatMap((worker) =>
      followedWrites(
        simulate(shortRun).filter((operation) => operation.worker === worker && operation.phase === "measure"),
      ).map(({ endpoint }) => endpoint),
    );
    const delaysAt = (member: number) =>
      expectedDelays.flatMap((row, write) => (acceptors[write] === member ? [] : (row[member] ?? Number.NaN)));
    const expectedByMetric = {
      "replication.0": delaysAt(0),
      "replication.1": delaysAt(1),
      "replication.2": delaysAt(2),
      "replication.majority": expectedDelays.map((row) => [...row].sort((a, b) => a - b)[1] ?? Number.NaN),
      replication: expectedDelays.map((row) => Math.max(...row)),
    };
    expect(summary.replication).toMatchObject({
      events: expectedDelays.length,
      unknown: 0,
      majority: 2,
      deadline_ms: 1_000,
    });
    for (const [metric, values] of Object.entries(expectedByMetric)) {
      for (const [name, quantile] of Object.entries(quantiles)) {
        const trueMs = exactQuantile(values, quantile);
        const error = Math.abs((summary.metrics[`${metric}.${name}`] ?? Number.NaN) - trueMs);
        expect(error, `${metric}.${name}`).toBeLessThanOrEqual(0.001);
      }
    }
    expect(summary.metrics).toMatchObject({ persisted_ratio: 1, replicated_ratio: 1 });
    const bounds = [0, 1].flatMap((worker) =>
      [0, 1, 2].map((member) => {
        const exchanges = simulate(shortRun).filter(
          (operation) => operation.worker === worker && operation.endpoint === member,
        );
        return (
          Math.min(
            0.7,
            ...exchanges
              .filter((operation) => operation.attempts === 1)
              .map((operation) => operation.completedMs - operation.sentMs),
          ) + 0.3
        );
      }),
    );
    // The measurement error is the shortest round trip to a member (for a request or for opening its event feed),
    // plus the delay with which the member reports events.
    expect(summary.replication?.error_ms).toBeCloseTo(Math.max(...bounds), 2);
  });

  test("ranks writes that miss the deadline last, so only the percentiles that include them have no value", async () => {
    const { summary } = await analyseSimulatedRun({
      replication: simulatedReplication({ delayMs: (write, member) => (member === 2 && write % 10 === 0 ? 5_000 : 3) }),
      objectives: [
        { metric: "replication.p50", max: "10ms" },
        { metric: "replication.p95", max: "2s" },
        { metric: "replicated_ratio", min: 0.99 },
      ],
    });
    const late = (summary.replication?.events ?? 0) * 0.1;
    expect(summary.replication?.all_ms).toMatchObject({ p50: 3, p95: null, max: null });
    expect(nodeOf(summary, 1)?.replication_ms.max).toBe(3);
    expect(nodeOf(summary, 2)?.replication_ms).toMatchObject({ p50: 3, p99: null });
    expect(
      Math.abs((1 - (summary.metrics.replicated_ratio ?? 0)) * (summary.replication?.events ?? 0) - late),
    ).toBeLessThan(3);
    expect(summary.metrics.persisted_ratio).toBe(1); // A late write is not a lost write.
    expect(summary.objectives.map(({ met }) => met)).toEqual([true, false, false]);
    expect(summary.objectives[1]).toMatchObject({ value: null, reason: "it is over the deadline of 1 s" });
    expect(summary.verdict).toBe("fail");
  });

  test("is still low for a majority if one member never receives any write, but the replicated and persisted ratios drop", async () => {
    const { summary } = await analyseSimulatedRun({
      replication: simulatedReplication({ delayMs: (_, member) => (member === 1 ? Number.POSITIVE_INFINITY : 2) }),
      objectives: [
        { metric: "replicated_ratio", min: 0.999 },
        { metric: "replication.majority.p99", max: "5ms" },
      ],
    });
    expect(summary.metrics.replicated_ratio).toBe(0);
    expect(nodeOf(summary, 1)).toMatchObject({ replicated_ratio: 0, persisted_ratio: 0 });
    expect(nodeOf(summary, 0)).toMatchObject({ replicated_ratio: 1, persisted_ratio: 1 });
    // Member 1 acknowledged a third of the writes, which therefore do not count as persisted.
    expect(summary.metrics.persisted_ratio).toBeGreaterThan(0.6);
    expect(summary.metrics.persisted_ratio).toBeLessThan(0.72);
    expect(summary.objectives.map(({ met }) => met)).toEqual([false, true]);
  });

  test("counts the writes that a killed member missed while it was down, and attributes them to the kill", async () => {
    const killedAtMs = 2_000 + 4_000; // In shortRun, kv-0 is killed at this time and is ready 3.2 s later.
    const isDown = (atMs: number): boolean => atMs > killedAtMs && atMs < killedAtMs + 3_200;
    let missed = 0;
    const delayMs: SimulatedReplication["delayMs"] = (_, member, { completedMs, phase, endpoint }) => {
      if (member !== 0 || endpoint === 0 || !isDown(completedMs)) return 2;
      missed += phase === "measure" ? 1 : 0;
      return Number.POSITIVE_INFINITY;
    };
    const { summary } = await analyseSimulatedRun({
      replication: simulatedReplication({ delayMs }),
      editWorker: fastClock,
    });
    expect(missed).toBeGreaterThan(20);
    const events = summary.replication?.events ?? 0;
    const ofOthers = events - (nodeOf(summary, 0)?.accepted ?? 0);
    expect(nodeOf(summary, 0)?.replicated_ratio).toBeCloseTo(1 - missed / ofOthers, 9);
    expect(nodeOf(summary, 1)?.replicated_ratio).toBe(1);
    expect(summary.valid).toBe(true);
    expect(summary.checkers?.find(({ name }) => name === "replication")?.text).toBe(
      `${missed} writes of ${events} did not appear at kv-0 within 1 s. It was killed 4 s into the measure phase, ready again 3.2 s later; ${missed} of them were acknowledged during that time`,
    );
  });

  test("does not attribute missed writes to a fault if the member was never down", async () => {
    const { summary } = await analyseSimulatedRun({
      replication: simulatedReplication({ delayMs: (_, member) => (member === 1 ? Number.POSITIVE_INFINITY : 2) }),
    });
    expect(summary.checkers?.find(({ name }) => name === "replication")?.text).toBeUndefined();
  });

  test("makes the run invalid if a member stops receiving writes and no objective judges replication", async () => {
    const delayMs = (write: number, member: number) => (member === 1 && write > 100 ? Number.POSITIVE_INFINITY : 2);
    const { summary } = await analyseSimulatedRun({
      killAtMs: null,
      objectives: [],
      replication: simulatedReplication({ delayMs }),
    });
    expect(summary.reasons).toMatchObject([
      { text: expect.stringContaining("appeared at kv-1 within 1 s, although earlier ones did") },
    ]);
  });

  test("is the latest possible time if a write's arrival time is uncertain, and is unknown if the write may have missed the deadline", async () => {
    const { summary } = await analyseSimulatedRun({
      replication: simulatedReplication({
        delayMs: (write, member) => (member === 2 ? (write % 3 === 0 ? 1_100 : 900) : 0),
        uncertaintyMs: (_, member) => (member === 2 ? 500 : undefined),
      }),
    });
    expect(nodeOf(summary, 2)?.replication_ms.p50).toBe(900);
    const { accepted = 0, unknown = 0 } = nodeOf(summary, 2) ?? {};
    expect(Math.abs(unknown / ((summary.replication?.events ?? 0) - accepted) - 1 / 3)).toBeLessThan(0.05);
    expect(Math.abs((summary.replication?.unknown ?? 0) - (summary.replication?.events ?? 0) / 3)).toBeLessThan(3);
  });
});

describe("validity of replication results", () => {
  test("the run is invalid if the worker's count of tracked writes does not match the other results", async () => {
    const analysis = await analyseSimulatedRun({ replication: simulatedReplication() }, (folder) =>
      editJson(folder, "workers/1/worker.json", (worker) => ({
        ...worker,
        replication: { ...(worker.replication as object), events: 1 },
      })),
    );
    expect(failedChecks(analysis)).toEqual(["replication"]);
  });

  test.each([
    ["is missing", (folder: string) => rm(join(folder, "workers/0/replication.parquet")), "results-missing"],
    ["is truncated", (folder: string) => truncateFile(folder, "workers/0/replication.parquet"), "results-damaged"],
    [
      "is not listed in worker.json",
      (folder: string) => editJson(folder, "workers/0/worker.json", ({ replication: _, ...worker }) => worker),
      "results-damaged",
    ],
  ])("the run is invalid and has no replication metrics if replication.parquet %s", async (_, change, check) => {
    const analysis = await analyseSimulatedRun({ replication: simulatedReplication() }, change);
    expect(failedChecks(analysis)).toEqual([check]);
    expect(analysis.summary.replication).toBeUndefined();
  });

  test("a run that does not observe replication has no replication results and skips the check", async () => {
    const { summary } = await analyseSimulatedRun();
    expect([summary.replication, summary.nodes]).toEqual([undefined, undefined]);
    expect(summary.checks.find(({ check }) => check === "replication")?.outcome).toBe("skipped");
  });
});

test("making an observation missing or unknown never improves a metric, and the best-case estimate is never worse than the metric", () => {
  const time = fc.oneof(
    fc.integer({ min: 0, max: 2_000 }),
    fc.constant(Number.POSITIVE_INFINITY),
    fc.constant(Number.NaN),
  );
  const rows = fc.array(fc.tuple(time, time, time), { minLength: 1, maxLength: 60 });
  const metricsOf = (times: readonly (readonly number[])[], atBest = false): Record<string, number> =>
    replicationMetrics(replicationOf({ spec: specOf(), ...workerOf(times) }, 1_000), null, atBest);
  const expectNotBetter = (worse: Record<string, number>, better: Record<string, number>): void => {
    for (const [metric, value] of Object.entries(worse)) {
      const other = better[metric] ?? Number.POSITIVE_INFINITY;
      if (metric.endsWith("_ratio")) {
        expect(value, metric).toBeLessThanOrEqual(other);
      } else {
        expect(value, metric).toBeGreaterThanOrEqual(better[metric] ?? Number.NaN);
      }
    }
  };
  fc.assert(
    fc.property(rows, fc.nat(), fc.nat(2), (times, position, member) => {
      const metrics = metricsOf(times);
      expectNotBetter(metrics, metricsOf(times, true));
      for (const replacement of [Number.POSITIVE_INFINITY, Number.NaN]) {
        const worse = times.map((row, index) =>
          index === position % times.length
            ? row.map((value, column) => (column === member ? replacement : value))
            : row,
        );
        expectNotBetter(metricsOf(worse), metrics);
      }
    }),
  );
});

function specOf(): RunSpec {
  const endpoints = [0, 1, 2].map((ordinal) => ({ group: "g", ordinal, pod: `g-${ordinal}`, url: "http://g" }));
  return { endpoints, replication: { deadlineMs: 1_000 } } as unknown as RunSpec;
}

/**
 * Returns the data of a worker whose writes were all acknowledged by member 0 at time 0. Each row holds the arrival
 * times at the members in milliseconds, where Infinity means never and NaN means unknown.
 */
function workerOf(times: readonly (readonly number[])[]) {
  const writes = times.map((row) => ({
    atMs: 0,
    acceptedBy: 0,
    isPersisted: Number.isNaN(row[0]) ? undefined : row[0] !== Number.POSITIVE_INFINITY,
    times: row.map((ms) => (ms > 1_000 ? Number.POSITIVE_INFINITY : ms)),
  }));
  const worker = {
    result: { health: { eventLoopDelayMs: { p50: 0, p99: 0, max: 0 } } },
    events: { rows: 0 },
  } as unknown as WorkerData;
  return { workers: [worker], observations: [{ followed: times.length, writes }] };
}

describe("a run in which member 2 missed some writes of worker 0", () => {
  type Row = Record<string, unknown>;
  const isMissed = ({ event }: Row) => /^0-(5\d)$/.test(String(event));
  const replication = simulatedReplication({
    delayMs: (write, member, { worker }) =>
      worker === 0 && member === 2 && write >= 50 && write < 60 ? Number.POSITIVE_INFINITY : 5,
  });
  const verdictAfter = async (edit: (rows: Row[]) => Row[]) => {
    const options = { replication, objectives: [{ metric: "replicated_ratio", min: 1 }] };
    const { summary } = await analyseSimulatedRun(options, async (folder) => {
      const file = join(folder, "workers/0/replication.parquet");
      writeRows(file, replicationColumns, edit(await parquetReadObjects({ file: await asyncBufferFromFile(file) })));
    });
    return summary.verdict;
  };

  test.each<[string, (rows: Row[]) => Row[], string]>([
    ["fails if all observations are present", (rows) => rows, "fail"],
    ["is invalid without the observations of member 2", (rows) => rows.filter(({ member }) => member !== 2), "invalid"],
    [
      "is invalid without the observations of the missed writes",
      (rows) => rows.filter((row) => !isMissed(row)),
      "invalid",
    ],
    [
      "is invalid if the missed writes are marked as unknown",
      (rows) => rows.map((row) => (row.state === "missing" ? { ...row, state: "unknown" } : row)),
      "invalid",
    ],
    ["is invalid without any observations", () => [], "invalid"],
  ])("%s", async (_, edit, verdict) => {
    expect(await verdictAfter(edit)).toBe(verdict);
  });
});
