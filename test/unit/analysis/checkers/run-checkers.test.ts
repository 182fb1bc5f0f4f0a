import { afterAll, expect, test } from "vitest";
import type { Judgement } from "../../../../analysis/checkers/judgement.ts";
import { reproducerObjectives } from "../../../../analysis/fault-search/base-experiment.ts";
import { runFindingsOf } from "../../../../analysis/fault-search/run-findings.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import type { BuiltInChecker, Checker } from "../../../../checkers/checker.ts";
import { addChecker } from "../../../../schema/checkers/registry.ts";
import { analyseSimulatedRun, statesOf } from "../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { withCpuSamples } from "../../../support/results/run-edits.ts";

let judge: Checker["judge"];
const definition = {
  title: "Forks",
  metrics: { forks: { kind: "count", text: "heights with two blocks" } },
  violations: { fork: { description: "The chain forked.", metric: "forks", max: 0 } },
} as const;
afterAll(addChecker<BuiltInChecker>({ name: "forks", ...definition, judge: (run) => judge(run) }));
afterAll(
  addChecker<BuiltInChecker>({
    name: "recording",
    title: "Recording",
    metrics: {},
    record: () => ({ finish: () => ({}) }),
    judge: () => healthy,
  }),
);
afterAll(
  addChecker<BuiltInChecker>({
    name: "blocks",
    title: "Blocks",
    properties: { order: { title: "Blocks are in order" }, size: { title: "Blocks are small" } },
    metrics: {},
    judge: (run) => judge(run),
  }),
);

const healthy: Judgement = { metrics: { forks: 0 }, coverage: "40 heights were compared." };
const proof = { caption: "The two branches", heads: ["height:", "hashes"], rows: [["17", "aa and <bb>"]] };
const forked: Judgement = {
  ...healthy,
  metrics: { forks: 2 },
  violations: [{ kind: "fork", text: "two blocks at height 17", atMs: 4_100, proof }],
};

function analyseWithJudgement(result: unknown, options: RunOptions = {}, checkers = ["forks"]) {
  judge = typeof result === "function" ? (result as Checker["judge"]) : () => result as Judgement;
  return analyseSimulatedRun({ editSpec: (spec) => ({ ...spec, checkers }), ...options });
}

test("a checker reads the operations of the run, and objectives can use its metrics", async () => {
  const count: Checker["judge"] = (run) => ({
    ...healthy,
    metrics: { forks: [...run.operations()].filter(({ measured }) => measured).length },
  });
  const { summary } = await analyseWithJudgement(count, { objectives: [{ metric: "forks", min: 1_000, max: 1_000 }] });
  expect(summary.verdict).toBe("pass");
  expect(summary.checks).toContainEqual({ check: "forks", title: "Forks", outcome: "passed", text: healthy.coverage });
});

test("a violation fails the run even if no objective covers it, and appears in all reports and in the fault search findings", async () => {
  const analysis = await analyseWithJudgement(forked);
  const { summary, completeRun } = analysis;
  expect(summary.verdict).toBe("fail");
  expect(summary.objectives).toContainEqual(expect.objectContaining({ metric: "forks", value: 2, implied: true }));
  for (const text of [
    renderSummary(summary, { color: false, width: 400 }),
    renderMarkdown(summary),
    renderReport(analysis),
  ]) {
    expect(text).toContain("run failed because the chain forked.");
    expect(text).toMatch(/17.*aa and (<|&lt;)bb/);
  }
  expect(renderReport(analysis)).not.toContain("<bb>");
  expect(runFindingsOf(analysis).broken).toEqual([{ what: "fork", atMs: 4_100, text: "two blocks at height 17" }]);
  if (completeRun === null) throw new Error("the results are damaged");
  expect(reproducerObjectives("fork", completeRun.experiment)).toBe("- {metric: forks, max: 0}\n");
});

test("a violation fails a run that would otherwise be invalid because of a busy machine", async () => {
  const busy = { objectives: [{ metric: "put.rate", min: "5000/s" }], editWorker: withCpuSamples({ nodeBusy: 1 }) };
  expect((await analyseWithJudgement(healthy, busy)).summary.verdict).toBe("invalid");
  expect((await analyseWithJudgement(forked, busy)).summary.verdict).toBe("fail");
});

