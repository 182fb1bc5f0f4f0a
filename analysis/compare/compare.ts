import { fileInputError, formatNameList, InputError } from "../../schema/errors.ts";
import {
  type Comparison,
  type ComparisonOutcome,
  comparisonSchema,
  comparisonVersion,
  type MetricComparison,
  type RunRecord,
} from "../../schema/results/comparison.ts";
import type { Reason } from "../../schema/results/summary.ts";
import { formatCount, plural } from "../report/format.ts";
import {
  type ComparisonRule,
  comparisonRulesOf,
  displayOnlyReason,
  hasNoSamples,
  lackOfOperations,
  matchesPattern,
  mixedDefinitionReason,
  type Threshold,
} from "./metric-thresholds.ts";
import {
  compareSamples,
  defaultSignificanceOptions,
  type MetricSample,
  type SignificanceOptions,
} from "./significance.ts";

/** The runs on one side of a comparison: the baseline or the candidate. */
export interface ComparisonSide {
  /** The name of the stored baseline that the runs come from. */
  readonly name?: string | undefined;
  readonly runs: readonly RunRecord[];
}

/** The user-configurable options of a comparison. */
export interface CompareOptions extends Partial<SignificanceOptions> {
  readonly thresholds?: readonly Threshold[];
  /** Restricts the evaluation to these metrics. `*` matches any part of a name. */
  readonly metrics?: readonly string[];
  /** The paths, or path patterns, of the conditions that may differ between runs. */
  readonly allow?: readonly string[];
  /** Returns the group of a run. Runs are compared only within the same group. */
  readonly groupOf?: (run: RunRecord) => string;
  /** The invalid runs that were excluded, which are listed in the result. */
  readonly leftOut?: Comparison["left_out"];
}

/**
 * Compares baseline runs with candidate runs. Each run contributes one sample per metric, because the operations within
 * a run are correlated and do not show the variation between runs.
 *
 * A run in which most requests of an operation failed, without an objective that allows it, cannot be a baseline. As a
 * candidate, it is a regression regardless of the other metrics.
 *
 * @throws InputError if the runs are not comparable, or have no value for a requested metric
 */
export function compareRuns(
  baseline: ComparisonSide,
  candidate: ComparisonSide,
  options: CompareOptions = {},
): Comparison {
  const runs = [...baseline.runs, ...candidate.runs];
  const settings = { ...defaultSignificanceOptions, ...options };
  requireComparable(runs, options.allow);
  const noBaseline = failingRuns(baseline);
  if (noBaseline.length > 0) {
    const left = noBaseline.map((run) => {
      return { experiment: run.experiment, run: run.run, side: "baseline" as const, checks: failingChecks(run) };
    });
    return invalidComparison(baseline, candidate, [...(options.leftOut ?? []), ...left]);
  }
  const samples = samplesOf(countingUnmeasured(baseline, runs), countingUnmeasured(candidate, runs), options);
  const byDefinition = Map.groupBy(samples, ({ metric }) => mixedDefinitionReason(metric, runs));
  const comparable = byDefinition.get(undefined) ?? [];
  const { metrics, tests } = compareSamples(comparable, settings);
  const isIncomplete = samples.some((sample) => sample.onlyShown === undefined && !comparable.includes(sample));
  const failing = failingRuns(candidate);
  const outcome = failing.length > 0 ? "regression" : outcomeOf(metrics, isIncomplete);
  return comparisonSchema.parse({
    ...invalidComparison(baseline, candidate, options.leftOut),
    outcome,
    metrics,
    alpha: settings.alpha,
    tests,
    more_runs: outcome === "inconclusive" && !isIncomplete ? additionalRunsNeeded(metrics) : null,
    warnings: [
      ...failing.flatMap(failingReasons),
      ...[...byDefinition].flatMap(([why, omitted]) => (why === undefined ? [] : definitionWarning(why, omitted))),
      ...differenceReasons(runs, "conditions", "This difference was allowed, but it may explain the findings."),
      ...differenceReasons(
        runs,
        "surroundings",
        "Run both sides under the same conditions to be sure that it does not matter.",
      ),
      ...mixedImageWarnings(baseline, "baseline"),
      ...mixedImageWarnings(candidate, "candidate"),
      ...orderWarning(baseline, candidate),
    ],
  });
}

