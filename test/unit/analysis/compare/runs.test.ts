import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import { parseThreshold } from "../../../../analysis/compare/metric-thresholds.ts";
import { readRunRecord } from "../../../../analysis/compare/runs.ts";
import { originalSummaryFile } from "../../../../analysis/stored-summary.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { makeRunFolder, type RunOptions, truncateFile } from "../../../support/results/results.ts";
import { durability } from "../../../support/results/run-edits.ts";

const short: RunOptions = {
  run: "run-1",
  ratePerSecond: 100,
  warmupMs: 2_000,
  measureMs: 8_000,
  killAtMs: 3_000,
  objectives: [],
};

async function recordOf(options: RunOptions, change: (folder: string) => Promise<void> = async () => {}) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-record-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await makeRunFolder(join(folder, "run-1"), { ...short, ...options });
  await change(join(folder, "run-1"));
  return await readRunRecord(join(folder, "run-1"));
}

describe("the record of a run", () => {
  test("contains the run's metrics and operation counts", async () => {
    const { record, against } = await recordOf({});
    expect(against).toEqual([]);
    expect(record.values["get.latency.p99"]).toBeGreaterThan(0);
    expect(record.values.success_ratio).toBe(1);
    expect((record.operations.get ?? 0) + (record.operations.put ?? 0)).toBe(800);
  });

  test("stores a failover that never completes as null, not as a missing value", async () => {
    const { record } = await recordOf({ outage: { fromMs: 3_002, forMs: 60_000, manner: "refused" } });
    expect(record.values.failover).toBeNull();
    const recovered = await recordOf({ outage: { fromMs: 3_002, forMs: 1_000, manner: "refused" } });
    expect(recovered.record.values.failover).toBeGreaterThan(900);
  });

  test("has conditions that depend on the workload and the faults, but not on the seed or the objectives", async () => {
    const one = await recordOf({ seed: 1 });
    const other = await recordOf({ seed: 2, objectives: [{ metric: "lost_writes", max: 0 }] });
    expect(other.record.conditions).toEqual(one.record.conditions);
    for (const change of [{ workers: 3 }, { ratePerSecond: 90 }, { operations: { get: 1 } }, { killAtMs: null }]) {
      const changed = await recordOf({ ...change, seed: 1 });
      expect(changed.record.conditions, JSON.stringify(change)).not.toEqual(one.record.conditions);
    }
  });

  test("has no values and reports results-damaged if a result file is truncated", async () => {
    const { record, against } = await recordOf({}, (folder) => truncateFile(folder, "workers/1/events.parquet"));
    expect(against).toEqual(["results-damaged"]);
    expect(record.values).toEqual({});
  });

  test("has the violations and the metrics of the original files if redaction has removed their evidence", async () => {
    const { record } = await recordOf({}, async (folder) => {
      const { summary } = await analyseRun(folder);
      const properties = [{ name: "balances", checker: "bank", title: "Balances", state: "violated", text: "" }];
      const original = { ...summary, verdict: "fail", properties, metrics: { ...summary.metrics, restarts: 1 } };
      await writeFile(join(folder, originalSummaryFile), JSON.stringify(original));
    });
    expect(record).toMatchObject({ violated: ["balances"], values: { restarts: 1 } });
  });
});

describe("a run that had nothing to measure for a metric", () => {
  const unmeasuredRun = async () =>
    (await recordOf({ editWorker: durability({ acknowledged: 0, keysChecked: 0 }) })).record;

  test("does not hide the violation of another run", async () => {
    const empty = await unmeasuredRun();
    const { record: lossy } = await recordOf({ editWorker: durability({ lost: 1 }) });
    const compare = (...runs: (typeof empty)[]) =>
      compareRuns({ runs: [empty] }, { runs: runs.map((run, index) => ({ ...run, run: `candidate-${index}` })) });
    expect(compare(lossy).outcome).toBe("regression");
    expect(compare(empty, lossy).outcome).toBe("regression");
    expect(compare(empty).metrics.map(({ metric }) => metric)).not.toContain("lost_writes");
  });

  test("can be compared with a pattern or a threshold that matches the metric, but not by that metric alone", async () => {
    const empty = await unmeasuredRun();
    const candidate = { runs: [{ ...empty, run: "candidate" }] };
    // Earlier versions stored the best value in their baselines.
    const released = { runs: [{ ...empty, values: { ...empty.values, lost_writes: 0 }, unmeasured: undefined }] };
    const thresholds = [parseThreshold("lost_writes=2")];
    expect(() => compareRuns(released, candidate, { metrics: ["*"] })).not.toThrow();
    expect(() => compareRuns({ runs: [empty] }, candidate, { thresholds })).not.toThrow();
    expect(() => compareRuns(released, candidate, { metrics: ["lost_writes"] })).toThrow(/no value/);
  });
});
