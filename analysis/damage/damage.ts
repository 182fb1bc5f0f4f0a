/** Lists the things that went wrong in a run, the first damage first. */
import { isConclusive } from "../../schema/logs/error-lines.ts";
import { logMetric } from "../../schema/logs/log-format.ts";
import { probeRestartText } from "../../schema/results/probe-restarts.ts";
import type { ObjectiveResult } from "../../schema/results/summary.ts";
import type { Damage } from "../../schema/results/summary-damage.ts";
import type { CompleteRun } from "../measured-run.ts";
import { isCountExceeded } from "../objectives.ts";
import { faultName, formatNames, lowerFirst, plural } from "../report/format.ts";
import { isSymptom, podsNamedIn, type Rank, rankOf, ranks } from "./causes.ts";
import { type Crash, crashTimeOf, killedExitCode } from "./crashes.ts";
import { orderEvents, type UncertainEvent } from "./order.ts";

/** The bounds are milliseconds into the measure phase. */
interface DamageEvent extends UncertainEvent {
  readonly damage: Damage;
  readonly rank: Rank;
}

/** Polling makes every time imprecise by about this much. */
const pollingMs = 2_000;
/** A lack of progress is dated at the last progress, and its cause can become visible this much later. */
const symptomLeadMs = 15_000;
const maxQuotedLength = 200;

export function damageOf(run: CompleteRun, objectives: readonly ObjectiveResult[]): Damage[] {
  const exceeded = objectives.filter(isCountExceeded);
  const violations = violationEvents(run);
  // A crash that the experiment tolerates is damage only if the member stayed down, and the network suffered.
  const crashes = exceeded.some(({ metric }) => metric === "restarts")
    ? run.crashes
    : run.crashes.filter(({ hasRecovered }) => !hasRecovered && violations.some(({ rank }) => isSymptom(rank)));
  const events = [
    ...groupCrashes(crashes).map((group) => crashEvent(run, group)),
    ...violations,
    ...forbiddenLineEvents(run, exceeded),
  ];
  const lacksPod = ({ damage }: DamageEvent): number => Number(damage.pod === undefined);
  // Among defects, that of one member is the better lead. A symptom that names one pod may be shared by all of them.
  const byCause = (one: DamageEvent, other: DamageEvent): number =>
    ranks.indexOf(one.rank) - ranks.indexOf(other.rank) ||
    (one.rank === "defect" ? lacksPod(one) - lacksPod(other) : 0);
  return orderEvents(events.sort(byCause)).map(({ damage }) => damage);
}

/** Removes the advice to accept damage as normal from every violation that follows other damage. */
export function withoutAdviceOnConsequences(run: CompleteRun, damage: readonly Damage[]): CompleteRun {
  const first = damage[0]?.violation;
  const checked = run.checked.map((outcome) => {
    const texts = new Map<string, string>();
    for (const [index, { text, advice, isAllowed }] of outcome.violations.entries()) {
      const isFirst = first?.checker === outcome.checker.name && first.index === index;
      if (advice !== undefined && !isAllowed && !isFirst)
        texts.set(text, text.replace(advice, "this may be a consequence of the first damage"));
    }
    const reword = <Item extends { readonly text: string }>(item: Item): Item => ({
      ...item,
      text: texts.get(item.text) ?? item.text,
    });
    return { ...outcome, violations: outcome.violations.map(reword), properties: outcome.properties.map(reword) };
  });
  return { ...run, checked };
}

/** Returns the first violation of each kind that is not allowed. */
function violationEvents({ checked, spec: { endpoints } }: CompleteRun): DamageEvent[] {
  return checked.flatMap(({ checker, violations }) => {
    const failing = violations
      .filter(({ isAllowed }) => !isAllowed)
      .map((violation) => {
        const { kind, rule, cause, atMs, uncertaintyMs = 0 } = violation;
        const rank = rankOf(violation, endpoints);
        const text = cause ?? lowerFirst(rule.description).replace(/\.$/, "");
        const [pod, ...otherPods] = podsNamedIn(text, endpoints);
        const damage: Damage = {
          kind: "violation",
          at_ms: atMs ?? null,
          text,
          ...(pod !== undefined && otherPods.length === 0 && rank !== "network" && { pod }),
          violation: { checker: checker.name, index: violations.indexOf(violation) },
        };
        const latestMs = (atMs ?? Infinity) + uncertaintyMs + (isSymptom(rank) ? symptomLeadMs : pollingMs);
        return { kind, damage, rank, earliestMs: atMs ?? -Infinity, latestMs };
      });
    return [...Map.groupBy(failing, ({ kind }) => kind).values()].map((same) =>
      same.reduce((first, other) => (other.latestMs < first.earliestMs ? other : first)),
    );
  });
}

