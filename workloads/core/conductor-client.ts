import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent, type Dispatcher, request } from "undici";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { sha256Of } from "../../schema/files/file-digest.ts";
import {
  joinReplySchema,
  type Progress,
  type RunStatus,
  runStatusSchema,
  runTokenHeader,
  timeReplySchema,
} from "../../schema/run/conductor-api.ts";
import { systemClock } from "./clock.ts";

/** The conductor rejected a request, or was unreachable until the retry deadline. */
export class ConductorError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "ConductorError";
  }
}

export interface ConductorClientOptions {
  readonly url: string;
  readonly run: string;
  readonly token: string;
  readonly worker: number;
}

export interface ClockOffset {
  /** This machine's clock minus the conductor's. */
  readonly offsetMs: number;
  readonly roundTripMs: number;
}

const minClockExchanges = 12;
/** A round trip of this length gives the clock offset to within a millisecond. */
const preciseRoundTripMs = 2;
const refinePauseMs = 10;
const responseTimeoutMs = 30_000;
const retryPauseMs = 300;
/**
 * How long to retry a clock exchange. On a busy machine the conductor can fail its readiness probe, which leaves its
 * Service without endpoints for several seconds.
 */
const exchangeLimitMs = 60_000;
/** The status for a full conductor volume. It is not retried, because no space is freed during a run. */
const statusInsufficientStorage = 507;
/** The status for a run that has ended. */
const statusGone = 410;

type Options = Pick<Dispatcher.RequestOptions, "method"> & {
  /** Creates the body. Called again for each attempt. */
  readonly body?: () => string | NodeJS.ReadableStream;
  readonly headers?: Readonly<Record<string, string>>;
};

interface Reply {
  readonly status: number;
  readonly body: string;
}

/** A worker's client for the conductor's HTTP API (schema/run/spec.ts). */
export class ConductorClient {
  readonly #options: ConductorClientOptions;
  readonly #agent = new Agent({ connections: 4, headersTimeout: responseTimeoutMs, bodyTimeout: responseTimeoutMs });

  constructor(place: ConductorClientOptions) {
    this.#options = place;
  }

