/**
 * States what is worse at the end of a run than before. The rule tolerates such changes so that it fails no sound
 * network. Only the analysis loads this folder.
 */
import type { BuiltInJudgement } from "../../../../analysis/checkers/judgement.ts";
import { wasShortOfCpu } from "../../../../analysis/checks/cpu-starvation.ts";
import {
  faultName,
  formatMs,
  formatNames,
  formatRatio,
  formatTenths,
  plural,
} from "../../../../analysis/report/format.ts";
import { faultTraits } from "../../../../schema/faults/faults.ts";
import { startOfFault } from "../../../../schema/run/spec.ts";
import { formatShare, type Surroundings } from "../findings.ts";
import { limits, never } from "../limits.ts";
import type { Judged, Subject } from "../subject.ts";
import type { Timeline } from "../timeline.ts";
import type { Change } from "./change.ts";
import { paceEvidenceOf } from "./pace-evidence.ts";
import { shareChanges } from "./share-changes.ts";
import { timeChanges } from "./time-changes.ts";

/** Reports the largest change of each property, among the subjects that have recovered. */
export function reportChanges(
  run: Surroundings,
  timeline: Timeline,
  outcomes: readonly Judged[],
): Pick<BuiltInJudgement, "caveats" | "paceRatio" | "paces"> {
  const subjects = outcomes.flatMap(({ state, subject }) => (state === "held" ? subject : []));
  const changes = [...Map.groupBy(subjects, groupOf).values()].flatMap((peers) => [
    ...timeChanges(peers, timeline),
    ...shareChanges(peers, timeline),
  ]);
  // Chance makes one of several peers look worse than their whole, so it is named only if it has lost clearly more.
  const weightOf = ({ subject, keptShare }: Change) => (1 - keptShare) * (subject.peers ? limits.keptShare : 1);
  const largest = [...Map.groupBy(changes, ({ subject }) => subject.property).values()].map((own) =>
    own.reduce((most, change) => (weightOf(change) > weightOf(most) ? change : most)),
  );
  return {
    caveats: largest.map((change) => {
      const isBusy = wasShortOfCpu(run, change.fromMs, change.toMs);
      return `${describe(change, sinceText(run, timeline, change))}${isBusy ? ", while the machine was short of CPU" : ""}`;
    }),
    paceRatio: Math.min(1, ...largest.map(({ keptShare }) => keptShare)),
    paces: subjects.flatMap((subject) => paceEvidenceOf(subject, timeline)),
  };
}

/** The votes of all validators are each other's peers here, and so are their proposals. */
const groupOf = (subject: Subject): unknown =>
  subject.peers ?? (subject.ignoredGaps === "all" ? `${subject.property} ${!subject.expectedShare}` : subject);

/** Names the last fault if the change began with it, or if all halts followed it. Otherwise, names the time. */
function sinceText(
  { conductor, measureFromMs }: Surroundings,
  { faultsToMs }: Timeline,
  { kind, fromMs }: Change,
): string {
  const startsOf = (fault: Parameters<typeof startOfFault>[0]) => startOfFault(fault) ?? -never;
  const last = conductor?.faults.toSorted((one, other) => startsOf(one) - startsOf(other)).at(-1);
  if (last === undefined || fromMs < startsOf(last) || (kind !== "halts" && fromMs > faultsToMs + limits.windowMs))
    return `since second ${Math.max(0, Math.round((fromMs - measureFromMs) / 1000))} of the measure phase`;
  const pods = last.members.map(({ pod }) => pod);
  const isRestart = faultTraits[last.kind].isReplaced && last.image === undefined && pods.length > 0;
  return `since ${isRestart && pods.length <= limits.repeats ? `the restart of ${formatNames(pods)}` : faultName(last)}`;
}

const formatTime = (ms: number): string => (ms < 100 ? formatMs(Math.round(ms)) : formatMs(Math.round(ms / 10) * 10));

function describe(change: Change, since: string): string {
  const { name, takes = `${name} takes`, task, goodEvents = "were good", expectedShare } = change.subject;
  switch (change.kind) {
    case "pace":
      return `${takes} ${formatTime(change.nowMs)}${task === undefined ? "" : ` ${task}`} ${since} (${formatTime(change.beforeMs)} before)`;
    case "lag":
      return `${name} lags by ${formatTime(change.nowMs)} ${since} (${formatTime(change.beforeMs)} before)`;
    case "halts": {
      const length = formatTenths(change.longestMs);
      const halts = change.count === 1 ? `once for ${length}` : `${plural(change.count, "time")} for up to ${length}`;
      const before = change.beforeMs > 0 ? ` (no gap was longer than ${formatTime(change.beforeMs)} at the start)` : "";
      return `${name} stopped ${halts} ${since}${before}`;
    }
    case "share": {
      const { good, bad } = change.before;
      const source = change.isFromPeers ? "for its peers" : "before";
      const usual =
        good + bad > 0 ? `${formatShare(change.before)} ${source}` : `${formatRatio(expectedShare ?? 1)} expected`;
      return `${formatShare(change.end)} ${goodEvents} ${since} (${usual})`;
    }
  }
}
