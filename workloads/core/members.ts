import type { Answer, Attempt, Bearing, Exchange, MemberRequest } from "./exchange.ts";
import type { MemberClient } from "./member-client.ts";

/** By default, a request that has waited this long is also sent to another member, if that member answers much sooner. */
const patienceMs = 1_000;
const lookAgainMs = 250;
/** A member is quick when its last answer took less than this, and nobody has waited longer for the next. */
const quickMs = 250;
/** With less time than this left nothing is tried again. */
const leastAttemptMs = 20;
/** Further attempts may be as many as new operations; this many more at once ... */
const burst = 32;
/** ... and one more this often, since no new operations come where all users wait for answers. */
const sweepMs = 20;

/** HTTP statuses of a member that surely did nothing, and of one that does not know whether it did. */
const unavailable = 503;
const undecided = 504;

/** The end of a request that may have gone to several members. */
export interface Asked {
  readonly attempt: Attempt;
  /** The member whose answer or failure is `attempt`. */
  readonly member: MemberClient;
  /** Members it was sent to. */
  readonly attempts: number;
  /** Another attempt than `attempt` may still take effect. */
  readonly lingering: boolean;
  /** Duration of `attempt` alone; absent if no member was asked. */
  readonly tookMs?: number;
  /** The first earlier answer after which the request may have taken effect. Later members may only refuse the duplicate. */
  readonly earlier?: Answer | undefined;
}

/** The state that all attempts of one request share. */
interface Progress {
  readonly request: MemberRequest;
  /** Members that have declined the request or still work on it. */
  readonly declined: Set<MemberClient>;
  attempts: number;
  lingering: boolean;
  earlier?: Answer;
}

/** A request that waits until it may go to a member. */
interface Waiting {
  readonly remainingMs: () => number;
  readonly go: (member: MemberClient | undefined) => void;
}

/**
 * Members of which each can serve every request, asked in turns. While none serves, requests wait, and then go as new
 * ones come: a network that comes back is not met by all that was held up, and new operations are served at once.
 */
export class Members {
  readonly #clients: readonly MemberClient[];
  readonly #waiting = new Set<Waiting>();
  #sweep: NodeJS.Timeout | undefined;
  #allowance = burst;
  #turn: number;

  /** @param first Position of the member that is asked first. */
  constructor(clients: readonly MemberClient[], first: number) {
    this.#clients = clients;
    this.#turn = first;
  }

  /** Sends a request to one member after the other, until one can serve it or the time is up. */
  request(request: MemberRequest, remainingMs: () => number): Promise<Asked> {
    return this.#request(request, remainingMs);
  }

  /** Sends a request only to the member with this ordinal. */
  requestMember(ordinal: number, request: MemberRequest, limitMs: number): Promise<Attempt> {
    return this.#requestMember(ordinal, request, limitMs);
  }

  // The aliases call the private methods, because a user's subclass may define its own `request` that calls `ask`.
  /** @deprecated Use {@link request}. */
  ask(request: MemberRequest, remainingMs: () => number): Promise<Asked> {
    return this.#request(request, remainingMs);
  }

  /** @deprecated Use {@link requestMember}. */
  askOnly(ordinal: number, request: MemberRequest, limitMs: number): Promise<Attempt> {
    return this.#requestMember(ordinal, request, limitMs);
  }

