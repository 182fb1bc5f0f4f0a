import { describe, expect, test } from "vitest";
import { failureAdvice, orderedReasons } from "../../../../analysis/report/advice.ts";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import { keyFigures } from "../../../../analysis/report/headline.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderJunit } from "../../../../analysis/report/junit.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { failureNamesOf, requirementsOf } from "../../../../analysis/report/requirements.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { logMetric } from "../../../../schema/logs/log-format.ts";
import type {
  CheckerResult,
  ObjectiveResult,
  PropertyResult,
  Reason,
  Summary,
} from "../../../../schema/results/summary.ts";
import { failuresOf } from "../../../../schema/study/record.ts";
import { analyseSimulatedRun, summaryWithOutage } from "../../../support/results/analysed-run.ts";

const { properties: _, ...older } = await summaryWithOutage();
const held: PropertyResult = {
  name: "retention",
  checker: "chain",
  title: "Final blocks stay",
  state: "held",
  text: "37 blocks were read again",
};
const violated: PropertyResult = {
  ...held,
  name: "agreement",
  title: "Members agree",
  state: "violated",
  text: "two blocks at height 5",
};
const unchecked: PropertyResult = { ...held, name: "recovery", state: "not-checked", text: "a fault lasts to the end" };
const unknown: PropertyResult = { ...held, name: "catch-up", state: "unknown", text: "no member answered" };
const violation: CheckerResult["violations"][number] = {
  kind: "fork",
  property: "agreement",
  description: "Members finalized different blocks.",
  text: violated.text,
  cause: "the chain forked at height 5",
  at_ms: null,
  allowed: false,
  proof: { caption: "The branches", heads: ["height", "hashes"], rows: [["5", "aa and bb"]] },
};
const chain: CheckerResult = { name: "chain", title: "Chain", violations: [violation], tables: [] };
const passed: Summary = { ...older, properties: [held] };
const forked: Summary = { ...older, verdict: "fail", properties: [violated, held], checkers: [chain] };

const busy: Reason = { check: "busy", text: "Worker 0 was held up 2 s.", fix: "Add CPU.", machine: true };
const late: ObjectiveResult = {
  metric: "gap",
  kind: "duration",
  max: 5,
  value: 9,
  met: false,
  reason: "9 ms is more than 5 ms",
};
const forks: ObjectiveResult = {
  metric: "forks",
  kind: "count",
  max: 0,
  value: 3,
  met: false,
  reason: "3 is more than 0",
};
const implied: ObjectiveResult = {
  ...forks,
  implied: true,
  reason: `${violated.text}; to allow that, add an objective on forks`,
};
const unmeasured: ObjectiveResult = { ...late, metric: "failover", value: null, reason: "no fault was injected" };

describe("the conclusion of a passing run", () => {
  test("counts the properties that held and the objectives that were met", () => {
    expect(conclusion(passed)).toBe("1 property held and 2 objectives were met.");
    expect(conclusion(older)).toBe("2 objectives were met.");
    expect(conclusion({ ...older, objectives: [] })).toBe("98.3 % of 1,000 operations succeeded.");
  });

  test("names the properties that were not checked or were violated", () => {
    expect(
      conclusion({ ...passed, objectives: [], properties: [held, unchecked, { ...violated, allowed: true }] }),
    ).toBe(
      "1 property held; 1 property was violated within the objectives (agreement); 1 property was not checked (recovery).",
    );
  });

  test("starts with a caveat in every format", async () => {
    const summary: Summary = { ...passed, caveats: ["blocks take longer"] };
    const rest = "but blocks take longer; 1 property held and 2 objectives were met.";
    expect(renderSummary(summary, { color: false, width: 100 })).toContain(`\nPASS, ${rest}\n`);
    const page = renderReport({ ...(await analyseSimulatedRun()), summary });
    for (const text of [renderMarkdown(summary), renderJunit(summary), page])
      expect(text).toContain(`The run passed, ${rest}`);
  });

  test("numbers several caveats", () => {
    expect(conclusion({ ...passed, caveats: ["blocks take longer", "memory grew"], memory_trend: "memory grew" })).toBe(
      "the run passed, but (1) blocks take longer; (2) memory grew. 1 property held and 2 objectives were met.",
    );
  });

  test("states the growing memory of an older summary as a caveat", () => {
    expect(conclusion({ ...older, memory_trend: "memory grew" })).toBe(
      "the run passed, but memory grew; 2 objectives were met.",
    );
  });

  test("does not cite a violation that a later analysis found if the stored verdict of the run is a pass", () => {
    const text = renderSummary({ ...older, checkers: [chain] }, { color: false, width: 100 });
    expect(text.slice(text.indexOf("PASS:"))).not.toMatch(/branches|machine/);
  });
});

