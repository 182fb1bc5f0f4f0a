/** Returns the time between two requests for a member's height. All members together get at most 100 per second. */
export const pollEveryMs = (members: number): number => Math.max(200, 10 * members);

/** The default limit for the wait after the load. */
export const defaultSettleMs = 60_000;

/** The time for reading the last blocks after the wait. */
export const finishLimitMs = 15_000;

/** A height that a member reports this soon after it has started to answer may be old, and is no evidence of progress. */
export const returningMs = 1_000;
