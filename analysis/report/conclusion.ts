import { faultTraits } from "../../schema/faults.ts";
import { linksOf } from "../../schema/link-set.ts";
import type { ObjectiveResult, Summary } from "../../schema/summary.ts";
import { isCountExceeded } from "../objectives.ts";
import { heightText } from "./fault-text.ts";
import { formatBounds, formatMetric, formatMs, formatRatio, placesText, plural, sentence } from "./format.ts";

type Fault = Summary["faults"][number];

/**
 * The conclusion of a run in plain sentences: what was done to the network and how it took it, what is wrong, whether the
 * machine was the reason, and what to do next.
 */
export function conclusion(summary: Summary): string {
  const sentences = {
    pass: () => [shown(summary)],
    fail: () => [`the run failed because ${missed(summary)}`, sentence(shown(summary)), afterFailure(summary)],
    invalid: () => afterInvalid(summary),
  }[summary.verdict]();
  return sentences.join(" ");
}

/**
 * `success_ratio was 95 % (wanted: at least 99.9 %).` Violations that state their own cause come first. Metrics without a value are
 * then left to the table of objectives.
 */
function missed({ objectives }: Summary): string {
  const causes = objectives.flatMap(({ cause }) => cause ?? []);
  const each = objectives
    .filter(({ met, cause, value }) => !met && cause === undefined && (value !== null || causes.length === 0))
    .map((objective) => {
      const { metric, kind, value, reason, min = -Infinity, max = Infinity } = objective;
      const isEmpty = value === null || (min <= value && value <= max);
      const found = isEmpty ? `could not be measured, because ${reason}` : `was ${formatMetric(kind, value)}`;
      return `${metric} ${found} (wanted: ${formatBounds(objective)})`;
    });
  return `${[...causes, ...each].join("; ")}.`;
}

function afterFailure({ experiment, run, warnings, checkers = [], objectives, members }: Summary): string {
  const violated = new Set(
    checkers.flatMap(({ violations }) =>
      violations.flatMap(({ allowed, description }) => (allowed ? [] : description)),
    ),
  );
  const unnamed = objectives.filter(({ cause }) => cause !== undefined).length < violated.size ? violated : [];
  if (violated.size > 0)
    return [...unnamed, "A busy machine cannot cause this. The report shows the evidence."].join(" ");
  const exceeded = objectives.filter(isCountExceeded).map(({ metric }) => metric);
  const ended = members?.changes.find(({ by }) => by === "itself");
  if (ended !== undefined && exceeded.includes("restarts")) {
    return `\`kubectl logs ${ended.pod} --previous -n orrery-${experiment}\` shows the last log lines of the program that exited.`;
  }
  const missed = objectives.filter(({ met }) => !met);
  if (missed.some(({ metric }) => metric.startsWith("log /"))) {
    return `\`orrery logs ${experiment}/${run}\` prints the members' logs.`;
  }
  if (!missed.every(({ kind }) => timedKinds.includes(kind))) return "The report shows the measured values.";
  const busy = warnings.find(({ machine }) => machine);
  return busy === undefined
    ? "The machine was not the cause: the drivers kept up. The report shows when operations failed or were slow."
    : `The machine may be the cause: ${lowerFirst(busy.text)} Run it again on a less busy machine.`;
}

/** Kinds of metrics that the drivers time, and that a slow driver can therefore distort. */
const timedKinds: readonly ObjectiveResult["kind"][] = ["duration", "rate", "ratio"];

/** Names the machine only if it is the cause of every reason: on an idle machine, the run would be invalid for any other reason too. */
function afterInvalid({ reasons, faults }: Summary): string[] {
  const isStopped = faults.some(({ kind, applied }) => faultTraits[kind].changes === "version" && !applied);
  // A changed member or a failed upgrade usually causes the other reasons.
  const changed = reasons.find(({ check }) => check === "members" || (isStopped && check === "faults"));
  const other = changed ?? reasons.find(({ machine }) => !machine);
  // A failed node or a lost member also explains slow answers, so the machine is not blamed in addition.
  const busy = changed?.check === "members" ? undefined : reasons.find(({ machine }) => machine);
  const why = other ?? busy;
  return [
    `this run says nothing about the network, because ${why === busy ? "the machine was too busy to measure it" : "it was not measured as planned"}.`,
    ...(why === undefined ? [] : [why.text, why.fix]),
    ...(busy === undefined || why === busy ? [] : [`The machine was also too busy: ${lowerFirst(busy.text)}`]),
  ];
}

