import { extname } from "node:path";
import type { Measurements } from "../../schema/results/run-files.ts";
import type { Endpoint, FaultEvidence, RunSpec } from "../../schema/run/spec.ts";
import type { MemberRequest, MemberResponse } from "./exchange.ts";
import type { Random } from "./random.ts";
import type { Tables } from "./write-parquet.ts";

/** The context of one operation. */
export interface OperationContext {
  /** The operation's sequence number, unique within its worker for the whole run. */
  readonly sequence: number;
  /**
   * The random source for all choices of the operation. It depends only on the seed, the worker and the position in the
   * schedule.
   */
  readonly random: Random;
  /** Headers to send with every request of the operation: the trace context if it is traced, and otherwise none. */
  readonly headers: Readonly<Record<string, string>>;
  /** For a follow-up operation, the subject from {@link Outcome.next}. Undefined for all other operations. */
  readonly subject?: unknown;
  /** In the recovery phase: the ordinal of the only pod to use. See {@link Connector.targetsEndpoints}. */
  readonly endpoint?: number;
  /** In the recovery phase: the account to send from, as an earlier {@link Outcome.account} named it. */
  readonly account?: string;
  /** The time from the start of the warm-up until the operation was sent. Undefined outside the load. */
  readonly elapsedMs?: number;
  /** Returns the time left until the timeout, in ms. The operation must settle before then. */
  remainingMs(): number;
}

/** Operations that depend on a response, such as looking up a record that was just published. */
export interface FollowUp {
  /** The delay between the response and the follow-up operations, which are all sent at once. */
  readonly afterMs: number;
  readonly operation: string;
  /** One follow-up operation is sent for each subject. */
  readonly subjects: readonly unknown[];
}

/** The result of a read. */
export interface ReadEffect {
  readonly key: string;
  /** The value read, or null if the key did not exist. */
  readonly value: string | null;
}

/** A write, as input to the lost-write and linearizability checks. */
export interface WriteEffect {
  readonly key: string;
  /** The value written, or null for a delete. */
  readonly value: string | null;
  /**
   * Whether an earlier attempt has an unknown outcome and may still take effect at any time. The value then remains a
   * possible value of the key indefinitely, even though the write was acknowledged.
   */
  readonly lingering: boolean;
  /** True if the write failed and no attempt can have taken effect or can still do so. */
  readonly refused?: boolean;
  /**
   * Whether the write belongs to the unbiased read-back sample: the chance that its key is overwritten does not depend
   * on when the write happened. See `SampledKeys`. If undefined, the write qualifies when it is the only write to its
   * key.
   */
  readonly sampled?: boolean;
  /** True if the write was sent close to the time of a fault. Its key is then read back first. See `GuardedKeys`. */
  readonly isNearFault?: true;
  /**
   * True if the write can take effect only after all earlier writes to its key, so that reading it back confirms them
   * all.
   */
  readonly cumulative?: true;
}

/**
 * The result of an operation. Network failures are reported here and never thrown. An exception is a bug and ends the
 * run.
 */
export interface Outcome {
  readonly ok: boolean;
  /** A short, stable error code. Defined exactly when `ok` is false. */
  readonly code?: string;
  /**
   * A human-readable failure message. The default is the error message in `answer`. The results keep the most common
   * messages.
   */
  readonly message?: string;
  /** The response body of a failed operation. The results keep the start of one example per message. */
  readonly answer?: string;
  /** The ordinal of the last member that responded or was tried. */
  readonly endpoint: number;
  /** The number of members tried. */
  readonly attempts: number;
  /** The ordinal of the first member that failed, if the operation was then sent to another. */
  readonly failedAt?: number;
  /** The write that the operation performed or attempted. */
  readonly write?: WriteEffect;
  /** The result of the read. Set if the read succeeded and the system guarantees the latest value. */
  readonly read?: ReadEffect;
  /** The result of a successful read that may be stale. */
  readonly staleRead?: ReadEffect;
  /**
   * The time from each system-specific intermediate state to the response, in ms. The keys are the names in `times` of
   * the system's definition.
   */
  readonly earlierMs?: Readonly<Record<string, number>>;
  /**
   * The ID under which the write appears in the members' event feeds. Set if the write was acknowledged and the system
   * has feeds.
   */
  readonly event?: string;
  /** The ID under which the submitted transaction appears in blocks. Also set for a failed operation if it is known. */
  readonly transaction?: string;
  /** The sender of the transaction, if it has no {@link account}. It groups the transactions that were lost. */
  readonly sender?: string;
  /** The account that signed the transaction. A connector that sets it must honor {@link OperationContext.account}. */
  readonly account?: string;
  /**
   * Follow-up operations to send after this response. In a closed model, the user also waits for them before its next
   * operation.
   */
  readonly next?: FollowUp;
}

