import { extname } from "node:path";
import type { Measurements } from "../../schema/results/run-files.ts";
import type { Endpoint, FaultEvidence, RunSpec } from "../../schema/run/spec.ts";
import type { Answer, MemberRequest } from "./exchange.ts";
import type { Random } from "./random.ts";
import type { Tables } from "./tables.ts";

/** Context of one operation. */
export interface OperationContext {
  /** Number of this operation in its worker; never used twice in a run. */
  readonly sequence: number;
  /** For every choice the operation makes: the same for the same seed, worker and place in the schedule. */
  readonly random: Random;
  /** To be sent along with every request it makes: the trace context where it is traced, else nothing. */
  readonly headers: Readonly<Record<string, string>>;
  /** Given by the outcome that asked for this operation, see {@link Outcome.next}; absent for all others. */
  readonly subject?: unknown;
  /** The time from the start of the warm-up until the operation was sent; absent outside a load. */
  readonly elapsedMs?: number;
  /** Rest of its time-out, in ms; the operation must settle by the end of it. */
  remainingMs(): number;
}

/** Operations that depend on an answer, such as looking up what was just published. */
export interface FollowUp {
  /** Time between the answer and these operations, which are sent all at once. */
  readonly afterMs: number;
  readonly operation: string;
  /** One operation each. */
  readonly subjects: readonly unknown[];
}

/** Result of a read. */
export interface ReadEffect {
  readonly key: string;
  /** Null where the key was absent. */
  readonly value: string | null;
}

/** A write as the checks of lost writes and of histories see it. */
export interface WriteEffect {
  readonly key: string;
  /** Null for a delete. */
  readonly value: string | null;
  /**
   * An attempt before the last one may still take effect at any time, because what became of it is not known. Then this
   * value stays a possible one for ever, even though the write was acknowledged.
   */
  readonly lingering: boolean;
  /** It failed, and no attempt can have taken effect or still will. */
  readonly refused?: boolean;
  /**
   * Its key was chosen so that whether it is written again does not depend on when this write was: what is read back is a fair
   * sample of all writes. See `SampledKeys`. Absent: the key tells as much if nothing else was written to it.
   */
  readonly sampled?: boolean;
  /** It was sent close to the time of a fault, so its key is read back before all others. See `GuardedKeys`. */
  readonly isNearFault?: true;
  /** It can take effect only where all earlier writes of its key did, so that reading it back shows them all. */
  readonly cumulative?: true;
}

/** Result of an operation. It never throws for what the network does; exceptions are defects and end the run. */
export interface Outcome {
  readonly ok: boolean;
  /** Reason of a failure, as a short stable word; absent exactly when `ok`. */
  readonly code?: string;
  /** Reason of a failure for people. Absent: the error message in `answer`. Results keep the most common ones. */
  readonly message?: string;
  /** Body of the answer to a failed operation. Results keep the start of one example for each message. */
  readonly answer?: string;
  /** Ordinal of the member that answered, or was tried, last. */
  readonly endpoint: number;
  /** Members tried. */
  readonly attempts: number;
  /** The write that it made or tried to make. */
  readonly write?: WriteEffect;
  /** Result of its read; there when it succeeded and was promised the latest value. */
  readonly read?: ReadEffect;
  /**
   * Time from states that only this system has to the answer, ms; by the names in `times` of the
   * system's definition.
   */
  readonly earlierMs?: Readonly<Record<string, number>>;
  /** Name under which feeds show what was written; there when it was acknowledged and the system has feeds. */
  readonly event?: string;
  /** How the submitted transaction appears in blocks; also set for a failed operation if it is known. */
  readonly transaction?: string;
  /** Sent because of this answer. A user's next turn begins when they are answered, too. */
  readonly next?: FollowUp;
}

