/** Returns the interval at which each member's height is polled. The total rate is at most 100 polls per second. */
export const pollIntervalMs = (members: number): number => Math.max(200, 10 * members);

/** The time limit for reading the last blocks after the settle period. */
export const finishLimitMs = 15_000;

/** The retry interval and time limit for rereading a final block after the last poll. A rate limit can delay that read. */
export const finalReadRetry = { everyUs: 250_000, limitUs: 7_000_000 };

/** The grace period after a member starts responding. A height reported within it may be stale and does not count as progress. */
export const rejoinGraceMs = 1_000;

/** Returns the time for which a member must keep up with the chain to count as caught up. */
export const keepUpWindowMs = (members: number): number => Math.max(5_000, 2 * pollIntervalMs(members));
