/** The ways in which sound networks differ from each other. */
import fc from "fast-check";

export const maxMembers = 7;

interface CommonDesign {
  readonly members: number;
  /** The time that data needs to reach the farthest member. */
  readonly delayMs: number;
  /** The time that a restarted member needs before it takes part again. */
  readonly syncMs: number;
  /** A member that syncs serves its old data, answers 503, or answers 503 and fails its readiness probe. */
  readonly whileSyncing: "serves" | "503" | "unready";
  /** If true, each round or election without a quorum takes twice as long as the previous one. */
  readonly doublesTimeouts: boolean;
  /** The share of operations that the network rejects at all times. */
  readonly rejectedShare: number;
}

export interface ChainDesign extends CommonDesign {
  readonly kind: "chain";
  readonly blockMs: number;
  readonly intervals: "regular" | "random";
  /** With heartbeats, a chain makes blocks on demand, and an empty one after `heartbeatMs` without a block. */
  readonly blocks: "always" | "on demand" | "heartbeats";
  readonly heartbeatMs: number;
  readonly epochBlocks: number;
  /** The time without blocks at the end of an epoch. Short epochs skip it, so that it takes at most a fifth of the time. */
  readonly pauseMs: number;
  /** If true, pauses take up to two fifths of the time, provided that no fault disturbs this rhythm. */
  readonly pausesOften: boolean;
  /** With `depth`, clients count the confirmations. With `trailing` and `epoch`, the members report a final height. */
  readonly finality: "immediate" | "depth" | "trailing" | "epoch";
  readonly depth: number;
  /** The number of blocks by which a new version deliberately delays a reported final height. */
  readonly depthAddedByUpgrade: number;
  readonly proposers: "equal" | "weighted" | "random" | "fixed";
  /** The validators that a block names. With `committee`, another validator has no seat in each epoch. */
  readonly names: "none" | "proposer" | "signers" | "set" | "committee";
  /** If true, a block has only the fastest votes that make a quorum. */
  readonly closesAtQuorum: boolean;
  readonly reportsIdentity: boolean;
  readonly acknowledges: "from mempool" | "in block";
  readonly crashEmptiesMempool: boolean;
  /** If true, the farthest member serves only the blocks up to the final height that the members report. */
  readonly hasFinalOnlyMember: boolean;
  readonly prunes: boolean;
  readonly blocksBeforeLoad: number;
}

export interface StoreDesign extends CommonDesign {
  readonly kind: "store";
  readonly electionMs: number;
  readonly reads: "linearizable" | "stale";
  readonly followers: "forward" | "redirect";
  readonly reportsLeader: boolean;
}

export type Design = ChainDesign | StoreDesign;

/** Draws a whole number whose logarithm is uniform, so that each order of magnitude is equally likely. */
export const logUniform = (min: number, max: number): fc.Arbitrary<number> =>
  fc.nat(100).map((step) => Math.round(min * (max / min) ** (step / 100)));

export const shares = fc.nat(99).map((percent) => percent / 100);
export const permutationsOf = <Value>(values: readonly Value[]) =>
  fc.shuffledSubarray([...values], { minLength: values.length });

// A repeated value is more likely, and shrinking moves toward the first one.
const common = {
  members: fc.constantFrom(4, 4, 4, 3, 5, maxMembers),
  delayMs: fc.constantFrom(10, 10, 150, 800),
  syncMs: fc.constantFrom(0, 0, 1_000, 3_000, 8_000, 25_000, 75_000),
  whileSyncing: fc.constantFrom("serves", "503", "unready"),
  doublesTimeouts: fc.boolean(),
  rejectedShare: fc.constantFrom(0, 0, 0, 0.02),
};

const chains: fc.Arbitrary<ChainDesign> = fc.record({
  kind: fc.constant("chain"),
  ...common,
  blockMs: logUniform(50, 15_000),
  intervals: fc.constantFrom("regular", "regular", "random"),
  blocks: fc.constantFrom("always", "always", "on demand", "heartbeats"),
  heartbeatMs: logUniform(3_000, 30_000),
  epochBlocks: fc.constantFrom(4, 8, 24),
  pauseMs: fc.oneof({ weight: 4, arbitrary: fc.constant(0) }, logUniform(2_000, 12_000)),
  finality: fc.constantFrom("immediate", "immediate", "depth", "trailing", "epoch"),
  depth: fc.integer({ min: 1, max: 6 }),
  depthAddedByUpgrade: fc.constantFrom(0, 4, 12),
  proposers: fc.constantFrom("equal", "equal", "weighted", "random", "fixed"),
  names: fc.constantFrom("none", "proposer", "signers", "set", "committee"),
  closesAtQuorum: fc.constantFrom(false, false, true),
  reportsIdentity: fc.boolean(),
  acknowledges: fc.constantFrom("from mempool", "in block"),
  crashEmptiesMempool: fc.boolean(),
  prunes: fc.constantFrom(false, false, true),
  blocksBeforeLoad: fc.integer({ min: 1, max: 200 }),
  pausesOften: fc.boolean(),
  hasFinalOnlyMember: fc.constantFrom(false, false, false, true),
});

const stores: fc.Arbitrary<StoreDesign> = fc.record({
  kind: fc.constant("store"),
  ...common,
  electionMs: logUniform(200, 5_000),
  reads: fc.constantFrom("linearizable", "stale"),
  followers: fc.constantFrom("forward", "redirect"),
  reportsLeader: fc.boolean(),
});

/** Test networks with slow blocks have few of them in an epoch. */
const withEpochsOfAtMostAMinute = (design: ChainDesign): ChainDesign => ({
  ...design,
  epochBlocks: Math.min(design.epochBlocks, Math.floor(60_000 / design.blockMs)),
});

export const designs: fc.Arbitrary<Design> = fc.oneof(
  { weight: 4, arbitrary: chains.map(withEpochsOfAtMostAMinute) },
  stores,
);

/** A random interval is exponentially distributed, up to this multiple of the mean. */
export const longestRandomInterval = 7;

/** Returns the longest time between two rounds of a chain that has work and no fault. */
export const longestRoundMs = ({ blockMs, intervals, pauseMs }: ChainDesign): number =>
  blockMs * (intervals === "random" ? longestRandomInterval : 1) + pauseMs;

/** Returns the number of blocks between two advances of the final height. */
export const blocksPerFinality = ({ finality, epochBlocks }: ChainDesign): number =>
  finality === "epoch" ? epochBlocks : 1;

/** Returns the largest number of blocks that follow a block before it is final. */
export const blocksUntilFinal = ({ finality, depth, epochBlocks }: ChainDesign): number =>
  ({ immediate: 0, depth, trailing: depth, epoch: 2 * epochBlocks })[finality];

export const namesSigners = ({ names }: ChainDesign): boolean => names !== "none" && names !== "proposer";
export const namesSet = ({ names }: ChainDesign): boolean => names === "set" || names === "committee";
export const reportsFinal = ({ finality }: ChainDesign): boolean => finality === "trailing" || finality === "epoch";
/** Returns true if a block has the vote of every working validator. */
export const showsVotes = (design: ChainDesign): boolean => namesSigners(design) && !design.closesAtQuorum;
/** Returns true if every working validator appears as a proposer. */
export const showsProposals = ({ names, proposers }: ChainDesign): boolean => names !== "none" && proposers !== "fixed";
