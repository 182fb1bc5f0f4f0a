import type { RunSpec } from "../../schema/run/spec.ts";
import { nextTimeAbove, scheduleOf } from "../../schema/workload/rate-over-time.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import type { Connector, FollowUp, OperationContext, Outcome } from "./connector.ts";
import { weightedChoice } from "./key-distributions.ts";
import { type Random, seededRandom } from "./random.ts";
import { intendedTimes, type OpenArrival, usersOf } from "./send-times.ts";

/** A completed operation. Times are integers in µs since the Unix epoch. */
export interface Completed {
  readonly operation: string;
  readonly intendedUs: number;
  readonly sentUs: number;
  readonly completedUs: number;
  readonly outcome: Outcome;
}

/** Receives every event of the load. */
export interface LoadObserver {
  /** Called when an operation is due. Each offered operation is then either sent or dropped. */
  offered(operation: string, intendedUs: number): void;
  sent(operation: string, intendedUs: number): void;
  dropped(operation: string, intendedUs: number): void;
  completed(operation: Completed): void;
}

/** An operation at the moment it is sent. */
export interface SentOperation {
  readonly operation: string;
  readonly sequence: number;
  /** `user` and `turn` are the position in the schedule. They depend on the seed and not on the responses. */
  readonly user: number;
  readonly turn: number;
  readonly intendedUs: number;
  readonly sentUs: number;
}

type OperationSource = Pick<Connector, "operations" | "followUps">;

/** The trace span of one operation. */
export interface OperationSpan {
  /** The headers that propagate the trace to a member. */
  readonly headers: Readonly<Record<string, string>>;
  end(done: Completed): void;
}

/** Starts the trace span of an operation. Returns undefined if the operation is not traced. */
export type StartSpan = (departure: SentOperation) => OperationSpan | undefined;

const noHeaders: Readonly<Record<string, string>> = Object.freeze({});

export interface LoadPlan {
  readonly spec: Pick<RunSpec, "seed" | "workers" | "operations" | "arrival" | "timeoutMs">;
  readonly worker: number;
  /** The start (inclusive) and end (exclusive) of the time in which operations are due, in µs since the Unix epoch. */
  readonly startUs: number;
  readonly endUs: number;
  /** Present if the load continues an earlier one, which began at `startUs` and used the lower sequence numbers. */
  readonly continues?: { readonly firstSequence: number; readonly startUs: number };
}

/**
 * The driver abandons an operation that has not settled this long after its timeout, which indicates a broken
 * connector. The margin is large enough that a CPU-starved driver does not trigger it.
 */
const overdueMs = 5_000;
/** The interval for checking for overdue operations and for the end of the last operation. */
const sweepUs = 5_000;
/** The interval for checking for overdue operations while the users of a closed model are active. */
const closedSweepUs = 500_000;
/** The maximum time that an open-model load needs to stop. */
const stopsWithinUs = 100_000;

type ClosedArrival = Extract<RunSpec["arrival"], { kind: "closed" }>;

/** A position in the schedule, with the random source for its choices. */
interface SchedulePosition {
  readonly user: number;
  readonly turn: number;
  readonly random: Random;
  /** See {@link OperationContext.subject}. */
  readonly subject?: unknown;
}

/** The end time of an operation, and the follow-up operations that its outcome requests. */
interface OperationEnd {
  readonly endedUs: number;
  readonly next: FollowUp | undefined;
}

/** An operation in flight: its times and a function to abandon it. */
interface InFlightOperation {
  readonly intendedUs: number;
  readonly sentUs: number;
  readonly giveUp: () => void;
}

/**
 * Generates one worker's share of the load and waits for the last response.
 *
 * The open model never waits for responses. Each tick sends all operations that are due, and counts those above the
 * in-flight limit as dropped. In the closed model, each user's next operation is scheduled one think time after its
 * previous response.
 */
export class Load {
  readonly #plan: LoadPlan;
  readonly #connector: OperationSource;
  readonly #clock: Clock;
  readonly #observer: LoadObserver;
  readonly #startSpan: StartSpan;
  readonly #choose: (random: Random) => string;
  readonly #inFlight = new Set<InFlightOperation>();
  /** The number of sent operations that have not completed, or whose follow-ups have not. */
  #pending = 0;
  /**
   * The longest delay so far between an operation and its follow-ups. A user starts no operation if less time than this
   * remains.
   */
  #untilFollowUpsUs = 0;
  #sequence: number;
  /**
   * Follow-ups use a separate sequence range, because their count depends on responses and must not affect the
   * schedule.
   */
  #followUpSequence = 2 ** 31;
  #hung = 0;
  readonly #stopped = new AbortController();
  #connectorError: unknown;
  readonly maxInFlight: number;

