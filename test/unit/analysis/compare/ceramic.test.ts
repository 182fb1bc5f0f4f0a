import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import type { MetricOutcome, RunRecord } from "../../../../schema/results/comparison.ts";
import { runRecord } from "../../../support/results/run-records.ts";

/** Measurement windows of one network, recorded on the local cluster. See `conditions` in the fixture. */
const recordedSchema = z.strictObject({
  conditions: z.record(z.string(), z.string()),
  arms: z.record(z.enum(["first", "second", "slowed", "killed"]), z.array(z.record(z.string(), z.number())).min(5)),
});
const { arms } = recordedSchema.parse(JSON.parse(readFileSync("test/fixtures/ceramic-arms.json", "utf8")));

/**
 * The metrics for the comparisons that the README of Keramik (Ceramic's test framework) labels C1, C2, P1 and P3.
 * P1 includes the balance of writes across nodes.
 */
const c1 = "writes.persisted_ratio";
const c2 = "replicated_ratio";
const balance = "writes.balance";
const metrics = ["persisted_ratio", c1, c2, balance, "writes.success_ratio"];

const side = (arm: keyof typeof arms): { runs: RunRecord[] } => ({
  runs: arms[arm].map((values, index) =>
    runRecord(`${arm}-${index}`, values, {
      experiment: "ceramic",
      operations: { create: 8, update: 16, writes: 24 },
      conditions: { "workload.arrival.rate": "4" },
    }),
  ),
});
const compareWithFirst = (candidate: { runs: RunRecord[] }) =>
  compareRuns(side("first"), candidate, { resamples: 500, metrics });
const findings = (candidate: { runs: RunRecord[] }): Record<string, MetricOutcome> =>
  Object.fromEntries(compareWithFirst(candidate).metrics.map(({ metric, finding }) => [metric, finding]));

describe("comparing short measurement windows of one Ceramic network", () => {
  test("finds no regression when the same measurement is repeated", () => {
    expect(Object.values(findings(side("second")))).not.toContain("worse");
    expect(compareWithFirst(side("second")).outcome).not.toBe("regression");
  });

  test.each(["slowed", "killed"] as const)(
    "finds worse persistence, replication and write balance with a %s peer",
    (arm) => {
      expect(compareWithFirst(side(arm)).outcome).toBe("regression");
      expect(findings(side(arm))).toMatchObject({ [c1]: "worse", [c2]: "worse", [balance]: "worse" });
    },
  );

  // No recorded window lost an acknowledged write, so this test simulates a loss of 2 %.
  test("finds a worse persisted_ratio if 2 % of acknowledged writes are lost", () => {
    const lossy = side("second").runs.map((run) => ({ ...run, values: { ...run.values, persisted_ratio: 0.98 } }));
    const found = findings({ runs: lossy });
    expect(found.persisted_ratio).toBe("worse");
    expect(Object.keys(found).filter((metric) => found[metric] === "worse")).toEqual(["persisted_ratio"]);
    const persistedRatios = Object.values(arms).flatMap((windows) => windows.map((window) => window.persisted_ratio));
    expect(new Set(persistedRatios)).toEqual(new Set([1]));
  });
});
