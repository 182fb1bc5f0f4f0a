import type { IncomingHttpHeaders } from "node:http";
import { type Dispatcher, errors } from "undici";
import type { Connection } from "./http-connection.ts";

export interface MemberRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE" | "PATCH";
  readonly path: string;
  /**
   * The request body. A function is called at send time, so that queued requests do not hold large values in memory.
   */
  readonly body?: string | Uint8Array | (() => string);
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * True if the request must not take effect twice. Once a member may have received it, it is not sent to another
   * member.
   */
  readonly once?: boolean;
  /**
   * The time without a response after which a copy is sent to another member. The default is one second, provided that
   * another member is responding quickly.
   */
  readonly resendAfterMs?: number;
  /**
   * Returns false while the request may be slow by design, which suppresses the default resend. The default is true.
   */
  readonly isNormallyQuick?: () => boolean;
  /**
   * Used to choose between the responses to a request and its copy. By default, 404 and statuses below 300 are
   * successes.
   */
  readonly isSuccess?: (answer: MemberResponse) => boolean;
  /**
   * Decides whether to retry on another member. By default, 503 is `refused`, 504 is `undecided` and any other status
   * is `final`.
   */
  readonly bearing?: (answer: MemberResponse) => RetryDecision;
}

/**
 * Whether a request should be retried on another member after a response.
 *
 * - `final`: other members would give the same response.
 * - `refused`: the member certainly did nothing, and another member may succeed.
 * - `undecided`: another member may succeed, but the request may already have taken effect.
 */
export type RetryDecision = "final" | "refused" | "undecided";

/** What a connector says about the transaction that a call has submitted, or may have submitted. */
interface SubmittedTransaction {
  readonly transaction?: string | undefined;
  readonly sender?: string | undefined;
}

export interface MemberResponse extends SubmittedTransaction {
  readonly kind: "answer";
  readonly status: number;
  readonly body: string;
  /** The `Location` header of a redirect, if the client kept it. */
  readonly location?: string;
}

/** A request that got no response. `sent` is false if the request certainly never reached the member. */
export interface RequestFailure extends SubmittedTransaction {
  readonly kind: "failure";
  readonly code: string;
  readonly sent: boolean;
  /** Details that `code` lacks, such as the message of an exception. */
  readonly message?: string;
}

/** The result of one request to one member. */
export type Attempt = MemberResponse | RequestFailure;

/**
 * One request to a member and its response. A late response does not end the exchange: the caller can keep waiting or
 * give up. It handles the HTTP client's callbacks directly, without an intermediate stream.
 */
export class Exchange implements Dispatcher.DispatchHandler {
  readonly request: MemberRequest;
  readonly beganMs = performance.now();
  readonly #onEnd: (exchange: Exchange) => void;
  readonly #chunks: Buffer[] = [];
  #status = 0;
  #closes = false;
  #sent = false;
  #result: Attempt | undefined;
  #wake: (() => void) | undefined;
  /** Whether the caller has stopped waiting for the response. */
  givenUp = false;

  /** @param onEnd Called when there is a result, before the waiting caller is woken */
  constructor(request: MemberRequest, onEnd: (exchange: Exchange) => void) {
    this.request = request;
    this.#onEnd = onEnd;
  }

  get result(): Attempt | undefined {
    return this.#result;
  }

  /** False while the request waits for a connection. */
  get isSent(): boolean {
    return this.#sent;
  }

  /** Whether the connection can be reused. */
  get keepsConnection(): boolean {
    return this.#result?.kind === "answer" && !this.#closes;
  }

  /** Waits up to `limitMs` for the result. Returns undefined on timeout. */
  within(limitMs: number): Promise<Attempt | undefined> {
    if (this.#result !== undefined) {
      return Promise.resolve(this.#result);
    }
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#wake = undefined;
        resolve(this.#result);
      };
      // The event loop runs timers before socket I/O, so defer the timeout to accept a response that has already
      // arrived.
      const timer = setTimeout(() => setImmediate(end), Math.max(1, limitMs));
      this.#wake = end;
    });
  }

  /** Stops waiting for the response. The connection stays open and is reused once the response arrives. */
  giveUp(): Attempt {
    this.givenUp = true;
    return this.#result ?? { kind: "failure", code: "timeout", sent: this.#sent };
  }

  sendOver(connection: Connection): void {
    const { method, path, headers = null, body = null } = this.request;
    this.#sent = true;
    connection.send({ method, path, headers, body: typeof body === "function" ? body() : body }, this);
  }

  /** Ends the exchange with a transport error. */
  fail(error: unknown): void {
    this.#end({ kind: "failure", code: failureCodeOf(error), sent: this.#sent });
  }

  onRequestStart(): void {
    // The HTTP client requires this method. The request is already marked as sent.
  }

  onResponseStart(_controller: Dispatcher.DispatchController, status: number, headers: IncomingHttpHeaders): void {
    this.#status = status;
    this.#closes = headers.connection === "close";
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#chunks.push(chunk);
  }

  onResponseEnd(): void {
    this.#end(new LazyResponse(this.#status, this.#chunks));
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    this.fail(error);
  }

  #end(result: Attempt): void {
    if (this.#result === undefined) {
      this.#result = result;
      this.#onEnd(this);
      this.#wake?.();
    }
  }
}

/** A response whose body is decoded only when it is read. */
class LazyResponse implements MemberResponse {
  readonly kind = "answer";
  readonly status: number;
  readonly #chunks: readonly Buffer[];

  constructor(status: number, chunks: readonly Buffer[]) {
    this.status = status;
    this.#chunks = chunks;
  }

  get body(): string {
    const [first] = this.#chunks;
    return (this.#chunks.length === 1 ? first : Buffer.concat(this.#chunks))?.toString() ?? "";
  }
}

/**
 * Parses a response body as JSON. Returns the text itself if it is not JSON, so that schema validation reports the
 * problem.
 */
export function parseJsonOrText(body: string, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    return body === "" ? undefined : parse(body);
  } catch {
    return body;
  }
}

const unreachableCodes = new Set(["ENOTFOUND", "EAI_AGAIN", "EHOSTUNREACH", "ENETUNREACH"]);

function failureCodeOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  if (code === "ECONNREFUSED") {
    return "refused";
  }
  return error instanceof errors.ConnectTimeoutError || unreachableCodes.has(code) ? "unreachable" : "reset";
}
