import type { RunSpec } from "../../schema/run/spec.ts";
import { nextAbove, scheduleOf } from "../../schema/workload/schedule.ts";
import { intendedTimes, type OpenArrival, usersOf } from "./arrival.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import type { Connector, FollowUp, OperationContext, Outcome } from "./connector.ts";
import { weightedChoice } from "./key-distributions.ts";
import { type Random, seededRandom } from "./random.ts";

/** One operation that ended; times in µs since 1970, whole numbers. */
export interface Completed {
  readonly operation: string;
  readonly intendedUs: number;
  readonly sentUs: number;
  readonly completedUs: number;
  readonly outcome: Outcome;
}

/** Is told of every event of the load. */
export interface LoadObserver {
  /** An operation was due; every one is either sent or dropped. */
  offered(operation: string, intendedUs: number): void;
  sent(operation: string, intendedUs: number): void;
  dropped(operation: string, intendedUs: number): void;
  completed(operation: Completed): void;
}

/** An operation at the moment it is sent. */
export interface Departure {
  readonly operation: string;
  readonly sequence: number;
  /** Its place in the schedule: the same for the same seed, whatever was answered. */
  readonly user: number;
  readonly turn: number;
  readonly intendedUs: number;
  readonly sentUs: number;
}

type OperationSource = Pick<Connector, "operations" | "followUps">;

/** The trace of one operation. */
export interface OperationSpan {
  /** Headers that let a member of the network go on with the trace. */
  readonly headers: Readonly<Record<string, string>>;
  end(done: Completed): void;
}

/** Begins the trace of an operation; undefined when it is not traced. */
export type BeginSpan = (departure: Departure) => OperationSpan | undefined;

const noHeaders: Readonly<Record<string, string>> = Object.freeze({});

export interface LoadPlan {
  readonly spec: Pick<RunSpec, "seed" | "workers" | "operations" | "arrival" | "timeoutMs">;
  readonly worker: number;
  /** When the first operation may be due, and when none is any more; µs since 1970. */
  readonly startUs: number;
  readonly endUs: number;
}

/**
 * An operation that does not settle this long after its time-out is given up by the core: its connector is broken. Long
 * enough that a driver which is merely short of CPU is not taken for that.
 */
const overdueMs = 5_000;
/** Interval of looking for that, and for the end of the last operation. */
const sweepUs = 5_000;
/** An open load that is stopped ends within this time. */
const stopsWithinUs = 100_000;

type ClosedArrival = Extract<RunSpec["arrival"], { kind: "closed" }>;

/** A place in the schedule and the choices made there. */
interface Place {
  readonly user: number;
  readonly turn: number;
  readonly random: Random;
  /** See {@link OperationContext.subject}. */
  readonly subject?: unknown;
}

/** The end of an operation, and the operations that its answer asks for. */
interface End {
  readonly endedUs: number;
  readonly next: FollowUp | undefined;
}

/** An operation in flight: the way to give it up, and its start. */
interface Flight {
  readonly sentUs: number;
  readonly giveUp: () => void;
}

/**
 * Offers one worker's share of the load, and waits for the last answer.
 *
 * Open arrival never waits for answers: at each tick everything that is due is sent, and what would exceed the limit of
 * operations in flight is counted as dropped. Closed arrival: each user sends its next operation a think time after
 * its last was answered; that moment is the intended time.
 */
export class Load {
  readonly #plan: LoadPlan;
  readonly #connector: OperationSource;
  readonly #clock: Clock;
  readonly #observer: LoadObserver;
  readonly #beginSpan: BeginSpan;
  readonly #choose: (random: Random) => string;
  readonly #flights = new Set<Flight>();
  /** Operations that were sent and are not answered yet, or whose follow-ups are not. */
  #underWay = 0;
  /** Longest time between an operation and its follow-ups: with less left, a user begins no new turn. */
  #untilFollowUpsUs = 0;
  #sequence = 0;
  /** Follow-ups have numbers of their own: how many there are depends on answers, and the schedule must not. */
  #followUpSequence = 2 ** 31;
  #hung = 0;
  readonly #stopped = new AbortController();
  #defect: unknown;
  readonly maxInFlight: number;

