import { setTimeout as sleep } from "node:timers/promises";
import type { Endpoint } from "../../schema/run/spec.ts";
import { Connections } from "./connections.ts";
import { type Attempt, Exchange, type MemberRequest } from "./exchange.ts";

/** A member that answered nobody for so long, when somebody stopped waiting, seems to be gone. */
const goneAfterMs = 500;
/** Between two probes; doubled from the first to the longest. */
const firstPauseMs = 25;
const longestPauseMs = 250;
const probeLimitMs = 1_000;
/** A member that is gone again so soon after it came back is left alone for longer. */
const steadyMs = 1_000;

export interface MemberClientOptions {
  /** Base URL of another interface of the member than its main one. */
  readonly url?: string;
  /** Path that a member which serves answers by GET without an error. */
  readonly probe?: string;
  /** In use at a time; more requests than this wait their turn, which counts into their time. */
  readonly connections?: number;
}

/**
 * One member of the network. While it seems gone it is asked by one probe at a time, over a new connection, because a
 * pod that is started again has another address.
 */
export class MemberClient {
  readonly endpoint: Endpoint;
  readonly #connections: Connections;
  readonly #probe: string;
  #problem: Attempt | undefined;
  #backMs = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  /** Requests that somebody waits for, and since when there are any. */
  #awaited = 0;
  #awaitedSinceMs = 0;
  #heardMs = Number.NEGATIVE_INFINITY;
  #tookMs = 0;
  #closed = false;

  constructor(endpoint: Endpoint, { url = endpoint.url, probe = "/", connections = 128 }: MemberClientOptions = {}) {
    this.endpoint = endpoint;
    this.#connections = new Connections(url, connections);
    this.#probe = probe;
  }

  /** The reason for leaving the member alone; undefined while it serves. */
  get problem(): Attempt | undefined {
    return this.#problem;
  }

  /** Time in which nothing was answered though somebody waits, ms. */
  get silentMs(): number {
    return this.#awaited === 0 ? 0 : performance.now() - Math.max(this.#heardMs, this.#awaitedSinceMs);
  }

  /** Time the last answer took, ms. */
  get tookMs(): number {
    return this.#tookMs;
  }

  send(request: MemberRequest): Exchange {
    const exchange = this.#begin(request);
    this.#connections.send(exchange);
    return exchange;
  }

  /** Sends a request, and gives it up after so long. */
  async attempt(request: MemberRequest, limitMs: number): Promise<Attempt> {
    const exchange = this.send(request);
    return (await exchange.within(limitMs)) ?? this.giveUp(exchange);
  }

  /** Stops waiting for an answer; the connection stays open for it. */
  giveUp(exchange: Exchange): Attempt {
    const attempt = exchange.giveUp();
    this.leaveIfSilent(attempt);
    this.#awaited -= 1;
    return attempt;
  }

  /** Avoids the member if it has not answered any request for a while. */
  leaveIfSilent(problem: Attempt): void {
    if (this.silentMs >= goneAfterMs) this.leave(problem);
  }

  /** Leaves the member alone until it answers a probe. */
  leave(problem: Attempt): void {
    if (this.#problem === undefined && !this.#closed) {
      this.#problem = problem;
      void this.#probeUntilBack();
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#connections.close();
  }

  #begin(request: MemberRequest): Exchange {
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
      this.#heardMs = performance.now();
      this.#tookMs = this.#heardMs - beganMs;
    } else if (result !== undefined && !(givenUp && result.sent)) {
      this.leave(result);
    }
    this.#connections.release(exchange);
  }

  async #probeUntilBack(): Promise<void> {
    const steady = performance.now() - this.#backMs > steadyMs;
    this.#pauseMs = steady ? 0 : longer(this.#pauseMs);
    while (this.#problem !== undefined && !this.#closed) {
      await sleep(this.#pauseMs * (0.5 + Math.random() / 2)); // workers must not ask all at once
      const probe = this.#begin({ method: "GET", path: this.#probe });
      this.#connections.sendAnew(probe);
      const answer = (await probe.within(probeLimitMs)) ?? this.giveUp(probe);
      this.#problem = answer.kind === "answer" && answer.status < 500 ? undefined : answer;
      this.#pauseMs = longer(this.#pauseMs);
    }
    this.#backMs = performance.now();
  }
}

const longer = (pauseMs: number): number => Math.min(longestPauseMs, Math.max(firstPauseMs, 2 * pauseMs));
