import { formatNameList } from "../../schema/errors.ts";
import type { Objective } from "../../schema/objectives/objectives.ts";
import { analyzePromql, type ExpressionTraits } from "../../schema/observe/promql.ts";
import { type Evaluation, scrapeIntervalMs } from "../../schema/results/telemetry-files.ts";
import { type TimeWindow, totalDurationMs } from "../../schema/workload/rate-over-time.ts";
import type { CompleteRun } from "../measured-run.ts";
import { impliedRestartObjectives } from "../metrics/pod-changes.ts";
import {
  evaluationOf,
  isBetween,
  isUnusedCounter,
  isUsableValue,
  longestScrapeGapMs,
  objectiveTimeRanges,
  objectiveValues,
  parseSampleValue,
  type ScrapeWindow,
  scrapeWindows,
  unscrapedMembers,
  valuesBetween,
  violatesBounds,
} from "../metrics/promql.ts";
import {
  type Downtime,
  downtimes,
  missedSamples,
  missedScrapes,
  presenceOf,
  wasDown,
} from "../metrics/scrape-coverage.ts";
import { judgeObjectives } from "../objectives.ts";
import { formatMetric, plural } from "../report/format.ts";
import { type CheckFinding, CheckFindings, type ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

const fixes = reasons.expressions;

/** A PromQL objective with the data that is needed to validate it. */
interface PromqlCheckInput {
  readonly run: CompleteRun;
  readonly objective: Objective;
  readonly evaluation: Evaluation;
  readonly traits: ExpressionTraits;
  readonly windows: readonly ScrapeWindow[];
  readonly down: readonly Downtime[];
}

/**
 * Checks that Prometheus has data from every member for the entire evaluated period. If the run missed an objective
 * anyway, data gaps are only warnings.
 */
export const promqlCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const judged = run.objectives.filter(({ promql }) => promql !== undefined);
  if (judged.length === 0) return null;
  if (run.observed === null) {
    found.failure("Prometheus data could not be collected: metrics.json is missing.", fixes.prometheus);
    return "";
  }
  const gaps = new CheckFindings();
  const isOlder = run.observed.evaluations === undefined;
  const unread = unscrapedMembers(run);
  if (unread.length > 0) {
    (isOlder ? found : gaps).failure(`Prometheus never read the metrics of ${unread.join(", ")}.`, fixes.members);
  }
  for (const objective of judged) {
    const evaluation = evaluationOf(objective, run);
    const { length } = objectiveValues(objective, run);
    if (evaluation?.problem !== undefined) {
      found.failure(`Prometheus could not evaluate ${objective.metric}: ${evaluation.problem}`, fixes.prometheus);
    } else if (length === 0) found.failure(...explainMissingValue(objective, evaluation));
    else if (evaluation === undefined) checkOlderResults(objective, length, run, found);
    else {
      const traits = analyzePromql(evaluation.expression);
      const windows = scrapeWindows(objective, run, evaluation);
      const subject = { run, objective, evaluation, traits, windows, down: downtimes(run, evaluation) };
      for (const check of [checkScrapes, checkPresence, checkResults, checkClosingScrapes]) check(subject, gaps);
    }
  }
  const fails = [...judgeObjectives(run.objectives, run.metrics, run), ...impliedRestartObjectives(run)].some(
    ({ met }) => !met,
  );
  const distinct = new Map<string, CheckFinding>(gaps.all.map((finding) => [finding.text, finding]));
  for (const { severity, text, fix } of distinct.values()) found.add(fails ? "warning" : severity, text, fix);
  return `Prometheus had values for ${plural(judged.length, "expression")}.`;
};

