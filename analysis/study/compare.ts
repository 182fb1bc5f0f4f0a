import { InputError } from "../../schema/errors.ts";
import type { MetricKind } from "../../schema/objectives/metric-names.ts";
import type { Comparison, MetricComparison, RunRecord } from "../../schema/results/comparison.ts";
import { matchesSettings, type StudyRecord, settingsText } from "../../schema/study/record.ts";
import { parseDuration, parseRate } from "../../schema/units.ts";
import {
  type CompareOptions,
  type ComparisonSide,
  compareRuns,
  invalidComparison,
  requireComparable,
} from "../compare/compare.ts";
import { groupsOf, type StudyGroup, type StudyLimit } from "./outcome.ts";

/**
 * Compares two studies. Runs are compared only with runs that have the same settings, and each metric is tested once
 * across all settings. For limit searches, the resulting ranges are compared instead.
 *
 * @throws InputError if the studies have no settings in common, or their runs differ in other conditions
 */
export function compareStudies(
  baseline: StudyRecord,
  candidate: StudyRecord,
  options: CompareOptions = {},
): Comparison {
  const common = groupsOf(baseline).flatMap((group) => {
    const other = groupsOf(candidate).find(({ settings }) => settingsText(settings) === settingsText(group.settings));
    return other === undefined || group.runs.length === 0 || other.runs.length === 0 ? [] : [{ group, other }];
  });
  const searched = [baseline, candidate].map(({ find }) => find?.most);
  if (common.length === 0 || searched[0] !== searched[1]) {
    const rule = "these studies have no settings in common.";
    throw new InputError([{ path: candidate.study, rule, fix: "Compare two studies of the same file." }]);
  }
  const own = common.map(({ group }) => group);
  const others = common.map(({ other }) => other);
  const sides = [sideOf(baseline, own), sideOf(candidate, others)] as const;
  if (searched[0] !== undefined) return compareLimits(sides, common, searched[0], kindOf(baseline.find?.from ?? ""));
  for (const { group, other } of common) requireComparable([...recordsOf(group), ...recordsOf(other)], options.allow);
  const settings = new Map([...baseline.runs, ...candidate.runs].map((run) => [run.run, run.settings]));
  const groupOf = ({ run }: RunRecord): string =>
    settingsText(
      common.find(({ group }) => matchesSettings(group.settings)({ settings: settings.get(run) ?? {} }))?.group
        .settings ?? {},
    );
  return compareRuns(withSharedConditions(sides[0]), withSharedConditions(sides[1]), { ...options, groupOf });
}

const recordsOf = ({ runs }: StudyGroup): RunRecord[] =>
  runs.filter(({ verdict }) => verdict !== "invalid").map(({ record }) => record);

const sideOf = ({ study, id }: StudyRecord, groups: readonly StudyGroup[]): ComparisonSide => ({
  name: `${study}/${id}`,
  runs: groups.flatMap(recordsOf),
});

/**
 * Removes the conditions that the study varies, because these were already checked for each combination of settings.
 */
function withSharedConditions({ name, runs }: ComparisonSide): ComparisonSide {
  const [first] = runs;
  const shared = Object.entries(first?.conditions ?? {}).filter(([path, value]) =>
    runs.every(({ conditions }) => conditions[path] === value),
  );
  return { name, runs: runs.map((run) => ({ ...run, conditions: Object.fromEntries(shared) })) };
}

function compareLimits(
  [baseline, candidate]: readonly [ComparisonSide, ComparisonSide],
  common: readonly { readonly group: StudyGroup; readonly other: StudyGroup }[],
  searchedField: string,
  kind: MetricKind,
): Comparison {
  const metrics = common.flatMap(({ group, other }) => {
    const metric = [searchedField, settingsText(group.settings)].filter((part) => part !== "").join(" at ");
    return group.limit === undefined || other.limit === undefined
      ? []
      : { metric, kind, ...compareRanges([group.limit, group.runs.length], [other.limit, other.runs.length]) };
  });
  const found = (finding: MetricComparison["finding"]): boolean => metrics.some((metric) => metric.finding === finding);
  return {
    ...invalidComparison(baseline, candidate),
    outcome: found("worse") ? "regression" : found("unclear") ? "inconclusive" : "pass",
    metrics,
  };
}

/**
 * Compares the confidence ranges of two limits, each with its number of runs. The limits differ only if the ranges do
 * not overlap.
 */
function compareRanges(
  [before, runsBefore]: readonly [StudyLimit, number],
  [now, runsNow]: readonly [StudyLimit, number],
): Omit<MetricComparison, "metric" | "kind"> {
  const isOpen = [before, now].some(({ state }) => state === "open" || state === "searching");
  const finding = isOpen ? "unclear" : now.high < before.low ? "worse" : now.low > before.high ? "better" : "no-worse";
  const middle = ({ low, high }: StudyLimit): number => Math.sqrt(low * high);
  const spread = (limit: StudyLimit, runs: number) => ({
    runs,
    median: middle(limit),
    min: limit.low,
    max: limit.high,
  });
  return {
    better: "higher",
    scale: "relative",
    cliffs_delta: 0,
    p: 1,
    p_corrected: 1,
    more_runs: null,
    finding,
    why: isOpen
      ? "a search has not ended"
      : finding === "no-worse"
        ? "the ranges overlap"
        : "the ranges do not overlap",
    baseline: spread(before, runsBefore),
    candidate: spread(now, runsNow),
    difference: middle(now) - middle(before),
    change: middle(now) / middle(before) - 1,
    interval: { low: now.low / before.high - 1, high: now.high / before.low - 1 },
    threshold: before.high / before.low - 1,
  };
}

const kindOf = (text: string): MetricKind =>
  parseRate(text) !== undefined ? "rate" : parseDuration(text) !== undefined ? "duration" : "count";
