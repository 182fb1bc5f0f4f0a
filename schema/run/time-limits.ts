/**
 * Time limits of a run, in milliseconds, in the order of a run. Whoever waits for somebody else gives up later than that one
 * does, so each limit is made of the earlier ones.
 */

/** For all that a connector sets up before the workers meet. */
export const setUpLimitMs = 150_000;
/** From the first worker's arrival until the conductor gives the run up because others are missing. */
export const barrierLimitMs = setUpLimitMs + 30_000;
/** For a worker that waits for the others. */
export const joinLimitMs = barrierLimitMs + 30_000;

/** After the load a worker reads back what was written, and then delivers its results. */
export const readBackLimitMs = 30_000;

/** A member may need this long after a fault until it serves reads again. */
export const memberRecoveryMs = 15_000;
export const deliveryLimitMs = 60_000;
/** For the conductor, which waits for results after the load. */
export const collectLimitMs = readBackLimitMs + deliveryLimitMs + 10_000;

/** All that the pods of a run may take beside its load. */
export const overheadLimitMs = barrierLimitMs + collectLimitMs;