test.each([
  ["passes the run if the violation count is within the objective's limit", forked, 2, "pass"],
  ["fails the run if the violation count exceeds the objective's limit", forked, 1, "fail"],
  [
    "does not let the run pass if the checker reports a violation while the metric is 0",
    { ...forked, metrics: { forks: 0 } },
    0,
    "fail",
  ],
])("an objective on a checker's metric %s", async (_, result, max, verdict) => {
  expect((await analyseWithJudgement(result, { objectives: [{ metric: "forks", max }] })).summary.verdict).toBe(
    verdict,
  );
});

test.each([
  [
    "reports an unknown result",
    { ...healthy, unknown: [{ text: "no height was readable.", fix: "Check the route." }] },
    /No height was readable/,
  ],
  ["throws", () => Promise.reject(new Error("out of cheese")), /forks could not judge the run: out of cheese/],
  ["returns nothing", undefined, /invalid result/],
  ["misspells a field", { ...healthy, violation: forked.violations }, /invalid result.*"violation"/],
  ["returns NaN", { ...healthy, metrics: { forks: Number.NaN } }, /invalid result/],
  ["overwrites another metric", { ...healthy, metrics: { lost_writes: 0 } }, /metric lost_writes/],
  ["returns an undeclared violation kind", { ...forked, violations: [{ kind: "reorg", text: "deep" }] }, /kind reorg/],
])("a checker that %s makes the run invalid", async (_, result, text) => {
  const { summary } = await analyseWithJudgement(result);
  expect(summary).toMatchObject({
    verdict: "invalid",
    reasons: [{ check: "forks", text: expect.stringMatching(text) }],
  });
});

test.each([
  ["is no longer registered", "gone", /does not list it/],
  ["has no observations", "recording", /worker 0 delivered no observations/],
])("a run is invalid if one of its checkers %s", async (_, name, text) => {
  const { summary } = await analyseWithJudgement(healthy, {}, [name]);
  expect(summary).toMatchObject({ verdict: "invalid", reasons: [{ text: expect.stringMatching(text) }] });
});

test("a checker is not applied to a run that was started without it", async () => {
  expect((await analyseWithJudgement(forked, {}, [])).summary.verdict).toBe("pass");
});

test("a checker that declares no `properties` gets one with the checker's name, and its `coverage` text is the evidence", async () => {
  const { summary } = await analyseWithJudgement(healthy);
  expect(summary.verdict).toBe("pass");
  expect(summary.properties).toContainEqual({
    name: "forks",
    checker: "forks",
    title: "Forks",
    state: "held",
    text: "40 heights were compared",
  });
  expect(statesOf(await analyseWithJudgement(forked))).toMatchObject({ verdict: "fail", forks: "violated" });
});

test("a run passes if its violated property is waived", async () => {
  const editExperiment = (experiment: object) => ({ ...experiment, waive: ["forks"] });
  expect(statesOf(await analyseWithJudgement(forked, { editExperiment }))).toMatchObject({
    verdict: "pass",
    forks: "violated",
  });
});

test.each([
  ["valid if the checker returns evidence for both", { held: { order: "9 blocks", size: "9 blocks" } }, "pass", "held"],
  ["invalid if the checker returns evidence for only one", { held: { order: "9 blocks" } }, "invalid", "unknown"],
  ["invalid if the evidence for one is empty", { held: { order: "9 blocks", size: "" } }, "invalid", "unknown"],
  [
    "invalid if the checker misspells a property name",
    { held: { order: "9 blocks", sise: "9 blocks" } },
    "invalid",
    "unknown",
  ],
  [
    "valid if the checker returns evidence for one and a reason to skip the other",
    { held: { order: "9 blocks" }, notChecked: { size: "no limit is set" } },
    "pass",
    "not-checked",
  ],
])("with a checker that has two properties, the run is %s", async (_, result, verdict, size) => {
  const analysis = await analyseWithJudgement({ metrics: {}, coverage: "", ...result }, {}, ["blocks"]);
  expect(statesOf(analysis)).toMatchObject({ verdict, size });
  expect(analysis.summary.valid).toBe(verdict === "pass");
});
