/** Returns the interval at which each member's height is polled. The total rate is at most 100 polls per second. */
export const pollIntervalMs = (members: number): number => Math.max(200, 10 * members);

/** The default limit for the settle period, which is the wait that follows the load. */
export const defaultSettleMs = 60_000;

/** The time limit for reading the last blocks after the settle period. */
export const finishLimitMs = 15_000;

/** The grace period after a member starts responding. A height reported within it may be stale and does not count as progress. */
export const rejoinGraceMs = 1_000;