function explainMissingValue(
  { metric, promql }: Objective,
  evaluation: Evaluation | undefined,
): [text: string, fix: string] {
  const similar = evaluation?.inputs.flatMap(({ similarNames = [] }) => similarNames) ?? [];
  if (evaluation?.series.some(({ points }) => points.some(([, value]) => typeof value !== "number"))) {
    return [`The expression ${metric} was never a finite number.`, fixes.undefined];
  }
  const hint = similar.length === 0 ? "" : ` The members export ${similar.join(", ")}.`;
  const fix = `${fixes.names} If no result means 0, write \`(${promql}) or vector(0)\`.`;
  return [`The expression ${metric} never had a value.${hint}`, fix];
}

/** Checks results in the older format, which has neither scrape times nor NaN values. */
function checkOlderResults(objective: Objective, values: number, run: CompleteRun, found: CheckFindings): void {
  const lastsMs =
    objective.during === "run" ? run.spec.phases.measureMs : totalDurationMs(objectiveTimeRanges(objective, run));
  const evaluations = Math.floor(lastsMs / scrapeIntervalMs);
  if (values < evaluations / 2) {
    found.warning(
      `The expression ${objective.metric} had a value in only ${values} of ${evaluations} evaluations.`,
      fixes.names,
    );
  }
}

const formatRunTime = (atMs: number | undefined, { measureFromMs }: CompleteRun): string =>
  `${(((atMs ?? 0) - measureFromMs) / 1000).toFixed(1)} s`;

/**
 * Reports missed scrapes. An aggregation hides a member that is not scraped, and the Prometheus lookback repeats stale
 * samples.
 */
function checkScrapes({ run, evaluation, traits, windows, down }: PromqlCheckInput, found: CheckFindings): void {
  const hasSource = evaluation.inputs.some(({ members, others }) => members.length + others.length > 0);
  if (!hasSource && traits.selectors.some(({ name }) => name !== undefined)) {
    found.failure(`Prometheus scraped no target that ${evaluation.expression} selects.`, fixes.members);
  }
  for (const input of evaluation.inputs) {
    for (const member of input.members) {
      const missing = windows.flatMap((window) => missedScrapes(member, window, down));
      if (missing.length === 0) continue;
      const count = `${plural(missing.length, "scrape")} of ${member.pod}`;
      found.failure(
        `Prometheus missed ${count} while it was up, the first at ${formatRunTime(missing[0], run)}.`,
        fixes.members,
      );
    }
    for (const { pod, missing } of windows.flatMap((window) => missedSamples(input, window, down, run))) {
      if (missing.length === 0) continue;
      const what = pod === undefined ? input.selector : `${input.selector} of ${pod}`;
      found.failure(`The metric ${what} had no recent sample at ${formatRunTime(missing[0], run)}.`, fixes.prometheus);
    }
  }
}

/** Reports members that respond to scrapes but omit the metric, or report NaN or a stale sample for it. */
function checkPresence(
  { run, objective, evaluation, traits, windows, down }: PromqlCheckInput,
  found: CheckFindings,
): void {
  if (isUnusedCounter(objective, evaluation)) {
    found.warning(`No member ever exported ${objective.promql}, so it counts as 0.`, `${fixes.absent} ${fixes.names}`);
    return;
  }
  const named = evaluation.inputs.filter((input) => traits.selectors.find(({ text }) => text === input.selector)?.name);
  for (const { selector, members, similarNames = [] } of named) {
    if (similarNames.length > 0) {
      found.warning(`No member exports ${selector}; they export ${similarNames.join(", ")}.`, fixes.names);
    }
    const silent = requiresEveryMember(objective, traits) ? membersWithoutSample(members, windows, down) : [];
    if (silent.length > 0) {
      found.failure(
        `The metric ${selector} was absent or NaN in every scrape of ${formatNameList(silent)}.`,
        fixes.someMembers,
      );
    }
    for (const window of windows) {
      const all = members.map((member) => ({ pod: member.pod, ...presenceOf(member, window, down) }));
      for (const { pod, stops, starts } of all) {
        // A metric that only the leader exports can move to another member.
        const moved = (atMs: number) =>
          all.some(
            (other) => other.pod !== pod && other.starts.some((ms) => Math.abs(ms - atMs) < 2 * scrapeIntervalMs),
          );
        const stop = stops.find((atMs) => !moved(atMs));
        if (stop !== undefined) {
          const text = `The pod ${pod} stopped reporting a current number for ${selector} at ${formatRunTime(stop, run)}.`;
          found.add(traits.handlesAbsence ? "warning" : "failure", text, fixes.absent);
        }
        if (starts.length > 0 && traits.countsEvents && traits.hasRange) {
          const text = `The counter ${selector} appeared on ${pod} at ${formatRunTime(starts[0], run)}, and a rate does not count its first value.`;
          found.add(objective.max === 0 ? "failure" : "warning", text, fixes.newCounter);
        }
      }
      const lacking = all
        .filter(({ pod, absent, stops }) => absent.length > 0 && stops.length === 0 && !silent.includes(pod))
        .map(({ pod }) => pod);
      if (lacking.length > 0 && !traits.handlesAbsence) {
        found.warning(
          `The metric ${selector} was absent or NaN in some or all scrapes of ${lacking.join(", ")}.`,
          fixes.absent,
        );
      }
    }
  }
}