/** Receives the content of one delivery of a feed. */
export interface FeedDelivery {
  /**
   * The feed flows. `whole`: whatever happened at the member since the last stream broke off, or before this one when
   * it is the first, will be told; otherwise events may have been missed.
   */
  opened(whole: boolean): void;
  /**
   * The event shows at the member.
   *
   * @param memberUs When it came to show there by the member's own clock, µs since 1970, if it says.
   * @param replayed It happened before this stream was opened, so that the time of arrival says little.
   */
  seen(event: string, memberUs?: number, replayed?: boolean): void;
  /**
   * Every event of which this is true shows at the member, and goes on to. For members that tell how far they are
   * instead of each event. `replayed` as for `seen`.
   */
  caughtUp(covers: (event: string) => boolean, replayed?: boolean): void;
  /** Place at which the next stream is to go on. */
  reached(cursor: string): void;
}

/** One member's feed as its connector sees it. */
export interface MemberFeed {
  readonly endpoint: Endpoint;
  /** Place that the last stream had reached; null when there was none, or the system has no such places. */
  readonly cursor: string | null;
  /** Takes what arrived at one moment: all of it gets the time of the call, and its cost is counted. */
  delivered(take: (delivery: FeedDelivery) => void): void;
}

/** Read back instead of a value: by the system's own rules for conflicts the last acknowledged write was set aside. */
export const overruled = Symbol("overruled");

