import { expect, test } from "vitest";
import { confidenceBounds } from "../../../../scripts/benchmark-verdicts/shares.ts";
import { renderTables } from "../../../../scripts/benchmark-verdicts/tables.ts";
import { drawCases, type JudgedCase, type Quotas } from "../../../support/verdicts/cases.ts";
import { isWrong } from "../../../support/verdicts/grading.ts";
import { culpritOf, hasWrongHeadline, namingOf } from "../../../support/verdicts/headlines.ts";
import { addedMsOf } from "../../../support/verdicts/slowdowns.ts";

test.each([
  { count: 0, total: 2_000, low: 0, high: 1 - 0.025 ** (1 / 2_000) },
  { count: 5, total: 10, low: 0.18709, high: 0.81291 },
  { count: 10, total: 10, low: 0.025 ** (1 / 10), high: 1 },
])("$count of $total has the exact confidence interval", ({ count, total, low, high }) => {
  expect(confidenceBounds(count, total)).toEqual({ low: expect.closeTo(low, 4), high: expect.closeTo(high, 4) });
});

const facts = {
  hasDefect: true,
  hasDamage: false,
  lostWrites: 0,
  damagedKeys: 0,
  divergedKeys: 0,
  lostTransactions: 0,
  reorgDepth: 0,
  longestGapMs: 0,
  stalledInRollout: false,
};
const judgedAs = (quotas: Quotas, outcome: Partial<JudgedCase>): JudgedCase[] =>
  drawCases(1, quotas).cases.map((one) => ({
    ...one,
    ...{ verdict: "pass", states: {}, reasons: [], caveats: [], metrics: {}, detectableWrites: 0, waitedMs: 3_000 },
    headline: "",
    facts,
    ...outcome,
  }));

test("the tables have the verdicts and the share of each class, and list the wrong verdicts", () => {
  const judged = [...judgedAs({ sound: 10 }, { verdict: "fail" }), ...judgedAs({ late: 2 }, { caveats: ["slower"] })];
  const text = renderTables(judged, ["sound", "late", "late", "late"]);
  const zero = "0: 0.0 % (0.0–30.8)";
  expect(text).toContain(`| sound | 10 | ${zero} | ${zero} | 10: 100.0 % (69.2–100.0) | ${zero} | 3 s |`);
  expect(text).toContain("| late | 2 | 0: 0.0 % (0.0–84.2) | 2: 100.0 %");
  expect(text).toContain("| late | 75.0 % |");
  expect(text).toContain(" | sound | fail | ");
  expect(text).not.toContain(" | late | pass | ");
});

test("the tables count a silent pass of a slowdown above the stated limit, and not one below it", () => {
  const covered = judgedAs({ slowed: 20 }, {}).filter(({ scenario }) => scenario.slowdown?.start === null);
  const judged = covered.slice(0, 3).map((one, index) => {
    const limitMs = addedMsOf(one.scenario) * (index === 0 ? 1 : 3);
    return { ...one, slowdownLimit: { added_ms: limitMs, onset: "middle", lasting_ms: 10_000 } as const };
  });
  const text = renderTables(judged, ["sound"]);
  expect(text).toContain("| above the stated limit | 1 | 1: 100.0 %");
  expect(text).toContain("| below half the limit | 2 | 2: 100.0 %");
});

test.each([
  [{}, true],
  [{ facts: { ...facts, hasDefect: false } }, false],
  [{ facts: { ...facts, lostWrites: 9 }, detectableWrites: 10 }, false],
  [{ facts: { ...facts, lostWrites: 10 }, detectableWrites: 10 }, true],
])("whether the pass of an unsafe network with %j is wrong: %s", (outcome, expected) => {
  expect(judgedAs({ unsafe: 1 }, outcome).map(isWrong)).toEqual([expected]);
});

const failed = judgedAs({ damaged: 20 }, { verdict: "fail" });

test.each([
  ["member-X never caught up", "that member alone", false],
  ["validator validator-X did not sign enough blocks", "that member alone", false],
  ["3 writes are missing at members 9 and X", "that member and others", false],
  ["3 writes are missing at member 9", "only another", true],
  ["the chain stopped X times", "none", true],
])("the headline %j names %s of a damaged member X", (text, naming, isWrongHeadline) => {
  const judged = failed.find(({ scenario }) => culpritOf(scenario)) as JudgedCase;
  const one = { ...judged, headline: text.replace("X", String(culpritOf(judged.scenario)?.member.ordinal)) };
  expect([namingOf(one), hasWrongHeadline(one)]).toEqual([naming, isWrongHeadline]);
  expect(renderTables([one], ["damaged"])).toMatch(/\| all of these \| 1 \|.* 1: 100.0 %/);
});

test("a headline that names one member is wrong if the whole network is damaged", () => {
  const judged = failed.find(({ scenario }) => scenario.damage?.subjects[0] === "progress") as JudgedCase;
  const headlines = ["member-1 never caught up", "the chain halted at height 1"];
  expect(headlines.map((headline) => hasWrongHeadline({ ...judged, headline }))).toEqual([true, false]);
});
