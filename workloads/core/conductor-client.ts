import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent, type Dispatcher, request } from "undici";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { sha256Of } from "../../schema/files/file-digest.ts";
import {
  type FaultEvidence,
  joinReplySchema,
  type Progress,
  runStatusSchema,
  runTokenHeader,
  timeReplySchema,
} from "../../schema/run/spec.ts";
import { systemClock } from "./clock.ts";

/** The conductor refused or could not be reached for as long as it makes sense to try. */
export class ConductorError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "ConductorError";
  }
}

export interface ConductorPlace {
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

const exchanges = 12;
const answerLimitMs = 30_000;
const retryPauseMs = 300;
/** On a busy machine a conductor can miss its readiness checks, and its Service then leads nowhere for some seconds. */
const exchangeLimitMs = 60_000;
/** The conductor's volume is full: asking again within a run does not make it emptier. */
const insufficientStorage = 507;
/** The run is over. */
const gone = 410;

type Options = Pick<Dispatcher.RequestOptions, "method"> & {
  /** Made anew for each attempt. */
  readonly body?: () => string | NodeJS.ReadableStream;
  readonly headers?: Readonly<Record<string, string>>;
};

interface Reply {
  readonly status: number;
  readonly body: string;
}

/** One worker's side of the conductor's HTTP interface (schema/run/spec.ts). */
export class ConductorClient {
  readonly #place: ConductorPlace;
  readonly #agent = new Agent({ connections: 4, headersTimeout: answerLimitMs, bodyTimeout: answerLimitMs });

  constructor(place: ConductorPlace) {
    this.#place = place;
  }

  /**
   * Waits at the barrier until every worker is there.
   *
   * @returns the shared start instant, ms on the conductor's clock
   * @throws ConductorError when the run is refused, over, or the conductor stays away for `limitMs`
   */
  async join(
    who: { readonly pod: string; readonly node: string },
    limitMs: number,
    signal: AbortSignal,
  ): Promise<number> {
    const endMs = performance.now() + limitMs;
    for (;;) {
      const reply = await this.#ask("join", endMs - performance.now(), signal, {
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

  /** The offset between the two clocks, from the exchange with the shortest round trip of twelve. */
  async clockOffset(signal: AbortSignal): Promise<ClockOffset> {
    let best: ClockOffset | undefined;
    for (let exchange = 0; exchange < exchanges; exchange += 1) {
      const reading = await this.#exchangeTime(signal);
      if (best === undefined || reading.roundTripMs < best.roundTripMs) {
        best = reading;
      }
    }
    if (best === undefined) {
      throw new ConductorError("the clocks were never compared");
    }
    return best;
  }

  /** Time the conductor takes to tell the time, its own share left out. */
  async roundTripMs(signal: AbortSignal): Promise<number> {
    return (await this.#exchangeTime(signal)).roundTripMs;
  }

  /** One exchange of four time stamps, as NTP's (RFC 5905, section 8). */
  async #exchangeTime(signal: AbortSignal): Promise<ClockOffset> {
    return await this.#retry("time", exchangeLimitMs, signal, async () => {
      const sentMs = systemClock.nowUs() / 1000;
      const answer = await request(new URL("/v1/time", this.#place.url), { dispatcher: this.#agent, signal });
      const body = await answer.body.json();
      const arrivedMs = systemClock.nowUs() / 1000;
      const { receivedAtMs, sentAtMs } = timeReplySchema.parse(body);
      return {
        roundTripMs: Math.max(0, arrivedMs - sentMs - (sentAtMs - receivedAtMs)),
        offsetMs: (sentMs + arrivedMs - receivedAtMs - sentAtMs) / 2,
      };
    });
  }

  /**
   * Reports progress once; a report that does not arrive is logged and left at that, the next one follows soon.
   *
   * @returns false when the run is over, and nobody waits for this worker any more
   */
  async progress(progress: Progress): Promise<boolean> {
    try {
      const reply = await this.#once("progress", AbortSignal.timeout(2_000), {
        method: "POST",
        body: () => JSON.stringify(progress),
        headers: { "content-type": "application/json" },
      });
      if (reply.status >= 300) {
        log("warn", "progress was refused", { status: reply.status, body: reply.body.slice(0, 200) });
      }
      return reply.status !== gone;
    } catch (error) {
      log("warn", "progress could not be reported", { error: messageOf(error) });
      return true;
    }
  }

  /** Delivers a file; it is on the conductor's volume, checked, when this returns. */
  async deliver(name: string, file: string, limitMs: number): Promise<void> {
    const { size } = await stat(file);
    await this.#ask(`files/${name}`, limitMs, undefined, {
      method: "PUT",
      body: () => createReadStream(file),
      headers: { "x-orrery-sha256": await sha256Of(file), "content-length": String(size) },
    });
  }

  /** The run's faults, and what has been seen of them. */
  async faults(limitMs: number): Promise<readonly FaultEvidence[]> {
    const reply = await this.#ask("status", limitMs, undefined, { method: "GET" });
    return runStatusSchema.parse(JSON.parse(reply.body)).faults;
  }

  async done(limitMs: number): Promise<void> {
    await this.#ask("done", limitMs, undefined, { method: "POST" });
  }

  async close(): Promise<void> {
    await this.#agent.destroy();
  }

  /** Repeats while the conductor is away or answers 5xx, a full volume excepted; any other refusal ends it. */
  async #ask(what: string, limitMs: number, signal: AbortSignal | undefined, options: Options): Promise<Reply> {
    return await this.#retry(what, limitMs, signal, async () => {
      const limit = AbortSignal.timeout(answerLimitMs);
      const reply = await this.#once(what, signal === undefined ? limit : AbortSignal.any([limit, signal]), options);
      if (reply.status < 300) {
        return reply;
      }
      const text = `${reply.status}: ${reply.body.slice(0, 300)}`;
      if (reply.status < 500 || reply.status === insufficientStorage) {
        throw new ConductorError(`${what}: the conductor returned ${text}`);
      }
      throw new Error(`it returned ${text}`);
    });
  }

  /** Repeats what fails because the conductor is away for a moment; a ConductorError ends it. */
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
            `${what}: the conductor at ${this.#place.url} could not be reached in ${attempt} attempts over ${Math.round(limitMs / 1000)} s: ${messageOf(error)}`,
            { cause: error },
          );
        }
        log("warn", "a request to the conductor failed; retrying", { what, attempt, error: messageOf(error) });
      }
      await sleep(retryPauseMs);
    }
  }

  async #once(what: string, signal: AbortSignal, { method, body, headers }: Options): Promise<Reply> {
    const { url, run, token, worker } = this.#place;
    const place = what === "status" ? what : `workers/${worker}/${what}`;
    const answer = await request(new URL(`/v1/runs/${run}/${place}`, url), {
      method,
      signal,
      dispatcher: this.#agent,
      headers: { ...headers, [runTokenHeader]: token },
      ...(body === undefined ? {} : { body: body() as string }),
    });
    return { status: answer.statusCode, body: await answer.body.text() };
  }
}
