import type { Attempt, Exchange, MemberRequest, MemberResponse, RetryDecision } from "./exchange.ts";
import type { MemberClient } from "./member-client.ts";

/**
 * By default, a request that has waited this long is also sent to another member, if that member responds much faster.
 */
const defaultResendAfterMs = 1_000;
const resendCheckIntervalMs = 250;
/** A member counts as fast if its last response took less than this and it has not been silent for longer. */
const quickMs = 250;
/** A request is not retried if less time than this remains. */
const minAttemptMs = 20;
/** The capacity of the retry budget. Each new operation adds one retry to the budget. */
const maxRetryBudget = 32;
/**
 * While requests wait, one retry is also added at this interval, because no new operations arrive if all users are
 * waiting.
 */
const sweepMs = 20;

/** A member returns 503 if it certainly did nothing, and 504 if it does not know whether the request took effect. */
const statusUnavailable = 503;
const statusUndecided = 504;

/** The result of a request that may have been sent to several members. */
export interface Asked {
  readonly attempt: Attempt;
  /** The member that produced `attempt`. */
  readonly member: MemberClient;
  /** The number of members that the request was sent to. */
  readonly attempts: number;
  /** Whether an attempt other than `attempt` may still take effect. */
  readonly lingering: boolean;
  /** The duration of `attempt` alone. Undefined if the request was not sent to any member. */
  readonly tookMs?: number;
  /**
   * The first earlier response after which the request may have taken effect. Later members may merely reject it as a
   * duplicate.
   */
  readonly earlier?: MemberResponse | undefined;
  /** The ordinal of the first member that failed, if the request was then sent to another. */
  readonly failedAt?: number | undefined;
}

/** The state that all attempts of one request share. */
interface RequestState {
  readonly request: MemberRequest;
  /** The members that have declined the request or are still processing it. */
  readonly declined: Set<MemberClient>;
  attempts: number;
  lingering: boolean;
  earlier?: MemberResponse;
  failedAt?: number;
}

/** A request that is queued until a member and a retry from the budget are available. */
interface QueuedRequest {
  readonly remainingMs: () => number;
  readonly go: (member: MemberClient | undefined) => void;
}

/**
 * Balances requests round-robin across members that can each serve every request. While no member is healthy, requests
 * are queued. They are then released at the rate of new operations, so a recovering network is not flooded with the
 * backlog and new operations are served immediately.
 */
export class Members {
  readonly #clients: readonly MemberClient[];
  readonly #waiting = new Set<QueuedRequest>();
  #sweep: NodeJS.Timeout | undefined;
  #retryBudget = maxRetryBudget;
  #turn: number;

  /** @param first The index of the member that receives the first request */
  constructor(clients: readonly MemberClient[], first: number) {
    this.#clients = clients;
    this.#turn = first;
  }

  /** Sends a request, and retries it on other members until one can serve it or the time runs out. */
  request(request: MemberRequest, remainingMs: () => number): Promise<Asked> {
    return this.#request(request, remainingMs);
  }

  /** Sends a request to the member with this ordinal, without failover. */
  requestMember(ordinal: number, request: MemberRequest, limitMs: number): Promise<Attempt> {
    return this.#requestMember(ordinal, request, limitMs);
  }

