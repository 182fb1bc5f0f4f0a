import { expect, test } from "vitest";
import { failureRateUpperBound, faultCoverageOf, ruledOutText } from "../../../analysis/fault-search/coverage.ts";
import { runFindingsOf } from "../../../analysis/fault-search/run-findings.ts";
import { studyOutcome, studyText } from "../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../analysis/study/page.ts";
import { renderStudyMarkdown } from "../../../analysis/study/reports.ts";
import type { RunFindings } from "../../../schema/study/fault-search.ts";
import { type Found, type StudyRecord, studyRecordVersion } from "../../../schema/study/record.ts";
import { podRecord } from "../../support/results/conductor-results.ts";
import { analysed } from "../analysis/run.ts";
import { runRecord } from "../compare/support.ts";

/** A search whose runs all showed the same, with the summary of one. */
async function searched(runs: number, found: readonly Found[] = [], changes: Partial<RunFindings> = {}) {
  const pods = ["kv-0", "kv-1", "kv-2"].map((pod) => podRecord(pod));
  const analysis = await analysed({
    objectives: [],
    measureMs: 20_000,
    editConductor: (conductor) => ({ ...conductor, members: { pods } }),
  });
  const { summary } = analysis;
  const seen = { ...runFindingsOf(analysis), ...changes };
  const made = {
    settings: {},
    verdict: summary.verdict,
    against: [],
    objectives: [],
    tookMs: 1,
    deployed: false,
    seen,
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
      return { ...made, run, record: runRecord(run, {}) };
    }),
  };
  return { record, summary };
}

/** Pages keep numbers and units on one line. */
const plain = (text: string): string => text.replaceAll("\u00a0", " ");

test("nothing found says what was tried, and what that rules out", async () => {
  const { record: nothing } = await searched(100);
  expect(studyOutcome(nothing)).toBe("pass");
  for (const text of [studyText(nothing), renderStudyMarkdown(nothing), plain(renderStudy(nothing))]) {
    expect(text).toContain("No failure was found: 100 faults in 100 runs.");
    expect(text).toContain("failure in over 3 % of runs");
  }
});

test("runs that tell nothing rule nothing out", async () => {
  const { record: untold } = await searched(3, [], { conclusive: false });
  expect(studyOutcome(untold)).toBe("invalid");
  expect(studyText(untold)).toContain("kill 1 × leader: injected 0 times; ruled out: nothing");
});

const kill = { kind: "kill", whom: "1 × leader", atMs: 4_000, backMs: 7_000, leaderMs: null };

test.each([
  ["acted", { ...kill, atMs: null }],
  ["was proved", { ...kill, isUnproved: true as const }],
])("a search in which no fault %s is invalid", async (_, fault) => {
  const { record } = await searched(3, [], { faults: [fault] });
  expect(studyOutcome(record)).toBe("invalid");
  for (const text of [studyText(record), renderStudyMarkdown(record), plain(renderStudy(record))]) {
    expect(text).toContain("No result: no fault took effect in a conclusive run");
    expect(text).not.toContain("No failure was found");
  }
});

test("the faults of one run are one trial", async () => {
  const { record } = await searched(10, [], { faults: Array.from({ length: 10 }, () => kill) });
  expect(studyText(record)).toContain("injected 100 times; ruled out: failure in over 26 % of runs");
});

test("a fault rules nothing out if one of its runs broke the network", async () => {
  const { record } = await searched(10);
  const broken = [{ what: "crash", atMs: null, text: "" }];
  const { record: other } = await searched(1, [], { broken });
  expect(faultCoverageOf({ runs: [...record.runs, ...other.runs] }).map(ruledOutText)).toEqual(["nothing"]);
});

test("a search names the properties that no run checked", async () => {
  const { record } = await searched(2, [], { notChecked: ["service"] });
  expect(studyText(record)).toContain("No failure was found: 2 faults in 2 runs. Not checked: service.");
  expect(studyText({ ...record, omittedFaults: ["disk"] })).toContain("service. Not supported by the cluster: disk.");
  expect(studyText({ ...record, excludedFaults: ["kill leader"] })).toContain("service. Excluded: kill leader.");
});

test("a share is ruled out when it would have shown in 95 of 100 searches", () => {
  for (const held of [1, 10, 300]) expect((1 - failureRateUpperBound(held)) ** held).toBeCloseTo(0.05, 9);
});

test("a finding is shown with its members over time, and with the command that shows it again", async () => {
  const finding = {
    what: "lost-writes",
    text: "3 were lost",
    run: "run-0",
    faults: "kill leader at 4s",
    broke: 7,
    of: 8,
  };
  const { record: found, summary } = await searched(9, [{ ...finding, file: "found/lost-writes.yaml" }]);
  expect(studyOutcome(found)).toBe("fail");
  const page = plain(renderStudy(found, new Map([["run-0", summary]])));
  for (const text of [studyText(found), page]) {
    expect(text).toMatch(/in 7 of 8 runs.*kill leader at 4s.*3 were lost.*orrery run found\/lost-writes\.yaml/s);
  }
  expect(page).toMatch(/kv-0: kill at 4 s.*kv-1: not hit/s);
});
