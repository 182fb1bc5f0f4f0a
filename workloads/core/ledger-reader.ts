import type { Endpoint } from "../../schema/run/spec.ts";
import type { Connector } from "./connector.ts";
import type { BlockEffects, BuiltInStateRules, StateKey } from "./state-rules.ts";

/** A number in the state of a chain. An EVM chain has `balance`, `nonce`, `token balance` and the token's `token supply`. */
export type LedgerKey = StateKey;

/** A call that moves or creates tokens. */
export interface TokenCall {
  readonly kind: "mint" | "transfer";
  readonly to: string;
  readonly amount: bigint;
  /** The `tokenLogs` of the receipt if the call succeeds. */
  readonly logs: string;
}

/** A transaction that involves an account of the load or the token. */
export interface LedgerTransaction {
  readonly hash: string;
  /** The position among all transactions of the block. */
  readonly index: number;
  readonly from: string;
  /** The recipient, or the address of the contract that the transaction creates. */
  readonly to: string;
  readonly createsContract: boolean;
  readonly value: bigint;
  readonly gasLimit: bigint;
  /** The price per gas that follows from the transaction's fees and the base fee in the header of its block. */
  readonly gasPrice: bigint;
  /** The highest price per gas that the sender signed. */
  readonly maxGasPrice: bigint;
  readonly tokenCall: TokenCall | undefined;
}

export interface LedgerBlock {
  readonly height: number;
  readonly hash: string;
  readonly parent: string;
  readonly gasUsed: number;
  readonly gasLimit: number;
  /** The number of all transactions, including those that `transactions` omits. */
  readonly transactionCount: number;
  readonly transactions: readonly LedgerTransaction[];
  /** The changes that state rules have derived from the block. */
  readonly effects?: BlockEffects;
}

export interface LedgerReceipt {
  readonly blockHash: string;
  readonly blockNumber: number;
  readonly transactionIndex: number;
  readonly status: number;
  readonly gasUsed: bigint;
  readonly cumulativeGasUsed: number;
  /** Undefined if the member does not report it. */
  readonly effectiveGasPrice: bigint | undefined;
  /** The additional fees of a rollup. */
  readonly l1Fee: bigint;
  readonly operatorFee: bigint;
  /** The logs of the token, and those of other contracts, as text. An empty list is `none`. */
  readonly tokenLogs: string;
  readonly otherLogs: string;
}

/** Returns what a transaction cost its sender. A chain may charge less than the sender signed, but not more. */
export function feeOf({ gasPrice, maxGasPrice }: LedgerTransaction, receipt: LedgerReceipt): bigint {
  const price = receipt.effectiveGasPrice ?? gasPrice;
  return receipt.gasUsed * (price > maxGasPrice ? maxGasPrice : price) + receipt.l1Fee + receipt.operatorFee;
}

export const blockTags = ["latest", "safe", "finalized"] as const;
export type BlockTag = (typeof blockTags)[number];

/** Reads the accounts of the load from one member at a time. Each function throws if the member cannot return the data. */
export interface LedgerReader {
  /** The values that state rules track instead of the accounts and the token. */
  readonly keys?: readonly LedgerKey[];
  /** The addresses of the accounts of all workers. */
  readonly accounts: readonly string[];
  /** The address of the token, which may not exist yet. */
  readonly token: string;
  head(member: Endpoint): Promise<number>;
  /** Returns the height of the block with a tag. */
  tagHeight(member: Endpoint, tag: BlockTag): Promise<number>;
  blockHash(member: Endpoint, height: number): Promise<string>;
  block(member: Endpoint, height: number): Promise<LedgerBlock>;
  /** Returns the receipts of `block.transactions`, with null for each one that the member's list omits. */
  receipts(member: Endpoint, block: LedgerBlock): Promise<readonly (LedgerReceipt | null)[]>;
  /** Looks up one receipt by the hash of its transaction. */
  receipt(member: Endpoint, transaction: string): Promise<LedgerReceipt>;
  /** Returns a value after the block at a height, or null for a value of the token while it does not exist. */
  value(member: Endpoint, key: LedgerKey, height: number | BlockTag | "pending"): Promise<bigint | null>;
}

/** The gas limits and the price that the load has had to raise since its trials. */
export interface CostIncreases {
  readonly gas: { readonly operation: string; readonly from: number; readonly to: number }[];
  /** Present only for a price that the load has to guess, because the chain does not announce it. */
  readonly price?: { readonly from: string; readonly to: string };
}

/** The connector of a built-in system. It has a ledger or state rules if the workload has operations that `servesState` lists. */
export interface LedgerConnector extends Connector {
  readonly ledger?: LedgerReader;
  /** Returns the keys that the first sampled writes of a run use. A saved network keeps their values. */
  sampledKeys?(count: number): string[];
  readonly stateRules?: BuiltInStateRules;
  costIncreases?(): CostIncreases;
  /** The members whose validators the driver unjails with the keys of their operators. */
  readonly operatedPods?: readonly string[];
  /** What the connector learned about the chain before the load. */
  readonly chainTraits?: {
    /** Describes a transaction whose cost differed from its receipt at all members. */
    readonly feeMismatch?: string | undefined;
    /** The forms of unusual transactions that the chain did not accept. */
    readonly rejectedForms?: readonly string[] | undefined;
  };
}
