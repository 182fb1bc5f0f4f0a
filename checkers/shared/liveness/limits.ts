/** Every number that decides whether a network has recovered. docs/reference/recovery.md explains each of them. */
export const limits = {
  /** The length of the start and of the end of the load. */
  windowMs: 10_000,
  /** The number of events that show what is usual. A shorter start is extended to them. */
  sampleSize: 10,
  /** Something must happen this often to count as a pattern. */
  repeats: 3,

  /** The default deadline for operations, the leader and freshness. */
  serviceDeadlineMs: 30_000,
  /** The default deadline for containers, and the default of `chain.settle`. */
  settleMs: 60_000,
  /** The time limits for an exposed port's answer. They differ, so that a page that is merely slow does not fail. */
  firstPageMs: 5_000,
  lastPageMs: 15_000,
  /** The recovery phase lasts at most this many default deadlines longer than the longest deadline. */
  phaseDeadlines: 10,

  /** A shorter gap is never an interruption. */
  minInterruptionMs: 3_000,
  /** An interruption is longer than this many usual gaps, and this many standard deviations above the usual gap. */
  usualGaps: 3.5,
  gapDeviations: 7,
  /** A gap may exceed the longest one of the start, or `usualGap`, by this factor. */
  pauseMargin: 1.5,

  /** A subject must keep this part of its usual share of good events, and work for this part of the time. */
  keptShare: 0.7,
  /** Between gaps that an objective allows, a subject must work for this part of the time. */
  boundedShare: 0.55,
  /** A strict subject may fail twice as often as usual, plus this share. */
  strictShare: 0.02,
  /** The share of fresh reads, and of the votes of a new validator, that is expected without a start to compare with. */
  reliableShare: 0.95,
  /** The shortest time for which a strict subject must work after a relapse, and the longest for any subject. */
  minHoldMs: 20_000,
  maxHoldMs: 70_000,
  /** A validator that had to sync after the faults must work for this time once it has caught up. */
  afterSyncMs: 15_000,

  /** A difference in shares is suspect below this probability, and proved below the next. */
  suspicionLevel: 0.01,
  proofLevel: 0.000_01,

  /** A lag may exceed the usual one by this time. */
  lagSlackMs: 1_000,
  /** A lag is constant if it changes by less than this part of the time for which it is watched. */
  lagDrift: 1 / 30,

  /** Proposers take turns if the proposer changes at least once in this many blocks. */
  blocksPerTurn: 8,
  /** A validator with less than this part of the mean weight, or of the first votes, has only one duty. */
  minorShare: 0.25,
  /** With at most this many accounts in a worker, each of them must be seen to work. */
  fewAccounts: 16,
  /** In a long run, pods, accounts and transactions are followed only for this time at each end of the load. */
  detailMs: 300_000,
} as const;

/** The numbers that decide whether a pass states a change. They affect no verdict, except through `pace_ratio`. */
export const changeLimits = {
  /** A smaller loss of work is not stated. */
  lostShare: 0.07,
  /** A mean gap must have grown by this time, and by this many standard errors. */
  slowerMs: 50,
  standardErrors: 4,
  /** Chance must explain a lower share with less than this probability. */
  chance: 0.001,
} as const;

export const never = Number.POSITIVE_INFINITY;

/** Returns the time for which a subject must work to make up for a time in which it did not. */
export const holdMsAfter = (lostMs: number, share: number = limits.keptShare): number => (lostMs * share) / (1 - share);
