import { formatNames, plural } from "../../../analysis/report/format.ts";
import { type PropertyFinding, reportOutcomes } from "../../shared/liveness/findings.ts";
import { limits, never } from "../../shared/liveness/limits.ts";
import type { Judged } from "../../shared/liveness/subject.ts";
import { appearances, exemptValidators, type SignedBlock } from "../signed-blocks.ts";
import type { ChainContext } from "../subjects/context.ts";
import { type Duty, dutyOutcomes } from "../subjects/duties.ts";
import { type Seating, seatingOf, unnamedPrefix } from "../subjects/seats.ts";
import { setHistoryOf } from "../validator-sets.ts";
import { addFinding, type ChainFindings, type ChainRun, formatRunTime, validatorName } from "./run.ts";
import { describeSeats, judgeJailings, tenuresOf } from "./set-changes.ts";

const unseatedTexts = {
  jailed: "is still jailed",
  pending: "has enough stake for a seat, but has none",
  outranked: "was silent while it had a seat",
};

/** Checks that every validator signs and proposes at the end of the run. */
export function judgeParticipation(run: ChainRun, findings: ChainFindings): void {
  addFinding(findings, "participation", findingOf(run, findings));
}

function findingOf(run: ChainRun, findings: ChainFindings): PropertyFinding {
  const {
    all,
    lastChecks: [check],
  } = run;
  const sets = setHistoryOf(all);
  // The sets of the last blocks may still have been on their way when the run ended.
  if (sets !== undefined && sets.height < check.finals.at(never) - limits.repeats) {
    const text = `the validator set could not be read after height ${sets.height} (${all.validatorSets?.problem}).`;
    return { unknown: { text, fix: "Let the members keep the state of recent heights." } };
  }
  const seating = seatingOf(check);
  const outcomes = dutyOutcomes(seating, check);
  findings.outcomes.push(...outcomes);
  const judged = new Set(outcomes.map(({ subject }) => subject.validator));
  const tenures = sets ? tenuresOf(judged, seating.blocks, sets) : [];
  const finding = judgeJailings(run, tenures) ?? reportSilence(run, seating, outcomes);
  // Without one growing chain, a validator has no blocks to take part in.
  const isGrowing = findings.held.recovery !== undefined || growsDespiteWaiver(check);
  if (finding?.violation === undefined && !isGrowing)
    return { notChecked: `the ${run.terms.chain} was not shown to work at the end` };
  if (finding !== undefined) return finding;
  if (outcomes.length === 0) {
    const hasProposer = seating.blocks.some(({ proposer }) => proposer !== undefined);
    return {
      notChecked: hasProposer
        ? "the proposer does not rotate, and the blocks name no signers"
        : "the blocks of the run name no proposer or signers",
    };
  }
  const { validators, unseen } = seating;
  if (unseen > exemptValidators(check.spec.endpoints).unnamed) {
    const fix = "set chain.validator to the name that a member has in blocks, or state their `weights`";
    return { notChecked: `the blocks name only ${validators.size} of ${validators.size + unseen} members; ${fix}` };
  }
  const { faultsToMs } = check.timeline;
  if (sets !== undefined) return { held: describeSeats(run, sets, tenures, faultsToMs, findings) };
  const seated = [...judged].filter((name) => validators.get(name) === "seated");
  const allDid = (duty: Duty["duty"]) =>
    seated.every((name) =>
      outcomes.some(({ subject }) => subject.validator === name && subject.duty === duty && !subject.mayBeIdle),
    );
  const verb = allDid("sign") ? "signed" : allDid("propose") ? "proposed" : "took part";
  const others = validators.size - seated.length;
  const rest = others === 0 ? "" : `; ${plural(others, "other")} left the set or are not judged`;
  const when = faultsToMs > -never ? "after the last fault" : "at the end of the load";
  return { held: `${plural(seated.length, "validator")} ${verb} ${when}${rest}` };
}

/** A waiver of `recovery` must not hide an undecided validator of a chain that still makes blocks. */
function growsDespiteWaiver({ settings, finals, timeline }: ChainContext): boolean {
  const lastMs = finals.steps.at(-1)?.atMs ?? -never;
  return settings.waived.includes("recovery") && lastMs > Math.max(timeline.loadToMs, timeline.faultsToMs);
}

function reportSilence(
  run: ChainRun,
  { blocks }: Seating,
  outcomes: readonly Judged<Duty>[],
): PropertyFinding | undefined {
  const { all, spec, surroundings, lastChecks } = run;
  const silent = outcomes.flatMap(({ state, subject }) => (state === "violated" ? subject : []));
  const [first] = silent;
  const names = [
    ...new Set(silent.filter(({ duty }) => duty === first?.duty).map(({ validator }) => validatorName(run, validator))),
  ];
  const unseated = setHistoryOf(all)?.changes.at(-1)?.unseated;
  const lacksOperator = ({ validator }: Duty) =>
    unseated?.get(validator) === "jailed" &&
    all.validatorSets?.operatedPods?.includes(validatorName(run, validator)) === false;
  if (first !== undefined && silent.every(lacksOperator)) {
    const text = `nobody could unjail ${formatNames(names)}, because the driver does not act as its operator.`;
    return {
      unknown: {
        text,
        fix: "Let `setup` create each member's validator with its key in ORRERY_OPERATOR_KEYS, and use an operation of the preset.",
      },
    };
  }
  const reason = unseated?.get(first?.validator ?? "");
  const failure =
    reason !== undefined && names.length === 1 ? unseatedTexts[reason] : `did not ${first?.duty} enough blocks`;
  const cause = `${names.length === 1 ? "validator" : "validators"} ${formatNames(names)} ${failure}`;
  const showsSet = all.validatorSets !== undefined || blocks.some(({ validators }) => validators !== undefined);
  if (first !== undefined && !showsSet) {
    if (all.identityProblem !== undefined && silent.every(({ validator }) => validator.startsWith(unnamedPrefix))) {
      const text = `the blocks name fewer validators than the network has members, and chain.validator failed at ${all.identityProblem}.`;
      return { unknown: { text, fix: "Correct chain.validator, or give a member that is no validator the weight 0." } };
    }
    if (spec.faults.some((fault) => "request" in fault)) {
      const text = `${cause}, but a request may have changed the validator set, which the blocks do not show.`;
      return { unknown: { text, fix: "Add `validators` to chain.block, or `removes` to the request." } };
    }
  }
  const rows = silent.map(({ validator, duty }) => {
    const index = blocks.findLastIndex((one) => (duty === "sign" ? one.signers : [one.proposer]).includes(validator));
    const last = blocks[index];
    const when = last === undefined ? ["never", "–"] : [String(last.height), formatRunTime(run, last.atMs)];
    return [validatorName(run, validator), duty, ...when, String(blocks.length - 1 - index)];
  });
  const heads = ["validator", "did not", "last did at height:", "time:", "blocks since:"];
  const proof = { caption: "Silent validators", heads, rows };
  return reportOutcomes(surroundings, lastChecks[0].timeline, outcomes, { kind: "silent-validator", cause, proof });
}

/** Checks that no block has evidence of double signing against a validator without a twin. */
export function judgeEquivocation(run: ChainRun, blocks: readonly SignedBlock[], findings: ChainFindings): void {
  const exempt = exemptValidators(run.surroundings.spec.endpoints, run.all.identities);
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