/** The name of the check that fails if most requests of an operation failed. */
export const operationsFailedCheck = "operations-failed";

/** Name of the check that fails when a run has a violation that no metric counts. */
export const violationCheck = "property-violated";

/** Returns the checks that make a candidate a regression and a baseline unusable, whatever its metrics are. */
export const failingChecks = (run: RunRecord): string[] => failingReasons(run).map(({ check }) => check);

const failingRuns = ({ runs }: ComparisonSide): RunRecord[] => runs.filter((run) => failingChecks(run).length > 0);

function failingReasons({ run, failing = [], violated = [] }: RunRecord): Reason[] {
  const reasons: Reason[] = [];
  if (failing.length > 0) {
    const text = `In ${run} most of ${failing.join(" and ")} failed, and no objective allows that.`;
    reasons.push({ check: operationsFailedCheck, text, fix: "Its report lists the errors." });
  }
  if (violated.length > 0) {
    const text = `Run ${run} violated ${violated.join(" and ")}.`;
    reasons.push({ check: violationCheck, text, fix: "Its report shows the evidence." });
  }
  return reasons;
}

/** Returns a comparison with the outcome `invalid`, which lists the runs but no metrics. */
export const invalidComparison = (
  baseline: ComparisonSide,
  candidate: ComparisonSide,
  leftOut: Comparison["left_out"] = [],
): Comparison => ({
  schema: comparisonVersion,
  outcome: "invalid",
  baseline: describeSide(baseline),
  candidate: describeSide(candidate),
  metrics: [],
  alpha: defaultSignificanceOptions.alpha,
  tests: 0,
  more_runs: null,
  left_out: leftOut,
  warnings: [],
});

const definitionWarning = (why: string, omitted: readonly MetricSample[]): Reason =>
  reason(
    "definition-changed",
    `Not compared: ${formatNameList(omitted.map(({ metric }) => metric))}. In the version that stored the baseline, ${why}.`,
    "Set the baseline again, from its run folders or from new runs: npx orrery baseline set <name> <run...>",
  );

/**
 * Returns `regression` if any evaluated metric is worse, and `pass` only if no evaluated metric is unclear.
 *
 * @param isIncomplete True if a metric that should be evaluated cannot be compared
 */
function outcomeOf(metrics: readonly MetricComparison[], isIncomplete: boolean): ComparisonOutcome {
  const judged = metrics.filter(({ finding }) => finding !== "shown");
  if (judged.some(({ finding }) => finding === "worse")) {
    return "regression";
  }
  return isIncomplete || judged.some(({ finding }) => finding === "unclear") ? "inconclusive" : "pass";
}

/**
 * Returns the number of additional runs needed to decide all unclear metrics, or null if one of them would need too
 * many.
 */
function additionalRunsNeeded(metrics: readonly MetricComparison[]): number | null {
  const unclear = metrics.filter(({ finding }) => finding === "unclear").map(({ more_runs }) => more_runs);
  return unclear.includes(null) ? null : Math.max(...unclear.map((runs) => runs ?? 0));
}

/**
 * Verifies that runs are comparable: no run is listed twice, and all have the same workload, network and cluster
 * settings.
 *
 * @param allow The paths, or path patterns, of the conditions that may differ
 * @throws InputError naming the settings that differ, and in which runs
 */
export function requireComparable(runs: readonly RunRecord[], allow: readonly string[] = []): void {
  const all = runs.map(({ experiment, run }) => `${experiment}/${run}`);
  const twice = [...new Set(all.filter((key, index) => all.indexOf(key) !== index))];
  const differing = differences(runs, "conditions").filter(
    ({ path }) => !allow.some((pattern) => matchesPattern(pattern, path)),
  );
  const problems = [
    ...twice.map((key) => ({
      path: key,
      rule: "this run is named twice: counting a value twice overstates the significance of differences.",
      fix: "Name each run once, on one side.",
    })),
    ...differing.map((one) => ({
      path: one.path,
      rule: `the runs differ in this setting: ${valuesText(one)}.`,
      fix: `Compare runs with the same value, or pass --allow ${one.path} if this is the difference you want to test.`,
    })),
  ];
  if (problems.length > 0) throw new InputError(problems);
}

