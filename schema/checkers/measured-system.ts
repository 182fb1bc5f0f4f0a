import type { SystemMetric } from "../objectives/metric-definition.ts";

/** The fields of a system's definition that determine its metrics and its checkers. */
export interface MeasuredSystem {
  /** The operations that the connector offers. The list is empty if experiments define the operations. */
  readonly operations: readonly string[];
  /** The operations that change state. */
  readonly writes?: readonly string[];
  /** The system-specific run-level metrics, by name. */
  readonly metrics: Readonly<Record<string, SystemMetric>>;
  /**
   * The durations that are measured in addition to latency, each with the operations that have it. For example, the key `inclusion`
   * defines the metrics `<operation>.inclusion.<percentile>`.
   */
  readonly times: Readonly<Record<string, readonly string[]>>;
  /**
   * The system promises that the operations on a key are linearizable. Its connector must report keys and values, and give each
   * worker its own keys, because only the times of one worker come from one clock.
   */
  readonly linearizable?: true;
  /** The members measure the delivery of each other's writes, and the connector collects their reports. */
  readonly reportsDelivery?: true;
  /** The members keep a chain of blocks, and the connector's module exports `blocks`. */
  readonly hasBlocks?: true;
  /** After the load, a node with an empty volume syncs the blocks of a system with `hasBlocks`. */
  readonly replaysHistory?: true;
  /** The network of a built-in system starts from a saved one. */
  readonly startsFromSaved?: true;
  /** The members of a system with `hasBlocks` return their state at a height. */
  readonly servesState?: {
    /** The block reader has the function `state`. */
    readonly hasRequest: boolean;
    /** The block reader of a built-in system has `wholeAnswers`. */
    readonly hasWholeAnswers?: true;
    /** The connector has `stateRules` instead of a `ledger`. */
    readonly hasStateRules?: true;
    /** These rules can also read the latest state. */
    readonly hasLatestState?: true;
    /** The members must keep the state of every height. */
    readonly isArchive?: true;
    /** The operations that change the accounts in the connector's `ledger`, and those of them that transfer its token. */
    readonly ledgerOperations: readonly string[];
    readonly tokenOperations: readonly string[];
  };
  /**
   * The operations that these metrics judge: writes that are read back, writes that are read back from each member, reads that must
   * return the latest value, writes that appear in the members' feeds, and transactions. An empty list means that the system cannot be measured
   * for the metric. The default is any operation, or any write; for `missing_writes` it is the list of `lost_writes`. A system with
   * `hasBlocks` is a replicated log if it has a list for `lost_entries`.
   */
  readonly judged?: Readonly<
    Partial<
      Record<
        "lost_writes" | "missing_writes" | "linearizable" | "replication" | "lost_transactions" | "lost_entries",
        readonly string[]
      >
    >
  >;
}
