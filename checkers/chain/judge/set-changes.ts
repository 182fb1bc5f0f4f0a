/** Judges and describes the changes of a validator set that is known at every height. */

import { formatNames, plural } from "../../../analysis/report/format.ts";
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import { isTwinCopy } from "../../../schema/network/validators.ts";
import { type PropertyFinding, reportDamage } from "../../shared/liveness/findings.ts";
import type { SignedBlock } from "../signed-blocks.ts";
import type { SeatedBlock } from "../subjects/seats.ts";
import { type SetHistory, setAt } from "../validator-sets.ts";
import { type ChainFindings, type ChainRun, validatorName } from "./run.ts";

/** The part that one validator had in a run. */
interface Tenure {
  readonly validator: string;
  /** The blocks that must have its signature. */
  readonly due: readonly SignedBlock[];
  /** The blocks at which it was jailed. */
  readonly jailings: readonly SignedBlock[];
}

export function tenuresOf(validators: Iterable<string>, blocks: readonly SeatedBlock[], sets: SetHistory): Tenure[] {
  return [...validators].map((validator) => {
    const isJailedAt = (height: number): boolean => setAt(sets, height)?.unseated.get(validator) === "jailed";
    return {
      validator,
      due: blocks.filter(({ seats }) => seats.has(validator)),
      jailings: blocks.filter(({ height }) => isJailedAt(height) && !isJailedAt(height - 1)),
    };
  });
}

/** Reports the first validator that was jailed without a cause. */
export function judgeJailings(run: ChainRun, tenures: readonly Tenure[]): PropertyFinding | undefined {
  // An upgrade before the load restarts members too.
  const firstFaultMs = run.spec.upgradesBeforeLoad?.length
    ? Number.NEGATIVE_INFINITY
    : run.lastChecks[0].timeline.faultsFromMs;
  for (const { validator, due, jailings } of tenures) {
    const [jailing] = jailings;
    if (jailing === undefined) continue;
    const hasMissed = due.some(({ height, signers }) => height <= jailing.height && !signers.includes(validator));
    const followsFault = firstFaultMs < jailing.atMs;
    if (followsFault && (hasMissed || run.spec.upgradesBeforeLoad?.length)) continue;
    const reason = hasMissed ? "without a fault" : "although it had missed no block of the run";
    const cause = `validator ${validatorName(run, validator)} was jailed ${reason}`;
    const atMs = Math.round(jailing.atMs - run.measureFromMs);
    const violation = { kind: "silent-validator", cause, text: `${cause}, at height ${jailing.height}`, atMs };
    return hasMissed
      ? reportDamage(run.surroundings, violation, due[0]?.atMs ?? jailing.atMs, jailing.atMs)
      : { violation };
  }
  return undefined;
}

/** Returns the evidence that the validators took part, and adds what the run could not show to the blind spots. */
export function describeSeats(
  run: ChainRun,
  sets: SetHistory,
  tenures: readonly Tenure[],
  afterMs: number,
  findings: ChainFindings,
): string {
  const namesOf = (some: readonly Tenure[]) =>
    formatNames(some.map(({ validator }) => validatorName(run, validator)).sort());
  const hasSigned = ({ validator, due }: Tenure): boolean =>
    due.some(({ atMs, signers }: SignedBlock) => atMs > afterMs && signers.includes(validator));
  const seatsOf = (place: number) => [...(sets.changes[place]?.weights.keys() ?? [])].join();
  const changes = sets.changes.filter((_, place) => place > 0 && seatsOf(place) !== seatsOf(place - 1)).length;
  const idle = tenures.filter((one) => !hasSigned(one));
  const returned = tenures.filter(({ validator, due, jailings }) =>
    due.some(({ height, signers }) => height > (jailings.at(-1)?.height ?? height) && signers.includes(validator)),
  );
  const when = Number.isFinite(afterMs) ? "after the last fault" : "during the run";
  if (idle.length > 0)
    findings.blindSpots.push(`whether ${namesOf(idle)} can sign, with too little stake for a seat ${when}`);
  if (changes === 0) findings.blindSpots.push("changes of the validator set: there were none");
  return [
    `${plural(tenures.length - idle.length, "validator")} signed ${when}`,
    ...(changes === 0 ? [] : [`the set changed ${plural(changes, "time")}`]),
    ...(returned.length === 0 ? [] : [`${namesOf(returned)} signed again after being jailed`]),
  ].join("; ");
}

/** Returns the weight of each member, by ordinal, for the block that was due at a time. The last entry is that of all other validators. */
export function weightsDueAt(run: ChainRun, sets: SetHistory, atMs: number): number[] {
  const { weights = new Map<string, number>() } = setAt(sets, run.finals.at(atMs) + 1) ?? {};
  const own = withoutGroupPods(run.spec.endpoints).map((pod) =>
    isTwinCopy(pod) ? 0 : (weights.get(run.all.identities?.[pod.ordinal] ?? "") ?? 0),
  );
  const sum = (values: Iterable<number>) => [...values].reduce((total, weight) => total + weight, 0);
  return [...own, sum(weights.values()) - sum(own)];
}
