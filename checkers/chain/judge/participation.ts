import { formatNames, formatTenths, plural } from "../../../analysis/report/format.ts";
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import { significanceLevel } from "../../shared/failure-shares.ts";
import {
  activeValidators,
  appearances,
  departureOf,
  hasLeftByDesign,
  type OverdueDuty,
  overdueDuties,
  proposerIn,
  proposersRotate,
  reportedSet,
  type SignedBlock,
  showsValidatorSet,
  unnamedAbsentees,
} from "../duties.ts";
import type { exemptValidators } from "../record/validator-watch.ts";
import { memberValidators, overdueSeatDuties, tenuresOf } from "../seats.ts";
import { type SetHistory, setHistoryOf } from "../validator-sets.ts";
import { faultEndTimesOf } from "./recovery.ts";
import { type ChainFindings, type ChainRun, fixes, formatRunTime, type RecoveryLimits, unknownForCpu } from "./run.ts";
import { describeSeats, judgeJailings } from "./set-changes.ts";
import { whyWaitIsInconclusive } from "./settle-period.ts";
import { validatorName } from "./signed-blocks.ts";

/** A validator that is silent for less time may still be starting. */
const minSilenceMs = 30_000;
/** A validator that signs is suspected of failing to propose if its absence is less likely than this. */
const suspicionLevel = 0.05;
/** The sets of the last blocks may still have been on their way when the run ended. */
const maxUnreadSets = 3;

/** The validators' weights and exemptions, from the experiment. */
export interface ExpectedValidators {
  readonly weights: readonly number[];
  readonly exempt: ReturnType<typeof exemptValidators>;
  /** The sets that were read from the chain, which replace the weights. */
  readonly sets?: SetHistory | undefined;
}

/** Checks that every validator signs and proposes at the end of the run. */
export function judgeParticipation(
  run: ChainRun,
  blocks: readonly SignedBlock[],
  expected: ExpectedValidators,
  limits: RecoveryLimits,
  findings: ChainFindings,
): void {
  const hasSigners = blocks.some(({ signers }) => signers.length > 0);
  if (!hasSigners && !proposersRotate(blocks)) {
    findings.notChecked.participation = blocks.some(({ proposer }) => proposer !== undefined)
      ? "the proposer does not rotate, and the blocks name no signers"
      : "the blocks of the run name no proposer or signers";
    return;
  }
  const { hasFaults, readyMs } = faultEndTimesOf(run);
  const { weights, exempt, sets } = expected;
  if (sets !== undefined && sets.height < (blocks.at(-1)?.height ?? 0) - maxUnreadSets) {
    const text = `the validator set could not be read after height ${sets.height} (${run.all.validatorSets?.problem}).`;
    findings.unknown.push({
      text,
      fix: "Let the members keep the state of recent heights.",
      property: "participation",
    });
    return;
  }
  const positive = weights.filter((weight) => weight > 0);
  const times = {
    faultsEndMs: hasFaults ? readyMs : Number.NEGATIVE_INFINITY,
    loadEndMs: run.measureFromMs + run.spec.phases.measureMs,
    lightestWeight: (Math.min(...positive) * positive.length) / positive.reduce((sum, weight) => sum + weight, 0),
  };
  const members = memberValidators(withoutGroupPods(run.spec.endpoints).length, run.all.identities);
  const tenures = sets && tenuresOf(blocks, sets, members).filter(({ validator }) => !exempt.names.includes(validator));
  if (tenures !== undefined && judgeJailings(run, tenures, limits, findings)) return;
  const mayChangeSet = sets === undefined && run.faults.some(({ answers }) => answers !== undefined);
  const identities = weights.flatMap((weight, ordinal) => (weight > 0 && run.all.identities?.[ordinal]) || []);
  const reported = reportedSet(blocks, identities, positive.length);
  const overdue = tenures
    ? overdueSeatDuties(tenures, blocks, times)
    : overdueDuties(blocks, times, reported)
        .filter(
          ({ validator }) => !hasLeftByDesign(validator, blocks, mayChangeSet) && !exempt.names.includes(validator),
        )
        .concat(unnamedAbsentees(blocks, positive.length));
  const absent = overdue.filter(({ isSecondary, chance }) => !(isSecondary && chance > suspicionLevel));
  const minMs = Math.max(minSilenceMs, limits.recoverMs ?? 0);
  const proved = absent.filter((duty) => duty.chance < significanceLevel && durationOf(duty) >= minMs);
  const isNoneAbsent = validatorsOf(absent).length <= exempt.unnamed;
  const unseen = sets ? undefined : describeUnseenMembers(blocks, positive.length, exempt);
  if (isNoneAbsent && unseen !== undefined) {
    const fix = reported.length > 0 ? "measure longer" : "set chain.validator to the name that a member has in blocks";
    findings.notChecked.participation = `${unseen}; ${fix}`;
  } else if (isNoneAbsent) {
    findings.held.participation =
      sets && tenures
        ? describeSeats(run, sets, tenures, times.faultsEndMs, findings)
        : describeEvidence(blocks, absent, hasFaults);
  } else if (mayChangeSet && !showsValidatorSet(blocks)) {
    findings.notChecked.participation = `${describe(run, absent)}, but a request may have changed the validator set, which the blocks do not show`;
  } else if (validatorsOf(proved).length > exempt.unnamed && whyWaitIsInconclusive(run) === undefined) {
    reportSilence(run, proved, limits, findings);
  } else {
    const text = `${describe(run, absent)}; that is too little to show whether it takes part.`;
    findings.unknown.push({ text, fix: fixes.turn, property: "participation" });
  }
}

