import { describe, expect, test } from "vitest";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import { renderComparison } from "../../../../analysis/compare/render-comparison.ts";
import { toLoadedRun } from "../../../../analysis/compare/runs.ts";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import {
  nodeSummaries,
  replicationMetrics,
  replicationOf,
  replicationSummary,
} from "../../../../checkers/replication/replication-times.ts";
import { replicationTable } from "../../../../checkers/replication/report-section.ts";
import type { RunRecord } from "../../../../schema/results/comparison.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { endpointsOf } from "../../../support/results/link-results.ts";
import type { SimulatedReplication } from "../../../support/results/replication-results.ts";
import { runRecord } from "../../../support/results/run-records.ts";

/** Analyzes a run of two members, in which a write is visible at once where it was accepted, and elsewhere after 800 ms. */
const analyse = (
  delayMs: SimulatedReplication["delayMs"] = (_, member, { endpoint }) => (member === endpoint ? -1 : 800),
) =>
  analyseSimulatedRun({
    members: 2,
    killAtMs: null,
    operations: { put: 1 },
    replication: { deadlineMs: 1_000, delayMs },
  });

describe("the replication time of a member", () => {
  test("excludes the writes that the member accepted, and the reports have all five percentiles of it", async () => {
    const analysis = await analyse();
    expect(analysis.summary.metrics).toMatchObject({ "replication.0.p50": 800, "replication.1.p50": 800 });
    const markdown = renderMarkdown(analysis.summary);
    expect(markdown).toMatch(/\| kv-0 \|.*( 800 ms \|){6}/);
    expect(markdown.match(/\| p50 \| p90 \| p95 \| p99 \| p99\.9 \| max \|/g)).toHaveLength(2);
    const tables = renderReport(analysis).split("<caption>");
    for (const caption of [
      "Operations of the measure phase",
      "Service time",
      "From the acknowledgement",
      "Writes by the member",
    ]) {
      expect(
        tables.find((table) => table.startsWith(`<span>${caption}`)),
        caption,
      ).toMatch(/>p50<.*>p90<.*>p95<.*>p99<.*>p99\.9</);
    }
  });

  test("has no value if the member accepted every write", () => {
    const writes = [{ atMs: 0, acceptedBy: 0, isPersisted: true, times: [0, 5] }];
    const spec = { endpoints: endpointsOf(2) } as RunSpec;
    const found = replicationOf({ spec, workers: [], observations: [{ followed: 1, writes }] }, 1_000);
    const metrics = replicationMetrics(found, null);
    expect([metrics["replication.0.p50"], metrics["replication.1.p50"]]).toEqual([undefined, 5]);
    const { rows } = replicationTable(replicationSummary(found), nodeSummaries(found, null));
    expect(rows[2]?.slice(3)).toEqual(Array(7).fill("–"));
  });
});

test("the conclusion of a pass states the share of replicated writes if some missed the deadline", async () => {
  expect(conclusion((await analyse()).summary)).not.toContain("but");
  const { summary } = await analyse((write, member, { endpoint }) =>
    write === 300 && member !== endpoint ? 5_000 : 1,
  );
  expect(summary.verdict).toBe("pass");
  expect(conclusion(summary)).toMatch(
    /^the run passed, but only 99\.\d+ % of [\d,]+ acknowledged writes reached every member within 1 s;/,
  );
});

describe("a comparison", () => {
  /** Returns six runs. Without `samples`, they are those of a version that counted a member's own writes. */
  const side = (name: string, values: RunRecord["values"], samples?: number) => ({
    runs: Array.from({ length: 6 }, (_, index) =>
      runRecord(
        `${name}${index}`,
        { "replication.p50": 800 + index, ...values },
        {
          operations: { put: 500, replication: 500, ...(samples !== undefined && { "replication.0": samples }) },
        },
      ),
    ),
  });
  const stored = side("old", { "replication.0.p50": 0 });
  const current = side("new", { "replication.0.p50": 800 }, 250);

  test("omits the times by member of an older baseline, with a warning and without a regression", () => {
    const comparison = compareRuns(stored, current);
    expect(comparison.outcome).toBe("pass");
    expect(comparison.metrics.map(({ metric }) => metric)).toEqual(["replication.p50"]);
    expect(comparison.warnings).toMatchObject([
      { check: "definition-changed", text: expect.stringContaining("replication.0.p50") },
    ]);
  });

  test.each(["replication.0.p50", "replication.*"])(
    "is inconclusive if it must judge %s against an older baseline",
    (metric) => {
      const comparison = compareRuns(stored, current, { metrics: [metric] });
      expect(comparison.outcome).toBe("inconclusive");
      expect(renderComparison(comparison, { color: false, width: 200 })).toContain(
        "cannot be compared with this baseline",
      );
    },
  );

  test("judges the times by member if both sides have the same definition", async () => {
    const metrics = ["replication.0.p50"];
    expect(compareRuns(side("a", { "replication.0.p50": 400 }, 250), current, { metrics }).outcome).toBe("regression");
    expect(compareRuns(stored, side("b", { "replication.0.p50": 400 }), { metrics }).outcome).toBe("regression");
    expect(toLoadedRun(await analyse()).record.operations["replication.0"]).toBeGreaterThan(0);
  });

  test("accepts a pattern that matches a member that accepted every write in some runs", () => {
    const mixed = {
      runs: [...side("a", {}, 0).runs.slice(0, 3), ...side("b", { "replication.0.p50": 800 }, 250).runs.slice(3)],
    };
    expect(compareRuns(mixed, current, { metrics: ["replication.*"] }).outcome).toBe("pass");
  });
});
