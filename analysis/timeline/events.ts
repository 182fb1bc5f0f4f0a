/** The events that the timeline shows among the log lines. */
import { faultTraits } from "../../schema/faults/faults.ts";
import type { PodRecord } from "../../schema/network/member-pods.ts";
import type { Diagnostics } from "../../schema/results/diagnostics.ts";
import type { PodChange, Summary } from "../../schema/results/summary.ts";
import { faultText, heightText, memberEvents } from "../report/fault-text.ts";
import { affectedMembersText, faultName, formatTenths, plural } from "../report/format.ts";

export interface TimelineEvent {
  /** Unix milliseconds. */
  readonly atMs: number;
  /** The end of an event that lasts. Such an event is shown in every period that it overlaps. */
  readonly toMs?: number;
  readonly event: "fault" | "upgrade" | "exit" | "kubernetes" | "halt" | "damage" | "violation" | "capture" | "omitted";
  /** Absent if the event concerns the whole network. */
  readonly pod?: string;
  readonly container?: string;
  readonly text: string;
}

/** Returns the events of a run in chronological order. */
export function timelineEvents(summary: Summary, measureFromMs: number, diagnostics?: Diagnostics): TimelineEvent[] {
  return [
    ...summary.faults.flatMap(faultEvents),
    ...(summary.members?.changes ?? []).map(exitEvent),
    ...(summary.members?.pods ?? []).flatMap(kubernetesEvents),
    ...haltEvents(summary, measureFromMs),
    ...damageEvents(summary, measureFromMs),
    ...(diagnostics === undefined ? [] : diagnosticEvents(diagnostics)),
  ].sort((one, other) => one.atMs - other.atMs);
}

function faultEvents(fault: Summary["faults"][number]): TimelineEvent[] {
  const { kind, actedAtMs, healedAtMs = null, applied, reason = "no effect was seen", members, answers = [] } = fault;
  const event = faultTraits[kind].changes === "version" ? "upgrade" : "fault";
  const at = (atMs: number | null, text: string, pod?: string): TimelineEvent[] =>
    atMs === null ? [] : [{ atMs, event, text, ...(pod !== undefined && { pod }) }];
  const name = faultName(fault);
  const start = `fault ${fault.index + 1} starts${heightText(fault)}: ${faultText(fault)} ${affectedMembersText(fault)}`;
  return [
    ...at(actedAtMs, applied ? start : `${start} (not confirmed: ${reason})`),
    ...members.flatMap((member) =>
      memberEvents(fault, member).flatMap(([atMs, text]) => at(atMs, `${name}: ${text}`, member.pod)),
    ),
    ...answers.flatMap(({ atMs, pod, text }) => at(atMs, `${name}: ${pod} ${text}`, pod)),
    ...at(healedAtMs, `${name}: links restored`),
  ];
}

const exitCauses: Readonly<Record<PodChange["by"], string>> = {
  fault: "during a fault or an action",
  itself: "unexpected",
  others: "from outside the experiment",
};

const exitEvent = ({ atMs, pod, by, what }: PodChange): TimelineEvent => ({
  atMs,
  event: "exit",
  pod,
  text: `${pod}: ${what} (${exitCauses[by]})`,
});

const kubernetesEvents = ({ pod, events = [] }: PodRecord): TimelineEvent[] =>
  events.map(({ atMs, lastAtMs, container, message }) => ({
    atMs,
    event: "kubernetes",
    pod,
    ...(container !== undefined && { container }),
    text: `${pod}: ${message}${lastAtMs > atMs ? ` (repeated for ${formatTenths(lastAtMs - atMs)})` : ""}`,
  }));

function haltEvents({ halts = [] }: Summary, measureFromMs: number): TimelineEvent[] {
  return halts.flatMap(({ from_ms, to_ms, text }): TimelineEvent[] => {
    const atMs = measureFromMs + from_ms;
    if (to_ms === null) return [{ atMs, event: "halt", text: `${text} from here on` }];
    const toMs = measureFromMs + to_ms;
    const lasted = formatTenths(toMs - atMs);
    return [
      { atMs, toMs, event: "halt", text: `${text} for the next ${lasted}` },
      { atMs: toMs, event: "halt", text: `end of the ${lasted} in which ${text}` },
    ];
  });
}

function damageEvents({ damage = [], checkers = [] }: Summary, measureFromMs: number): TimelineEvent[] {
  const at = (atMs: number | null, event: TimelineEvent["event"], text: string): TimelineEvent[] =>
    atMs === null ? [] : [{ atMs: measureFromMs + atMs, event, text }];
  return [
    ...damage.filter(({ kind }) => kind !== "violation").flatMap(({ at_ms, text }) => at(at_ms, "damage", text)),
    ...checkers
      .flatMap(({ violations }) => violations)
      .flatMap(({ at_ms, cause, text, allowed }) =>
        at(at_ms, "violation", `${cause ?? text}${allowed ? " (allowed)" : ""}`),
      ),
  ];
}

function diagnosticEvents({ captures, omittedLines }: Diagnostics): TimelineEvent[] {
  const saved = captures.map(({ atMs, pod, item, file = "not saved", problem }): TimelineEvent => {
    const text = `${item} of ${pod}: ${file}${problem === undefined ? "" : ` (${problem})`}`;
    return { atMs, event: "capture", pod, text };
  });
  const omitted = omittedLines.map(({ pod, container, fromMs, toMs, lines }): TimelineEvent => {
    const count = lines === null ? "an unknown number of lines" : plural(lines, "line");
    const text = `the log of ${pod}/${container} lacks ${count} in the next ${formatTenths(toMs - fromMs)}`;
    return { atMs: fromMs, toMs, event: "omitted", pod, container, text };
  });
  return [...saved, ...omitted];
}