  constructor(
    plan: LoadPlan,
    connector: OperationSource,
    clock: Clock,
    observer: LoadObserver,
    beginSpan: BeginSpan = () => undefined,
  ) {
    const { spec, worker } = plan;
    this.#plan = plan;
    this.#connector = connector;
    this.#clock = clock;
    this.#observer = observer;
    this.#beginSpan = beginSpan;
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

  /** Operations whose connector never settled; what they did is not known. */
  get hung(): number {
    return this.#hung;
  }

  /** Ends the load early: nothing more is sent. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Ends the load at once: operations in flight count as timed out. */
  abandon(): void {
    this.stop();
    for (const flight of this.#flights) flight.giveUp();
  }

  /** @throws whatever a connector's operation threw: a defect, not an outcome. */
  async run(): Promise<void> {
    const { arrival } = this.#plan.spec;
    await (arrival.kind === "open" ? this.#runOpen(arrival) : this.#runClosed(arrival));
    await this.#sweepUntil(() => this.#underWay === 0);
    if (this.#defect !== undefined) {
      throw this.#defect;
    }
  }

  async #runOpen(arrival: OpenArrival): Promise<void> {
    const { spec, worker, startUs, endUs } = this.#plan;
    const { signal } = this.#stopped;
    let nowUs = this.#now(); // once for all that are due: a driver that falls behind must still hear of answers
    for (const dueUs of intendedTimes(arrival, { seed: spec.seed, worker, workers: spec.workers }, endUs - startUs)) {
      while (startUs + dueUs > nowUs && !signal.aborted) {
        this.#giveUpOverdue();
        await sleepUntil(this.#clock, Math.min(startUs + dueUs, nowUs + stopsWithinUs)); // cheaper than hearing of the stop
        nowUs = this.#now();
      }
      if (signal.aborted) return;
      this.#arrive(startUs + dueUs);
    }
  }

  #arrive(intendedUs: number): void {
    const place = this.#placeOf(0, this.#sequence);
    const operation = this.#choose(place.random);
    this.#observer.offered(operation, intendedUs);
    if (this.#flights.size >= this.maxInFlight) {
      this.#sequence += 1;
      this.#observer.dropped(operation, intendedUs);
      return;
    }
    void this.#sendWithFollowUps(operation, intendedUs, place);
  }

  async #runClosed({ users, thinkTimeMs, ...changing }: ClosedArrival): Promise<void> {
    const levels = changing.levels ?? users;
    const { spec, worker, startUs, endUs } = this.#plan;
    const { signal } = this.#stopped;
    const live = async (user: number): Promise<void> => {
      let freeUs = startUs;
      for (let turn = 0; freeUs + this.#untilFollowUpsUs < endUs && !signal.aborted; turn += 1) {
        // Users are numbered over all workers; those above the level pause until it rises again.
        const wantedMs = nextAbove(levels, user * spec.workers + worker, (freeUs - startUs) / 1000);
        if (wantedMs === undefined || startUs + wantedMs * 1000 >= endUs) return;
        freeUs = Math.max(freeUs, startUs + Math.round(wantedMs * 1000));
        await this.#until(freeUs, signal);
        if (signal.aborted) return;
        const place = this.#placeOf(user + 1, turn);
        const operation = this.#choose(place.random);
        const dueUs = this.#dueBy(freeUs);
        this.#observer.offered(operation, dueUs);
        const endedUs = await this.#sendWithFollowUps(operation, dueUs, place);
        freeUs = endedUs + Math.round(thinkTimeMs * 1000);
      }
    };
    let over = false;
    const lives = Array.from({ length: usersOf(users, worker, spec.workers) }, (_, user) => live(user));
    const all = Promise.all(lives).finally(() => {
      over = true;
    });
    await Promise.all([all, this.#sweepUntil(() => over)]);
  }

  /** Sends one operation, and then those that its answer asks for; the end of the last. */
  async #sendWithFollowUps(operation: string, intendedUs: number, place: Place): Promise<number> {
    this.#underWay += 1;
    try {
      const { endedUs, next } = await this.#send(operation, this.#sequence++, intendedUs, place);
      return next === undefined ? endedUs : await this.#follow(next, intendedUs, endedUs, place);
    } finally {
      this.#underWay -= 1;
    }
  }

  async #follow(next: FollowUp, intendedUs: number, endedUs: number, place: Place): Promise<number> {
    const dueUs = endedUs + Math.round(next.afterMs * 1000);
    await this.#until(dueUs);
    this.#untilFollowUpsUs = Math.max(this.#untilFollowUpsUs, dueUs - intendedUs);
    if (this.#stopped.signal.aborted || dueUs >= this.#plan.endUs) {
      return dueUs;
    }
    const intendedNowUs = this.#dueBy(dueUs);
    const ends = next.subjects.map((subject) => {
      this.#observer.offered(next.operation, intendedNowUs);
      return this.#send(next.operation, this.#followUpSequence++, intendedNowUs, { ...place, subject });
    });
    return Math.max(...(await Promise.all(ends)).map((end) => end.endedUs), dueUs);
  }

  /** Sends one operation and reports its end. */
  #send(operation: string, sequence: number, intendedUs: number, place: Place): Promise<End> {
    const { user, turn, random, subject } = place;
    const sentUs = Math.max(intendedUs, this.#now());
    const deadlineUs = sentUs + this.#plan.spec.timeoutMs * 1000;
    const span = this.#beginSpan({ operation, sequence, user, turn, intendedUs, sentUs });
    const context: OperationContext = {
      sequence,
      random,
      ...(subject === undefined ? {} : { subject }),
      headers: span?.headers ?? noHeaders,
      elapsedMs: (sentUs - this.#plan.startUs) / 1000,
      remainingMs: () => (deadlineUs - this.#clock.nowUs()) / 1000,
    };
    this.#observer.sent(operation, intendedUs);
    return new Promise((resolve) => {
      const end = (outcome: Outcome): void => {
        if (!this.#flights.delete(flight)) {
          return;
        }
        const completedUs = Math.max(sentUs, this.#now());
        const done = { operation, intendedUs, sentUs, completedUs, outcome };
        this.#observer.completed(done);
        span?.end(done);
        resolve({ endedUs: completedUs, next: outcome.next });
      };
      const flight: Flight = {
        sentUs,
        giveUp: () => {
          this.#hung += 1;
          end({ ok: false, code: "timeout", endpoint: -1, attempts: 0 });
        },
      };
      this.#flights.add(flight);
      this.#perform(operation, context).then(end, (error: unknown) => {
        this.#defect ??= error;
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
    for (const flight of this.#flights) {
      if (flight.sentUs > beforeUs) {
        return; // a set keeps the order of sending
      }
      flight.giveUp();
    }
  }

  /** Gives up overdue operations while nothing else ticks. */
  async #sweepUntil(over: () => boolean): Promise<void> {
    while (!over()) {
      this.#giveUpOverdue();
      await this.#until(this.#clock.nowUs() + sweepUs);
    }
  }

  /**
   * Timers may end up to a millisecond early. Then an operation was due when it is sent: it must never seem to have begun
   * later than it did, or its effect could come before its cause.
   */
  #dueBy(atUs: number): number {
    return Math.min(atUs, this.#now());
  }

  #until(atUs: number, signal?: AbortSignal): Promise<void> {
    return this.#clock.nowUs() >= atUs ? Promise.resolve() : sleepUntil(this.#clock, atUs, signal);
  }

  #placeOf(user: number, turn: number): Place {
    return { user, turn, random: seededRandom(this.#plan.spec.seed, this.#plan.worker, user, turn) };
  }

  #now(): number {
    return Math.floor(this.#clock.nowUs());
  }
}

/**
 * Most operations that one worker may have in flight. Open: twice as many as arrive within the time-out on average, so
 * that a network that stands still drops nothing, not even in a Poisson burst; 20,000 at most, which one process can
 * hold. Closed: one for each user.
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