  /** Sends a request to the member with this ordinal, even if it appears to be down. It is not retried. */
  async probe(ordinal: number, request: MemberRequest, limitMs: number): Promise<Asked> {
    const member = this.#clientOf(ordinal);
    return { attempt: await member.attempt(request, limitMs), member, attempts: 1, lingering: false };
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
    this.#refillBudget();
    const member = this.#next() ?? (await this.#wait(remainingMs));
    if (member === undefined) {
      return this.#unserved();
    }
    return await this.#sendWithRetries(
      member,
      { request, declined: new Set(), attempts: 0, lingering: false },
      remainingMs,
    );
  }

  async #requestMember(ordinal: number, request: MemberRequest, limitMs: number): Promise<Attempt> {
    const member = this.#clientOf(ordinal);
    return member.problem ?? (await member.attempt(request, limitMs));
  }

  #clientOf(ordinal: number): MemberClient {
    const member = this.#clients.find(({ endpoint }) => endpoint.ordinal === ordinal);
    if (member === undefined) throw new RangeError(`there is no member ${ordinal}`);
    return member;
  }

  async close(): Promise<void> {
    clearInterval(this.#sweep);
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  async #sendWithRetries(first: MemberClient, progress: RequestState, remainingMs: () => number): Promise<Asked> {
    const { request, declined } = progress;
    for (let member = first; ;) {
      progress.attempts += 1;
      const exchange = member.send(request);
      const result = await this.#resultBeforeResend(member, exchange, declined, remainingMs);
      if (result === undefined && exchange.isSent && remainingMs() >= minAttemptMs) {
        return await this.#raceWithCopy(member, exchange, progress, remainingMs);
      }
      if (result?.kind === "answer" && result.status === statusUnavailable) member.leave(result);
      const attempt = result ?? member.giveUp(exchange);
      const asked = createResult(attempt, member, exchange, progress);
      const bearing = retryDecisionOf(attempt, request);
      const isUsedUp = request.once === true && bearing !== "refused";
      if (bearing === "final" || isUsedUp || remainingMs() < minAttemptMs) {
        return asked;
      }
      if (!isUnavailable(attempt)) {
        declined.add(member);
        if (declined.size === this.#clients.length) return asked;
      }
      progress.lingering ||= bearing === "undecided";
      if (bearing === "undecided" && attempt.kind === "answer") progress.earlier ??= attempt;
      const next = await this.#memberForRetry(member, declined, remainingMs);
      if (next === undefined || remainingMs() <= 0) {
        return asked;
      }
      progress.failedAt ??= member.endpoint.ordinal;
      member = next;
    }
  }

  /**
   * Waits for the result. Returns undefined if the time runs out, or if the request should also be sent to another
   * member.
   */
  async #resultBeforeResend(
    member: MemberClient,
    exchange: Exchange,
    declined: ReadonlySet<MemberClient>,
    remainingMs: () => number,
  ) {
    const { once, resendAfterMs, isNormallyQuick = () => true } = exchange.request;
    // Read this now, because the fault that delays this request may soon make the operation look slow.
    const wasQuick = isNormallyQuick();
    const resends = (): boolean =>
      resendAfterMs === undefined
        ? (wasQuick || isNormallyQuick()) && this.#hasFasterMember(member)
        : this.#clients.some((client) => client !== member && client.problem === undefined && !declined.has(client));
    let result = await exchange.within(Math.min(resendAfterMs ?? defaultResendAfterMs, remainingMs()));
    while (result === undefined && remainingMs() > 0 && (once === true || !resends())) {
      result = await exchange.within(Math.min(resendCheckIntervalMs, remainingMs()));
    }
    return result;
  }

  /**
   * Sends a copy of a slow request to other members and keeps waiting for the original. The first success wins. If both
   * fail, the original's failure is returned, because the copy may have been rejected only as a duplicate.
   */
  async #raceWithCopy(member: MemberClient, exchange: Exchange, progress: RequestState, remainingMs: () => number) {
    const { request, declined, attempts } = progress;
    const { isSuccess = defaultIsSuccess } = request;
    const succeeded = ({ attempt }: Asked): boolean => attempt.kind === "answer" && isSuccess(attempt);
    const timeout: Attempt = { kind: "failure", code: "timeout", sent: true };
    const { lingering } = progress;
    let isOver = false;
    const copyRemainingMs = (): number => (isOver ? 0 : remainingMs());

    member.leaveIfSilent(timeout);
    progress.lingering = true;
    const original = exchange.within(remainingMs()).then((result) => ({
      ...createResult(result ?? timeout, member, exchange, progress),
      lingering,
      earlier: undefined,
    }));
    const copy = Promise.resolve(this.#memberForRetry(member, declined, copyRemainingMs)).then((next) => {
      declined.add(member);
      return next === undefined || isOver ? original : this.#sendWithRetries(next, progress, copyRemainingMs);
    });
    const first = await Promise.race([original, copy]);
    const winner = succeeded(first)
      ? first
      : await Promise.all([original, copy]).then((both) => both.find(succeeded) ?? both[0]);
    isOver = true;
    if (exchange.result === undefined) member.giveUp(exchange);
    return { ...winner, attempts: progress.attempts, lingering: winner.lingering || progress.attempts > attempts };
  }

  /** Returns whether another member responds much faster. If all members are equally slow, resending only adds load. */
  #hasFasterMember(than: MemberClient): boolean {
    return this.#clients.some(
      (client) =>
        client !== than && client.problem === undefined && client.silentMs < quickMs && client.tookMs < quickMs,
    );
  }

  /**
   * Returns the next healthy member in round-robin order, or undefined if there is none. A member that is unresponsive,
   * has declined the request or was just tried is chosen only if there is no better one.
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
   * Returns a member for a retry as soon as the retry budget allows. If the last member declined and an untried member
   * exists, the retry is immediate and does not use the budget.
   */
  #memberForRetry(
    asked: MemberClient,
    declined: ReadonlySet<MemberClient>,
    remainingMs: () => number,
  ): Promise<MemberClient | undefined> | MemberClient {
    const isFree = declined.has(asked);
    const member =
      isFree || (this.#retryBudget >= 1 && this.#waiting.size === 0) ? this.#next(asked, declined) : undefined;
    if (member === undefined || (isFree && declined.has(member))) {
      return this.#wait(remainingMs);
    }
    this.#retryBudget -= isFree ? 0 : 1;
    return member;
  }

  #wait(remainingMs: () => number): Promise<MemberClient | undefined> {
    this.#sweep ??= setInterval(() => {
      this.#refillBudget();
      this.#expire();
    }, sweepMs);
    return new Promise((go) => this.#waiting.add({ remainingMs, go }));
  }

  /** Adds one retry to the budget and releases as many queued requests as the budget allows. */
  #refillBudget(): void {
    this.#retryBudget = Math.min(maxRetryBudget, this.#retryBudget + 1);
    for (const waiting of this.#waiting) {
      const member = this.#retryBudget >= 1 ? this.#next() : undefined;
      if (member === undefined) {
        return;
      }
      this.#retryBudget -= 1;
      this.#waiting.delete(waiting);
      waiting.go(member);
    }
  }

  #expire(): void {
    for (const waiting of this.#waiting) {
      if (waiting.remainingMs() < minAttemptMs) {
        this.#waiting.delete(waiting);
        waiting.go(undefined);
      }
    }
    if (this.#waiting.size === 0) {
      clearInterval(this.#sweep);
      this.#sweep = undefined;
    }
  }

  /** Returns the result for a request that could not be sent to any member in time. */
  #unserved(): Asked {
    const member = this.#clients.find(({ problem }) => problem !== undefined) ?? this.#clients[0];
    if (member === undefined) {
      throw new Error("the network has no members");
    }
    const attempt = member.problem ?? { kind: "failure", code: "timeout", sent: false };
    return { attempt, member, attempts: 0, lingering: false };
  }
}

function createResult(attempt: Attempt, member: MemberClient, { beganMs }: Exchange, progress: RequestState): Asked {
  const { attempts, lingering, earlier, failedAt } = progress;
  return { attempt, member, attempts, lingering, earlier, failedAt, tookMs: performance.now() - beganMs };
}

const defaultIsSuccess = ({ status }: MemberResponse): boolean => status < 300 || status === 404;

/** Returns whether a member is temporarily unavailable: starting, stopping, without a leader or unreachable. */
const isUnavailable = (attempt: Attempt): boolean =>
  attempt.kind === "failure" || attempt.status === statusUnavailable || attempt.status === statusUndecided;

function retryDecisionOf(attempt: Attempt, { bearing = defaultRetryDecision }: MemberRequest): RetryDecision {
  return attempt.kind === "answer" ? bearing(attempt) : attempt.sent ? "undecided" : "refused";
}

const defaultRetryDecision = ({ status }: MemberResponse): RetryDecision =>
  status === statusUnavailable ? "refused" : status === statusUndecided ? "undecided" : "final";
