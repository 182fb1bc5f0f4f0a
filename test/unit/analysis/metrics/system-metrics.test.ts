import { readFile } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import { upgradeWorkerResult } from "../../../../analysis/results/older-formats.ts";
import { type Measurement, type WorkerResult, workerResultSchema } from "../../../../schema/results/run-files.ts";
import { analyseSimulatedRun, asSystem, shortRun, warningChecks } from "../../../support/results/analysed-run.ts";

/** Analyses a run in which the two workers reported these measurements for the metric. */
async function analyseWithMetric(metric: string, bound: object, measured: readonly (Measurement | undefined)[]) {
  const system = metric.startsWith("reference")
    ? asSystem("quorum", "transfer", { reference: {} })
    : asSystem("ceramic", "create", { anchors: { wait: 1 } });
  return await analyseSimulatedRun({
    ...shortRun,
    editExperiment: system,
    killAtMs: null,
    objectives: [{ metric, ...bound }],
    editWorker: (worker) => {
      const measurement = measured[worker.worker];
      return measurement === undefined ? worker : { ...worker, own: { [metric]: measurement } };
    },
  });
}
const objective = async (...args: Parameters<typeof analyseWithMetric>) =>
  (await analyseWithMetric(...args)).summary.objectives[0];

describe("system-specific metrics", () => {
  test("are summed over the workers if they are counts", async () => {
    const result = await objective("bad_anchors", { max: 3 }, [{ value: 1 }, { value: 3 }]);
    expect(result).toMatchObject({ value: 4, met: false });
  });

  test("are computed from the totals of all workers if they are ratios", async () => {
    const parts = [
      { part: 1, of: 1 },
      { part: 1, of: 4 },
    ];
    expect(await objective("anchored_ratio", { min: 0.4 }, parts)).toMatchObject({ value: 0.4, met: true });
    const empty = await objective("anchored_ratio", { min: 0.4 }, [{ part: 0, of: 0 }, undefined]);
    expect(empty).toMatchObject({ value: null, met: false, reason: "there was no data to measure" });
  });

  test("report the slowest member if they are measured per member, after adding up each member's values from all workers", async () => {
    const members = [{ members: { 0: 100, 1: 90, 2: 100 } }, { members: { 0: 200, 1: 209, 2: 200 } }];
    expect(await objective("member_rate", { min: "300/s" }, members)).toMatchObject({ value: 299, met: false });
    const missing = await objective("member_rate", { min: "1/s" }, [{ members: { 0: 1, 2: 1 } }, undefined]);
    expect(missing).toMatchObject({ met: false, reason: "no worker measured it at kv-1" });
  });

  test("have no value if a worker reports a problem or no worker measured them", async () => {
    const withProblem = await objective("bad_anchors", { max: 0 }, [{ value: 0 }, { problem: "the peer was away" }]);
    expect(withProblem).toMatchObject({ value: null, met: false, reason: "the peer was away" });
    const unmeasured = await objective("bad_anchors", { max: 0 }, []);
    expect(unmeasured).toMatchObject({ met: false, reason: "no worker measured it" });
  });

  test("add the rates of the connector and of a raw reference sender to the summary if a worker reported them", async () => {
    const sender = { rate: 500, cpu_ms: 0.1 };
    const reference = { windows: 4, transfers: 2_000, raw: sender, connector: sender, ratio: 1 };
    const { summary } = await analyseWithMetric("reference_ratio", { min: 0.8 }, [{ value: 1, reference }, undefined]);
    expect(summary).toMatchObject({ reference, metrics: { reference_ratio: 1 } });
    expect((await analyseWithMetric("reference_ratio", {}, [{ value: 1 }])).summary).not.toHaveProperty("reference");
  });

  test("cause a warning that quotes the worker's explanation if they are lower than expected, but the run stays valid", async () => {
    const note = "the driver got 250/s through, a raw sender 500/s.";
    const run = await analyseWithMetric("reference_ratio", { min: 0.8 }, [{ value: 0.5, note }, undefined]);
    expect(warningChecks(run)).toContain("own-metrics");
    expect(run.summary.warnings.find(({ check }) => check === "own-metrics")?.text).toContain(note);
    expect(run.summary).toMatchObject({ valid: true, verdict: "fail" });
  });
});

describe("a worker.json from an older driver", () => {
  const currentResult = async (): Promise<WorkerResult> => {
    const { data } = await analyseSimulatedRun({ ...shortRun, killAtMs: null });
    return JSON.parse(await readFile(`${data.folder}/workers/0/worker.json`, "utf8"));
  };

  test("has its legacy fields converted to system-specific metrics", async () => {
    const current = await currentResult();
    const [name = "", operation] = Object.entries(current.operations)[0] ?? [];
    const older = {
      ...current,
      operations: { [name]: { ...operation, inclusion: operation?.latency } },
      held: [
        { ordinal: 0, before: 10, after: 30, seconds: 10 },
        { ordinal: 1, before: 30, after: 30, seconds: 10 },
      ],
      anchors: { created: 9, sampled: 8, unread: 1, anchored: 4, pending: 1, failed: 2, notRequested: 0 },
      reference: {
        transfers: 1_000,
        windows: [
          { sender: "raw", seconds: 2, cpuSeconds: 0.1 },
          { sender: "connector", seconds: 4, cpuSeconds: 0.8 },
        ],
      },
    };
    const upgraded = workerResultSchema.parse(upgradeWorkerResult(older));
    expect(upgraded.operations[name]?.times).toEqual({ inclusion: operation?.latency });
    expect(upgraded.own).toEqual({
      member_rate: { members: { 0: 2, 1: 0 } },
      bad_anchors: { value: 3 },
      anchored_ratio: { part: 4, of: 8 },
      reference_rate: { value: 500 },
      reference_ratio: {
        value: 0.5,
        reference: {
          windows: 1,
          transfers: 1_000,
          ratio: 0.5,
          raw: { rate: 500, cpu_ms: 0.1 },
          connector: { rate: 250, cpu_ms: 0.8 },
        },
      },
    });
    const unmeasured = upgradeWorkerResult({ ...older, held: [{ ordinal: 1, before: 1, after: null, seconds: 10 }] });
    expect(unmeasured).toMatchObject({ own: { member_rate: { problem: expect.stringContaining("member 1") } } });
  });

  test("is returned unchanged if it has no legacy fields", async () => {
    const current = await currentResult();
    expect(upgradeWorkerResult(current)).toEqual(current);
    expect(upgradeWorkerResult("no document")).toBe("no document");
  });
});
