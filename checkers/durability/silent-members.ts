import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { endOfFault, membersWithoutReads, readBackPods } from "../../schema/run/spec.ts";
import { memberRecoveryMs } from "../../schema/run/time-limits.ts";

interface SilentMembers {
  /** The members that returned fewer than half of the keys that were requested from them. */
  readonly silent: readonly number[];
  /** The members that served the load but then returned no keys, with no fault in the experiment to explain it. */
  readonly unexplained: readonly number[];
}

/** Finds the members whose data the read-back could not compare. */
export function findSilentMembers(run: MeasuredRun, totals: NonNullable<Summary["durability"]>): SilentMembers {
  const all = readBackPods(run.spec).map(({ ordinal }) => ordinal);
  const unreadable = unreadableMembers(run, totals);
  const ordinals = all.filter((ordinal) => ordinal < finalSize(run) && !unreadable.includes(ordinal));
  const keysReturned = new Map(totals.members?.map(({ ordinal, keys }) => [ordinal, keys]));
  const requested = (totals.keys_checked * (totals.members_per_key ?? all.length)) / all.length;
  const silent = ordinals.filter((ordinal) => (keysReturned.get(ordinal) ?? 0) < requested / 2);
  const onlyLeaderAnswers = hasLeader(run) && ordinals.length - silent.length <= 1;
  if (silent.length === 0 || onlyLeaderAnswers) return { silent, unexplained: [] };
  const served = new Set<number>();
  forEachOperation(run.workers, ({ ok, endpoint }) => {
    if (ok) served.add(endpoint);
  });
  const unexplained = silent.filter(
    (ordinal) => !keysReturned.get(ordinal) && served.has(ordinal) && !mayBeDown(run, ordinal),
  );
  return { silent, unexplained };
}

/** Returns the members if only groups receive reads and no member supports that read. */
export function unreadableMembers(
  { spec }: MeasuredRun,
  { members = [] }: NonNullable<Summary["durability"]>,
): number[] {
  const unconfirmed = membersWithoutReads(spec);
  return members.some(({ ordinal, keys }) => keys > 0 && unconfirmed.includes(ordinal)) ? [] : unconfirmed;
}

/** Returns the number of members after the last membership change. Members with higher ordinals were removed. */
const finalSize = ({ conductor }: MeasuredRun): number =>
  conductor.faults
    .filter(({ kind }) => faultTraits[kind].changes === "membership")
    .sort((one, other) => one.plannedAtMs - other.plannedAtMs)
    .at(-1)?.replicas ?? Number.POSITIVE_INFINITY;

/** Returns true if the experiment defines a leader role. Other members may then reject requests. */
const hasLeader = ({ experiment: { network } }: MeasuredRun): boolean =>
  "role" in network && network.role !== undefined;

/** Returns true if a fault that may have affected the member did not end well before the read-back. */
function mayBeDown({ conductor, spec, measureFromMs }: MeasuredRun, ordinal: number): boolean {
  const readBackAtMs = measureFromMs + spec.phases.measureMs + spec.phases.cooldownMs;
  return conductor.faults.some((fault) => {
    const isAffected = fault.members.length === 0 || fault.members.some((member) => member.ordinal === ordinal);
    return isAffected && (endOfFault(fault) ?? readBackAtMs) > readBackAtMs - memberRecoveryMs;
  });
}
