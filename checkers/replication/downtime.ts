import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs, plural } from "../../analysis/report/format.ts";
import { startAtMember } from "../../schema/faults/evidence.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { ReplicationStats } from "./replication-times.ts";

/** A period in which a fault made a member unavailable, in Unix milliseconds on the conductor's clock. */
interface Downtime {
  readonly kind: FaultEvidence["kind"];
  readonly fromMs: number;
  /** Infinity if the member was never observed to become ready again. */
  readonly toMs: number;
}

/**
 * Describes the members that a fault took down and that did not receive writes in time, so that users do not mistake
 * their downtime for slow replication. Returns undefined if there are none.
 */
export function explainDowntime(
  run: MeasuredRun,
  { deadlineMs, members, writes }: ReplicationStats,
): string | undefined {
  const sentences = members.flatMap(({ endpoint }, memberIndex) => {
    const absences = downtimesOf(run, endpoint.ordinal);
    const missed = writes.filter(({ times }) => times[memberIndex] === Number.POSITIVE_INFINITY);
    if (absences.length === 0 || missed.length === 0) return [];
    const duringDowntime = missed.filter(({ atMs }) =>
      absences.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs),
    );
    const description = absences.map((absence) => formatDowntime(absence, run)).join(", and ");
    return `${plural(missed.length, "write")} of ${writes.length} did not appear at ${endpoint.pod} within ${formatMs(deadlineMs)}. It was ${description}; ${duringDowntime.length} of them were acknowledged during that time.`;
  });
  if (sentences.length === 0) return undefined;
  const { catchUp } = systemOf(run.experiment.network);
  return [...sentences, ...(catchUp ? [catchUp.text, catchUp.fix] : [])].join(" ").replace(/\.$/, "");
}

function downtimesOf({ conductor }: MeasuredRun, ordinal: number): Downtime[] {
  return conductor.faults.flatMap((fault) =>
    fault.members
      .filter((member) => fault.applied && member.ordinal === ordinal)
      .map((member) => ({
        kind: fault.kind,
        fromMs: startAtMember(fault, member) ?? Number.NEGATIVE_INFINITY,
        toMs: member.readyAtMs ?? Number.POSITIVE_INFINITY,
      })),
  );
}

function formatDowntime({ kind, fromMs, toMs }: Downtime, { measureFromMs }: MeasuredRun): string {
  const at = formatMs(Math.max(0, fromMs - measureFromMs));
  const description = Number.isFinite(toMs)
    ? `ready again ${formatMs(toMs - fromMs)} later`
    : "not seen to be ready again";
  if (faultTraits[kind].startsLate) return `down when the load began, ${description.replace(" again", "")}`;
  return `${faultTraits[kind].done} ${at} into the measure phase, ${description}`;
}
