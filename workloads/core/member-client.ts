import { setTimeout as sleep } from "node:timers/promises";
import type { Endpoint } from "../../schema/run/spec.ts";
import { ConnectionPool } from "./connections.ts";
import { type Attempt, Exchange, type MemberRequest } from "./exchange.ts";

/** A member is considered down if a request times out after the member has sent no response at all for this long. */
const downAfterMs = 500;
/** The delay between two health probes. It doubles from the initial value up to the maximum. */
const initialBackoffMs = 25;
const maxBackoffMs = 250;
const probeTimeoutMs = 1_000;
/** If a member fails again within this time after recovering, the probe delay keeps growing instead of being reset. */
const backoffResetMs = 1_000;

export interface MemberClientOptions {
  /** The base URL to use instead of the member's main URL, for a secondary API. */
  readonly url?: string;
  /**
   * The health probe: a request, or the path of a GET. A serving member responds to it without a server error. The
   * default is `GET /`, which a member may refuse in any way, except with the statuses for an unavailable server.
   */
  readonly probe?: string | MemberRequest | undefined;
  /** A request that the member is known to serve. If the member refuses `GET /`, this request decides instead. */
  readonly knownRequest?: MemberRequest | undefined;
  /**
   * The maximum number of connections in use at a time. Further requests are queued, and the wait counts toward their
   * latency.
   */
  readonly connections?: number;
}

/**
 * The client for one member of the network. While the member appears to be down, the client sends one health probe at a
 * time. Each probe uses a new connection, because a replaced pod has a new address.
 */
export class MemberClient {
  readonly endpoint: Endpoint;
  readonly #connections: ConnectionPool;
  readonly #probe: MemberRequest;
  readonly #options: MemberClientOptions;
  #problem: Attempt | undefined;
  #recoveredAtMs = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  /** The number of requests that a caller is waiting for, and the time since which that number has been above zero. */
  #awaited = 0;
  #awaitedSinceMs = 0;
  #lastResponseAtMs = Number.NEGATIVE_INFINITY;
  #tookMs = 0;
  #closed = false;

  constructor(endpoint: Endpoint, options: MemberClientOptions = {}) {
    const { url = endpoint.url, probe, connections = 128 } = options;
    this.endpoint = endpoint;
    this.#connections = new ConnectionPool(url, connections);
    this.#probe = typeof probe === "object" ? probe : { method: "GET", path: probe ?? "/" };
    this.#options = options;
  }

  /** The failure for which the member is being avoided. Undefined while it is healthy. */
  get problem(): Attempt | undefined {
    return this.#problem;
  }

  /** How long the member has sent no response while requests were waiting, in ms. */
  get silentMs(): number {
    return this.#awaited === 0 ? 0 : performance.now() - Math.max(this.#lastResponseAtMs, this.#awaitedSinceMs);
  }

  /** The latency of the last response, in ms. */
  get tookMs(): number {
    return this.#tookMs;
  }

  send(request: MemberRequest): Exchange {
    const exchange = this.#createExchange(request);
    this.#connections.send(exchange);
    return exchange;
  }

  /** Sends a request and waits up to `limitMs` for the result. */
  async attempt(request: MemberRequest, limitMs: number): Promise<Attempt> {
    const exchange = this.send(request);
    return (await exchange.within(limitMs)) ?? this.giveUp(exchange);
  }

  /** Stops waiting for a response. The connection stays open until the response arrives. */
  giveUp(exchange: Exchange): Attempt {
    const attempt = exchange.giveUp();
    this.leaveIfSilent(attempt);
    this.#awaited -= 1;
    return attempt;
  }

  /** Marks the member as down if it has not responded to any request for a while. */
  leaveIfSilent(problem: Attempt): void {
    if (this.silentMs >= downAfterMs) this.leave(problem);
  }

  /** Marks the member as down until it responds to a health probe. */
  leave(problem: Attempt): void {
    if (this.#problem === undefined && !this.#closed) {
      this.#problem = problem;
      void this.#probeUntilHealthy();
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#connections.close();
  }

  #createExchange(request: MemberRequest): Exchange {
    const exchange = new Exchange(request, (ended) => this.#ended(ended));
    if (this.#awaited === 0) {
      this.#awaitedSinceMs = exchange.beganMs;
    }
    this.#awaited += 1;
    return exchange;
  }

  #ended(exchange: Exchange): void {
    const { result, givenUp, beganMs } = exchange;
    this.#awaited -= givenUp ? 0 : 1;
    if (result?.kind === "answer") {
      this.#lastResponseAtMs = performance.now();
      this.#tookMs = this.#lastResponseAtMs - beganMs;
    } else if (result !== undefined && !(givenUp && result.sent)) {
      this.leave(result);
    }
    this.#connections.release(exchange);
  }

  async #probeUntilHealthy(): Promise<void> {
    const steady = performance.now() - this.#recoveredAtMs > backoffResetMs;
    this.#pauseMs = steady ? 0 : nextBackoffMs(this.#pauseMs);
    while (this.#problem !== undefined && !this.#closed) {
      await sleep(this.#pauseMs * (0.5 + Math.random() / 2)); // The jitter keeps workers from probing at the same time.
      this.#problem = await this.#findProblem();
      this.#pauseMs = nextBackoffMs(this.#pauseMs);
    }
    this.#recoveredAtMs = performance.now();
  }

  async #findProblem(request = this.#probe): Promise<Attempt | undefined> {
    const probe = this.#createExchange(request);
    this.#connections.sendOnNewConnection(probe);
    const answer = (await probe.within(probeTimeoutMs)) ?? this.giveUp(probe);
    if (answer.kind === "answer" && answer.status < 500) return undefined;
    const { probe: named, knownRequest } = this.#options;
    if (named !== undefined || request === knownRequest || !mayRefusePath(answer)) return answer;
    return knownRequest && (await this.#findProblem(knownRequest));
  }
}

/** A program may answer a path that it does not know with an internal error, or close the connection. */
const mayRefusePath = (probed: Attempt): boolean =>
  probed.kind === "answer" ? probed.status < 502 : probed.sent && probed.code !== "timeout";

const nextBackoffMs = (pauseMs: number): number => Math.min(maxBackoffMs, Math.max(initialBackoffMs, 2 * pauseMs));
