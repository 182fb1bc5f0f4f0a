import { expect, test } from "vitest";
import { failureRateUpperBound, faultCoverageOf, ruledOutText } from "../../../../analysis/fault-search/coverage.ts";
import { runFindingsOf } from "../../../../analysis/fault-search/run-findings.ts";
import { studyOutcome, studyText } from "../../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../../analysis/study/page.ts";
import { renderStudyMarkdown } from "../../../../analysis/study/reports.ts";
import type { RunFindings } from "../../../../schema/study/fault-search.ts";
import { type Found, type StudyRecord, studyRecordVersion } from "../../../../schema/study/record.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { runRecord } from "../../../support/results/run-records.ts";

/** Returns the record of a search whose runs all have the same findings, and the summary of one run. */
async function completedSearch(runs: number, found: readonly Found[] = [], changes: Partial<RunFindings> = {}) {
  const pods = ["kv-0", "kv-1", "kv-2"].map((pod) => podRecord(pod));
  const analysis = await analyseSimulatedRun({
    objectives: [],
    measureMs: 20_000,
    editConductor: (conductor) => ({ ...conductor, members: { pods } }),
  });
  const { summary } = analysis;
  const findings = { ...runFindingsOf(analysis), ...changes };
  const runDefaults = {
    settings: {},
    verdict: summary.verdict,
    against: [],
    objectives: [],
    tookMs: 1,
    deployed: false,
    seen: findings,
  };
  const record: StudyRecord = {
    schema: studyRecordVersion,
    study: "break-kv",
    id: "20260115-120000",
    experiment: "kv",
    digest: "",
    vary: {},
    repeat: 3,
    current: null,
    found: [...found],
    runs: Array.from({ length: runs }, (_, index) => {
      const run = `run-${index}`;
      return { ...runDefaults, run, record: runRecord(run, {}) };
    }),
  };
  return { record, summary };
}

/** Replaces the non-breaking spaces that HTML reports put between numbers and units. */
const plain = (text: string): string => text.replaceAll("\u00a0", " ");

test("a search without findings reports the number of faults and runs, and an upper bound on the failure rate", async () => {
  const { record: withoutFindings } = await completedSearch(100);
  expect(studyOutcome(withoutFindings)).toBe("pass");
  for (const text of [
    studyText(withoutFindings),
    renderStudyMarkdown(withoutFindings),
    plain(renderStudy(withoutFindings)),
  ]) {
    expect(text).toContain("No failure was found: 100 faults in 100 runs.");
    expect(text).toContain("failure in over 3 % of runs");
  }
});

test("a search with only inconclusive runs is invalid and gives no upper bound on the failure rate", async () => {
  const { record: inconclusive } = await completedSearch(3, [], { conclusive: false });
  expect(studyOutcome(inconclusive)).toBe("invalid");
  expect(studyText(inconclusive)).toContain("kill 1 × leader: injected 0 times; ruled out: nothing");
});

const kill = { kind: "kill", whom: "1 × leader", atMs: 4_000, backMs: 7_000, leaderMs: null };

test.each([
  ["was injected", { ...kill, atMs: null }],
  ["was verified", { ...kill, isUnproved: true as const }],
])("a search in which no fault %s is invalid", async (_, fault) => {
  const { record } = await completedSearch(3, [], { faults: [fault] });
  expect(studyOutcome(record)).toBe("invalid");
  for (const text of [studyText(record), renderStudyMarkdown(record), plain(renderStudy(record))]) {
    expect(text).toContain("No result: no fault took effect in a conclusive run");
    expect(text).not.toContain("No failure was found");
  }
});

test("the upper bound on the failure rate counts each run once, even if the run injects the fault several times", async () => {
  const { record } = await completedSearch(10, [], { faults: Array.from({ length: 10 }, () => kill) });
  expect(studyText(record)).toContain("injected 100 times; ruled out: failure in over 26 % of runs");
});

test("a fault gets no upper bound on its failure rate if one of its runs found a failure", async () => {
  const { record } = await completedSearch(10);
  const broken = [{ what: "crash", atMs: null, text: "" }];
  const { record: other } = await completedSearch(1, [], { broken });
  expect(faultCoverageOf({ runs: [...record.runs, ...other.runs] }).map(ruledOutText)).toEqual(["nothing"]);
});

test("the report lists unchecked properties, unsupported faults and excluded faults", async () => {
  const { record } = await completedSearch(2, [], { notChecked: ["service"] });
  expect(studyText(record)).toContain("No failure was found: 2 faults in 2 runs. Not checked: service.");
  expect(studyText({ ...record, omittedFaults: ["disk"] })).toContain("service. Not supported by the cluster: disk.");
  expect(studyText({ ...record, excludedFaults: ["kill leader"] })).toContain("service. Excluded: kill leader.");
});

test("the upper bound on the failure rate has 95 % confidence", () => {
  for (const passingRuns of [1, 10, 300])
    expect((1 - failureRateUpperBound(passingRuns)) ** passingRuns).toBeCloseTo(0.05, 9);
});

test("the report shows a finding with a timeline of the members and the command that reproduces it", async () => {
  const finding = {
    what: "lost-writes",
    text: "3 were lost",
    run: "run-0",
    faults: "kill leader at 4s",
    broke: 7,
    of: 8,
  };
  const { record: found, summary } = await completedSearch(9, [{ ...finding, file: "found/lost-writes.yaml" }]);
  expect(studyOutcome(found)).toBe("fail");
  const page = plain(renderStudy(found, new Map([["run-0", summary]])));
  for (const text of [studyText(found), page]) {
    expect(text).toMatch(/in 7 of 8 runs.*kill leader at 4s.*3 were lost.*orrery run found\/lost-writes\.yaml/s);
  }
  expect(page).toMatch(/kv-0: kill at 4 s.*kv-1: not hit/s);
});

test("kinds of failure with the same schedule are reported as one finding", async () => {
  const shared = { run: "run-0", faults: "pause leader at 3s for 3s", broke: 8, of: 8 };
  const { record } = await completedSearch(1, [
    { ...shared, what: "lost-writes", text: "3 were lost", file: "found/lost-writes.yaml" },
    { ...shared, what: "crash", text: "kv-0 panicked", file: "found/crash.yaml", sameScheduleAs: "lost-writes" },
  ]);
  for (const text of [studyText(record), renderStudyMarkdown(record), plain(renderStudy(record))]) {
    expect(text.match(/pause leader at/g)).toHaveLength(1);
    expect(text).toContain("also crash");
  }
  expect(studyText(record)).toContain("Also crash in 8 of 8 runs: kv-0 panicked");
});
