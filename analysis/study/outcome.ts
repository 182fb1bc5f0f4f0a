import type { Verdict } from "../../schema/results/summary.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import { survived } from "../../schema/study/fault-search.ts";
import {
  combinationsOf,
  failuresOf,
  matchesSettings,
  type Settings,
  type StudyRecord,
  type StudyRun,
  settingsText,
} from "../../schema/study/record.ts";
import { type SearchRange, searchRange } from "../../schema/study/search-range.ts";
import { faultSearchHeadline, renderFaultSearch } from "../fault-search/text.ts";
import { formatRatio, plural } from "../report/format.ts";
import type { TerminalRenderOptions } from "../report/terminal.ts";
import { type LimitSearchResult, limitConfidence, search, trialsOf } from "./limit-search.ts";
import { reportCardHeadline, reportCardOutcome } from "./report-card.ts";
import { reportCardText } from "./report-card-formats.ts";
import { sharedClusterNotes } from "./shared-cluster.ts";

/**
 * The verdict of a study. `inconclusive` means that a limit search ended without a result, or that runs are missing.
 */
export type StudyOutcome = "pass" | "fail" | "invalid" | "inconclusive";

/** The runs of one combination of `vary`. */
export interface StudyGroup {
  readonly settings: Settings;
  readonly runs: readonly StudyRun[];
  /** The result of the limit search. Absent if the study has none. */
  readonly limit?: StudyLimit;
}

/** The result of a limit search, and the reasons why the limit is not higher. */
export interface StudyLimit extends LimitSearchResult {
  readonly text: string;
  /** The objectives that the lowest failed run above the limit missed, or the checks that invalidated that run. */
  readonly broke: readonly string[];
  readonly invalid: boolean;
}

export const groupsOf = (record: StudyRecord): StudyGroup[] =>
  combinationsOf(record.vary).map((settings) => {
    const runs = record.runs.filter(matchesSettings(settings));
    const limit = limitOf(record, runs);
    return { settings, runs, ...(limit === undefined ? {} : { limit }) };
  });

function limitOf({ find }: StudyRecord, runs: readonly StudyRun[]): StudyLimit | undefined {
  const range = find === undefined ? null : searchRange(find);
  if (range === null) return undefined;
  const result = search(trialsOf(runs, range), range);
  const placeOf = ({ settings }: StudyRun): number => Number.parseFloat(settings[range.most] ?? "");
  const [first] = runs
    .filter((run) => run.verdict !== "pass" && placeOf(run) >= result.low)
    .sort((a, b) => placeOf(a) - placeOf(b) || Number(a.verdict === "invalid") - Number(b.verdict === "invalid"));
  const failed = first === undefined ? [] : failuresOf(first);
  const invalid = first?.verdict === "invalid";
  return { ...result, text: limitText(result, range), broke: invalid ? first.against : failed, invalid };
}

function limitText({ state, low, high }: LimitSearchResult, { from, to, text }: SearchRange): string {
  switch (state) {
    case "found":
      return `${text(low)} to ${text(high)}`;
    case "all":
      return `at least ${text(to)}`;
    case "none":
      return `under ${text(from)}`;
    case "searching":
    case "open":
      return `${text(low)} to ${text(high)}, not settled yet`;
  }
}

/** Describes why a limit is not higher. */
export function limitCauseText({ state, broke, invalid }: StudyLimit): string {
  if (broke.length === 0) return state === "all" ? "nothing" : "unknown";
  return invalid ? `runs were invalid (${broke.join(", ")})` : `${broke.join(", ")} missed`;
}

/** Returns the verdict of a study, based on its runs or its searches. */
export function studyOutcome(record: StudyRecord): StudyOutcome {
  if (record.found !== undefined) return searchOutcome(record);
  if (record.scenarios !== undefined) return reportCardOutcome(record);
  const groups = groupsOf(record);
  if (groups.some(({ runs }) => runs.length > 0 && runs.every(({ verdict }) => verdict === "invalid")))
    return "invalid";
  const states = groups.flatMap(({ limit }) => limit?.state ?? []);
  if (states.length > 0) {
    const isOpen = states.some((state) => state === "searching" || state === "open");
    return states.includes("none") ? "fail" : isOpen ? "inconclusive" : "pass";
  }
  return record.runs.some(({ verdict }) => verdict === "fail") ? "fail" : "pass";
}