/** Receives the contents of one batch from a member's event feed. */
export interface FeedDelivery {
  /**
   * Called when the stream is open. `isComplete` is true if the stream will deliver every event since the previous
   * stream ended, or all earlier events if it is the first stream. Otherwise events may have been missed.
   */
  opened(isComplete: boolean): void;
  /**
   * Reports that an event is visible on the member.
   *
   * @param memberUs When the event became visible by the member's clock, in µs since the Unix epoch, if the member
   * reports it
   * @param replayed Whether the event predates this stream, in which case its arrival time is not meaningful
   */
  seen(event: string, memberUs?: number, replayed?: boolean): void;
  /**
   * Reports that all events for which `covers` is true are visible on the member and stay visible. Use it for members
   * that report their position instead of individual events. `replayed` has the same meaning as in `seen`.
   */
  caughtUp(covers: (event: string) => boolean, replayed?: boolean): void;
  /** Reports the cursor from which the next stream should resume. */
  reached(cursor: string): void;
}

/** One member's event feed, as passed to its connector. */
export interface MemberFeed {
  readonly endpoint: Endpoint;
  /** The cursor that the previous stream reached. Null if there was no previous stream or the system has no cursors. */
  readonly cursor: string | null;
  /**
   * Processes one batch of events. All of them are timestamped with the time of this call, and the processing time is
   * measured.
   */
  delivered(take: (delivery: FeedDelivery) => void): void;
}

/**
 * Returned by `readBack` instead of a value if the system's conflict resolution discarded the last acknowledged write.
 */
export const overruled = Symbol("overruled");

