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
  answers: {
    title: "Members serve the same answers about final blocks",
    violation: "different-answer",
    description:
      "Members served different answers about a final block, lacked one, or executed a transaction differently.",
    values: "answers",
  },
  tags: {
    title: "State at block tags is that of a recent height",
    violation: "wrong-tagged-state",
    description: "A member served state at a tag such as `latest` that it has at none of the heights of that tag.",
    values: "values at block tags",
  },
  history: {
    title: "Archive nodes keep their earlier state",
    violation: "lost-history",
    description: "An archive node did not serve the state of an earlier height.",
    values: "earlier state",
  },
} as const;

export type StateProperty = keyof typeof stateProperties;
export const propertyNames = Object.keys(stateProperties) as StateProperty[];

/** Returns true for a property that compares members with the state that the transactions imply. */
export const isLedgerProperty = (name: string): boolean => ["balances", "receipts", "tokens"].includes(name);

/** The longest wait for the last comparisons. It begins when the chain checker has waited for the members to catch up. */
export const lastCheckLimitMs = 30_000;
/** The longest wait for the requests that are in flight at the end. */
export const finishLimitMs = 5_000;
