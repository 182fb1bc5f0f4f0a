import { collectFindings, measureBeyond, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { formatTopologySelector, isTopologySelector, splitTopologySelector } from "../placement/zones.ts";
import { crashPointWaitMs, type WithCrashPoints } from "./crash-points.ts";
import {
  type FaultKind,
  faultTraits,
  replacesPods,
  shareMemberCount,
  targetMemberCount,
  type WrittenTarget,
} from "./faults.ts";
import { faultOccurrences, type Repeat } from "./timing.ts";

interface Fault extends WithCrashPoints {
  readonly kind: FaultKind;
  /**
   * The start, relative to the measure phase, and the duration, in milliseconds. Without `for`, members restart
   * immediately.
   */
  readonly at: number;
  readonly for?: number | undefined;
  readonly repeat?: Repeat;
  readonly target: WrittenTarget;
  readonly container?: string | undefined;
}

/** Link faults may overlap other faults. */
interface LinkFault {
  readonly links: unknown;
}

/** The minimum recovery time. Terminating a killed pod and restoring a CPU limit each take two seconds. */
const recoveryMs = 2_000;

export const recoveredAtMs = (fault: Pick<Fault, "at" | "for">): number => fault.at + (fault.for ?? 0) + recoveryMs;

/** Returns true if two faults overlap in time. */
export const faultsOverlap = (one: Pick<Fault, "at" | "for">, other: Pick<Fault, "at" | "for">): boolean =>
  one.at < recoveredAtMs(other) && other.at < recoveredAtMs(one);

/** Returns the number of members in a target. The pods of groups have higher ordinals and do not count. */
export function hitMemberCount(target: WrittenTarget, members: number): number {
  if ("share" in target) return shareMemberCount(target.share, members);
  return targetMemberCount(
    "ordinals" in target ? { ordinals: target.ordinals.filter((one) => one < members) } : target,
  );
}

const ordinalsOf = ({ target }: Fault): readonly number[] => ("ordinals" in target ? target.ordinals : []);

/** Returns what a fault is certain to hit on any cluster: member ordinals, or the name of its node or zone. */
function fixedTargets(fault: Fault): readonly (number | string)[] {
  if (!isTopologySelector(fault.target)) return ordinalsOf(fault);
  const [, which] = splitTopologySelector(fault.target);
  return [typeof which === "string" ? formatTopologySelector(fault.target) : which.of];
}

/** The time that a fault must last to be verified. Only then may a crash end it. */
const verificationMs = 2_000;

/** Returns true if the second fault replaces a member's pod and thereby ends the first fault. */
const isEndedBy = (first: Fault, second: Fault): boolean =>
  faultTraits[first.kind].endsWithPod === true && replacesPods(second) && second.crashPoint === undefined;

/** Returns a problem for each late start that cannot be prepared before the load. */
export function lateStartProblems(written: readonly (Fault | LinkFault)[], members: number): ValidationFinding[] {
  let late = 0;
  return written.flatMap((fault, position) => {
    if (!("target" in fault) || !faultTraits[fault.kind].startsLate) return [];
    const target = `faults[${position}].target`;
    const repeat = `faults[${position}].repeat`;
    const fix = { [target]: { ordinals: [members - 1] } };
    late += hitMemberCount(fault.target, members);
    return collectFindings(
      "role" in fault.target && { path: target, rule: "a member that has not started has no role.", fix },
      isTopologySelector(fault.target) && {
        path: target,
        rule: "a member that has not started has no node, and no zone unless placement.zones declares one.",
        fix,
      },
      late >= members && { path: target, rule: "at least one member must run from the beginning.", fix },
      fault.repeat !== undefined && { path: repeat, rule: "a member starts only once.", fix: { [repeat]: null } },
    );
  });
}

/**
 * Returns a problem for each fault that must overlap another fault on the same member. Each would undo the other, so
 * neither could be verified. Faults that can choose among members avoid each other. A crash may end a fault that has
 * lasted long enough to be verified.
 */
export function faultOverlapProblems(
  written: readonly (Fault | LinkFault)[],
  members: number,
  measureMs: number,
): ValidationFinding[] {
  const faults = written.flatMap((fault, position) => {
    if (!("target" in fault)) return [];
    if (faultTraits[fault.kind].startsLate) return { ...fault, at: -1, for: fault.at + 1, position };
    return faultOccurrences(fault).map((one) => ({ ...one, for: (one.for ?? 0) + crashPointWaitMs(one), position }));
  });
  /** Returns when `other` stops blocking `fault`. A crash of all members that `other` targets ends it early. */
  const freeAt = (other: Fault, fault: Fault): number => {
    if (isEndedBy(other, fault)) return other.at + verificationMs;
    const own = ordinalsOf(other);
    const crashes =
      own.length === 0 || !faultTraits[other.kind].endsWithPod
        ? []
        : faults.filter((one) => one.at > other.at && isEndedBy(other, one));
    const covering = crashes.filter((crash) => own.every((ordinal) => ordinalsOf(crash).includes(ordinal)));
    return Math.min(recoveredAtMs(other), ...covering.map(({ at }) => at));
  };
  return faults.flatMap((fault, index) => {
    const activeFaults = faults.filter(
      (other, place) =>
        (other.at < fault.at || (other.at === fault.at && place < index)) &&
        recoveredAtMs(other) > fault.at &&
        freeAt(other, fault) > fault.at,
    );
    const same = activeFaults.find((other) => fixedTargets(other).some((one) => fixedTargets(fault).includes(one)));
    const hit = [fault, ...activeFaults].reduce((sum, one) => sum + hitMemberCount(one.target, members), 0);
    if (activeFaults.length === 0 || (same === undefined && hit <= members)) return [];
    const until = Math.max(...activeFaults.map((other) => freeAt(other, fault)));
    const rule =
      same === undefined
        ? `${hit} members would be hit at the same time, and there are ${members}.`
        : isEndedBy(same, fault)
          ? `it would end faults[${same.position}] (${same.kind}) on the same member before that fault can be verified.`
          : `the same member is hit by faults[${same.position}] (${same.kind}) at that time, or is still recovering from it.`;
    const other = same === undefined ? "hit fewer" : "hit another member";
    const path = `faults[${fault.position}].at`;
    const waiting = [fault, ...activeFaults].some((one) => crashPointWaitMs(one) > 0);
    const note = waiting ? " A crash point needs the member to itself for the whole time in `within`." : "";
    const longer = until >= measureMs && measureBeyond(until + fault.for);
    const delay =
      same?.position === fault.position
        ? { [`faults[${fault.position}].repeat.every`]: orMore(`${recoveredAtMs(same) - same.at}ms`) }
        : { [path]: orMore(`${until}ms`), ...longer };
    return [{ path, rule: rule + note, fix: [delay, other] }];
  });
}