/** Returns the verdict of a fault search. It passes only if there is no finding and the network survived a fault. */
function searchOutcome({ found = [], runs }: StudyRecord): StudyOutcome {
  if (found.length > 0) return "fail";
  return runs.some(({ seen }) => survived(seen)) ? "pass" : "invalid";
}

/** Summarizes the result of a study in a few sentences. */
export function studyHeadline(record: StudyRecord): string {
  if (record.found !== undefined) return faultSearchHeadline(record);
  if (record.scenarios !== undefined) return reportCardHeadline(record);
  return [measurementHeadline(record), ...sharedClusterNotes(record)].join(" ");
}

function measurementHeadline(record: StudyRecord): string {
  const groups = groupsOf(record);
  const count = (wanted: StudyRun["verdict"]): number => record.runs.filter(({ verdict }) => verdict === wanted).length;
  const invalid = count("invalid") === 0 ? "" : `, ${count("invalid")} invalid`;
  const runs = `${plural(record.runs.length, "run")}: ${count("pass")} passed, ${count("fail")} failed${invalid}`;
  const [only, second] = groups;
  if (only?.limit === undefined)
    return [`${plural(groups.length, "combination")}, ${runs}.`, ...twinSentences(record)].join(" ");
  if (second !== undefined)
    return `${plural(groups.length, "search", "searches")} for the highest ${record.find?.most}, ${runs}.`;
  return `The highest ${record.find?.most} that meets all objectives: ${only.limit.text}. Above it, ${limitCauseText(only.limit)}. ${runs}.`;
}

/** Returns one sentence for each count and weight of twins, which lists the violations in the valid runs. */
function twinSentences({ runs }: StudyRecord): string[] {
  const valid = runs
    .flatMap(({ verdict, twins, violations = [] }) => (twins && verdict !== "invalid" ? { ...twins, violations } : []))
    .sort((one, other) => one.share - other.share);
  const groups = Map.groupBy(
    valid,
    ({ count, share }) =>
      `With ${plural(count, "Byzantine validator")} (${formatRatio(Number(share.toFixed(3)))} of the voting weight)`,
  );
  return [...groups].map(([twins, own]) => {
    const kinds = own.flatMap(({ violations }) => violations);
    const counts = [...Map.groupBy(kinds, String)].map(
      ([kind, { length }]) => `${violationName(kind).replaceAll("-", " ")} in ${length} of`,
    );
    const total = plural(own.length, "run");
    return `${twins}: ${(counts.length > 0 ? counts : ["no violation in"]).map((text) => `${text} ${total}`).join(", ")}.`;
  });
}

/** The note that is displayed below every limit range. */
export const limitConfidenceText = `A range contains the true limit in ${formatRatio(limitConfidence)} of searches; at the limit, half of all runs meet their objectives.`;

/** Renders a study for a terminal, with one line per combination. */
export function studyText(record: StudyRecord, format: TerminalRenderOptions = { color: false, width: 100 }): string {
  if (record.found !== undefined) return renderFaultSearch(record);
  if (record.scenarios !== undefined) return reportCardText(record, format);
  const lines = groupsOf(record).map(({ settings, runs, limit }) => {
    const signs = runs.map(({ verdict }) => verdict);
    const found =
      limit === undefined ? formatVerdictCounts(signs) : `${limit.text}; above it, ${limitCauseText(limit)}`;
    return `  ${[formatSettings(settings), found].filter((part) => part !== "").join(": ")}`;
  });
  return [studyHeadline(record), "", ...lines, ...(record.find === undefined ? [] : ["", limitConfidenceText])].join(
    "\n",
  );
}

/** Counts verdicts, such as `2 pass, 1 fail`. */
export const formatVerdictCounts = (verdicts: readonly Verdict[]): string =>
  [...new Set(verdicts)].map((one) => `${verdicts.filter((other) => other === one).length} ${one}`).join(", ") ||
  "no run yet";

/**
 * Formats a value of `vary` for display, without JSON punctuation. Arrays of numbers keep their brackets, so that `[0]`
 * differs from 0.
 */
export const formatSettingValue = (text: string): string =>
  /^\[\d[\d,]*\]$/.test(text)
    ? text.replaceAll(",", ", ")
    : /^[[{]/.test(text)
      ? text.replaceAll(/["{}[\]]/g, "").replaceAll(/[:,]/g, "$& ") || "none"
      : text;

/** Formats the settings of a run for display. */
export const formatSettings = (settings: Settings): string =>
  settingsText(Object.fromEntries(Object.entries(settings).map(([path, value]) => [path, formatSettingValue(value)])));
