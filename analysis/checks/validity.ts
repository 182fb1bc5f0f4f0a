import { registeredBuiltInCheckers } from "../../schema/checkers/registry.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import type { CheckResult, ObjectiveResult, Reason, Summary } from "../../schema/results/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { Doubt, Judgement } from "../checkers/judgement.ts";
import { hasViolation } from "../checkers/run-checkers.ts";
import type { Protocol, WholeRun } from "../measured-run.ts";
import { plural, sentence } from "../report/format.ts";
import type { RunData } from "../results/read.ts";
import { type Check, Findings } from "./check.ts";
import { clockCheck } from "./clock.ts";
import { agreementCheck, failoverCheck, sampleCheck } from "./data-consistency.ts";
import { busyCheck, saturationCheck } from "./driver.ts";
import { faultsCheck } from "./faults.ts";
import { judgedCheck } from "./judged-operations.ts";
import { linksCheck } from "./links.ts";
import { hiddenRestartsCheck, logLinesCheck } from "./logs.ts";
import { machineCheck } from "./machine.ts";
import { membersCheck, type RunInCluster } from "./members.ts";
import { noiseCheck } from "./noise.ts";
import { expressionsCheck } from "./promql.ts";
import { reasons } from "./reasons.ts";
import { ownMetricsCheck } from "./system-metrics.ts";
import { warmupCheck } from "./warm-up.ts";
import { workersCheck } from "./workers.ts";

type Checks<Run extends Protocol> = readonly (readonly [name: keyof typeof reasons, check: Check<Run>])[];

/** The checks that run whenever the run spec and the conductor's record are readable. */
export const protocolChecks: Checks<RunInCluster> = [
  ["workers", workersCheck],
  ["members", membersCheck],
  ["faults", faultsCheck],
  ["links", linksCheck],
];
/** The checks that run only if all result files are intact. */
export const dataChecks: Checks<WholeRun> = [
  ["driver-saturated", saturationCheck],
  ["driver-busy", busyCheck],
  ["machine-starved", machineCheck],
  ["own-metrics", ownMetricsCheck],
  ["clock", clockCheck],
  ["events-disagree", agreementCheck],
  ["nothing-judged", judgedCheck],
  ["expressions", expressionsCheck],
  ["log-lines", logLinesCheck],
  ["hidden-restarts", hiddenRestartsCheck],
  ["too-few-operations", sampleCheck],
  ["failover-unclear", failoverCheck],
  ["warm-up", warmupCheck],
  ["noise-floor", noiseCheck],
];

/** Runs all validity checks that apply to a run. `complete` is null if the results are damaged. */
export function judgeValidity(
  data: RunData,
  complete: WholeRun | null,
  objectives: readonly ObjectiveResult[],
): Pick<Summary, "reasons" | "warnings" | "checks"> {
  const whole = complete && failsWithoutDoubt(complete, objectives) ? withPropertyWarnings(complete) : complete;
  const { spec, conductor, experiment, environment } = data;
  const protocol = spec === null || conductor === null ? null : { spec, conductor, experiment, environment };
  // A run that ended in the warm-up never reached its faults or link changes, so their absence is not a finding.
  const isAsked = (name: string): boolean => conductor?.endedInWarmUp === undefined || name === "members";
  const judged = [
    completeness(data),
    ...protocolChecks.map(([name, check]) =>
      judge({ name, title: reasons[name].title }, check, isAsked(name) ? protocol : null),
    ),
    ...dataChecks.map(([name, check]) => judge({ name, title: reasons[name].title }, withDoubts(name, check), whole)),
    ...checkerChecks(whole),
  ];
  const against = judged.flatMap((one) => one.reasons);
  const warnings = [...data.warnings, ...judged.flatMap((one) => one.warnings)];
  const checks = judged.map((one) => one.result);
  // A violation fails the run even if it would otherwise be invalid, unless its result files contradict each other.
  return whole !== null && hasViolation(whole.checked) && !against.some(({ check }) => check === "events-disagree")
    ? { reasons: [], warnings: [...against, ...warnings], checks }
    : { reasons: against, warnings, checks };
}

/** Returns true if the run missed an objective that does not depend on a checker with evidence gaps. */
function failsWithoutDoubt({ checked, experiment }: WholeRun, objectives: readonly ObjectiveResult[]): boolean {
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
function withPropertyWarnings(run: WholeRun): WholeRun {
  const isWarning = ({ property, machine }: Doubt): boolean => property !== undefined && !machine;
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
function checkerChecks(whole: WholeRun | null): Judged[] {
  const checked = whole?.checked ?? [];
  const names = new Set(
    [...registeredBuiltInCheckers(), ...checked.map(({ checker }) => checker)].map(({ name }) => name),
  );
  return [...names].flatMap((name) => {
    const { checker = registeredBuiltInCheckers().find((one) => one.name === name), judgement } =
      checked.find((one) => one.checker.name === name) ?? {};
    if (checker === undefined || checker.check === null) return [];
    const own = checker.check ?? checker;
    const check: Check<WholeRun> = (_, found) => {
      addDoubts(judgement, found, (check) => dataChecks.every(([shared]) => shared !== check));
      return judgement?.coverage ?? null;
    };
    return judge(own, check, whole);
  });
}

/** Extends a shared check with the evidence gaps that checkers report under its name. */
const withDoubts =
  (name: string, check: Check<WholeRun>): Check<WholeRun> =>
  (run, found) => {
    const text = check(run, found);
    for (const { judgement } of run.checked) addDoubts(judgement, found, (other) => other === name);
    return text;
  };

function addDoubts(judgement: Judgement | undefined, found: Findings, isWanted: (check?: string) => boolean): void {
  const { unknown = [], warnings = [] } = judgement ?? {};
  // One gap in the observations can leave several properties unknown.
  const distinct = (doubts: readonly Doubt[]) =>
    new Map(doubts.filter(({ check }) => isWanted(check)).map((doubt) => [doubt.text, doubt])).values();
  for (const doubt of distinct(unknown)) found.all.push({ ...doubt, severity: "failure" });
  for (const doubt of distinct(warnings)) found.all.push({ ...doubt, severity: "warning" });
}

interface Judged {
  readonly result: CheckResult;
  readonly reasons: Reason[];
  readonly warnings: Reason[];
}

function judge<Run extends Protocol>(
  { name, title }: { readonly name: string; readonly title: string },
  check: Check<Run>,
  run: Run | null,
): Judged {
  const found = new Findings();
  const text = run === null ? null : check(run, found);
  const reasonsOf = (severity: "failure" | "warning"): Reason[] =>
    found.all
      .filter((finding) => finding.severity === severity)
      .map(({ text, fix, machine, check = name }) => ({
        check,
        text: sentence(text),
        fix,
        ...(machine && { machine }),
      }));
  const failures = reasonsOf("failure");
  const warnings = reasonsOf("warning");
  const told = [...failures, ...warnings].map((reason) => reason.text).join(" ");
  const outcome =
    text === null ? "skipped" : failures.length > 0 ? "failed" : warnings.length > 0 ? "warned" : "passed";
  const skipped = run === null ? "Not checked, because the results are incomplete." : "Not applicable to this run.";
  return {
    result: { check: name, title, outcome, text: told || sentence(text ?? skipped) },
    reasons: failures,
    warnings,
  };
}

function completeness(data: RunData): Judged {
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
