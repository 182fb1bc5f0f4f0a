/** The subjects of `participation`: the votes and the proposals of each validator. */
import { median } from "../../../workloads/core/median.ts";
import { limits } from "../../shared/liveness/limits.ts";
import { bySeverity, judgeRecovery } from "../../shared/liveness/rule.ts";
import {
  doneEvent,
  failedEvent,
  type Judged,
  type Subject,
  totalOf,
  waitingEvent,
} from "../../shared/liveness/subject.ts";
import { endOfStart, isUndisturbed } from "../../shared/liveness/timeline.ts";
import { exemptValidators, nameOfValidator } from "../signed-blocks.ts";
import type { ChainContext } from "./context.ts";
import type { SeatedBlock, Seating } from "./seats.ts";
import { excuseSync } from "./sync.ts";

export interface Duty extends Subject {
  readonly validator: string;
  readonly duty: "sign" | "propose";
}

type DutySeries = Pick<Duty, "duty" | "events" | "expectedShare" | "peers" | "mayBeIdle">;

export function dutyOutcomes({ blocks, validators }: Seating, context: ChainContext): Judged<Duty>[] {
  const { spec, observed, timeline, deadlineMs } = context;
  const exempt = exemptValidators(spec.endpoints, observed.identities);
  const calm = blocks.filter(({ atMs }) => isUndisturbed(timeline, atMs));
  const turnBlocks = blocksPerTurn(calm);
  const hasSigners = blocks.some(({ signers }) => signers.length > 0);
  const certificateOf = fullCertificates(calm);
  const awaitsReturn = (validator: string): boolean => {
    const seatedMs = blocks.findLast(({ seats }) => seats.has(validator))?.atMs ?? 0;
    const untilMs = Math.max(timeline.loadToMs, timeline.faultsToMs, seatedMs) + 2 * deadlineMs;
    return timeline.continuesLoad && timeline.nowMs < untilMs;
  };

  const seriesOf = (validator: string): DutySeries[] => {
    if (validators.get(validator) === "excluded") return [exclusionOf(validator, blocks, hasSigners)];
    const seated = blocks.filter(({ seats }) => seats.has(validator));
    // Where stake decides about the seats, a newcomer starts at the end of the queue of proposers. A validator that
    // keeps losing its seat may therefore never get a turn, and its votes are the evidence.
    const getsTurns = !(hasSigners && observed.validatorSets && changesOfSeat(validator, blocks) >= limits.repeats);
    const proposals = turnBlocks !== undefined && getsTurns ? proposalsOf(validator, seated, turnBlocks) : [];
    const votes = hasSigners ? votesOf(validator, seated, certificateOf, proposals.length > 0, context) : [];
    // A light validator may not get a turn in the whole run, so its votes are evidence enough.
    const isLight = (share = 1) => votes.length > 0 && share * validators.size < limits.minorShare;
    return [
      ...votes,
      ...proposals.map((one) => ({ ...one, mayBeIdle: isLight(one.expectedShare) || !timeline.continuesLoad })),
    ];
  };
  const duties = [...validators]
    .filter(([validator]) => !exempt.names.includes(validator))
    .flatMap(([validator, state]) => {
      const name = `validator ${nameOfValidator(validator, spec.endpoints, observed.identities)}`;
      const hasLeft = state === "outranked" || (state === "replaced" && !awaitsReturn(validator));
      return seriesOf(validator).map(
        (series): Duty => ({
          ...series,
          validator,
          property: "participation",
          name: `the ${series.duty === "sign" ? "votes" : "proposals"} of ${name}`,
          absence: `${name} did not ${series.duty} a block`,
          goodEvents: `${series.duty === "sign" ? "blocks had the vote of" : "proposals came from"} ${name}`,
          ...(series.duty === "propose" && { settings: { share: "state the validators' `weights`" } }),
          deadlineMs,
          ignoredGaps: "all",
          ...(hasLeft && { mayBeIdle: true }),
        }),
      );
    });
  const outcomes = excuseSync(judgeRecovery(duties, timeline), context).sort(
    (one, other) => bySeverity(one, other) || other.subject.duty.localeCompare(one.subject.duty),
  );
  const absent = new Set(outcomes.flatMap(({ state, subject }) => (state === "held" ? [] : subject.validator)));
  const excused = [...absent].slice(0, exempt.unnamed);
  return outcomes.filter(({ subject }) => !excused.includes(subject.validator));
}

const changesOfSeat = (validator: string, blocks: readonly SeatedBlock[]): number =>
  blocks.slice(1).filter(({ seats }, index) => seats.has(validator) !== blocks[index]?.seats.has(validator)).length;

/** Returns true if there are too few blocks to tell whether the proposers take turns. */
export const mayRotate = ({ blocks }: Seating): boolean =>
  blocks.some(({ proposer }) => proposer !== undefined) &&
  blocks.length < 2 * limits.blocksPerTurn &&
  blocksPerTurn(blocks) === undefined;

