/** Returns the interval at which each member's height is polled. The total rate is at most 100 polls per second. */
export const pollIntervalMs = (members: number): number => Math.max(200, 10 * members);

/** The time limit for reading the last blocks after the settle period. */
export const finishLimitMs = 15_000;

/** The retry interval and time limit for rereading a final block after the last poll. A rate limit can delay that read. */
export const finalReadRetry = { everyUs: 250_000, limitUs: 7_000_000 };