/**
 * Returns false if the expression handles missing series, or puts only an upper bound on counters that appear with
 * their first event.
 */
const requiresEveryMember = (
  { min }: Objective,
  { handlesAbsence, filters, countsEvents }: ExpressionTraits,
): boolean => !handlesAbsence && !filters && !(countsEvents && min === undefined);

/** Returns the pods that responded to scrapes in the windows, but never with a numeric value for the metric. */
function membersWithoutSample(
  members: Evaluation["inputs"][number]["members"],
  windows: readonly ScrapeWindow[],
  down: readonly Downtime[],
): string[] {
  return members.flatMap((member) => {
    const scrapes = windows.flatMap((window) => member.scrapes.filter((atMs) => isBetween(window, atMs)));
    const absent = windows.flatMap((window) => presenceOf(member, window, down).absent);
    return scrapes.length > 0 && absent.length === scrapes.length ? member.pod : [];
  });
}

/** Returns the first gap in `times` that is longer than one missed scrape and that `isExcused` does not accept. */
function firstGap(times: readonly number[], { fromMs, toMs }: TimeWindow, isExcused: (gap: TimeWindow) => boolean) {
  const edges = [fromMs, ...times.filter((atMs) => atMs > fromMs && atMs < toMs), toMs];
  return edges
    .slice(1)
    .map((endMs, index) => ({ fromMs: edges[index] ?? endMs, toMs: endMs }))
    .find((gap) => gap.toMs - gap.fromMs > longestScrapeGapMs && !isExcused(gap));
}

/**
 * Reports gaps in the result of the expression. They can occur even with complete inputs: a quantile without
 * observations is NaN, and a short range is empty.
 */
