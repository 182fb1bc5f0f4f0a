import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatCount, formatMs, plural } from "../../analysis/report/format.ts";
import { longerFix, type PropertyFinding, reportOutcomes } from "../shared/liveness/findings.ts";
import { limits } from "../shared/liveness/limits.ts";
import { type Judged, totalOf } from "../shared/liveness/subject.ts";
import { startOfEnd, type Timeline } from "../shared/liveness/timeline.ts";
import type { OperationSubject } from "./subjects/operations.ts";

/** These responses depend on the stored data, so their share can grow in a healthy network. */
const dataDependentCodes = ["http_404", "http_409", "http_412", "null_result"];

type Outcomes = readonly Judged<OperationSubject>[];

/** Reports whether every operation succeeds at the end of the run as it did at the start. */
export function judgeService(run: AnalyzedRun, timeline: Timeline, outcomes: Outcomes): PropertyFinding {
  // An operation that fails as a whole also fails at its pods, which need not be listed then.
  const failing = outcomes.flatMap(({ state, subject }) => (state === "violated" ? subject.name : []));
  const isImplied = ({ name, series: { operation } }: OperationSubject) =>
    name !== operation && failing.includes(operation);
  const report = (some: Outcomes) =>
    reportOutcomes(
      run,
      timeline,
      some.filter(({ subject }) => !isImplied(subject)),
      { kind: "no-recovery" },
      some,
    );
  const finding = report(outcomes.filter((one) => !isDataDependent(one)));
  if (finding !== undefined) return finding;
  const doubtful = report(outcomes);
  if (doubtful?.violation !== undefined) {
    const fix = "If this response is normal, accept it with the operation's `ok`. Otherwise, read the members' logs.";
    return { unknown: { text: `${doubtful.violation.cause}; that may be normal.`, fix } };
  }
  return doubtful ?? evidenceOf(run, timeline, outcomes);
}

function isDataDependent(outcome: Judged<OperationSubject>): boolean {
  const { codes } = outcome.subject;
  const isPartial = outcome.state !== "held" && ["share", "interruptions"].includes(outcome.finding.kind);
  return isPartial && codes.length > 0 && codes.every((code) => dataDependentCodes.includes(code));
}

function evidenceOf(run: AnalyzedRun, timeline: Timeline, outcomes: Outcomes): PropertyFinding {
  const series = outcomes.map(({ subject }) => subject.series);
  const byOperation = Map.groupBy(series, ({ operation }) => operation);
  const untimed = outcomes.find(({ subject }) => lacksTimelySuccess(subject, timeline))?.subject.name;
  if (untimed !== undefined) {
    const text = `too little load followed the last fault to show whether ${untimed} recovered within \`recover\``;
    return timeline.continuesLoad ? { unknown: { text: `${text}.`, fix: longerFix } } : { notChecked: text };
  }
  const unused = Object.keys(run.spec.operations).find((name) => run.totals.has(name) && !byOperation.has(name));
  if (unused !== undefined) return { notChecked: `no ${unused} succeeded at the start of the run either` };
  const wholes = series.filter(({ pod, account }) => (pod ?? account) === undefined);
  const lastMs = wholes.reduce(
    (last, { seconds }) => Math.min(last, seconds.findLast(({ good }) => good > 0)?.lastDueMs ?? last),
    timeline.nowMs,
  );
  const fromMs = Math.max(startOfEnd(timeline), lastMs - limits.windowMs);
  const { good, bad } = totalOf(
    wholes.flatMap(({ seconds }) => seconds.filter(({ lastDueMs }) => lastDueMs >= fromMs)),
  );
  if (good === 0) return { unknown: { text: "no operation succeeded at the end of the run.", fix: longerFix } };
  const byPodCount = Map.groupBy(byOperation, ([, own]) => new Set(own.flatMap(({ pod }) => pod ?? [])).size);
  const places = [...byPodCount].map(
    ([pods, same]) => `${same.map(([name]) => name).join(", ")}${pods === 0 ? "" : ` at ${plural(pods, "pod")}`}`,
  );
  const hasLoad = run.workers.some(({ result }) => result.recovery?.hasLoad);
  const continuedFor = formatMs(timeline.nowMs - timeline.loadToMs);
  const clauses = [
    `${formatCount(good)} of the last ${formatCount(good + bad)} succeeded (${places.join("; ")})`,
    ...(hasLoad ? [`the load continued for ${continuedFor} after the measure phase`] : []),
    ...describeHalt(run),
  ];
  return { held: clauses.join("; ") };
}

const lacksTimelySuccess = ({ events, recoverMs }: OperationSubject, { faultsToMs }: Timeline): boolean =>
  recoverMs !== undefined &&
  Number.isFinite(faultsToMs) &&
  !events.some(({ doneMs }) => doneMs >= faultsToMs && doneMs <= faultsToMs + recoverMs);

/** Mentions a halt that the network recovered from. */
function describeHalt({ halt, measureFromMs }: AnalyzedRun): string[] {
  if (halt === undefined) return [];
  const at = formatMs(Math.max(0, halt.fromMs - measureFromMs));
  return [`no write succeeded for ${formatMs(halt.forMs)}, starting ${at} into the measure phase`];
}
