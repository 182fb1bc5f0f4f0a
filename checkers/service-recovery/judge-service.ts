import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatCount, formatMs, formatNames, plural } from "../../analysis/report/format.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { connectorExceptionCode } from "../../schema/results/connector-exceptions.ts";
import { chanceOfFailures, type Sample, significanceLevel, totalOf } from "../shared/failure-shares.ts";
import { endOfFaults, type FaultPeriod } from "../shared/fault-periods.ts";
import { OperationHistory } from "../shared/operation-history.ts";
import { podNameOf } from "../shared/pod-names.ts";
import { type Damage, type Finding, fixes, reportDamage } from "./damage.ts";
import { type OperationReport, observationsSchema, type Problem } from "./observations.ts";
import { isOpen, OperationRecovery } from "./operation-recovery.ts";
import { checkDeadline } from "./recover-deadline.ts";
import { minTargetFailures } from "./target-problems.ts";

/** These responses depend on the stored data, so their share can grow in a healthy network. */
const dataDependentCodes = ["http_404", "http_409", "http_412"];

/** A problem of one worker, with the results of the operation at the start. */
interface OperationProblem extends Problem {
  readonly operation: string;
  readonly start: Sample;
}

/**
 * Checks that every operation succeeds at the end of the run as it did at the start.
 *
 * @param outageMs The time that an outage must last to count as permanent
 */
export function judgeService(run: AnalyzedRun, periods: readonly FaultPeriod[], outageMs: number): Finding {
  if (endOfFaults(periods) === Number.POSITIVE_INFINITY)
    return { unknown: { text: "the end of a fault was not observed.", fix: fixes.longer } };
  const reports = run.workers.flatMap(
    (worker, index) =>
      observationsSchema.parse(run.observations[index]).operations ?? reportsFromLoad(worker, run, periods, outageMs),
  );
  const byOperation = Map.groupBy(reports, ({ operation }) => operation);
  const problems = [...byOperation.values()].flatMap(problemsOf);
  const deadlines = [...byOperation].flatMap(([operation, own]) => {
    const start = totalOf(own.flatMap((report) => report.start ?? []));
    return ((start.sent > 0 || run.totals.has(operation)) && checkDeadline(operation, start, run, periods)) || [];
  });
  const damage = deadlines.find((one) => "damage" in one)?.damage ?? damageOf(problems.filter(isPermanent), run);
  if (damage !== undefined) return reportDamage(run, "no-recovery", damage);
  const [problem] = problems;
  if (problem !== undefined) return { unknown: whyUndecided(problem, run) };
  const [unproved] = deadlines.flatMap((one) => ("whyUnproved" in one ? one.whyUnproved : []));
  const [unused] = [...byOperation].find(([name, own]) => run.totals.has(name) && !own.some(hasWorked)) ?? [];
  const notChecked = unproved ?? (unused && `no ${unused} succeeded at the start of the run either`);
  return notChecked ? { notChecked } : evidenceOf(byOperation, run);
}

const hasWorked = ({ start, end }: OperationReport): boolean => start !== null || end.failed < end.sent;

/** Judges a worker that sent no probes, such as one of an earlier version, from its event log. */
function reportsFromLoad(worker: WorkerData, run: AnalyzedRun, periods: readonly FaultPeriod[], outageMs: number) {
  const { spec, faults, startAtMs: startMs } = run;
  const context = { spec, faults, startMs, periods, outageMs, targetsEndpoints: false };
  return Object.keys(spec.operations).map((name) => {
    const history = new OperationHistory(startMs);
    forEachOperation([worker], (operation) => history.add(operation), [name]);
    const { problems, ...report } = new OperationRecovery(name, history, context).report();
    // Earlier versions never probed. The evidence then covers only the pods that the last seconds of the load reached.
    const needsProbes = ({ pod, relapses }: Problem): boolean => (pod ?? relapses) !== undefined;
    return { ...report, problems: problems.filter((problem) => spec.recovery !== undefined || !needsProbes(problem)) };
  });
}

/** Returns the problems of one operation. A pod that one worker missed works if it served another. */
function problemsOf(reports: readonly OperationReport[]): OperationProblem[] {
  const serving = new Set(reports.flatMap(({ pods }) => pods));
  return reports.flatMap(({ operation, start, problems }) =>
    problems.flatMap((problem) =>
      start === null || (serving.has(problem.pod ?? -1) && problem.failed === problem.sent)
        ? []
        : { ...problem, operation, start },
    ),
  );
}

const isTargeted = ({ pod, account }: Problem): boolean => (pod ?? account) !== undefined;

const isDataDependent = ({ sent, failed, codes }: Problem): boolean =>
  failed > 0 && failed < sent && codes.every((code) => dataDependentCodes.includes(code));

