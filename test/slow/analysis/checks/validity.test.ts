import { readFile } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import { reasons } from "../../../../analysis/checks/check-texts.ts";
import { dataChecks, executionChecks } from "../../../../analysis/checks/validity.ts";
import { fixes as chainFixes } from "../../../../checkers/chain/judge/run.ts";
import { fixes as durabilityFixes } from "../../../../checkers/durability/validity.ts";
import { builtInCheckers } from "../../../../checkers/index.ts";
import { fixes as historyFixes } from "../../../../checkers/linearizability/judge.ts";
import { fixes as replicationFixes } from "../../../../checkers/replication/validity.ts";
import { longerFix, quieterFix } from "../../../../checkers/shared/liveness/findings.ts";
import { operationsNeeded } from "../../../../schema/objectives/sample-requirements.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { analyseSimulatedRun, failedChecks, warningChecks } from "../../../support/results/analysed-run.ts";
import {
  counters,
  durability,
  longOutage,
  minReplicatedRatio,
  replication,
  withCpuSamples,
} from "../../../support/results/run-edits.ts";
import { clockCases } from "./validity-cases/clock.ts";
import { dataCases } from "./validity-cases/data.ts";
import { driverCases } from "./validity-cases/driver.ts";
import { noiseCases } from "./validity-cases/noise.ts";
import { protocolCases } from "./validity-cases/protocol.ts";

const cases = [protocolCases, driverCases, clockCases, dataCases, noiseCases]
  .flatMap((family) => Object.entries(family))
  .map(([check, { fails = [], warns = [], passes }]) => ({ check, fails, warns, passes }));

const { moreKeys, ...unreadFixes } = durabilityFixes;
const { moreWrites, ...uncheckedFixes } = historyFixes;
const fixesOf: Readonly<Record<string, object>> = {
  chain: chainFixes,
  durability: unreadFixes,
  linearizability: uncheckedFixes,
  replication: replicationFixes,
  "service-recovery": { longerFix, quieterFix },
};
const checkerTexts = Object.fromEntries(
  builtInCheckers.flatMap(({ name, check }) => (check ? [[check.name, { title: check.title, ...fixesOf[name] }]] : [])),
);
/** The title and the suggested fixes of every check. */
const checkTexts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  ...reasons,
  ...checkerTexts,
  "nothing-judged": { ...reasons["nothing-judged"], moreKeys, moreWrites },
};

test("every validity check has a passing case and a failing or warning case", () => {
  const known = [...[...executionChecks, ...dataChecks].map(([name]) => name), ...Object.keys(checkerTexts)];
  const ofCheckers = ["chain", "state", "service-recovery", "history-replay", "saved-data", "planned-restarts"];
  const testedElsewhere = ["expressions", "log-lines", "hidden-restarts", ...ofCheckers];
  expect([...cases.map((one) => one.check), ...testedElsewhere].sort()).toEqual(known.sort());
  expect(cases.filter((one) => one.passes.length === 0 || one.fails.length + one.warns.length === 0)).toEqual([]);
});

test("docs/reference/invalid.md has a section for each check, and the section contains the check's title", async () => {
  const sections = (await readFile("docs/reference/invalid.md", "utf8")).split("\n## ");
  for (const [check, texts] of Object.entries(checkTexts)) {
    const section = sections.find((one) => one.startsWith(`${check}\n`));
    expect(section).toContain(texts.title);
  }
  expect(sections).toHaveLength(1 + Object.keys(checkTexts).length);
});

test("a valid run passes every check that applies to it", async () => {
  const { summary } = await analyseSimulatedRun({
    ...replication({}, minReplicatedRatio(1)),
    outage: { fromMs: 4_002, forMs: 800, manner: "refused" },
  });
  expect(summary.reasons).toEqual([]);
  expect(summary.warnings).toEqual([]);
  const others = summary.checks.filter(({ outcome }) => outcome !== "passed").map(({ check }) => check);
  // The run has no link faults, application metrics or blocks, and no PromQL or log objectives.
  expect(others).toEqual(["links", "own-metrics", "expressions", "log-lines", "hidden-restarts", "chain"]);
});

for (const { check, fails, warns, passes } of cases) {
  describe(check, () => {
    test.each(fails)("invalidates the run if %s", async (_, options) => {
      const analysis = await analyseSimulatedRun(options);
      expect(failedChecks(analysis)).toContain(check);
      expect(analysis.summary.verdict).toBe("invalid");
      expect(analysis.summary.checks.find((one) => one.check === check)?.outcome).toBe("failed");
      const texts = Object.values(checkTexts[check] ?? {});
      const unlisted = analysis.summary.reasons.filter(
        (reason) => reason.check === check && !texts.some((text) => reason.fix.startsWith(text)),
      );
      expect(unlisted, "remedies that check-texts.ts does not have").toEqual([]);
    });
    test.each(warns)("warns if %s", async (_, options) => {
      const analysis = await analyseSimulatedRun(options);
      expect(failedChecks(analysis)).not.toContain(check);
      expect(warningChecks(analysis)).toContain(check);
    });
    test.each(passes)("passes if %s", async (_, options) => {
      const analysis = await analyseSimulatedRun(options);
      expect([...failedChecks(analysis), ...warningChecks(analysis)]).not.toContain(check);
    });
  });
}

test("a run fails if it misses an objective on a machine with spare CPU", async () => {
  const { summary } = await analyseSimulatedRun(longOutage);
  expect(summary.verdict).toBe("fail");
});

test("a run is invalid if operations time out in the driver's own queue", async () => {
  const editWorker = counters((get) => ({ succeeded: get.succeeded - 3, errors: { driver_queue: 3 } }));
  const { summary } = await analyseSimulatedRun({ ...longOutage, editWorker });
  expect(summary.verdict).toBe("invalid");
  expect(JSON.stringify(summary.reasons)).toContain("waited for one of the driver's connections");
});

test.each([
  ["the machine was busy", withCpuSamples({ nodeBusy: 1 })],
  ["the driver dropped operations", counters((get) => ({ offered: get.offered + 9, dropped: 9 }))],
] as const)("a run that lost writes fails instead of being invalid, even if %s", async (_, edit) => {
  const lost = durability({ lost: 1 });
  const editWorker = (worker: WorkerResult) => lost(edit(worker) as WorkerResult);
  const objectives = [...(longOutage.objectives ?? []), { metric: "lost_writes", max: 0 }];
  const { summary } = await analyseSimulatedRun({ ...longOutage, objectives, editWorker });
  expect(summary.verdict).toBe("fail");
  expect(summary.warnings.length).toBeGreaterThan(0);
});

test.each([
  ["some keys could not be read back", { keysUnread: 40 }, /why they did not return/],
  ["no key could be read back", { keysUnread: 500, keysChecked: 0 }, /lengthen workload\.phases\.cooldown/],
])("the verdict suggests a specific fix if %s", async (_, change, advice) => {
  const { summary } = await analyseSimulatedRun({ editWorker: durability(change) });
  expect(summary.reasons.map(({ fix }) => fix)).toEqual([expect.stringMatching(advice)]);
});

test("a latency percentile needs enough operations that ten of them are slower than the percentile", () => {
  const needed = (["p50", "p90", "p95", "p99", "p999", "max"] as const).map(operationsNeeded);
  expect(needed).toEqual([20, 100, 200, 1_000, 10_000, 1]);
});