/** Returns the usual number of consecutive blocks of one proposer, or undefined if a leader keeps its role. */
function blocksPerTurn(blocks: readonly SeatedBlock[]): number | undefined {
  const proposers = blocks.flatMap(({ proposer }) => proposer ?? []);
  for (const some of [proposers.slice(0, limits.repeats * limits.blocksPerTurn), proposers]) {
    const changes = some.flatMap((proposer, index) => (index > 0 && proposer !== some[index - 1] ? index : []));
    if (changes.length < limits.repeats || changes.length * limits.blocksPerTurn < some.length) continue;
    const lengths = changes.slice(1).map((index, turn) => index - (changes[turn] ?? 0));
    return Math.floor(median(lengths.filter((length) => length <= median(lengths))));
  }
  return undefined;
}

function proposalsOf(validator: string, seated: readonly SeatedBlock[], turnBlocks: number): DutySeries[] {
  const shareIn = (seats: SeatedBlock["seats"]): number =>
    (seats.get(validator) ?? 0) / [...seats.values()].reduce((sum, weight) => sum + weight, 0);
  const shares = new Map([...new Set(seated.map(({ seats }) => seats))].map((seats) => [seats, shareIn(seats)]));
  const turns = seated.filter(({ proposer, seats }) => proposer !== undefined && seats.size > 1);
  if (turns.length === 0) return [];
  const expectedShare = turns.reduce((sum, { seats }) => sum + (shares.get(seats) ?? 0), 0) / turns.length;
  const oddsOf = (share = 0): number => share / (1 - share);
  // Another validator's block counts for more in a set in which this one has a larger share.
  const events = turns.map(({ atMs, proposer, seats }) =>
    proposer === validator
      ? { ...doneEvent(atMs), good: 1 / turnBlocks }
      : { ...failedEvent(atMs), bad: oddsOf(shares.get(seats)) / oddsOf(expectedShare) / turnBlocks },
  );
  // A validator that still votes has missed nothing until the others have had their turns.
  const sinceTurn = turns.findLastIndex(({ proposer }) => proposer === validator) + 1;
  const isOnSchedule = turns.length - sinceTurn <= Math.round(turnBlocks / oddsOf(expectedShare));
  const awaitsTurn = sinceTurn > 0 && isOnSchedule && turns.at(-1)?.signers.includes(validator);
  return [{ duty: "propose", events: awaitsTurn ? events.slice(0, sinceTurn) : events, expectedShare }];
}

/** The largest number of votes in a block of one validator set. Sets of the same size with equal weights share it. */
interface Certificate {
  votes: number;
}

function fullCertificates(blocks: readonly SeatedBlock[]): (block: SeatedBlock) => Certificate {
  const certificates = new Map<SeatedBlock["seats"] | string, Certificate>();
  const certificateOf = ({ seats }: SeatedBlock): Certificate => {
    const known = certificates.get(seats);
    if (known !== undefined) return known;
    const key = new Set(seats.values()).size === 1 ? String(seats.size) : [...seats.keys()].join();
    const certificate = certificates.get(key) ?? { votes: 0 };
    certificates.set(key, certificate).set(seats, certificate);
    return certificate;
  };
  for (const block of blocks) certificateOf(block).votes = Math.max(certificateOf(block).votes, block.signers.length);
  return certificateOf;
}

/** @param proposes True if the validator's proposals show whether it works, so that its votes may always be late */
function votesOf(
  validator: string,
  seated: readonly SeatedBlock[],
  certificateOf: (block: SeatedBlock) => Certificate,
  proposes: boolean,
  { timeline }: ChainContext,
): DutySeries[] {
  const hasVote = ({ signers }: SeatedBlock): boolean => signers.includes(validator);
  // A certificate may close at the quorum, so a vote is missing only from a block that has room for it.
  const hasRoom = (block: SeatedBlock): boolean => block.signers.length < certificateOf(block).votes;
  const lastSigned = seated.findLastIndex(hasVote);
  const events = seated.map((block, index) => {
    const isMissed = block.signers.length > 0 && (hasRoom(block) || (!proposes && index > lastSigned));
    return (hasVote(block) ? doneEvent : isMissed ? failedEvent : waitingEvent)(block.atMs);
  });
  if (!proposes) return [{ duty: "sign", events, peers: "votes" }];
  const { good, bad } = totalOf(events.filter(({ dueMs }) => dueMs < endOfStart(timeline)));
  if (good < limits.minorShare * (good + bad)) return [];
  // Once faster validators fill the certificates that had its vote at the start, no further vote may come.
  const own = new Set(seated.filter((block) => block.atMs < endOfStart(timeline) && hasVote(block)).map(certificateOf));
  const last = seated.findLast((block) => own.size === 0 || own.has(certificateOf(block)));
  if (last !== undefined && !hasVote(last) && !hasRoom(last)) return [];
  return [{ duty: "sign", events, expectedShare: good === 0 ? limits.reliableShare : undefined }];
}

/** A validator that should have a seat misses every block since it last took part. */
function exclusionOf(validator: string, blocks: readonly SeatedBlock[], hasSigners: boolean): DutySeries {
  const last = blocks.findLastIndex(({ proposer, signers }) => proposer === validator || signers.includes(validator));
  const events = blocks.slice(last + 1).map(({ atMs }) => failedEvent(atMs));
  return { duty: hasSigners ? "sign" : "propose", events, expectedShare: limits.reliableShare };
}