/** Without the validator set, a member that is in no block may be silent, have had no turn, or not be a validator. */
function describeUnseenMembers(
  blocks: readonly SignedBlock[],
  votingMembers: number,
  exempt: ExpectedValidators["exempt"],
): string | undefined {
  if (showsValidatorSet(blocks)) return undefined;
  const active = [...activeValidators(blocks)].filter((validator) => !exempt.names.includes(validator)).length;
  const expected = votingMembers - exempt.names.length - exempt.unnamed;
  return active < expected ? `the blocks name only ${active} of ${expected} members` : undefined;
}

const validatorsOf = (duties: readonly OverdueDuty[]): string[] => [
  ...new Set(duties.map(({ validator }) => validator)),
];
const durationOf = ({ missed }: OverdueDuty): number => (missed.at(-1)?.atMs ?? 0) - (missed[0]?.atMs ?? 0);

function describe(run: ChainRun, duties: readonly OverdueDuty[]): string {
  const [{ duty, missed, streaks }] = duties as [OverdueDuty];
  const names = validatorsOf(duties.filter((one) => one.duty === duty)).map((one) => validatorName(run, one));
  const subject = `${names.length === 1 ? "validator" : "validators"} ${formatNames(names)}`;
  if (streaks !== undefined)
    return `${subject} missed ${plural(missed.length, "block")} in ${plural(streaks, "streak")} without a fault`;
  if (missed.length === 0) return `${subject} had no block to ${duty} after the last fault`;
  return `${subject} did not ${duty} any of the last ${plural(missed.length, "block")}`;
}

const unseatedTexts = {
  jailed: "it is still jailed",
  pending: "it has enough stake for a seat, but has none",
  outranked: "these are the blocks in which it had a seat",
};

function reportSilence(run: ChainRun, duties: readonly OverdueDuty[], limits: RecoveryLimits, findings: ChainFindings) {
  const [first] = duties as [OverdueDuty];
  const cause = describe(run, duties);
  const reason = setHistoryOf(run.all)?.changes.at(-1)?.unseated.get(first.validator);
  const fromMs = first.missed[0]?.atMs ?? run.measureFromMs;
  if (limits.wasShortOfCpu(fromMs, run.all.endMs)) {
    findings.unknown.push(unknownForCpu("participation", cause));
    return;
  }
  findings.violations.push({
    kind: "silent-validator",
    cause,
    text: `${cause}, in ${formatTenths(durationOf(first))}${reason === undefined ? "" : `; ${unseatedTexts[reason]}`}`,
    atMs: Math.round((first.last?.atMs ?? fromMs) - run.measureFromMs),
    proof: {
      caption: "Silent validators",
      heads: ["validator", "did not", "last did at height:", "time:", "blocks since:"],
      rows: duties.map(({ validator, duty, last, missed }) => [
        validatorName(run, validator),
        duty,
        last === undefined ? "never" : String(last.height),
        last === undefined ? "–" : formatRunTime(run, last.atMs),
        String(missed.length),
      ]),
    },
  });
}

function describeEvidence(blocks: readonly SignedBlock[], absent: readonly OverdueDuty[], hasFaults: boolean): string {
  const signers = appearances(blocks, (block) => block.signers);
  const active = signers.size > 0 ? signers : appearances(blocks, proposerIn);
  const present = [...active.keys()].filter(
    (name) => departureOf(name, blocks) === undefined && absent.every(({ validator }) => validator !== name),
  );
  const others = active.size - present.length;
  const rest = others === 0 ? "" : `; ${plural(others, "other")} left the set or are not judged`;
  const when = hasFaults ? "after the last fault" : "at the end of the load";
  return `${plural(present.length, "validator")} ${signers.size > 0 ? "signed" : "proposed"} ${when}${rest}`;
}

/** Checks that no block has evidence of double signing against a validator without a twin. */
export function judgeEquivocation(
  run: ChainRun,
  blocks: readonly SignedBlock[],
  { exempt }: ExpectedValidators,
  findings: ChainFindings,
): void {
  const accused = appearances(blocks, (block) => block.accused);
  const honest = [...accused].filter(([validator]) => !exempt.names.includes(validator));
  const first = blocks[honest[0]?.[1][0] ?? -1];
  if (first !== undefined && honest.length > exempt.unnamed) {
    const cause = `${formatNames(honest.map(([validator]) => validatorName(run, validator)))} signed conflicting votes`;
    const text = `${cause}; the first evidence is in block ${first.height}`;
    findings.violations.push({ kind: "double-signing", cause, text, atMs: Math.round(first.atMs - run.measureFromMs) });
  } else if (blocks.length === 0) {
    findings.notChecked.equivocation = "no block of the run was read";
  } else {
    const ofTwins = accused.size === 0 ? "" : `, except against ${plural(accused.size, "validator")} with a twin`;
    findings.held.equivocation = `${plural(blocks.length, "block")} had none${ofTwins}`;
  }
}
