import { occurrences, type Repeat } from "./fault-times.ts";
import { countOfShare, countOfTarget, type WrittenTarget } from "./faults.ts";
import { type Finding, orMore } from "./fixes.ts";

interface Fault {
  readonly kind: string;
  /** Both in ms, after the measure phase began; `for` is absent if members restart at once. */
  readonly at: number;
  readonly for?: number | undefined;
  readonly repeat?: Repeat;
  readonly target: WrittenTarget;
}

/** Link faults may overlap other faults. */
interface LinkFault {
  readonly links: unknown;
}

/** Minimum recovery time: a killed pod takes two seconds to terminate, and the kubelet as long to restore a limit. */
const recoveryMs = 2_000;

const endOf = (fault: Pick<Fault, "at" | "for">): number => fault.at + (fault.for ?? 0) + recoveryMs;

/** True if two faults overlap in time. */
export const overlap = (one: Pick<Fault, "at" | "for">, other: Pick<Fault, "at" | "for">): boolean =>
  one.at < endOf(other) && other.at < endOf(one);

/**
 * Rejects faults that must overlap on one member: each would undo the other, so neither could be verified. Faults that
 * can choose among members avoid each other.
 */
export function meetingProblems(written: readonly (Fault | LinkFault)[], members: number): Finding[] {
  const faults = written.flatMap((fault, position) =>
    "target" in fault ? occurrences(fault).map((one) => ({ ...one, position })) : [],
  );
  return faults.flatMap((fault, index) => {
    const { target } = fault;
    const lasting = faults.filter(
      (other, place) =>
        place !== index && endOf(other) > fault.at && (other.at < fault.at || (other.at === fault.at && place < index)),
    );
    const named = "ordinals" in target ? target.ordinals : [];
    const same = lasting.find(
      (other) => "ordinals" in other.target && other.target.ordinals.some((ordinal) => named.includes(ordinal)),
    );
    const countOf = ({ target: one }: Fault): number =>
      "share" in one ? countOfShare(one.share, members) : countOfTarget(one);
    const hit = [fault, ...lasting].reduce((sum, one) => sum + countOf(one), 0);
    if (lasting.length === 0 || (same === undefined && hit <= members)) return [];
    const until = Math.max(...lasting.map(endOf));
    const rule =
      same === undefined
        ? `${hit} members would be hit at the same time, and there are ${members}.`
        : `the same member is hit by faults[${same.position}] (${same.kind}) at that time, or is still recovering from it.`;
    const other = same === undefined ? "hit fewer" : "hit another member";
    const path = `faults[${fault.position}].at`;
    return [{ path, rule, fix: [{ [path]: orMore(`${until}ms`) }, other] }];
  });
}