describe("the conclusion of a failed run", () => {
  const failed: Summary = { ...passed, verdict: "fail", objectives: [late] };

  test("names the first violation even if no objective was missed", () => {
    expect(conclusion(forked)).toBe("the run failed because the chain forked at height 5.");
    expect(failureNamesOf(forked)).toEqual(["agreement"]);
    expect(failuresOf({ objectives: [], violations: ["fork"] })).toEqual(["fork"]);
    expect(failureAdvice({ ...forked, warnings: [busy] })).toBe("A busy machine cannot cause this.");
  });

  test("for results of older releases, takes the cause of failure from the objective, or else from the violation's description", () => {
    const { cause, ...withoutCause } = violation;
    const stored: Summary = { ...older, verdict: "fail", checkers: [{ ...chain, violations: [withoutCause] }] };
    expect(conclusion({ ...stored, objectives: [unmeasured, { ...implied, cause }] })).toBe(conclusion(forked));
    expect(conclusion(stored)).toBe("the run failed because members finalized different blocks.");
  });

  test("names one missed objective, and prefers one that was measured", () => {
    expect(conclusion({ ...failed, objectives: [unmeasured, late] })).toBe(
      "the run failed because gap was 9 ms (wanted: at most 5 ms); 1 other objective was not met.",
    );
    expect(conclusion({ ...failed, objectives: [unmeasured] })).toBe(
      "the run failed because failover could not be measured: no fault was injected.",
    );
  });

  test("states whether a busy machine may have caused a missed timing objective", () => {
    expect(failureAdvice(failed)).toContain("The machine was not the cause");
    expect(failureAdvice({ ...failed, warnings: [busy] })).toContain(
      "The machine may be the cause: worker 0 was held up 2 s. Run it again",
    );
  });

  test("does not blame a busy machine for a missed log or PromQL objective", () => {
    const adviceFor = (objective: ObjectiveResult) =>
      failureAdvice({ ...failed, objectives: [late, objective], warnings: [busy] });
    expect(adviceFor({ ...forks, metric: logMetric("panic") })).toBe("");
    expect(adviceFor({ ...forks, kind: "value", metric: "max(errors)" })).toBe("");
  });
});

describe("the conclusion of an invalid run", () => {
  const broken: Reason = { check: "results", text: "Worker 1 has no results.", fix: "Look at its log." };
  const invalid: Summary = { ...passed, verdict: "invalid", valid: false, reasons: [broken] };

  test("quotes a short reason, and summarizes a long one", () => {
    expect(conclusion(invalid)).toBe("this run says nothing about the network: Worker 1 has no results.");
    const reasons = [{ ...broken, text: `No member answered${", not once".repeat(10)}.` }];
    expect(conclusion({ ...invalid, reasons })).toMatch(/because it was not measured as planned\.$/);
    expect(conclusion({ ...invalid, reasons, properties: [unknown] })).toMatch(
      /too little evidence for "Final blocks stay"\.$/,
    );
  });

  test("blames the machine only if that is the only reason", () => {
    expect(conclusion({ ...invalid, reasons: [busy] })).toContain("because the machine was too busy to measure it.");
    expect(conclusion({ ...invalid, warnings: [busy] })).toBe(conclusion(invalid));
    expect(orderedReasons({ ...invalid, reasons: [busy, broken] })).toEqual([broken, busy]);
  });

  test("lists a deleted member or a failed upgrade first, because it causes the other reasons", () => {
    const deleted: Reason = { check: "members", text: "Pod kv-1: deleted.", fix: "Delete no pods." };
    expect(orderedReasons({ ...invalid, reasons: [broken, deleted] })).toEqual([deleted, broken]);
    const stopped: Reason = { check: "faults", text: "Fault 1 was not applied.", fix: "Look." };
    const faults = older.faults.map((fault) => ({ ...fault, kind: "upgrade" as const, applied: false }));
    expect(orderedReasons({ ...invalid, faults, reasons: [broken, stopped] })).toEqual([stopped, broken]);
  });
});

