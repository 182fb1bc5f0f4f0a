import { expect, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import type { ClusterService } from "../../../../schema/results/cluster-outages.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { analyseCrashedRun, exitAt, lineAt, measureFromMs } from "../../../support/results/crashed-run.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { longOutage } from "../../../support/results/run-edits.ts";

/** Adds the conductor's record of outages, each from one second of the measure phase to another. */
const withOutages = (service: ClusterService, ...periods: (readonly [number, number])[]): RunOptions => ({
  editConductor: (conductor) => ({
    ...conductor,
    outages: periods.map(([from, to]) => ({
      service,
      fromMs: measureFromMs + 1000 * from,
      toMs: measureFromMs + 1000 * to,
      problem: "no response within 1 s",
    })),
  }),
});

test("a run that passes despite outages names them in its first sentence", async () => {
  const { summary } = await analyseSimulatedRun(withOutages("api-server", [-1, 2], [8, 12]));
  expect(conclusion(summary)).toMatch(
    /^the run passed, but the Kubernetes API server was down 2 times, for 7 s in total, from 1 s before the measure phase; /,
  );
  expect(summary.warnings).toContainEqual(expect.objectContaining({ check: "cluster-outage", machine: true }));
});

test("a missed objective fails a run, unless the conductor saw an outage", async () => {
  const healthy = await analyseSimulatedRun({ ...longOutage, ...withOutages("dns") });
  expect(healthy.summary.verdict).toBe("fail");
  expect(healthy.summary.checks).toContainEqual(
    expect.objectContaining({ check: "cluster-outage", outcome: "passed" }),
  );
  const { summary } = await analyseSimulatedRun({ ...longOutage, ...withOutages("dns", [4, 10]) });
  expect(summary).toMatchObject({ verdict: "invalid", reasons: [{ check: "cluster-outage", machine: true }] });
  expect(conclusion(summary)).toBe(
    "this run says nothing about the network, because the cluster's DNS was down for 6 s from second 4 of the measure phase.",
  );
});

test.each([
  [[50, 60], "invalid", "unknown"],
  [[1, 4], "fail", "violated"],
] as const)(
  "a network that stops for good at second 55, with DNS down in seconds %j, is %s",
  async (period, verdict, state) => {
    const { summary } = await analyseSimulatedRun({
      killAtMs: null,
      measureMs: 100_000,
      ratePerSecond: 20,
      outage: { fromMs: 55_000, forMs: 600_000, manner: "refused" },
      ...withOutages("dns", period),
    });
    expect(summary.verdict).toBe(verdict);
    expect(summary.properties).toContainEqual(expect.objectContaining({ name: "service", state }));
  },
);

test.each([
  ["panic: lookup kv-0: i/o error", "invalid"],
  ["Fatal: no peers", "invalid"],
  ["panic: nil map", "fail"],
])("during an outage, a crash with %j makes the verdict %s", async (text, verdict) => {
  const crash = (options: RunOptions) => analyseCrashedRun([exitAt(3_500)], [lineAt(3_000, text)], options);
  expect((await crash(withOutages("dns"))).summary.verdict).toBe("fail");
  expect((await crash(withOutages("dns", [1, 6]))).summary.verdict).toBe(verdict);
});
