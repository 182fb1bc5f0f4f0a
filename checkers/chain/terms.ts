/** The terms used in messages about a blockchain. */
export const chainTerms = {
  chain: "chain",
  finalChain: "the final chain",
  block: "block",
  blocks: "blocks",
  finalBlock: "final block",
  finalBlocks: "final blocks",
  height: "height",
  finalHeight: "final height",
  transaction: "transaction",
  transactions: "transactions",
  reorg: "reorg",
  forked: "forked",
  finalized: "finalized",
  noProgress: "no block became final",
  progress: "a block became final",
};

export type ChainTerms = typeof chainTerms;

/** The corresponding terms for a replicated log. */
const logTerms: ChainTerms = {
  chain: "log",
  finalChain: "the log",
  block: "entry",
  blocks: "entries",
  finalBlock: "entry",
  finalBlocks: "entries",
  height: "position",
  finalHeight: "position",
  transaction: "entry",
  transactions: "entries",
  reorg: "rollback",
  forked: "diverged",
  finalized: "had",
  noProgress: "no entry was appended",
  progress: "an entry was appended",
};

export const termsOf = ({ isLog }: { readonly isLog?: true | undefined }): ChainTerms =>
  isLog ? logTerms : chainTerms;

/** Returns the title of each property of the checker. */
export const propertyTitles = (terms: ChainTerms, hasFaults = true) => ({
  agreement: `Members agree on ${terms.finalBlocks}`,
  retention: `${terms.finalBlocks.replace(/^./, (letter) => letter.toUpperCase())} stay`,
  recovery: `The ${terms.chain} ${hasFaults ? "recovers after the last fault" : "keeps growing"}`,
  "catch-up": "Every member catches up",
  inclusion: `Acknowledged ${terms.transactions} are in ${terms.finalChain}`,
  uniqueness: `No ${terms.transaction} is included twice`,
  participation: "Validators take part until the end",
  equivocation: "No block has evidence of double signing",
  twins: "Twins were separated while both followed the chain",
});

export type ChainProperty = keyof ReturnType<typeof propertyTitles>;

export const shortHash = (hash: string): string => (hash.length > 14 ? `${hash.slice(0, 12)}…` : hash || "none");