describe("the table of properties and objectives", () => {
  const rowsOf = (summary: Summary) =>
    requirementsOf(summary).map(({ name, result, evidence }) => `${result.text} | ${name} | ${evidence}`);

  test("omits the row of a default objective only if the row of a property already reports the same violation", () => {
    expect(rowsOf({ ...forked, objectives: [implied] })).toEqual([
      "violated | Members agree | two blocks at height 5",
      "held | Final blocks stay | 37 blocks were read again",
    ]);
    expect(failureAdvice({ ...forked, objectives: [implied] })).toContain("To allow it, add an objective on forks.");
    expect(rowsOf({ ...forked, objectives: [forks] })).toContain("missed | forks | 3 (wanted: at most 0)");
    expect(rowsOf({ ...older, objectives: [implied] })).toEqual([`missed | forks | ${implied.reason}`]);
  });

  test("explains why an objective was not measured, and shows no value for it", () => {
    const empty = { ...forks, value: 0, reason: "no block was read" };
    expect(rowsOf({ ...older, objectives: [unmeasured, empty] })).toEqual([
      "not measured | failover | no fault was injected (wanted: at most 5 ms)",
      "not measured | forks | no block was read (wanted: at most 0)",
    ]);
  });
});

describe("the conclusion, the table of properties and objectives, and the evidence of the first violation", () => {
  const order = /because the chain forked at height 5.*Members agree.*success.{1,2}ratio.*The branches.*aa and bb/s;

  test("appear in this order at the end of the terminal output", () => {
    const text = renderSummary(forked, { color: false, width: 80 });
    const end = text.slice(text.indexOf("FAIL:"));
    expect(end).toMatch(order);
    expect(end).not.toMatch(/operation|Fault/);
    expect(text.split("aa and bb")).toHaveLength(2);
  });

  test("appear in this order at the start of the Markdown and HTML reports", async () => {
    for (const text of [renderMarkdown(forked), renderReport({ ...(await analyseSimulatedRun()), summary: forked })]) {
      expect(text.slice(0, text.indexOf("achieved rate"))).toMatch(order);
      expect(text.split("aa and bb")).toHaveLength(2);
    }
  });
});

test("the key figures omit the number of lost writes if durability is unknown, and the failover time if no failover occurred", () => {
  const namesOf = (changes: Partial<Summary>) => keyFigures({ ...passed, ...changes }).map(({ name }) => name);
  expect(namesOf({})).toEqual(expect.arrayContaining(["writes lost", "longest failover"]));
  expect(namesOf({ properties: [{ ...unknown, checker: "durability" }] })).not.toContain("writes lost");
  expect(namesOf({ metrics: { failover: 0 } })).not.toContain("longest failover");
});

test("the JUnit report has a test case for each property, and no property suite for results of older releases", () => {
  const allowed: PropertyResult = { ...violated, name: "inclusion", allowed: true };
  const xml = renderJunit({ ...forked, properties: [violated, unknown, unchecked, held, allowed] });
  const cases = [...xml.matchAll(/name="([\w-]+): [^"]*" classname="kv properties" time="0"><([\w-]+)/g)];
  expect(cases.map(([, name, element]) => `${name} ${element}`)).toEqual([
    "agreement failure",
    "catch-up failure",
    "recovery skipped",
    "retention system-out",
    "inclusion system-out",
  ]);
  expect(xml).toContain("aa and bb</failure>");
  expect(renderJunit(older)).not.toContain("kv properties");
});

test("a pass does not count an objective that cannot be missed", () => {
  const ratio = (min: number): ObjectiveResult => ({
    metric: "success_ratio",
    kind: "ratio",
    min,
    value: 1,
    met: true,
  });
  const passed: Summary = { ...older, verdict: "pass", properties: [held], objectives: [ratio(0), ratio(0.9)] };
  expect(conclusion(passed)).toBe("1 property held and 1 objective was met.");
});