  async #request(request: MemberRequest, remainingMs: () => number): Promise<Asked> {
    this.#allow();
    const member = this.#next() ?? (await this.#wait(remainingMs));
    if (member === undefined) {
      return this.#unserved();
    }
    return await this.#askInTurn(member, { request, declined: new Set(), attempts: 0, lingering: false }, remainingMs);
  }

  async #requestMember(ordinal: number, request: MemberRequest, limitMs: number): Promise<Attempt> {
    const member = this.#clients.find(({ endpoint }) => endpoint.ordinal === ordinal);
    if (member === undefined) throw new RangeError(`there is no member ${ordinal}`);
    return member.problem ?? (await member.attempt(request, limitMs));
  }

  async close(): Promise<void> {
    clearInterval(this.#sweep);
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  async #askInTurn(first: MemberClient, progress: Progress, remainingMs: () => number): Promise<Asked> {
    const { request, declined } = progress;
    for (let member = first; ; ) {
      progress.attempts += 1;
      const exchange = member.send(request);
      const result = await this.#resultBeforeResend(member, exchange, declined, remainingMs);
      if (result === undefined && exchange.isSent && remainingMs() >= leastAttemptMs) {
        return await this.#raceWithCopy(member, exchange, progress, remainingMs);
      }
      if (result?.kind === "answer" && result.status === unavailable) member.leave(result);
      const attempt = result ?? member.giveUp(exchange);
      const asked = askedOf(attempt, member, exchange, progress);
      const bearing = bearingOf(attempt, request);
      const isUsedUp = request.once === true && bearing !== "refused";
      if (bearing === "final" || isUsedUp || remainingMs() < leastAttemptMs) {
        return asked;
      }
      if (!isAway(attempt)) {
        declined.add(member);
        if (declined.size === this.#clients.length) return asked;
      }
      progress.lingering ||= bearing === "undecided";
      if (bearing === "undecided" && attempt.kind === "answer") progress.earlier ??= attempt;
      const next = await this.#another(member, declined, remainingMs);
      if (next === undefined || remainingMs() <= 0) {
        return asked;
      }
      member = next;
    }
  }

  /** Returns undefined when the time is up, or when the request should also go to another member. */
  async #resultBeforeResend(
    member: MemberClient,
    exchange: Exchange,
    declined: ReadonlySet<MemberClient>,
    remainingMs: () => number,
  ) {
    const { once, resendAfterMs, isNormallyQuick = () => true } = exchange.request;
    const wasQuick = isNormallyQuick(); // the fault that delays this request may soon make the operation look slow
    const resends = (): boolean =>
      resendAfterMs === undefined
        ? (wasQuick || isNormallyQuick()) && this.#answersSooner(member)
        : this.#clients.some((client) => client !== member && client.problem === undefined && !declined.has(client));
    let result = await exchange.within(Math.min(resendAfterMs ?? patienceMs, remainingMs()));
    while (result === undefined && remainingMs() > 0 && (once === true || !resends())) {
      result = await exchange.within(Math.min(lookAgainMs, remainingMs()));
    }
    return result;
  }

  /**
   * Sends a copy of a slow request to other members, and keeps waiting for the original. The first success counts. If both fail,
   * the original's failure counts, because the copy may have been refused only for being a duplicate.
   */
  async #raceWithCopy(member: MemberClient, exchange: Exchange, progress: Progress, remainingMs: () => number) {
    const { request, declined, attempts } = progress;
    const { isSuccess = usualSuccess } = request;
    const succeeded = ({ attempt }: Asked): boolean => attempt.kind === "answer" && isSuccess(attempt);
    const timeout: Attempt = { kind: "failure", code: "timeout", sent: true };
    const { lingering } = progress;
    let isOver = false;
    const copyRemainingMs = (): number => (isOver ? 0 : remainingMs());

    member.leaveIfSilent(timeout);
    progress.lingering = true;
    const original = exchange.within(remainingMs()).then((result) => ({
      ...askedOf(result ?? timeout, member, exchange, progress),
      lingering,
      earlier: undefined,
    }));
    const copy = Promise.resolve(this.#another(member, declined, copyRemainingMs)).then((next) => {
      declined.add(member);
      return next === undefined || isOver ? original : this.#askInTurn(next, progress, copyRemainingMs);
    });
    const first = await Promise.race([original, copy]);
    const winner = succeeded(first)
      ? first
      : await Promise.all([original, copy]).then((both) => both.find(succeeded) ?? both[0]);
    isOver = true;
    if (exchange.result === undefined) member.giveUp(exchange);
    return { ...winner, attempts: progress.attempts, lingering: winner.lingering || progress.attempts > attempts };
  }

  /** True when another member answers much sooner. Where all are as slow, asking more of them makes it worse. */
  #answersSooner(than: MemberClient): boolean {
    return this.#clients.some(
      (client) =>
        client !== than && client.problem === undefined && client.silentMs < quickMs && client.tookMs < quickMs,
    );
  }

  /**
   * The next in turn that serves, undefined when none does. One on which others wait in vain, one that has declined the
   * request, or the one that was just asked, is taken only for want of a better one.
   */
  #next(asked?: MemberClient, declined?: ReadonlySet<MemberClient>): MemberClient | undefined {
    let best: MemberClient | undefined;
    let bestRank = 4;
    const first = this.#turn;
    for (let step = 0; step < this.#clients.length && bestRank > 0; step += 1) {
      const place = (first + step) % this.#clients.length;
      const client = this.#clients[place];
      if (client === undefined || client.problem !== undefined) continue;
      const rank = client === asked ? 3 : declined?.has(client) ? 2 : client.silentMs < quickMs ? 0 : 1;
      if (rank < bestRank) {
        best = client;
        bestRank = rank;
        this.#turn = place + 1;
      }
    }
    return best;
  }

  /**
   * A member for a further attempt, as soon as there may be one. At once where one has declined and another has not yet been
   * asked: that holds nothing up.
   */
  #another(
    asked: MemberClient,
    declined: ReadonlySet<MemberClient>,
    remainingMs: () => number,
  ): Promise<MemberClient | undefined> | MemberClient {
    const isFree = declined.has(asked);
    const member =
      isFree || (this.#allowance >= 1 && this.#waiting.size === 0) ? this.#next(asked, declined) : undefined;
    if (member === undefined || (isFree && declined.has(member))) {
      return this.#wait(remainingMs);
    }
    this.#allowance -= isFree ? 0 : 1;
    return member;
  }

  #wait(remainingMs: () => number): Promise<MemberClient | undefined> {
    this.#sweep ??= setInterval(() => {
      this.#allow();
      this.#expire();
    }, sweepMs);
    return new Promise((go) => this.#waiting.add({ remainingMs, go }));
  }

  /** Allows one more attempt, and lets go who may. */
  #allow(): void {
    this.#allowance = Math.min(burst, this.#allowance + 1);
    for (const waiting of this.#waiting) {
      const member = this.#allowance >= 1 ? this.#next() : undefined;
      if (member === undefined) {
        return;
      }
      this.#allowance -= 1;
      this.#waiting.delete(waiting);
      waiting.go(member);
    }
  }

  #expire(): void {
    for (const waiting of this.#waiting) {
      if (waiting.remainingMs() < leastAttemptMs) {
        this.#waiting.delete(waiting);
        waiting.go(undefined);
      }
    }
    if (this.#waiting.size === 0) {
      clearInterval(this.#sweep);
      this.#sweep = undefined;
    }
  }

  /** No member could be asked in time. */
  #unserved(): Asked {
    const member = this.#clients.find(({ problem }) => problem !== undefined) ?? this.#clients[0];
    if (member === undefined) {
      throw new Error("the network has no members");
    }
    const attempt = member.problem ?? { kind: "failure", code: "timeout", sent: false };
    return { attempt, member, attempts: 0, lingering: false };
  }
}

function askedOf(attempt: Attempt, member: MemberClient, { beganMs }: Exchange, progress: Progress): Asked {
  const { attempts, lingering, earlier } = progress;
  return { attempt, member, attempts, lingering, earlier, tookMs: performance.now() - beganMs };
}

const usualSuccess = ({ status }: Answer): boolean => status < 300 || status === 404;

/** True of a member that is starting, stopping, without a leader or gone: it may serve later. */
const isAway = (attempt: Attempt): boolean =>
  attempt.kind === "failure" || attempt.status === unavailable || attempt.status === undecided;

function bearingOf(attempt: Attempt, { bearing = usualBearing }: MemberRequest): Bearing {
  return attempt.kind === "answer" ? bearing(attempt) : attempt.sent ? "undecided" : "refused";
}

const usualBearing = ({ status }: Answer): Bearing =>
  status === unavailable ? "refused" : status === undecided ? "undecided" : "final";