  /**
   * Waits at the start barrier until every worker has joined.
   *
   * @returns the shared start time, in ms on the conductor's clock
   * @throws ConductorError if the run is rejected or has ended, or the conductor is unreachable for `limitMs`
   */
  async join(
    who: { readonly pod: string; readonly node: string },
    limitMs: number,
    signal: AbortSignal,
  ): Promise<number> {
    const endMs = performance.now() + limitMs;
    for (;;) {
      const reply = await this.#request("join", endMs - performance.now(), signal, {
        method: "POST",
        body: () => JSON.stringify(who),
        headers: { "content-type": "application/json" },
      });
      if (reply.status === 200) {
        return joinReplySchema.parse(JSON.parse(reply.body)).startAtMs;
      }
      if (performance.now() >= endMs) {
        throw new ConductorError("join: the other workers did not join in time");
      }
    }
  }

  /**
   * Measures the offset to the conductor's clock, and returns the reading with the shortest round trip.
   *
   * @param refineUntilMs The time on the conductor's clock until which an imprecise reading is repeated. A short burst
   * of work, such as the start of a run, can delay all of the first exchanges.
   */
  async clockOffset(signal: AbortSignal, refineUntilMs = Number.NEGATIVE_INFINITY): Promise<ClockOffset> {
    let best = await this.#exchangeTime(signal);
    const shouldRefine = (): boolean =>
      best.roundTripMs > preciseRoundTripMs && systemClock.nowUs() / 1000 - best.offsetMs < refineUntilMs;
    for (let exchanges = 1; exchanges < minClockExchanges || shouldRefine(); exchanges += 1) {
      if (exchanges >= minClockExchanges) await sleep(refinePauseMs);
      const reading = await this.#exchangeTime(signal);
      if (reading.roundTripMs < best.roundTripMs) best = reading;
    }
    return best;
  }

  /** Measures the round trip to the conductor, excluding the conductor's processing time. */
  async roundTripMs(signal: AbortSignal): Promise<number> {
    return (await this.#exchangeTime(signal)).roundTripMs;
  }

  /** Performs one NTP-style exchange of four timestamps (RFC 5905, section 8). */
  async #exchangeTime(signal: AbortSignal): Promise<ClockOffset> {
    return await this.#retry("time", exchangeLimitMs, signal, async () => {
      const sentMs = systemClock.nowUs() / 1000;
      const response = await request(new URL("/v1/time", this.#options.url), { dispatcher: this.#agent, signal });
      const body = await response.body.json();
      const arrivedMs = systemClock.nowUs() / 1000;
      const { receivedAtMs, sentAtMs } = timeReplySchema.parse(body);
      return {
        roundTripMs: Math.max(0, arrivedMs - sentMs - (sentAtMs - receivedAtMs)),
        offsetMs: (sentMs + arrivedMs - receivedAtMs - sentAtMs) / 2,
      };
    });
  }

  /**
   * Sends one progress report. A failed report is logged and not retried, because the next one follows soon.
   *
   * @returns false if the run has ended and the worker should stop
   */
  async progress(progress: Progress): Promise<boolean> {
    try {
      const reply = await this.#requestOnce("progress", AbortSignal.timeout(2_000), {
        method: "POST",
        body: () => JSON.stringify(progress),
        headers: { "content-type": "application/json" },
      });
      if (reply.status >= 300) {
        log("warn", "progress was refused", { status: reply.status, body: reply.body.slice(0, 200) });
      }
      return reply.status !== statusGone;
    } catch (error) {
      log("warn", "progress could not be reported", { error: messageOf(error) });
      return true;
    }
  }

  /** Uploads a file. When this returns, the file is stored on the conductor's volume and its checksum is verified. */
  async deliver(name: string, file: string, limitMs: number): Promise<void> {
    const { size } = await stat(file);
    await this.#request(`files/${name}`, limitMs, undefined, {
      method: "PUT",
      body: () => createReadStream(file),
      headers: { "x-orrery-sha256": await sha256Of(file), "content-length": String(size) },
    });
  }

  /** Returns the evidence collected so far for the run's faults, and the pods that are not ready. */
  async status(limitMs: number): Promise<RunStatus> {
    const reply = await this.#request("status?pods", limitMs, undefined, { method: "GET" });
    return runStatusSchema.parse(JSON.parse(reply.body));
  }

  /** Reports that this worker is ready for its final checks. Returns true once it may start them. */
  async reachSecondStart(limitMs: number, signal: AbortSignal): Promise<boolean> {
    return (await this.#request("second-start", limitMs, signal, { method: "POST" })).status === 204;
  }

  async done(limitMs: number): Promise<void> {
    await this.#request("done", limitMs, undefined, { method: "POST" });
  }

  async close(): Promise<void> {
    await this.#agent.destroy();
  }

  /**
   * Sends a request. Retries if the conductor is unreachable or returns a 5xx status other than 507. Any other error
   * status throws.
   */
  async #request(what: string, limitMs: number, signal: AbortSignal | undefined, options: Options): Promise<Reply> {
    return await this.#retry(what, limitMs, signal, async () => {
      const limit = AbortSignal.timeout(responseTimeoutMs);
      const reply = await this.#requestOnce(
        what,
        signal === undefined ? limit : AbortSignal.any([limit, signal]),
        options,
      );
      if (reply.status < 300) {
        return reply;
      }
      const text = `${reply.status}: ${reply.body.slice(0, 300)}`;
      if (reply.status < 500 || reply.status === statusInsufficientStorage) {
        throw new ConductorError(`${what}: the conductor returned ${text}`);
      }
      throw new Error(`it returned ${text}`);
    });
  }

  /** Retries a function until it succeeds or `limitMs` passes. A ConductorError is not retried. */
  async #retry<Result>(
    what: string,
    limitMs: number,
    signal: AbortSignal | undefined,
    tryOnce: () => Promise<Result>,
  ): Promise<Result> {
    const endMs = performance.now() + limitMs;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await tryOnce();
      } catch (error) {
        if (error instanceof ConductorError) {
          throw error;
        }
        if (performance.now() >= endMs || signal?.aborted === true) {
          throw new ConductorError(
            `${what}: the conductor at ${this.#options.url} could not be reached in ${attempt} attempts over ${Math.round(limitMs / 1000)} s: ${messageOf(error)}`,
            { cause: error },
          );
        }
        log("warn", "a request to the conductor failed; retrying", { what, attempt, error: messageOf(error) });
      }
      await sleep(retryPauseMs);
    }
  }

  async #requestOnce(what: string, signal: AbortSignal, { method, body, headers }: Options): Promise<Reply> {
    const { url, run, token, worker } = this.#options;
    const place = what.startsWith("status") ? what : `workers/${worker}/${what}`;
    const response = await request(new URL(`/v1/runs/${run}/${place}`, url), {
      method,
      signal,
      dispatcher: this.#agent,
      headers: { ...headers, [runTokenHeader]: token },
      ...(body === undefined ? {} : { body: body() as string }),
    });
    return { status: response.statusCode, body: await response.body.text() };
  }
}
