import { registeredBuiltInCheckers } from "../../schema/checkers/registry.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import type { CheckResult, ObjectiveResult, Reason, Summary } from "../../schema/results/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { EvidenceGap, Judgement } from "../checkers/judgement.ts";
import { hasViolation } from "../checkers/run-checkers.ts";
import type { CompleteRun, RunExecution } from "../measured-run.ts";
import { plural, upperFirst } from "../report/format.ts";
import type { RunData } from "../results/read-run.ts";
import { CheckFindings, type ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { clockCheck } from "./clock.ts";
import { cpuStarvationCheck } from "./cpu-starvation.ts";
import { eventConsistencyCheck, failoverCheck, sampleSizeCheck } from "./data-consistency.ts";
import { driverHeadroomCheck, saturationCheck } from "./driver-saturation.ts";
import { faultsCheck } from "./faults.ts";
import { objectiveDataCheck } from "./judged-operations.ts";
import { linksCheck } from "./links.ts";
import { hiddenRestartsCheck, logLinesCheck } from "./logs.ts";
import { membersCheck, type RunInCluster } from "./members.ts";
import { noiseCheck } from "./noise.ts";
import { promqlCheck } from "./promql.ts";
import { systemMetricsCheck } from "./system-metrics.ts";
import { warmupCheck } from "./warm-up.ts";
import { workersCheck } from "./workers.ts";

type NamedChecks<Run extends RunExecution> = readonly (readonly [
  name: keyof typeof reasons,
  check: ValidityCheck<Run>,
])[];

/** The checks that run whenever the run spec and the conductor's record are readable. */
export const executionChecks: NamedChecks<RunInCluster> = [
  ["workers", workersCheck],
  ["members", membersCheck],
  ["faults", faultsCheck],
  ["links", linksCheck],
];
/** The checks that run only if all result files are intact. */
export const dataChecks: NamedChecks<CompleteRun> = [
  ["driver-saturated", saturationCheck],
  ["driver-busy", driverHeadroomCheck],
  ["machine-starved", cpuStarvationCheck],
  ["own-metrics", systemMetricsCheck],
  ["clock", clockCheck],
  ["events-disagree", eventConsistencyCheck],
  ["nothing-judged", objectiveDataCheck],
  ["expressions", promqlCheck],
  ["log-lines", logLinesCheck],
  ["hidden-restarts", hiddenRestartsCheck],
  ["too-few-operations", sampleSizeCheck],
  ["failover-unclear", failoverCheck],
  ["warm-up", warmupCheck],
  ["noise-floor", noiseCheck],
];

/** Runs all validity checks that apply to a run. `complete` is null if the results are damaged. */
export function judgeValidity(
  data: RunData,
  complete: CompleteRun | null,
  objectives: readonly ObjectiveResult[],
): Pick<Summary, "reasons" | "warnings" | "checks"> {
  const whole = complete && hasDefiniteFailure(complete, objectives) ? withPropertyWarnings(complete) : complete;
  const { spec, conductor, experiment, environment } = data;
  const protocol = spec === null || conductor === null ? null : { spec, conductor, experiment, environment };
  // A run that ended in the warm-up never reached its faults or link changes, so their absence is not a finding.
  const isApplicable = (name: string): boolean => conductor?.endedInWarmUp === undefined || name === "members";
  const judged = [
    checkCompleteness(data),
    ...executionChecks.map(([name, check]) =>
      runCheck({ name, title: reasons[name].title }, check, isApplicable(name) ? protocol : null),
    ),
    ...dataChecks.map(([name, check]) =>
      runCheck({ name, title: reasons[name].title }, withEvidenceGaps(name, check), whole),
    ),
    ...checkerChecks(whole),
  ];
  const failureReasons = judged.flatMap((one) => one.reasons);
  const warnings = [...data.warnings, ...judged.flatMap((one) => one.warnings)];
  const checks = judged.map((one) => one.result);
  // A violation fails the run even if it would otherwise be invalid, unless its result files contradict each other.
  return whole !== null &&
    hasViolation(whole.checked) &&
    !failureReasons.some(({ check }) => check === "events-disagree")
    ? { reasons: [], warnings: [...failureReasons, ...warnings], checks }
    : { reasons: failureReasons, warnings, checks };
}

/** Returns true if the run missed an objective that does not depend on a checker with evidence gaps. */
function hasDefiniteFailure({ checked, experiment }: CompleteRun, objectives: readonly ObjectiveResult[]): boolean {
  const system = systemOf(experiment.network);
  const doubting = checked.flatMap(({ checker, judgement }) => (judgement.unknown?.length ? checker.name : []));
  return objectives.some(
    ({ met, metric }) => !met && !doubting.includes(parseMetric(metric, system)?.checker?.name ?? ""),
  );
}

/**
 * Downgrades evidence gaps for individual properties to warnings. An unknown property prevents a pass, but must not
 * hide a failure: for example, writes cannot be read back from a crashed network. Gaps caused by a busy machine are
 * kept, because the machine may also have caused the failure.
 */
function withPropertyWarnings(run: CompleteRun): CompleteRun {
  const isWarning = ({ property, machine }: EvidenceGap): boolean => property !== undefined && !machine;
  const checked = run.checked.map((outcome) => {
    const { unknown = [], warnings = [] } = outcome.judgement;
    const judgement = {
      ...outcome.judgement,
      unknown: unknown.filter((doubt) => !isWarning(doubt)),
      warnings: [...unknown.filter(isWarning), ...warnings],
    };
    return { ...outcome, judgement };
  });
  return { ...run, checked };
}

/**
 * Converts the evidence gaps of each checker into a validity check. Built-in checkers with nothing to check are listed
 * as skipped.
 */
function checkerChecks(whole: CompleteRun | null): CheckOutcome[] {
  const checked = whole?.checked ?? [];
  const names = new Set(
    [...registeredBuiltInCheckers().filter(({ isOptIn }) => !isOptIn), ...checked.map(({ checker }) => checker)].map(
      ({ name }) => name,
    ),
  );
  return [...names].flatMap((name) => {
    const { checker = registeredBuiltInCheckers().find((one) => one.name === name), judgement } =
      checked.find((one) => one.checker.name === name) ?? {};
    if (checker === undefined || checker.check === null) return [];
    const own = checker.check ?? checker;
    const check: ValidityCheck<CompleteRun> = (_, found) => {
      addEvidenceGaps(judgement, found, (check) => dataChecks.every(([shared]) => shared !== check));
      return judgement?.coverage ?? null;
    };
    return runCheck(own, check, whole);
  });
}

/** Extends a shared check with the evidence gaps that checkers report under its name. */
const withEvidenceGaps =
  (name: string, check: ValidityCheck<CompleteRun>): ValidityCheck<CompleteRun> =>
  (run, found) => {
    const text = check(run, found);
    for (const { judgement } of run.checked) addEvidenceGaps(judgement, found, (other) => other === name);
    return text;
  };

function addEvidenceGaps(
  judgement: Judgement | undefined,
  found: CheckFindings,
  isWanted: (check?: string) => boolean,
): void {
  const { unknown = [], warnings = [] } = judgement ?? {};
  // One gap in the observations can leave several properties unknown.
  const distinct = (doubts: readonly EvidenceGap[]) =>
    new Map(doubts.filter(({ check }) => isWanted(check)).map((doubt) => [doubt.text, doubt])).values();
  for (const doubt of distinct(unknown)) found.all.push({ ...doubt, severity: "failure" });
  for (const doubt of distinct(warnings)) found.all.push({ ...doubt, severity: "warning" });
}

interface CheckOutcome {
  readonly result: CheckResult;
  readonly reasons: Reason[];
  readonly warnings: Reason[];
}

function runCheck<Run extends RunExecution>(
  { name, title }: { readonly name: string; readonly title: string },
  check: ValidityCheck<Run>,
  run: Run | null,
): CheckOutcome {
  const found = new CheckFindings();
  const text = run === null ? null : check(run, found);
  const reasonsOf = (severity: "failure" | "warning"): Reason[] =>
    found.all
      .filter((finding) => finding.severity === severity)
      .map(({ text, fix, machine, check = name }) => ({
        check,
        text: upperFirst(text),
        fix,
        ...(machine && { machine }),
      }));
  const failures = reasonsOf("failure");
  const warnings = reasonsOf("warning");
  const findingsText = [...failures, ...warnings].map((reason) => reason.text).join(" ");
  const outcome =
    text === null ? "skipped" : failures.length > 0 ? "failed" : warnings.length > 0 ? "warned" : "passed";
  const skipped = run === null ? "Not checked, because the results are incomplete." : "Not applicable to this run.";
  return {
    result: { check: name, title, outcome, text: findingsText || upperFirst(text ?? skipped) },
    reasons: failures,
    warnings,
  };
}

function checkCompleteness(data: RunData): CheckOutcome {
  const { damage } = data;
  return {
    result: {
      check: "results",
      title: reasons.results.title,
      outcome: damage.length === 0 ? "passed" : "failed",
      text:
        damage.length === 0
          ? `The run specification, and the result files of ${plural(data.workers.length, "driver")} and of the conductor that coordinates them, are intact.`
          : damage.map((reason) => reason.text).join(" "),
    },
    reasons: [...damage],
    warnings: [],
  };
}