  constructor(
    plan: LoadPlan,
    connector: OperationSource,
    clock: Clock,
    observer: LoadObserver,
    startSpan: StartSpan = () => undefined,
  ) {
    const { spec, worker } = plan;
    this.#plan = plan;
    this.#sequence = plan.continues?.firstSequence ?? 0;
    this.#followUpSequence += this.#sequence;
    this.#connector = connector;
    this.#clock = clock;
    this.#observer = observer;
    this.#startSpan = startSpan;
    const { operations, followUps = [] } = connector;
    const drawn = Object.entries(spec.operations).filter(([name]) => !followUps.includes(name));
    this.#choose = weightedChoice(Object.fromEntries(drawn));
    this.maxInFlight = maxInFlightOf(spec.arrival, worker, spec.workers, spec.timeoutMs);
    for (const name of Object.keys(spec.operations)) {
      if (operations[name] === undefined) {
        throw new Error(
          `the connector has no operation "${name}"; it has ${Object.keys(operations).join(", ")}. Use one of these in workload.operations.`,
        );
      }
    }
  }

  /** The number of operations that the connector never settled. Their effect is unknown. */
  get hung(): number {
    return this.#hung;
  }

  get isStopped(): boolean {
    return this.#stopped.signal.aborted;
  }

  /** The time at which the oldest operation in flight was due. */
  get oldestDueUs(): number | undefined {
    return this.#inFlight.values().next().value?.intendedUs;
  }

  /** Stops sending new operations. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Ends the load immediately. Operations in flight count as timed out. */
  abandon(): void {
    this.stop();
    for (const flight of this.#inFlight) flight.giveUp();
  }

  /**
   * Runs the load to its end.
   *
   * @throws any error that a connector operation threw, which indicates a bug in the connector
   */
  async run(): Promise<void> {
    const { arrival } = this.#plan.spec;
    await (arrival.kind === "open" ? this.#runOpen(arrival) : this.#runClosed(arrival));
    await this.#sweepUntil(() => this.#pending === 0);
    if (this.#connectorError !== undefined) {
      throw this.#connectorError;
    }
  }

  async #runOpen(arrival: OpenArrival): Promise<void> {
    const { spec, worker, startUs, endUs } = this.#plan;
    const { signal } = this.#stopped;
    // Read the clock once per batch, so that a driver that falls behind still yields to process responses.
    let nowUs = this.#now();
    for (const dueUs of intendedTimes(arrival, { seed: spec.seed, worker, workers: spec.workers }, endUs - startUs)) {
      while (startUs + dueUs > nowUs && !signal.aborted) {
        this.#giveUpOverdue();
        // Short sleeps are cheaper than listening to the abort signal.
        await sleepUntil(this.#clock, Math.min(startUs + dueUs, nowUs + stopsWithinUs));
        nowUs = this.#now();
      }
      if (signal.aborted) return;
      this.#arrive(startUs + dueUs);
    }
  }

  #arrive(intendedUs: number): void {
    const position = this.#positionOf(0, this.#sequence);
    const operation = this.#choose(position.random);
    this.#observer.offered(operation, intendedUs);
    if (this.#inFlight.size >= this.maxInFlight) {
      this.#sequence += 1;
      this.#observer.dropped(operation, intendedUs);
      return;
    }
    void this.#sendWithFollowUps(operation, intendedUs, position);
  }

  async #runClosed({ users, thinkTimeMs, ...changing }: ClosedArrival): Promise<void> {
    const levels = changing.levels ?? users;
    const { spec, worker, startUs, endUs } = this.#plan;
    const { signal } = this.#stopped;
    const runUser = async (user: number): Promise<void> => {
      let freeUs = startUs;
      for (let turn = 0; freeUs + this.#untilFollowUpsUs < endUs && !signal.aborted; turn += 1) {
        // Users are numbered across all workers. Users above the current user count pause until it rises again.
        const wantedMs = nextTimeAbove(levels, user * spec.workers + worker, (freeUs - startUs) / 1000);
        if (wantedMs === undefined || startUs + wantedMs * 1000 >= endUs) return;
        freeUs = Math.max(freeUs, startUs + Math.round(wantedMs * 1000));
        await this.#until(freeUs, signal);
        if (signal.aborted) return;
        const position = this.#positionOf(user + 1, turn + (this.#plan.continues?.firstSequence ?? 0));
        const operation = this.#choose(position.random);
        const dueUs = this.#dueBy(freeUs);
        this.#observer.offered(operation, dueUs);
        const endedUs = await this.#sendWithFollowUps(operation, dueUs, position);
        freeUs = endedUs + Math.round(thinkTimeMs * 1000);
      }
    };
    const done = new AbortController();
    const userLoops = Array.from({ length: usersOf(users, worker, spec.workers) }, (_, user) => runUser(user));
    const sweep = async (): Promise<void> => {
      for (; !done.signal.aborted; await this.#until(this.#now() + closedSweepUs, done.signal)) this.#giveUpOverdue();
    };
    await Promise.all([Promise.all(userLoops).finally(() => done.abort()), sweep()]);
  }

  /** Sends one operation and then its follow-ups. Returns the time at which the last of them ended. */
  async #sendWithFollowUps(operation: string, intendedUs: number, position: SchedulePosition): Promise<number> {
    this.#pending += 1;
    try {
      const { endedUs, next } = await this.#send(operation, this.#sequence++, intendedUs, position);
      return next === undefined ? endedUs : await this.#follow(next, intendedUs, endedUs, position);
    } finally {
      this.#pending -= 1;
    }
  }