const isCausedByConnector = ({ codes }: Problem): boolean =>
  codes.length > 0 && codes.every((code) => code === connectorExceptionCode);

function isPermanent(problem: OperationProblem): boolean {
  if (isOpen(problem) || isCausedByConnector(problem)) return false;
  if (problem.relapses !== undefined) return true;
  if (isTargeted(problem) && problem.failed === problem.sent) return problem.failed >= minTargetFailures;
  return !isDataDependent(problem) && chanceOfFailures(problem.start, problem) < significanceLevel;
}

/** Describes the first problem, together with the other pods or accounts that have it. */
function damageOf(problems: readonly OperationProblem[], run: AnalyzedRun): Damage | undefined {
  const [first] = problems;
  if (first === undefined) return undefined;
  const alike = problems.filter(({ operation }) => operation === first.operation);
  return { text: describe(first, alike, run), sinceMs: first.sinceMs, untilMs: first.untilMs };
}

function describe(problem: OperationProblem, alike: readonly Problem[], run: AnalyzedRun): string {
  const { operation, start, sent, failed, codes, sinceMs, untilMs } = problem;
  const lasted = `for the last ${formatMs(untilMs - sinceMs)}`;
  const errors = `(${codes.slice(0, 3).join(", ")})`;
  if (problem.relapses !== undefined)
    return `${operation} stood still ${plural(problem.relapses, "time")} in ${formatMs(untilMs - sinceMs)} without a fault`;
  if (problem.pod !== undefined && failed === sent) {
    const pods = new Set(alike.flatMap(({ pod }) => (pod === undefined ? [] : podNameOf(run, pod))));
    return `no ${operation} succeeded at ${formatNames([...pods])} ${lasted} ${errors}`;
  }
  if (problem.account !== undefined) {
    const others = alike.filter(({ account }) => account !== undefined).length - 1;
    const more = others > 0 ? ` or ${plural(others, "other account")}` : "";
    return `no ${operation} from ${problem.account}${more} succeeded ${lasted} ${errors}`;
  }
  if (failed === sent) return `no ${operation} succeeded ${lasted} ${errors}`;
  const share = (sample: Sample) => `${formatCount(sample.failed)} of ${formatCount(sample.sent)}`;
  const place = problem.pod === undefined ? "" : ` at ${podNameOf(run, problem.pod)}`;
  return `${operation} kept failing${place} ${lasted} ${errors}: ${share(problem)} failed at the end, and ${share(start)} at the start`;
}

function whyUndecided(problem: OperationProblem, run: AnalyzedRun) {
  const { operation, pod, account, sent } = problem;
  if (sent === 0) {
    const target = pod === undefined ? (account === undefined ? "" : ` from ${account}`) : ` to ${podNameOf(run, pod)}`;
    return { text: `no ${operation} was sent${target} at the end of the run.`, fix: fixes.longer };
  }
  const text = describe(problem, [problem], run);
  if (isCausedByConnector(problem)) return { text: `${text}.`, fix: "Catch the exception in network.connector." };
  if (isDataDependent(problem)) return { text: `${text}; that may be normal.`, fix: fixes.expected };
  const why = isOpen(problem) ? "too short to rule out a recovery" : "too few to rule out chance";
  return { text: `${text}; that is ${why}.`, fix: fixes.longer };
}

function evidenceOf(byOperation: ReadonlyMap<string, readonly OperationReport[]>, run: AnalyzedRun): Finding {
  const all = [...byOperation.values()].flat();
  const { sent, failed } = totalOf(all.map(({ end }) => end));
  if (sent === failed) return { unknown: { text: "no operation succeeded at the end of the run.", fix: fixes.longer } };
  const podCounts = [...byOperation]
    .filter(([, own]) => own.some(hasWorked))
    .map(([name, own]) => ({ name, pods: new Set(own.flatMap(({ pods }) => pods)).size }));
  const places = [...Map.groupBy(podCounts, ({ pods }) => pods)].map(
    ([pods, same]) => `${same.map(({ name }) => name).join(", ")}${pods === 0 ? "" : ` at ${plural(pods, "pod")}`}`,
  );
  const probes = all.reduce((sum, report) => sum + report.probes, 0);
  const probed = probes === 0 ? "" : `; ${plural(probes, "probe")} followed the load`;
  return {
    held: `${formatCount(sent - failed)} of the last ${formatCount(sent)} succeeded (${places.join("; ")})${probed}${haltClause(run)}`,
  };
}

/** Mentions a halt that the network recovered from. */
function haltClause({ halt, measureFromMs }: AnalyzedRun): string {
  if (halt === undefined) return "";
  const at = formatMs(Math.max(0, halt.fromMs - measureFromMs));
  return `; no write succeeded for ${formatMs(halt.forMs)}, starting ${at} into the measure phase`;
}