const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

function shown(summary: Summary): string {
  const { faults } = summary;
  const parts = [
    ...(faults.length > 0 && faults.length <= 3 ? faults.map((fault) => disturbance(fault, summary)) : []),
    ...(faults.length > 3 ? [`${plural(faults.length, "fault")} were injected`] : []),
    ...(faults.length === 0 ? [answered(summary)] : []),
    ...(summary.checkers ?? []).flatMap(({ text }) => text ?? []),
  ];
  return `${parts.join("; ")}.`;
}

/** `the leader was killed after 15 s; the network elected a new leader and answered again after 2.1 s` */
function disturbance(fault: Fault, { started, phases }: Summary): string {
  const links = linksOf(fault)?.size;
  const { members, target, kind, replicas, image, plannedAtMs, leaderBefore, leaderAfter } = fault;
  const [first] = members;
  const role = target !== undefined && "role" in target ? target.role : "member";
  const place = placesText(fault) && ` of ${placesText(fault)}`;
  const whom =
    links !== undefined
      ? `${plural(links, "link")}${place} ${links === 1 ? "was" : "were"}`
      : members.length !== 1 || first === undefined
        ? `${plural(members.length, role)}${place} were`
        : `${first.role === "leader" || first.pod === leaderBefore ? "the leader" : memberText(first)}${place} was`;
  const measuredFromMs = started === null || phases === null ? plannedAtMs : Date.parse(started) + phases.warmup_ms;
  const downtime = faultTraits[kind].isReplaced && fault.forMs !== undefined ? ` for ${formatMs(fault.forMs)}` : "";
  const what =
    image !== undefined
      ? `${plural(members.length, "member")} ${members.length === 1 ? "was" : "were"} switched to ${image}`
      : replicas !== undefined
        ? `the network was scaled to ${plural(replicas, "member")}`
        : fault.answers !== undefined
          ? `a request was sent to ${plural(fault.answers.length, role)}`
          : `${whom} ${faultTraits[kind].done}${downtime}`;
  const probed = Math.max(0, ...(fault.measured ?? []).map((aspect) => aspect.links));
  const sample = probed > 0 && probed < (links ?? 0) ? ` (verified on a sample of ${probed})` : "";
  const deed = `${what}${heightText(fault)} after ${formatMs(Math.round((plannedAtMs - measuredFromMs) / 1000) * 1000)}${sample}`;
  const elected = leaderBefore !== null && leaderAfter !== null && leaderAfter !== leaderBefore;
  const subject = elected ? "the network elected a new leader and" : "the network";
  switch (fault.failover.state) {
    case "none":
      return `${deed}; ${subject} kept serving without interruption${isDisturbed(fault.clients) ? ", except at members that were cut off" : ""}`;
    case "recovered":
      return `${deed}; ${subject} ${recovery(fault)}${everywhere(fault)}`;
    case "not-recovered":
      return `${deed}; ${elected ? "the network elected a new leader, but" : "the network"} had not recovered when the run ended`;
    case "unknown":
      return deed;
  }
}

/** Names a member with its role, unless the role says nothing. */
const memberText = ({ role, pod }: Fault["members"][number]): string =>
  role === "member" || role === "unknown" ? pod : `${role} ${pod}`;

/** Describes a recovery. "Answered again" is used only if the network did not answer for most of that time. */
function recovery({ failover_ms, meanwhile }: Fault): string {
  const afterMs = failover_ms ?? 0;
  const gapMs = meanwhile?.gap_ms ?? afterMs;
  return gapMs < afterMs / 2
    ? `returned to normal after ${formatMs(afterMs)} (longest gap: ${formatMs(gapMs)})`
    : `answered again after ${formatMs(afterMs)}`;
}

const isDisturbed = (clients: Fault["clients"]): boolean => clients !== undefined && clients.state !== "none";

/** When the members that were cut off answered again, too. */
function everywhere({ clients, failover_ms }: Fault): string {
  if (clients === undefined || clients.ms === failover_ms) return "";
  return clients.ms === null ? ", but not at every member" : `, at every member after ${formatMs(clients.ms)}`;
}

/** For runs without faults. */
function answered({ operations, metrics }: Summary): string {
  const all = Object.values(operations).reduce((sum, { count }) => sum + count, 0);
  const { success_ratio: share } = metrics;
  return `the network answered ${share === undefined ? "none" : formatRatio(share)} of ${plural(all, "operation")}`;
}
