/** Finds the validators that have stopped signing or proposing. The recorder and the analysis both use it. */
import { minRelapses, openRelapses } from "../shared/relapses.ts";

/** A block of the final chain, with the validators that it names. */
export interface SignedBlock {
  readonly height: number;
  /** The time at which the block was first read, in Unix milliseconds. */
  readonly atMs: number;
  readonly proposer: string | undefined;
  readonly signers: readonly string[];
  /** The validator set, if the block has it. An empty string stands for a validator that the block does not name. */
  readonly validators: readonly string[] | undefined;
  /** The validators that the block has evidence against. */
  readonly accused: readonly string[];
}

/** One validator's duty to sign or to propose, which it has not fulfilled recently enough. */
export interface OverdueDuty {
  readonly validator: string;
  readonly duty: "sign" | "propose";
  /** The block in which the validator last fulfilled the duty, if any. */
  readonly last: SignedBlock | undefined;
  /** The blocks without it since then, or since the last fault if that is later. */
  readonly missed: readonly SignedBlock[];
  /** The probability that a working validator is absent from that many blocks. */
  readonly chance: number;
  /** The number of streaks that `missed` consists of, if the validator signs between them. */
  readonly streaks?: number;
  /** True for a duty to propose on a chain whose signatures already show whether the validator works. */
  readonly isSecondary: boolean;
}

export interface DutyTimes {
  readonly faultsEndMs: number;
  readonly loadEndMs: number;
  /** The smallest voting weight divided by the mean weight. A light validator proposes less often. */
  readonly lightestWeight?: number;
  /** True while the recorder can wait for further blocks. */
  readonly expectsBlocks?: boolean;
}

/** Commits omit slow votes, so a working validator is assumed to sign at most this share of the blocks. */
const maxSigningShare = 0.5;
/** A validator that signed this share of the first blocks is not expected to miss a streak of this length. */
const reliableShare = 0.9;
const minStreak = { blocks: 10, ms: 4_000 };
/** A duty is overdue once this many turns were expected. */
const overdueTurns = 2;
/** If the proposer changes less often than this, it is a leader that keeps its role, and others get no turn. */
const minRotation = 1 / 8;
const rotationSampleBlocks = 20;
/** A validator that is out of the set within this many blocks of its last part was not jailed for downtime. */
const removalBlocks = 3;

/** Returns true if the validators take turns to propose, at the start of the run or over all of it. */
export function proposersRotate(blocks: readonly SignedBlock[]): boolean {
  const proposers = blocks.flatMap(({ proposer }) => proposer ?? []);
  return [proposers.slice(0, rotationSampleBlocks), proposers].some((some) => {
    const changes = some.filter((proposer, index) => index > 0 && proposer !== some[index - 1]).length;
    return changes > 1 && changes >= minRotation * some.length;
  });
}

/** Returns the indexes of the blocks in which each validator appears. */
export function appearances(blocks: readonly SignedBlock[], namesIn: (block: SignedBlock) => readonly string[]) {
  const found = new Map<string, number[]>();
  for (const [index, block] of blocks.entries()) {
    for (const name of namesIn(block)) {
      if (!found.has(name)) found.set(name, []);
      found.get(name)?.push(index);
    }
  }
  return found;
}

export const proposerIn = ({ proposer }: SignedBlock): string[] => (proposer === undefined ? [] : [proposer]);

export const showsValidatorSet = (blocks: readonly SignedBlock[]): boolean =>
  blocks.some(({ validators }) => validators !== undefined);

/** Returns the validators that signed or proposed a block. */
export const activeValidators = (blocks: readonly SignedBlock[]): Set<string> =>
  new Set(blocks.flatMap((block) => [...proposerIn(block), ...block.signers]));

/**
 * Returns the validators that the members reported, as a substitute for a validator set that the blocks do not show.
 * If none of them is in a block, the members and the blocks use different names, and the result is empty.
 *
 * @param size The number of voting members. One that lacks a validator of its own gets a placeholder.
 */
export function reportedSet(blocks: readonly SignedBlock[], reported: readonly string[], size: number): string[] {
  if (showsValidatorSet(blocks)) return [];
  const active = activeValidators(blocks);
  if (!reported.some((validator) => active.has(validator))) return [];
  return [...new Set(reported), ...placeholders(size - new Set([...reported, ...active]).size)];
}

const placeholders = (count: number): string[] =>
  Array.from({ length: Math.max(0, count) }, (_, index) => `unnamed ${index + 1}`);

/**
 * Returns the duties that no block after the last fault and near the end of the load has shown to be fulfilled.
 *
 * @param reported The result of {@link reportedSet}
 */