/**
 * Gives the runs that had nothing to measure the flawless value of each correctness metric that shows a violation in any run.
 * The metric would otherwise not be judged, and the comparison could pass despite that violation.
 */
function countingUnmeasured(side: ComparisonSide, all: readonly RunRecord[]): ComparisonSide {
  if (side.runs.every(({ unmeasured }) => unmeasured === undefined)) return side;
  const violated = comparisonRulesOf(all, []).flatMap(({ metric, flawless }) =>
    flawless !== undefined && all.some(({ values }) => metric in values && values[metric] !== flawless)
      ? [[metric, flawless] as const]
      : [],
  );
  const runs = side.runs.map((run) => {
    const assumed = violated.filter(([metric]) => run.unmeasured?.includes(metric));
    return { ...run, values: { ...run.values, ...Object.fromEntries(assumed) } };
  });
  return { ...side, runs };
}

function samplesOf(baseline: ComparisonSide, candidate: ComparisonSide, options: CompareOptions): MetricSample[] {
  const runs = [...baseline.runs, ...candidate.runs];
  const measures = comparisonRulesOf(runs, options.thresholds ?? []);
  const isRequested = (metric: string): boolean =>
    options.metrics?.some((pattern) => matchesPattern(pattern, metric)) ?? false;
  // A threshold does not ask for its metric, so the runs may have had nothing to measure.
  const unmeasured = runs.flatMap((run) => run.unmeasured ?? []);
  const thresholds = (options.thresholds ?? [])
    .map(({ pattern }) => pattern)
    .filter((pattern) => !unmeasured.some((metric) => matchesPattern(pattern, metric)));
  const unknown = [...(options.metrics ?? []), ...thresholds].filter(
    (pattern) => !measures.some(({ metric }) => matchesPattern(pattern, metric)),
  );
  if (unknown.length > 0 || measures.length === 0) {
    const known = measures.map(({ metric }) => metric).join(", ");
    throw new InputError(
      (unknown.length > 0 ? unknown : [""]).map((path) => ({
        path,
        rule: "no run has a value for this metric.",
        fix: known === "" ? "Compare runs that measured something." : `There are ${known}.`,
      })),
    );
  }
  const { groupOf = () => "" } = options;
  const others = Map.groupBy(candidate.runs, groupOf);
  const alike = [...Map.groupBy(baseline.runs, groupOf)].map(([group, own]) => [own, others.get(group) ?? []] as const);
  return measures.flatMap((measure): MetricSample[] => {
    const without = runs.filter(({ values }) => values[measure.metric] === undefined);
    const missing = without.length;
    // A pattern may match a run or a member that had nothing to measure, such as a leader that acknowledged every write.
    const isExcused =
      !options.metrics?.includes(measure.metric) && without.every((run) => hasNoSamples(measure.metric, run));
    if (missing > 0 && isRequested(measure.metric) && !isExcused) {
      const rule = `${plural(missing, "run")} of ${runs.length} have no value for this metric.`;
      throw fileInputError(measure.metric, rule, "Leave those runs or this metric out.");
    }
    const first = valuesOf(baseline.runs, measure);
    const second = valuesOf(candidate.runs, measure);
    const why =
      missing > 0
        ? `${plural(missing, "run")} of ${runs.length} had no value`
        : options.metrics === undefined
          ? (unboundedReason([...first, ...second]) ?? displayOnlyReason(measure.metric, runs))
          : isRequested(measure.metric)
            ? undefined
            : "not asked for";
    const operations =
      why === undefined && options.metrics === undefined ? lackOfOperations(measure.metric, runs) : undefined;
    const onlyShown =
      operations === undefined
        ? why
        : `it needs ${formatCount(operations.needed)} operations per run, and one run had ${formatCount(operations.fewest)}`;
    const strata = alike
      .map(([one, other]) => ({ first: valuesOf(one, measure), second: valuesOf(other, measure) }))
      .filter((stratum) => stratum.first.length > 0 && stratum.second.length > 0);
    return strata.length === 0
      ? []
      : [{ ...measure, baseline: first, candidate: second, onlyShown, operations, strata }];
  });
}