function forbiddenLineEvents(run: CompleteRun, exceeded: readonly ObjectiveResult[]): DamageEvent[] {
  return run.logged.flatMap(({ log, first: [line] }) => {
    if (line === undefined || !exceeded.some(({ metric, max }) => metric === logMetric(log) && max === 0)) return [];
    if (
      run.crashes.some((crash) => crash.pod === line.pod && crash.line?.atMs === line.atMs && isConclusive(crash.line))
    )
      return [];
    const atMs = Math.round(line.atMs - run.measureFromMs);
    const text = `${line.pod} logged "${line.text.trim().slice(0, maxQuotedLength)}", which an objective forbids`;
    const damage: Damage = { kind: "log", at_ms: atMs, text, pod: line.pod };
    return { damage, rank: "forbidden line", earliestMs: atMs, latestMs: atMs + pollingMs };
  });
}

type CrashGroup = [first: Crash, ...repetitions: Crash[]];

/** Repetitions of a message differ in their times, addresses and hashes. */
const messageOf = ({ line }: Crash): string | undefined =>
  line && isConclusive(line) ? line.text.replaceAll(/\w*\d\w*/g, "0") : undefined;

/** Groups the crashes that have the same cause. A crash without a message joins an earlier one with its exit code. */
function groupCrashes(crashes: readonly Crash[]): CrashGroup[] {
  const groups: CrashGroup[] = [];
  for (const crash of crashes) {
    const message = messageOf(crash);
    const group = groups.find(
      ([first]) =>
        first.container === crash.container &&
        first.exitCode === crash.exitCode &&
        first.reason === crash.reason &&
        first.probe?.type === crash.probe?.type &&
        (message === undefined || message === messageOf(first)),
    );
    if (group === undefined) groups.push([crash]);
    else group.push(crash);
  }
  return groups;
}

function crashEvent({ conductor, measureFromMs }: CompleteRun, group: CrashGroup): DamageEvent {
  const [first] = group;
  const { pod, container, exitCode, restart } = first;
  const hasSidecars = conductor.members?.pods.some((record) => record.pod === pod && record.containers.length > 1);
  const pods = [...new Set(group.map((crash) => crash.pod))].sort();
  const atMs = Math.round(crashTimeOf(first) - measureFromMs);
  const text = `${hasSidecars ? `container ${container} of ${pod}` : pod} ${describeCrash(first)}`;
  const code = `exit code ${exitCode}`;
  const detail = [
    ...(text.includes(code) ? [] : [code]),
    ...(group.length > 1 ? [`${plural(group.length, "such exit")} of ${formatNames(pods)}`] : []),
  ].join("; ");
  // A member that crashes while it starts has been out of service since it was stopped.
  const earliestMs = Math.min(atMs, (restart?.stoppedAtMs ?? Infinity) - measureFromMs);
  return {
    damage: { kind: "crash", at_ms: atMs, text, ...(detail !== "" && { detail }), pod },
    rank: "crash",
    earliestMs,
    latestMs: atMs,
  };
}

function describeCrash({ reason, exitCode, line, restart, hookFault, probe }: Crash): string {
  const version = restart?.fault.versionName ?? restart?.fault.image;
  const occasion = restart && (version === undefined ? faultName(restart.fault) : `its upgrade to ${version}`);
  const cause = hookFault === undefined ? occasion : `its preStop hook had run in ${faultName(hookFault)}`;
  const when = cause === undefined ? "" : ` after ${cause}`;
  if (probe !== undefined) return probeRestartText(probe, when);
  if (reason === "OOMKilled") return `ran out of memory${when}`;
  if (exitCode === killedExitCode) return `was killed unexpectedly${when}`;
  const verb = exitCode === 0 ? "exited" : "crashed";
  if (line !== undefined && isConclusive(line)) return `${verb}${when} with "${line.text}"`;
  const last = line && `; its last ${line.severity === "error" ? "error" : "line"} was "${line.text}"`;
  return `${verb}${when} with exit code ${exitCode}${last ?? ""}`;
}
