import { column } from "../../schema/systems/system.ts";

const worker = column("worker", "INT32", "index of the worker; worker 0 watches all members, the others three each");
const member = column("member", "INT32", "ordinal of the member");
const time = column("time_us", "INT64", "when the answer arrived");
const height = column("height", "INT64", "height of the block");
const hash = column("hash", "STRING", "hash of the block");
const id = column("id", "STRING", "the transaction as it appears in blocks, shortened if long; null if unknown", true);

const memberTables = {
  chain_heads: {
    description: "One row for each change of a member's height, or of whether the member answers.",
    columns: [
      worker,
      member,
      time,
      column(
        "state",
        "STRING",
        "ok, silent (no answer), unreadable, or no-final (only the final height is unreadable)",
      ),
      column("head", "INT64", "last known height of the latest block; -1 if none"),
      column("final", "INT64", "last known height of the latest final block; -1 if none"),
      column("problem", "STRING", "the error, if the state is not ok", true),
    ],
  },
  chain_blocks: {
    description:
      "One row for each block that a member returned, and another when it became final, was replaced, or was read again after the load.",
    columns: [worker, member, time, height, hash, column("final", "INT32", "1 if the block was final at that member")],
  },
  chain_gaps: {
    description: "One row for each range of heights that a member proved to have no block, below a final block.",
    columns: [
      worker,
      member,
      time,
      column("from_height", "INT64", "lowest height without a block"),
      column("to_height", "INT64", "highest height without a block"),
    ],
  },
  chain_reorgs: {
    description: "One row for each time that a member replaced its latest blocks.",
    columns: [
      worker,
      member,
      time,
      column("height", "INT64", "lowest height that was replaced"),
      column("depth", "INT64", "number of blocks that were replaced"),
    ],
  },
  chain_transactions: {
    description: "One row for each operation that submits a transaction, including those of the recovery phase.",
    columns: [
      worker,
      id,
      column("operation", "STRING", "name of the operation"),
      column("member", "INT32", "ordinal of the member that it was sent to, or -1"),
      column("intended_us", "INT64", "when it was due"),
      column("acknowledged", "INT32", "1 if the operation succeeded"),
      column(
        "account",
        "STRING",
        "the account that signed it, or else the operation's key; absent in older runs",
        true,
      ),
    ],
  },
  chain_inclusions: {
    description: "One row for each time that one of these transactions appears in a block, on any branch.",
    columns: [worker, id, height, hash],
  },
} as const;

/**
 * The tables of raw chain observations, each stored as one Parquet file. Twins are Byzantine and not checked, so they
 * have separate tables.
 */
export const chainTables = {
  ...memberTables,
  chain_validators: {
    description:
      "One row for each block that names validators, and another when a member has further signatures for it.",
    columns: [
      worker,
      column("time_us", "INT64", "when the block was first read"),
      height,
      hash,
      column("proposer", "STRING", "the validator that proposed the block", true),
      column("signers", "STRING", "the validators whose signatures the block contains, separated by commas"),
      column(
        "validators",
        "STRING",
        "the validator set, separated by commas; an empty name is an absent validator",
        true,
      ),
      column("evidence", "STRING", "the validators that the block has evidence against, separated by commas"),
    ],
  },
  chain_validator_sets: {
    description:
      "One row for each change of the validator set or of its weights, if the preset reads them from the chain.",
    columns: [
      worker,
      column("height", "INT64", "height of the first block that this set votes on"),
      column("weights", "STRING", "`<validator>=<weight>` for each validator in the set, separated by commas"),
      column("unseated", "STRING", "`<validator>=<reason>` for each other candidate: outranked, jailed or pending"),
    ],
  },
  chain_twin_heads: {
    ...memberTables.chain_heads,
    description: "Like `chain_heads`, for both copies of each twin and for removed members.",
  },
  chain_twin_blocks: {
    ...memberTables.chain_blocks,
    description: "Like `chain_blocks`, for both copies of each twin and for removed members.",
  },
} as const;

export type ChainTableName = keyof typeof chainTables;
export type ColumnOf<Name extends ChainTableName> = (typeof chainTables)[Name]["columns"][number];

/** The prefix of the placeholder hash for a position at which a replicated log has no entry. */
export const noEntryPrefix = "none@";
