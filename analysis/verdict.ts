import type { PropertyResult, Reason, Verdict } from "../schema/results/summary.ts";

/** A problem that a validity check found. Unless it is overruled, it makes the run invalid. */
export interface ValidityFailure extends Reason {
  /** Set if the problem is only that this property lacks evidence. */
  readonly property?: string;
  /** Set if the problem is only that an event never came. What the run measured without it is still valid. */
  readonly missesEvent?: true;
  /** Set if a mistake in the experiment damaged the network, so that no violation says anything about it. */
  readonly explainsDamage?: true;
}

/** Everything that the verdict of a run depends on. */
export interface VerdictInput {
  readonly failures: readonly ValidityFailure[];
  readonly properties: readonly Pick<PropertyResult, "state" | "allowed">[];
  /** True if members crashed more often than allowed, and a busy machine does not explain it. */
  readonly hasCertainCrash?: boolean;
  readonly objectives: readonly {
    readonly met: boolean;
    /** True if the metric comes from a checker that lacks evidence, or if a missing event may explain its value. */
    readonly lacksEvidence: boolean;
  }[];
}

/** The verdict, and the effect of each validity failure on it. */
export interface VerdictDecision {
  readonly verdict: Verdict;
  /** The failures that make the run invalid. */
  readonly reasons: readonly ValidityFailure[];
  /** The evidence gaps that do not matter, because the run missed an objective without them. */
  readonly irrelevant: readonly ValidityFailure[];
  /** The failures that a violation overrules. */
  readonly overruled: readonly ValidityFailure[];
}

/** The check that fails if the result files contradict each other. A proof from such files cannot be trusted. */
const contradictionCheck = "events-disagree";

/**
 * Decides the verdict. The first rule that applies wins:
 *
 * 1. invalid, if the result files contradict each other, or a mistake in the experiment explains any damage;
 * 2. fail, if a property was violated and no objective allows that, or if only the machine casts doubt on a certain crash;
 * 3. invalid, if a validity check failed for a reason other than a property's missing evidence or a missing event;
 * 4. fail, if an objective was missed whose metric has all of its evidence;
 * 5. invalid, if a property is unknown or an event never came;
 * 6. fail, if any other objective was missed;
 * 7. pass.
 *
 * Rule 4 precedes rule 5 because a failure can destroy evidence: writes cannot be read back from a crashed network.
 * Evidence that a busy machine cost falls under rule 3, because that machine may also have caused the failure.
 */
export function decideVerdict({ failures, properties, objectives, hasCertainCrash }: VerdictInput): VerdictDecision {
  const isCertainlyMissed = objectives.some(({ met, lacksEvidence }) => !met && !lacksEvidence);
  const irrelevant = isCertainlyMissed ? failures.filter(isEvidenceGap) : [];
  const relevant = failures.filter((failure) => !irrelevant.includes(failure));
  const decision = (verdict: Verdict): VerdictDecision =>
    verdict === "invalid"
      ? { verdict, reasons: relevant, irrelevant, overruled: [] }
      : { verdict, reasons: [], irrelevant, overruled: relevant };

  if (failures.some(({ check, explainsDamage }) => check === contradictionCheck || explainsDamage))
    return decision("invalid");
  if (properties.some(isFailingProperty)) return decision("fail");
  if (hasCertainCrash && failures.every((failure) => failure.machine || isEvidenceGap(failure)))
    return decision("fail");
  if (!failures.every(isEvidenceGap)) return decision("invalid");
  if (isCertainlyMissed) return decision("fail");
  if (failures.length > 0 || properties.some(({ state }) => state === "unknown")) return decision("invalid");
  return decision(objectives.every(({ met }) => met) ? "pass" : "fail");
}

const isEvidenceGap = ({ property, missesEvent, machine }: ValidityFailure): boolean =>
  (property !== undefined || missesEvent === true) && !machine;

/** Returns true if the property was violated and no objective allows the violation. */
export const isFailingProperty = ({ state, allowed }: VerdictInput["properties"][number]): boolean =>
  state === "violated" && !allowed;
