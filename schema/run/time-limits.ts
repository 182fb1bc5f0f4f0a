/**
 * The time limits of a run, in milliseconds, in chronological order. A component that waits for another must time out
 * later than that component, so each limit is derived from the earlier ones.
 */

/** The limit for a connector's setup, before its worker joins the run. */
export const setUpLimitMs = 150_000;
/** How long the conductor waits for the remaining workers after the first one joins, before it aborts the run. */
export const barrierLimitMs = setUpLimitMs + 30_000;
/** The limit for replacing the pod and the volumes of a member that starts late, while the workers wait for the load. */
export const holdBackLimitMs = barrierLimitMs - 30_000;
/** How long a worker waits for the other workers to join. */
export const joinLimitMs = barrierLimitMs + 30_000;

/** The limit for the upgrades before the load, and for each change of a pod's volume after the load. */
export const versionChangeLimitMs = 120_000;

/** The limit for reading back the writes after the load. The worker then uploads its results. */
export const readBackLimitMs = 30_000;

/** The time that a member may need after a fault to serve reads again. */
export const memberRecoveryMs = 15_000;
export const deliveryLimitMs = 60_000;
/** How long the conductor waits for results after the load. */
export const collectLimitMs = readBackLimitMs + deliveryLimitMs + 10_000;

/** The maximum time that the pods of a run may take in addition to the load. */
export const overheadLimitMs = barrierLimitMs + collectLimitMs;