export function overdueDuties(
  blocks: readonly SignedBlock[],
  times: DutyTimes,
  reported: readonly string[] = [],
): OverdueDuty[] {
  const signed = appearances(blocks, ({ signers }) => signers);
  const proposed = appearances(blocks, proposerIn);
  const countUntil = (atMs: number): number => blocks.findLastIndex((block) => block.atMs <= atMs) + 1;
  // The first block after a fault may carry signatures from before it.
  const afterFaults = Number.isFinite(times.faultsEndMs) ? countUntil(times.faultsEndMs) + 1 : 0;
  const duringLoad = countUntil(times.loadEndMs);
  const hasSigners = signed.size > 0;
  const lastBlock = times.expectsBlocks ? Number.POSITIVE_INFINITY : blocks.length;
  // Two turns to propose can span much of the load. If they are the only evidence, the blocks after the load count too.
  const lastChance = hasSigners ? duringLoad : lastBlock;
  const overdue = (validator: string, duty: OverdueDuty["duty"], last: number, share: number): OverdueDuty[] => {
    if (last >= afterFaults && last >= Math.min(duringLoad, lastChance - overdueTurns / share)) return [];
    const missed = blocks.slice(Math.max(last + 1, afterFaults));
    const isSecondary = duty === "propose" && hasSigners;
    return [{ validator, duty, last: blocks[last], missed, chance: (1 - share) ** missed.length, isSecondary }];
  };

  const named = appearances(blocks, ({ validators = [] }) => validators.filter((name) => name !== ""));
  const signers = hasSigners ? new Set([...signed.keys(), ...proposed.keys(), ...named.keys(), ...reported]) : [];
  const signing = [...signers].flatMap((validator) => {
    const indexes = signed.get(validator) ?? [];
    const last = indexes.at(-1) ?? -1;
    const share = Math.min(maxSigningShare, last < 0 ? 1 : indexes.length / (last + 1));
    const silence = overdue(validator, "sign", last, share);
    const streaks = missedStreaks(validator, blocks, indexes, times.faultsEndMs);
    return (streaks[0]?.streaks ?? 0) >= minRelapses || silence.length === 0 ? streaks : silence;
  });
  const proposers = new Set([...proposed.keys(), ...(hasSigners ? [] : reported)]);
  const proposing = (proposersRotate(blocks) ? [...proposers] : []).flatMap((validator) => {
    const indexes = proposed.get(validator) ?? [];
    const last = indexes.at(-1) ?? -1;
    const turns = indexes.filter((index, position) => indexes[position - 1] !== index - 1).length;
    const equalShare = 1 / proposers.size;
    // One turn says little about the share, so half of an equal share is assumed if nothing else is known.
    const assumed = hasSigners ? 0 : (equalShare * (times.lightestWeight ?? 1)) / 2;
    const share = Math.min(equalShare, Math.max(assumed, turns === 0 ? 0 : (turns - 1) / (last + 1)));
    const hadNoTurn = turns === 0 && lastChance < overdueTurns / share;
    return share === 0 || hadNoTurn ? [] : overdue(validator, "propose", last, share);
  });
  return [...signing, ...proposing];
}

/**
 * Returns the streaks of blocks that a reliable validator missed after the faults, unless it has signed steadily since.
 *
 * @param signed The indexes of the blocks that it signed
 */
function missedStreaks(
  validator: string,
  blocks: readonly SignedBlock[],
  signed: readonly number[],
  afterMs: number,
): OverdueDuty[] {
  const streaks = signed.flatMap((index, position) => {
    const missed = blocks.slice(index + 1, signed[position + 1]);
    const fromMs = missed[0]?.atMs ?? 0;
    const toMs = missed.at(-1)?.atMs ?? 0;
    const isStreak = missed.length >= minStreak.blocks && toMs - fromMs >= minStreak.ms;
    return isStreak ? { fromMs, toMs, missed, index, earlierShare: (position + 1) / (index + 1) } : [];
  });
  const [earliest] = streaks;
  if (earliest === undefined || earliest.index < minStreak.blocks || earliest.earlierShare < reliableShare) return [];
  const relapses = openRelapses(streaks, afterMs, blocks.at(-1)?.atMs ?? 0);
  const missed = relapses.flatMap((streak) => streak.missed);
  const chance = relapses.length < minRelapses ? 1 : (1 - maxSigningShare) ** missed.length;
  const last = blocks[signed.at(-1) ?? -1];
  return missed.length === 0
    ? []
    : [{ validator, duty: "sign", last, missed, chance, streaks: relapses.length, isSecondary: false }];
}

/**
 * Returns how a validator left the validator set: `replaced` if it took part until then and the set kept its size, as
 * when committees rotate, and otherwise `dropped`. Returns undefined if it has not left, or if the blocks do not show
 * the set.
 */
export function departureOf(validator: string, blocks: readonly SignedBlock[]): "replaced" | "dropped" | undefined {
  const last = blocks.findLastIndex(({ proposer, signers }) => proposer === validator || signers.includes(validator));
  const lastInSet = blocks.findLastIndex(({ validators }) => validators?.includes(validator));
  const left = blocks.findIndex(
    ({ validators }, index) => index > Math.max(last, lastInSet) && validators?.length && !validators.includes(""),
  );
  if (left === -1) return undefined;
  const sizeAt = (index: number): number => blocks.at(index)?.validators?.length ?? 0;
  return left - last <= removalBlocks && sizeAt(-1) >= sizeAt(last) ? "replaced" : "dropped";
}

/** Returns true if a validator was replaced, or was dropped in a run whose requests may change the validator set. */
export function hasLeftByDesign(validator: string, blocks: readonly SignedBlock[], mayChangeSet: boolean): boolean {
  const departure = departureOf(validator, blocks);
  return departure === "replaced" || (departure === "dropped" && mayChangeSet);
}

/**
 * Finds the validators that are in the set but never appear by name. A set with more validators than the network has
 * members includes some that are offline by design.
 */
export function unnamedAbsentees(blocks: readonly SignedBlock[], members: number): OverdueDuty[] {
  const size = blocks.at(-1)?.validators?.length ?? 0;
  const named = new Set([...activeValidators(blocks), ...blocks.flatMap(({ validators = [] }) => validators)]);
  named.delete("");
  const unnamed = placeholders(size > members ? 0 : size - named.size);
  const absence = { duty: "sign", last: undefined, missed: blocks, chance: 0.5 ** blocks.length } as const;
  return unnamed.map((validator) => ({ ...absence, validator, isSecondary: false }));
}