  async #follow(next: FollowUp, intendedUs: number, endedUs: number, position: SchedulePosition): Promise<number> {
    const dueUs = endedUs + Math.round(next.afterMs * 1000);
    await this.#until(dueUs, this.#plan.continues && this.#stopped.signal);
    this.#untilFollowUpsUs = Math.max(this.#untilFollowUpsUs, dueUs - intendedUs);
    if (this.#stopped.signal.aborted || dueUs >= this.#plan.endUs) {
      return dueUs;
    }
    const intendedNowUs = this.#dueBy(dueUs);
    const ends = next.subjects.map((subject) => {
      this.#observer.offered(next.operation, intendedNowUs);
      return this.#send(next.operation, this.#followUpSequence++, intendedNowUs, { ...position, subject });
    });
    return Math.max(...(await Promise.all(ends)).map((end) => end.endedUs), dueUs);
  }

  /** Sends one operation and reports its completion to the observer. */
  #send(operation: string, sequence: number, intendedUs: number, position: SchedulePosition): Promise<OperationEnd> {
    const { user, turn, random, subject } = position;
    const sentUs = Math.max(intendedUs, this.#now());
    const deadlineUs = sentUs + this.#plan.spec.timeoutMs * 1000;
    const span = this.#startSpan({ operation, sequence, user, turn, intendedUs, sentUs });
    const context: OperationContext = {
      sequence,
      random,
      ...(subject === undefined ? {} : { subject }),
      headers: span?.headers ?? noHeaders,
      elapsedMs: (sentUs - (this.#plan.continues ?? this.#plan).startUs) / 1000,
      remainingMs: () => (deadlineUs - this.#clock.nowUs()) / 1000,
    };
    this.#observer.sent(operation, intendedUs);
    return new Promise((resolve) => {
      const end = (outcome: Outcome): void => {
        if (!this.#inFlight.delete(flight)) {
          return;
        }
        const completedUs = Math.max(sentUs, this.#now());
        const done = { operation, intendedUs, sentUs, completedUs, outcome };
        this.#observer.completed(done);
        span?.end(done);
        resolve({ endedUs: completedUs, next: outcome.next });
      };
      const flight: InFlightOperation = {
        intendedUs,
        sentUs,
        giveUp: () => {
          this.#hung += 1;
          end({ ok: false, code: "timeout", endpoint: -1, attempts: 0 });
        },
      };
      this.#inFlight.add(flight);
      this.#perform(operation, context).then(end, (error: unknown) => {
        this.#connectorError ??= error;
        end({ ok: false, code: "defect", endpoint: -1, attempts: 0 });
        this.stop();
      });
    });
  }

  async #perform(operation: string, context: OperationContext): Promise<Outcome> {
    const perform = this.#connector.operations[operation];
    if (perform === undefined) {
      throw new Error(`the connector has no operation "${operation}"`);
    }
    return await perform(context);
  }

  #giveUpOverdue(): void {
    const beforeUs = this.#now() - (this.#plan.spec.timeoutMs + overdueMs) * 1000;
    for (const flight of this.#inFlight) {
      if (flight.sentUs > beforeUs) {
        return; // A Set iterates in insertion order, so all remaining operations are newer.
      }
      flight.giveUp();
    }
  }

  /** Periodically abandons overdue operations until `isDone` returns true. */
  async #sweepUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      this.#giveUpOverdue();
      await this.#until(this.#clock.nowUs() + sweepUs);
    }
  }

  /**
   * Returns the scheduled time, capped at the current time because timers may fire up to a millisecond early. An
   * operation must never appear to start later than it did, or its effect could precede its cause.
   */
  #dueBy(atUs: number): number {
    return Math.min(atUs, this.#now());
  }

  #until(atUs: number, signal?: AbortSignal): Promise<void> {
    return this.#clock.nowUs() >= atUs ? Promise.resolve() : sleepUntil(this.#clock, atUs, signal);
  }

  #positionOf(user: number, turn: number): SchedulePosition {
    return { user, turn, random: seededRandom(this.#plan.spec.seed, this.#plan.worker, user, turn) };
  }

  #now(): number {
    return Math.floor(this.#clock.nowUs());
  }
}

/**
 * Returns the maximum number of operations that one worker may have in flight. In the closed model, it is one per user.
 * In the open model, it is twice the average number of arrivals per timeout, so that a stalled network causes no drops
 * even in a Poisson burst. That number is capped at 20,000, which one process can hold.
 */
export function maxInFlightOf(arrival: RunSpec["arrival"], worker: number, workers: number, timeoutMs: number): number {
  return arrival.kind === "closed"
    ? usersOf(arrival.users, worker, workers)
    : Math.min(
        20_000,
        Math.max(
          16,
          Math.ceil((2 * scheduleOf(arrival.levels ?? arrival.ratePerSecond).mostWithin(timeoutMs)) / workers),
        ),
      );
}
