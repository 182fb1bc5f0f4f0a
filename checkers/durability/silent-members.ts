import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { endOfFault, membersWithoutReads, readBackPods } from "../../schema/run/spec.ts";
import { memberRecoveryMs } from "../../schema/run/time-limits.ts";
import { systemOf } from "../../schema/systems/index.ts";

interface SilentMembers {
  /** The members that returned fewer than half of the keys that were requested from them. */
  readonly silent: readonly number[];
  /** Those of them that did so unlike during the load or unlike most others, with no fault to explain it. */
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
  const hasRead = new Set<number>();
  const { writes } = systemOf(run.experiment.network);
  forEachOperation(run.workers, ({ ok, endpoint, name }) => {
    if (ok) served.add(endpoint);
    if (ok && !writes.includes(name)) hasRead.add(endpoint);
  });
  // A member that refused reads from the start can only be compared with its peers.
  const mostHaveRead = 2 * hasRead.size > ordinals.length;
  const shouldAnswer = (ordinal: number): boolean =>
    (served.has(ordinal) && !mayBeDown(run, ordinal)) ||
    (mostHaveRead && !hasRead.has(ordinal) && !isKeptDown(run, ordinal));
  const unexplained = silent.filter(shouldAnswer);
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

const faultsOn = ({ conductor }: MeasuredRun, ordinal: number) =>
  conductor.faults.filter(({ members }) => members.length === 0 || members.some((one) => one.ordinal === ordinal));

const isKeptDown = (run: MeasuredRun, ordinal: number): boolean =>
  faultsOn(run, ordinal).some((fault) => endOfFault(fault) === null);

/** Returns true if a fault that may have affected the member did not end well before the read-back. */
function mayBeDown(run: MeasuredRun, ordinal: number): boolean {
  // A recovery phase waits for the members that a fault has released.
  if (run.workers.every(({ result }) => result.recovery !== undefined)) return isKeptDown(run, ordinal);
  const readBackAtMs = run.measureFromMs + run.spec.phases.measureMs + run.spec.phases.cooldownMs;
  return faultsOn(run, ordinal).some((fault) => (endOfFault(fault) ?? readBackAtMs) > readBackAtMs - memberRecoveryMs);
}
