/** The properties of the checker, each with its kind of violation and the name of the values that it compares. */
export const stateProperties = {
  state: {
    title: "Members serve the same state at final heights",
    violation: "different-state",
    description: "Members served different state for the same final block.",
    values: "state",
  },
  balances: {
    title: "Balances and nonces match the transactions",
    violation: "wrong-balance",
    description: "A member served a balance or a nonce that the transactions do not imply.",
    values: "balances and nonces",
  },
  receipts: {
    title: "Receipts match the transactions",
    violation: "wrong-receipt",
    description: "A member served a wrong receipt.",
    values: "receipts",
  },
  tokens: {
    title: "Token balances match, and the supply is conserved",
    violation: "wrong-token-balance",
    description: "A member served a token balance or a supply that the transactions do not imply.",
    values: "token balances",
  },
} as const;

export type StateProperty = keyof typeof stateProperties;
export const propertyNames = Object.keys(stateProperties) as StateProperty[];

/** The longest wait for the last comparisons. It begins when the chain checker has waited for the members to catch up. */
export const lastCheckLimitMs = 30_000;
/** The longest wait for the requests that are in flight at the end. */
export const finishLimitMs = 5_000;
