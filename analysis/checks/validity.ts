import { registeredBuiltInCheckers } from "../../schema/checkers/registry.ts";
import type { CheckResult, ObjectiveResult, Reason, Summary } from "../../schema/results/summary.ts";
import type { EvidenceGap, Judgement } from "../checkers/judgement.ts";
import type { CompleteRun, RunExecution } from "../measured-run.ts";
import { plural, upperFirst } from "../report/format.ts";
import type { RunData } from "../results/read-run.ts";
import type { ValidityFailure, VerdictDecision } from "../verdict.ts";
import { CheckFindings, type ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { clockCheck } from "./clock.ts";
import { clusterOutageCheck } from "./cluster-outage.ts";
import { checkConnectorPrograms, connectorFailures } from "./connector-program.ts";
import { cpuStarvationCheck } from "./cpu-starvation.ts";
import { eventConsistencyCheck, failoverCheck, sampleSizeCheck } from "./data-consistency.ts";
import { blamingDowntime } from "./downtime.ts";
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
  ["driver-saturated", blamingDowntime(saturationCheck)],
  ["driver-busy", driverHeadroomCheck],
  ["machine-starved", blamingDowntime(cpuStarvationCheck)],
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

/** Runs all validity checks that apply to a run. `whole` is null if the results are damaged. */
export function runValidityChecks(
  data: RunData,
  whole: CompleteRun | null,
  objectives: readonly Pick<ObjectiveResult, "met">[],
): CheckOutcome[] {
  const { spec, conductor, experiment, environment } = data;
  const protocol = spec === null || conductor === null ? null : { spec, conductor, experiment, environment };
  const outcomes = runIndependentChecks(data, protocol, whole);
  const wouldPass = objectives.every(({ met }) => met) && outcomes.every(({ failures }) => failures.length === 0);
  const outage = runCheck(
    { name: "cluster-outage", title: reasons["cluster-outage"].title },
    clusterOutageCheck(wouldPass),
    protocol,
  );
  return outage.isSkipped ? outcomes : [...outcomes, outage];
}

/** Runs the checks whose outcome does not depend on that of the others. */
function runIndependentChecks(data: RunData, protocol: RunInCluster | null, whole: CompleteRun | null): CheckOutcome[] {
  const { conductor } = data;
  // A run that ended in the warm-up never reached its faults or link changes, so their absence is not a finding.
  const isApplicable = (name: string): boolean => conductor?.endedInWarmUp === undefined || name === "members";
  const connector = runCheck(
    { name: "connector", title: reasons.connector.title },
    (_, found) => checkConnectorPrograms(data, whole, found),
    protocol,
  );
  // A failed connector ends the run, so the other checks would report only its consequences.
  if (connectorFailures(data).length > 0) return [checkCompleteness(data), connector];
  return [
    checkCompleteness(data),
    ...(connector.isSkipped ? [] : [connector]),
    ...executionChecks.map(([name, check]) =>
      runCheck({ name, title: reasons[name].title }, check, isApplicable(name) ? protocol : null),
    ),
    ...dataChecks.map(([name, check]) =>
      runCheck({ name, title: reasons[name].title }, withEvidenceGaps(name, check), whole),
    ),
    ...checkerChecks(whole),
  ];
}

/** Returns the summary's fields about validity. A failure that did not make the run invalid is listed as a warning. */
export function reportValidity(
  data: RunData,
  outcomes: readonly CheckOutcome[],
  decision: VerdictDecision,
): Pick<Summary, "reasons" | "warnings" | "checks"> {
  const { irrelevant, overruled } = decision;
  const reported = outcomes.map(({ failures, warnings, ...outcome }) => ({
    ...outcome,
    failures: failures.filter((failure) => !irrelevant.includes(failure)),
    warnings: [...failures.filter((failure) => irrelevant.includes(failure)).map(afterFailure), ...warnings],
  }));
  return {
    reasons: decision.reasons.map(toReason),
    warnings: [...overruled.map(afterFailure), ...data.warnings, ...reported.flatMap(({ warnings }) => warnings)].map(
      toReason,
    ),
    checks: reported.map(toCheckResult),
  };
}

/** The usual advice for missing evidence, such as a waiver, is wrong if the failure of the run explains the gap. */
const afterFailure = (failure: ValidityFailure): ValidityFailure =>
  failure.property === undefined || failure.machine
    ? failure
    : { ...failure, fix: "The failure may have destroyed this evidence, so fix the failure first." };

const toReason = ({ property: _, missesEvent: __, explainsDamage: ___, ...reason }: ValidityFailure): Reason => reason;

function toCheckResult({ check, title, text, isSkipped, failures, warnings }: CheckOutcome): CheckResult {
  const findingsText = [...failures, ...warnings].map((finding) => finding.text).join(" ");
  const outcome = isSkipped ? "skipped" : failures.length > 0 ? "failed" : warnings.length > 0 ? "warned" : "passed";
  return { check, title, outcome, text: findingsText || upperFirst(text) };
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

/** The findings of one validity check, before the verdict is decided. */
export interface CheckOutcome extends Pick<CheckResult, "check" | "title"> {
  /** The summary of the check, which the report shows if there are no findings. */
  readonly text: string;
  readonly isSkipped: boolean;
  readonly failures: readonly ValidityFailure[];
  readonly warnings: readonly Reason[];
}

function runCheck<Run extends RunExecution>(
  { name, title }: { readonly name: string; readonly title: string },
  check: ValidityCheck<Run>,
  run: Run | null,
): CheckOutcome {
  const found = new CheckFindings();
  const text = run === null ? null : check(run, found);
  const findingsOf = (severity: "failure" | "warning"): ValidityFailure[] =>
    found.all
      .filter((finding) => finding.severity === severity)
      .map(({ text, fix, machine, property, missesEvent, explainsDamage, check = name }) => ({
        check,
        text: upperFirst(text),
        fix,
        ...(machine && { machine }),
        ...(property !== undefined && { property }),
        ...(missesEvent && { missesEvent }),
        ...(explainsDamage && { explainsDamage }),
      }));
  const skipped = run === null ? "Not checked, because the results are incomplete." : "Not applicable to this run.";
  return {
    check: name,
    title,
    text: text ?? skipped,
    isSkipped: text === null,
    failures: findingsOf("failure"),
    warnings: findingsOf("warning"),
  };
}

const checkCompleteness = ({ damage, workers }: RunData): CheckOutcome => ({
  check: "results",
  title: reasons.results.title,
  text: `The run specification, and the result files of ${plural(workers.length, "driver")} and of the conductor that coordinates them, are intact.`,
  isSkipped: false,
  failures: damage,
  warnings: [],
});