function checkResults(
  { run, objective, evaluation, traits, windows, down }: PromqlCheckInput,
  found: CheckFindings,
): void {
  if (isUnusedCounter(objective, evaluation)) return;
  const series = evaluation.series.map(({ labels, points }) => ({
    labels,
    usable: points.flatMap(([atMs, value]) => (isUsableValue(objective, parseSampleValue(value)) ? atMs : [])),
    unusable: points.flatMap(([atMs, value]) => (isUsableValue(objective, parseSampleValue(value)) ? [] : atMs)),
  }));
  const report = (severity: CheckFinding["severity"], what: string, gap: TimeWindow | undefined, fix: string) => {
    if (gap)
      found.add(
        severity,
        `The expression ${what} had no finite value from ${formatRunTime(gap.fromMs, run)} to ${formatRunTime(gap.toMs, run)}.`,
        fix,
      );
  };
  /**
   * Accepts a gap that a downtime covers, with a margin of two scrapes at each end, because a rate needs two samples.
   */
  const excusedBy = (pod: string | undefined) => (gap: TimeWindow) => {
    for (let atMs = gap.fromMs; atMs <= gap.toMs; atMs += evaluation.stepMs) {
      if (!wasDown(down, pod, { fromMs: atMs - 2 * scrapeIntervalMs, toMs: atMs + scrapeIntervalMs })) return false;
    }
    return true;
  };
  // A member that is down can make an aggregate over all members undefined, but not the metrics of other pods.
  const others = evaluation.inputs.flatMap((input) => input.others.map(({ pod }) => pod));
  const sources = others.length === 0 ? [undefined] : others;
  const anyUsable = [...new Set(series.flatMap(({ usable }) => usable))].sort((left, right) => left - right);
  for (const { judged } of windows) {
    // A series that the load creates has no rate until its second sample, two scrapes after the start.
    const window = {
      ...judged,
      fromMs: Math.max(judged.fromMs, run.startAtMs + (traits.hasRange ? scrapeIntervalMs : 0)),
    };
    const empty = firstGap(anyUsable, window, (gap) => sources.every((pod) => excusedBy(pod)(gap)));
    const isUndefined = (gap: TimeWindow | undefined, unusable: readonly number[]) =>
      gap !== undefined && unusable.some((atMs) => isBetween(gap, atMs));
    const hasNaN = series.some(({ unusable }) => isUndefined(empty, unusable));
    const isIntended = !hasNaN && (traits.filters || (traits.countsEvents && objective.min === undefined));
    const fix = hasNaN ? fixes.undefined : empty?.fromMs === window.fromMs ? fixes.late : fixes.absent;
    report(isIntended ? "warning" : "failure", objective.metric, empty, fix);
    for (const { labels, usable, unusable } of empty === undefined && series.length > 1 ? series : []) {
      const firstMs = usable.find((atMs) => isBetween(window, atMs));
      const gap = firstGap(usable, { ...window, fromMs: firstMs ?? window.fromMs }, excusedBy(labels.pod));
      const name = `${objective.metric} of ${JSON.stringify(labels)}`;
      if (isUndefined(gap, unusable)) report("failure", name, gap, fixes.undefined);
      else if (firstMs !== undefined && !traits.filters && !traits.handlesAbsence)
        report("warning", name, gap, fixes.absent);
    }
  }
}

/**
 * Reports a violation that first appears in the scrapes just after a window, because it may have started inside the
 * window. It prevents a pass, unless a change of load or a fault at the end of the window explains it.
 */
function checkClosingScrapes(
  { run, objective, evaluation, traits, windows }: PromqlCheckInput,
  found: CheckFindings,
): void {
  if (objectiveValues(objective, run).some((value) => violatesBounds(objective, value))) return;
  for (const { toMs, closing } of windows) {
    const value = valuesBetween(objective, evaluation, closing).find((one) => violatesBounds(objective, one));
    if (value === undefined) continue;
    const isLoadOver = toMs >= run.measureFromMs + run.spec.phases.measureMs;
    const isFallingRate = traits.hasRange && value < (objective.min ?? value);
    const faultStarts = run.conductor.faults.some(
      ({ actedAtMs }) => actedAtMs !== null && isBetween({ fromMs: toMs, toMs: closing.toMs }, actedAtMs),
    );
    const isExplained = isLoadOver ? isFallingRate : faultStarts || loadChangesAt(toMs, run);
    const shown = Number.isFinite(value) ? formatMetric("value", value) : "infinite";
    const text = `The expression ${objective.metric} was ${shown} in the first scrape after ${formatRunTime(toMs, run)}, where its window ends; it may have been so before.`;
    found.add(isExplained ? "warning" : "failure", text, fixes.edge);
  }
}

/** Returns true if a load stage starts at `atMs` and does not keep the level at which the previous stage ended. */
function loadChangesAt(atMs: number, { spec, startAtMs }: CompleteRun): boolean {
  const levels = spec.arrival.levels ?? [];
  let endMs = startAtMs;
  return levels.some(({ ms, to }, index) => {
    endMs += ms;
    const next = levels[index + 1];
    return endMs === atMs && next !== undefined && (next.from !== to || next.to !== to);
  });
}