/** The start and end of the measure phase. Both promises resolve early if the run is stopped. */
export interface MeasurePhase {
  /** The planned start (`fromMs`) and end (`toMs`), in ms since the Unix epoch on the conductor's clock. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly begun: Promise<void>;
  readonly ended: Promise<void>;
}

/** The client for one system in one worker. */
export interface Connector {
  readonly operations: Readonly<Record<string, (context: OperationContext) => Promise<Outcome>>>;
  /**
   * True if the operations honor {@link OperationContext.endpoint}. Otherwise, a pod that the connector avoids at the
   * end of a run cannot be tested, and the run is invalid.
   */
  readonly targetsEndpoints?: true;
  /** Values that are removed from failure messages, in addition to the network's credentials. */
  readonly secrets?: readonly string[];
  /** The operations that are sent only as follow-ups. The load generator chooses among the remaining operations. */
  readonly followUps?: readonly string[];
  /** The main HTTP request of each operation, for reports that are organized by request. */
  readonly requests?: Readonly<Record<string, { readonly method: string; readonly path: string }>>;
  /**
   * Reads a key's final value linearizably. Returns null if the key does not exist. Define it if the system can be
   * checked for lost writes.
   *
   * @throws Error if the key cannot be read now. The read is then retried.
   */
  readBack?(key: string): Promise<string | null | typeof overruled>;
  /**
   * Reads a key from one member, which may return a stale value. If this is defined, `readBack` is not called, and
   * writes that only some members have are counted separately from lost writes.
   *
   * @param member The member's ordinal
   * @throws Error if the member cannot serve the read now, for example because it redirects clients to the leader
   */
  readBackAt?(key: string, member: number): Promise<string | null>;
  /** Values that earlier runs left, by key. The load must not write these keys, which are read back with its own. */
  readonly earlierWrites?: ReadonlyMap<string, string>;
  /**
   * Reads one member's event feed until the stream ends. The driver then calls it again. Only events from this worker's
   * operations must be reported, and others are allowed. Replication time can be measured only for systems that define
   * this.
   *
   * @throws Error if the stream cannot be opened or is interrupted
   */
  observe?(feed: MemberFeed, signal: AbortSignal): Promise<void>;
  /**
   * `measureBefore`, `measureDuring` and `measureAfter` return system-specific metrics, keyed by the names in `metrics`
   * of the system's definition. Before the workers join and after the load, they may take as long as `timeAroundLoad`
   * in the definition allows.
   *
   * @param faults Fetches the evidence of the run's faults
   */
  measureBefore?(stop: AbortSignal): Promise<Measurements>;
  measureDuring?(phase: MeasurePhase): Promise<Measurements>;
  measureAfter?(stop: AbortSignal, faults: () => Promise<readonly FaultEvidence[]>): Promise<Measurements>;
  /** Returns the tables that the system's definition declares. Called after the `measure` methods. */
  tables?(): Promise<Tables>;
  close(): Promise<void>;
}

export interface ConnectOptions {
  readonly worker: number;
  /** The folder with one file per key of the network's credentials. Undefined if the network has no credentials. */
  readonly credentials?: string | undefined;
  /** Aborts when the worker's connector program has failed. */
  readonly connectorFailed?: AbortSignal;
}

/** The state that a member reports about itself. */
export interface Member {
  readonly pod: string;
  readonly ordinal: number;
  readonly role: string;
  /**
   * The pod that the member considers the leader. Null if it knows no leader, and undefined if the system has no
   * leaders.
   */
  readonly leader?: string | null;
  /** The number of members according to this member. Undefined if the membership is fixed. */
  readonly members?: number;
}

/** The membership of a network according to one member, as ordinals. */
export interface Group {
  readonly members: readonly number[];
  /** The membership change in progress, and what it is waiting for if that is known. */
  readonly change: { readonly members: readonly number[]; readonly waitsFor: string | null } | null;
  /**
   * Whether a majority of these members confirms this membership, so that they can agree on the next change without
   * other members.
   */
  readonly isAgreed: boolean;
  /** The membership as ConfigMap data, for users and other programs in the cluster. */
  readonly record: Readonly<Record<string, string>>;
}

/** A user-defined request that is sent once to check that the experiment describes it correctly. */
export interface Trial {
  /** The request's name in the experiment. */
  readonly name: string;
  /** The group whose pods receive the request. Absent for the members. */
  readonly group?: string | undefined;
  readonly port: number;
  readonly request: MemberRequest;
  /**
   * Returns a description of how the response is interpreted.
   *
   * @throws Error if the response counts as a failure
   */
  readonly meaning: (answer: MemberResponse) => string;
}

/** A member responded, but not with the requested data. For example, it rejected the request. */
export class UnreadableResponseError extends Error {}

/** A member reported that it has no block at a height. The height may be empty, pruned, or not yet indexed. */
export class NoBlockError extends UnreadableResponseError {}

/** A block as a member returned it. */
export interface Block {
  readonly hash: string;
  /** The hash of the previous block, if the reader knows it. */
  readonly parent?: string;
  readonly transactions: readonly string[];
  /**
   * Returns the validators that the block names. It is a function because only one worker needs the result.
   *
   * @throws Error if the block does not have the expected form
   */
  readonly validators?: () => BlockValidators;
}

/** The validators that a block names, each by its address or another stable name. */
export interface BlockValidators {
  readonly proposer?: string | undefined;
  readonly signers?: readonly string[] | undefined;
  /** The validator set. An empty string stands for a validator that the block does not name. */
  readonly validators?: readonly string[] | undefined;
  /** The validators that the block has evidence of double signing against. */
  readonly evidence?: readonly string[] | undefined;
}

/**
 * Reads the chain from one member at a time. Each function throws {@link UnreadableResponseError}, or another error if there
 * is no response.
 */
export interface BlockReader {
  /** Returns the height of the latest block. */
  head(member: Endpoint): Promise<number>;
  /** Returns the height of the latest final block. Undefined if blocks become final at a fixed depth. */
  final?(member: Endpoint): Promise<number>;
  /** @throws NoBlockError if the member has no block at that height */
  block(member: Endpoint, height: number): Promise<Block>;
  /**
   * Returns application state at a height, in a form that is the same at all correct members. The parts of a list are
   * compared separately, and an empty string stands for a part that the member does not report.
   */
  state?(member: Endpoint, height: number): Promise<string | readonly string[]>;
  /** Returns the name under which a member appears in {@link BlockValidators}. */
  validator?(member: Endpoint): Promise<string>;
}

/** The exports of `workloads/<system>/connector.ts`. */
export interface ConnectorModule {
  /**
   * Returns the requests that `orrery doctor` tries on a member. Undefined if the system has no user-defined requests.
   */
  trials?(parameters: RunSpec["parameters"]): readonly Trial[];
  connect(spec: RunSpec, options: ConnectOptions): Promise<Connector>;
  /** Returns a reader for the members' blocks, for systems with `hasBlocks`. It needs no clean-up. */
  blocks?(parameters: RunSpec["parameters"]): BlockReader | undefined;
  /**
   * Queries one member for its role and its leader. Returns undefined if it does not respond quickly or is not
   * currently a member.
   *
   * @param network All members, used to find the pod of the reported leader
   * @param parameters The run's parameters
   * @param reaches Returns whether the member can currently reach another pod despite the run's faults. The default is
   * true.
   */
  role(
    endpoint: Endpoint,
    network: readonly Endpoint[],
    parameters: RunSpec["parameters"],
    reaches?: (pod: string) => boolean,
  ): Promise<Member | undefined>;
  /**
   * Disconnects a member from its neighbors and connects it to other peers, for `rewire` faults.
   *
   * @param over Aborts when the run ends
   * @returns the new neighbors
   * @throws Error if the member gets no new neighbors
   */
  rewire?(endpoint: Endpoint, over: AbortSignal): Promise<readonly string[]>;
  /**
   * Queries a member for the version of its data format. Members with an older version cannot read that data. Returns
   * undefined if the member does not report a version. Omit it if the system has no format versions.
   */
  dataFormat?(endpoint: Endpoint): Promise<number | undefined>;
  /**
   * Queries the current membership, for systems that can be resized while they run. Returns undefined if no member
   * responds.
   *
   * @param network All potential members
   */
  group?(network: readonly Endpoint[]): Promise<Group | undefined>;
  /**
   * Starts a membership change to the `replicas` lowest ordinals. A different change in progress is canceled if
   * possible.
   *
   * @throws Error if the members do not agree now. It is safe to retry.
   */
  resize?(network: readonly Endpoint[], replicas: number): Promise<void>;
}

/**
 * Loads a system's connector from `workloads/<system>/connector.ts`.
 *
 * @throws Error if the file does not exist or is not a connector
 */
export async function loadConnector(system: string): Promise<ConnectorModule> {
  if (!/^[a-z][a-z0-9-]*$/.test(system)) {
    throw new Error(`"${system}" is not a valid system name; it must name a folder in workloads/`);
  }
  const place = `workloads/${system}/connector.ts`;
  const file = new URL(`../${system}/connector${extname(import.meta.url)}`, import.meta.url).href;
  const loaded: unknown = await import(file).catch((error: unknown) => {
    throw new Error(
      `no connector for the system "${system}": ${place} cannot be loaded. Add it, or build the driver image again.`,
      { cause: error },
    );
  });
  if (!isConnectorModule(loaded)) {
    throw new Error(`${place} must export connect(spec, options) and role(endpoint, network)`);
  }
  return loaded;
}

function isConnectorModule(loaded: unknown): loaded is ConnectorModule {
  return (
    typeof loaded === "object" &&
    loaded !== null &&
    "connect" in loaded &&
    typeof loaded.connect === "function" &&
    "role" in loaded &&
    typeof loaded.role === "function"
  );
}
