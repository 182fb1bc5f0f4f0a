/** Lists the things that went wrong in a run, the first damage first. */
import { isConclusive } from "../../schema/logs/error-lines.ts";
import { logMetric } from "../../schema/logs/log-format.ts";
import type { ObjectiveResult } from "../../schema/results/summary.ts";
import type { Damage } from "../../schema/results/summary-damage.ts";
import type { CompleteRun } from "../measured-run.ts";
import { isCountExceeded } from "../objectives.ts";
import { faultName, formatNames, lowerFirst, plural } from "../report/format.ts";
import { type Crash, crashTimeOf, killedExitCode } from "./crashes.ts";
import { orderEvents, type UncertainEvent } from "./order.ts";

/** The bounds are milliseconds into the measure phase. */
interface DamageEvent extends UncertainEvent {
  readonly damage: Damage;
}

/** Polling makes every time imprecise by about this much. */
const pollingMs = 2_000;
/** A lack of progress is dated at the last progress, and its cause can become visible this much later. */
const symptomLeadMs = 15_000;
const maxQuotedLength = 200;

export function damageOf(run: CompleteRun, objectives: readonly ObjectiveResult[]): Damage[] {
  const exceeded = objectives.filter(isCountExceeded);
  const violations = violationEvents(run);
  const symptoms = violations.filter(({ isSymptom }) => isSymptom);
  // A crash that the experiment tolerates is damage only if the member stayed down, and the network suffered.
  const crashes = exceeded.some(({ metric }) => metric === "restarts")
    ? run.crashes
    : run.crashes.filter(({ hasRecovered }) => !hasRecovered && symptoms.length > 0);
  return orderEvents<DamageEvent>([
    ...groupCrashes(crashes).map((group) => crashEvent(run, group)),
    ...violations.filter(({ isSymptom }) => !isSymptom),
    ...forbiddenLineEvents(run, exceeded),
    ...symptoms,
  ]).map(({ damage }) => damage);
}

/** Returns the first violation of each kind that is not allowed. */
function violationEvents({ checked }: CompleteRun): (DamageEvent & { readonly isSymptom: boolean })[] {
  return checked.flatMap(({ checker, violations }) => {
    const failing = violations
      .filter(({ isAllowed }) => !isAllowed)
      .map((violation) => {
        const { kind, rule, cause, atMs, uncertaintyMs = 0 } = violation;
        // A violation that a failed node can cause is also the usual result of a crash or a split.
        const isSymptom = rule.needsHealthyCluster === true && !rule.isCause;
        const damage: Damage = {
          kind: "violation",
          at_ms: atMs ?? null,
          text: cause ?? lowerFirst(rule.description).replace(/\.$/, ""),
          violation: { checker: checker.name, index: violations.indexOf(violation) },
        };
        const latestMs = (atMs ?? Infinity) + uncertaintyMs + (isSymptom ? symptomLeadMs : pollingMs);
        return { kind, damage, isSymptom, earliestMs: atMs ?? -Infinity, latestMs };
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
    return { damage: { kind: "log", at_ms: atMs, text, pod: line.pod }, earliestMs: atMs, latestMs: atMs + pollingMs };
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
    earliestMs,
    latestMs: atMs,
  };
}

function describeCrash({ reason, exitCode, line, restart }: Crash): string {
  const version = restart?.fault.versionName ?? restart?.fault.image;
  const occasion = restart && (version === undefined ? faultName(restart.fault) : `its upgrade to ${version}`);
  const when = occasion === undefined ? "" : ` after ${occasion}`;
  if (reason === "OOMKilled") return `ran out of memory${when}`;
  if (exitCode === killedExitCode) return `was killed unexpectedly${when}`;
  const verb = exitCode === 0 ? "exited" : "crashed";
  if (line !== undefined && isConclusive(line)) return `${verb}${when} with "${line.text}"`;
  const last = line && `; its last ${line.severity === "error" ? "error" : "line"} was "${line.text}"`;
  return `${verb}${when} with exit code ${exitCode}${last ?? ""}`;
}