/** Both resolve early when the run is stopped. */
export interface MeasurePhase {
  /** When they will, ms since 1970 on the conductor's clock. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly begun: Promise<void>;
  readonly ended: Promise<void>;
}

/** The client of one system, in one worker. */
export interface Connector {
  readonly operations: Readonly<Record<string, (context: OperationContext) => Promise<Outcome>>>;
  /** Values that are removed from failure messages, in addition to the network's credentials. */
  readonly secrets?: readonly string[];
  /** Operations that are sent only when an outcome asks for them; the load draws from the others. */
  readonly followUps?: readonly string[];
  /** The request that does most of an operation, for views that know requests only. */
  readonly requests?: Readonly<Record<string, { readonly method: string; readonly path: string }>>;
  /**
   * Reads a key's final value linearizably, null when it is absent; there when the system can be checked for lost
   * writes.
   *
   * @throws Error when it cannot be read now; it is asked again.
   */
  readBack?(key: string): Promise<string | null | typeof overruled>;
  /**
   * The same where each member can be asked: its own answer, which may be old. Then nothing calls `readBack`, and writes that only
   * some members have are counted apart from lost ones.
   *
   * @param member Its ordinal
   * @throws Error when this member does not tell now, such as one that sends its clients to the leader
   */
  readBackAt?(key: string, member: number): Promise<string | null>;
  /**
   * Follows the feed of one member over one stream, as long as it flows; the core calls again when it has ended. Only
   * events that this worker's operations name need be told, others may be. Where a system has feeds, time-to-replicate
   * can be measured.
   *
   * @throws Error saying why the stream could not be had or broke off.
   */
  observe?(feed: MemberFeed, signal: AbortSignal): Promise<void>;
  /**
   * These three measure what only this system has, by the names in `metrics` of its definition. Before the workers meet,
   * and once the load is over, it may take as long as `timeAroundLoad` there says.
   *
   * @param faults Asks what was seen of the run's faults.
   */
  measureBefore?(stop: AbortSignal): Promise<Measurements>;
  measureDuring?(phase: MeasurePhase): Promise<Measurements>;
  measureAfter?(stop: AbortSignal, faults: () => Promise<readonly FaultEvidence[]>): Promise<Measurements>;
  /** After these: the tables that the system's definition names. */
  tables?(): Promise<Tables>;
  close(): Promise<void>;
}

export interface ConnectOptions {
  readonly worker: number;
  /** Folder with a file for each key of the network's credentials; absent where the network gives none. */
  readonly credentials?: string | undefined;
}

/** A member of a network as it sees itself. */
export interface Member {
  readonly pod: string;
  readonly ordinal: number;
  readonly role: string;
  /** Pod it takes for the leader; null when it knows none; absent where the system has no leader. */
  readonly leader?: string | null;
  /** Number of members as it knows them; absent where these never change. */
  readonly members?: number;
}

/** The members of a network as one of them knows them; ordinals. */
export interface Group {
  readonly members: readonly number[];
  /** The change that is under way, and what it waits for where that is known. */
  readonly change: { readonly members: readonly number[]; readonly waitsFor: string | null } | null;
  /** A majority of these members stands behind it: the next ones can be agreed on, and nobody else is needed. */
  readonly isAgreed: boolean;
  /** The same for people and programs in the cluster: data of a ConfigMap. */
  readonly record: Readonly<Record<string, string>>;
}

/** A request of users that is tried once, to show whether an experiment describes it rightly. */
export interface Trial {
  /** Its name in the experiment. */
  readonly name: string;
  readonly port: number;
  readonly request: MemberRequest;
  /**
   * Says what the answer means.
   *
   * @throws Error saying why it means a failure
   */
  readonly meaning: (answer: Answer) => string;
}

/** A member answered, but not with what was asked for. For example, it refused the request. */
export class UnreadableAnswer extends Error {}

/** A member answered that it has no block at a height. The height may be empty, pruned, or not yet indexed. */
export class NoBlock extends UnreadableAnswer {}

/** A block as a member returned it. */
export interface Block {
  readonly hash: string;
  /** The hash of the previous block, if the reader knows it. */
  readonly parent?: string;
  readonly transactions: readonly string[];
}

/** Reads the chain of one member at a time. Each function throws {@link UnreadableAnswer}, or another error if there is no answer. */
export interface BlockReader {
  /** Returns the height of the latest block. */
  head(member: Endpoint): Promise<number>;
  /** Returns the height of the latest final block. It is absent if blocks become final at a fixed depth. */
  final?(member: Endpoint): Promise<number>;
  /** @throws NoBlock if the member has no block at that height */
  block(member: Endpoint, height: number): Promise<Block>;
}

/** The exports of `workloads/<system>/connector.ts`. */
export interface ConnectorModule {
  /** What `orrery doctor` tries at a member; absent where no experiment describes requests. */
  trials?(parameters: RunSpec["parameters"]): readonly Trial[];
  connect(spec: RunSpec, options: ConnectOptions): Promise<Connector>;
  /** Returns a reader for the members' blocks, for systems with `hasBlocks`. It needs no clean-up. */
  blocks?(parameters: RunSpec["parameters"]): BlockReader | undefined;
  /**
   * Asks one member for its role and its leader; undefined when it does not answer within a short time, or is
   * no member now.
   *
   * @param network Every member, to find the pod of the leader it names.
   * @param parameters Those of the run.
   * @param reaches Tells if no fault of the run keeps the member from another one's pod now; absent: none does.
   */
  role(
    endpoint: Endpoint,
    network: readonly Endpoint[],
    parameters: RunSpec["parameters"],
    reaches?: (pod: string) => boolean,
  ): Promise<Member | undefined>;
  /**
   * Has a member leave its neighbours for others, for faults of kind `rewire`.
   *
   * @param over Aborts when the run is over.
   * @returns whom it is connected to then
   * @throws Error when it gets no other neighbours
   */
  rewire?(endpoint: Endpoint, over: AbortSignal): Promise<readonly string[]>;
  /**
   * Asks a member for the format that it keeps its data in; members with an older one cannot read it. Absent where nobody can
   * tell, undefined where the member does not.
   */
  dataFormat?(endpoint: Endpoint): Promise<number | undefined>;
  /**
   * Asks who the members are, where that can change while they serve; undefined when nobody answers.
   *
   * @param network All that may be members.
   */
  group?(network: readonly Endpoint[]): Promise<Group | undefined>;
  /**
   * Has the members agree that those with the lowest ordinals are the next ones. A change to others is given up if it can be.
   *
   * @throws Error with the reason when they do not agree now; asking again does no harm
   */
  resize?(network: readonly Endpoint[], replicas: number): Promise<void>;
}

/**
 * Loads a system's connector by its place: `workloads/<system>/connector.ts`.
 *
 * @throws Error naming the file when there is none or it is not one.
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
