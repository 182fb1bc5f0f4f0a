/** The default limit for a chain's settle period, which is the wait that follows the load. */
export const defaultSettleMs = 60_000;