const unboundedReason = (values: readonly number[]): string | undefined =>
  values.every((value) => value === Number.POSITIVE_INFINITY)
    ? "it was worse than could be measured in every run"
    : undefined;

function valuesOf(runs: readonly RunRecord[], { metric, better }: ComparisonRule): number[] {
  const unbounded = better === "lower" ? Number.POSITIVE_INFINITY : 0;
  return runs.flatMap(({ values }) => {
    const value = values[metric];
    return value === undefined ? [] : [value ?? unbounded];
  });
}

function describeSide({ name, runs }: ComparisonSide): Comparison["baseline"] {
  return {
    ...(name === undefined ? {} : { name }),
    runs: runs.map(({ experiment, run }) => ({ experiment, run })),
    images: imagesOf(runs),
  };
}

function imagesOf(runs: readonly RunRecord[]): Record<string, string[]> {
  const names = [...new Set(runs.flatMap(({ images }) => Object.keys(images)))].sort();
  return Object.fromEntries(
    names.map((name) => [name, [...new Set(runs.flatMap(({ images }) => images[name] ?? []))].sort()]),
  );
}

/** Returns the settings that differ between the runs, each with the run IDs grouped by value. */
function differences(runs: readonly RunRecord[], group: "conditions" | "surroundings") {
  const paths = [...new Set(runs.flatMap((run) => Object.keys(run[group])))];
  return paths.flatMap((path) => {
    const values = new Map<string, string[]>();
    for (const run of runs) {
      const value = run[group][path] ?? "absent";
      values.set(value, [...(values.get(value) ?? []), run.run]);
    }
    return values.size > 1 ? [{ path, values }] : [];
  });
}

/** Describes how a run differs from an earlier one in its settings, cluster, versions and images. */
export const differencesSince = (earlier: RunRecord, now: RunRecord): string[] =>
  (["conditions", "surroundings", "images"] as const).flatMap((group) =>
    [...new Set([earlier, now].flatMap((run) => Object.keys(run[group])))]
      .filter((path) => earlier[group][path] !== now[group][path])
      .map((path) => {
        const [before = "none", after = "none"] = [earlier, now].map((run) => run[group][path]);
        return `${group === "images" ? `image ${path}` : path}: ${before} then, ${after} now`;
      }),
  );

const valuesText = ({ values }: ReturnType<typeof differences>[number]): string =>
  [...values].map(([value, runs]) => `${value} in ${abbreviateRunList(runs)}`).join(", ");

const abbreviateRunList = (runs: readonly string[]): string =>
  runs.length <= 2 ? runs.join(" and ") : `${runs[0]} and ${runs.length - 1} more`;

const reason = (check: string, text: string, fix: string): Reason => ({ check, text, fix });

const differenceReasons = (runs: readonly RunRecord[], group: "conditions" | "surroundings", fix: string): Reason[] =>
  differences(runs, group).map((one) =>
    reason(`${group}-differ`, `The runs differ in ${one.path}: ${valuesText(one)}.`, fix),
  );

const mixedImageWarnings = ({ runs }: ComparisonSide, which: string): Reason[] =>
  Object.entries(imagesOf(runs))
    .filter(([, references]) => references.length > 1)
    .map(([name, references]) => {
      const text = `The ${which} runs do not all use the same ${name} image: ${references.join(", ")}.`;
      return reason("images-differ", text, "Put only runs of one version on a side.");
    });

/**
 * Warns if all runs of one side preceded all runs of the other, because a change of the machine over time could then
 * explain a difference.
 */
function orderWarning(baseline: ComparisonSide, candidate: ComparisonSide): Reason[] {
  const [before, after] = [baseline, candidate].map(({ runs }) =>
    runs.flatMap(({ started }) => (started === null ? [] : Date.parse(started))),
  ) as [number[], number[]];
  const apart = Math.max(...before) < Math.min(...after) || Math.max(...after) < Math.min(...before);
  const text =
    "All runs of one side came before all of the other, so a machine that changed in between looks like a change of the network.";
  return before.length + after.length > 2 && apart
    ? [reason("one-after-the-other", text, "Alternate between the two sides to confirm a finding.")]
    : [];
}
