import type { IncomingHttpHeaders } from "node:http";
import { type Dispatcher, errors } from "undici";
import type { Connection } from "./http-connection.ts";

export interface MemberRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE" | "PATCH";
  readonly path: string;
  /** A function makes it when it is sent: what waits for a connection must not hold large values in memory. */
  readonly body?: string | Uint8Array | (() => string);
  readonly headers?: Readonly<Record<string, string>>;
  /** It must not take effect twice: once a member may have it, it is sent to no other. */
  readonly once?: boolean;
  /** A copy goes to another member after this long without an answer. Absent: after a second, if another member answers quickly. */
  readonly resendAfterMs?: number;
  /** Without `resendAfterMs`, no copy is sent while this returns false: the request may be slow by design. Absent: true. */
  readonly isNormallyQuick?: () => boolean;
  /** Decides between the answers to a request and to its copy. Absent: a status below 300, or 404, is a success. */
  readonly isSuccess?: (answer: Answer) => boolean;
  /** Absent: 503 is a refusal, 504 undecided, and everything else final. */
  readonly bearing?: (answer: Answer) => Bearing;
}

/**
 * What an answer says of the other members: `final`, they would give the same; `refused`, the member surely did nothing, and
 * another may serve; `undecided`, likewise, but it may have done it.
 */
export type Bearing = "final" | "refused" | "undecided";

export interface Answer {
  readonly kind: "answer";
  readonly status: number;
  readonly body: string;
  /** The `Location` header of a redirect, if the client kept it. */
  readonly location?: string;
}

/** There was no answer; `sent` is false when the request surely never reached the member. */
export interface Failure {
  readonly kind: "failure";
  readonly code: string;
  readonly sent: boolean;
  /** Details that `code` lacks, such as the message of an exception. */
  readonly message?: string;
}

/** The result of one request to one member. */
export type Attempt = Answer | Failure;

/**
 * One request to a member and its answer. An answer that is late does not end the exchange: whoever waits may go on
 * waiting, or give it up. It takes what the HTTP client tells directly, without a stream in between.
 */
export class Exchange implements Dispatcher.DispatchHandler {
  readonly request: MemberRequest;
  readonly beganMs = performance.now();
  readonly #ended: (exchange: Exchange) => void;
  readonly #chunks: Buffer[] = [];
  #status = 0;
  #closes = false;
  #sent = false;
  #result: Attempt | undefined;
  #wake: (() => void) | undefined;
  /** Nobody waits for it any more. */
  givenUp = false;

  /** @param ended Is told when there is a result, before those who wait for it. */
  constructor(request: MemberRequest, ended: (exchange: Exchange) => void) {
    this.request = request;
    this.#ended = ended;
  }

  get result(): Attempt | undefined {
    return this.#result;
  }

  /** False while the request waits for a connection. */
  get isSent(): boolean {
    return this.#sent;
  }

  /** Its connection can be used again. */
  get keepsConnection(): boolean {
    return this.#result?.kind === "answer" && !this.#closes;
  }

  /** The result, or undefined when there is none after so long. */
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
      // Timers come before sockets in a turn of the event loop: an answer that lies there already is not late.
      const timer = setTimeout(() => setImmediate(end), Math.max(1, limitMs));
      this.#wake = end;
    });
  }

  /** Nobody waits for the answer any more; the connection stays, and is free again once the answer has come. */
  giveUp(): Attempt {
    this.givenUp = true;
    return this.#result ?? { kind: "failure", code: "timeout", sent: this.#sent };
  }

  sendOver(connection: Connection): void {
    const { method, path, headers = null, body = null } = this.request;
    this.#sent = true;
    connection.send({ method, path, headers, body: typeof body === "function" ? body() : body }, this);
  }

  /** It could not be sent. */
  fail(error: unknown): void {
    this.#end({ kind: "failure", code: codeOf(error), sent: this.#sent });
  }

  onRequestStart(): void {
    // the client asks for this method; what it is about to send counts as sent already
  }

  onResponseStart(_controller: Dispatcher.DispatchController, status: number, headers: IncomingHttpHeaders): void {
    this.#status = status;
    this.#closes = headers.connection === "close";
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#chunks.push(chunk);
  }

  onResponseEnd(): void {
    this.#end(new ReceivedAnswer(this.#status, this.#chunks));
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    this.fail(error);
  }

  #end(result: Attempt): void {
    if (this.#result === undefined) {
      this.#result = result;
      this.#ended(this);
      this.#wake?.();
    }
  }
}

/** An answer whose body becomes text only when somebody reads it. */
class ReceivedAnswer implements Answer {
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

/** The JSON of an answer's body; the text itself where it is none, so that a schema says what is wrong with it. */
export function jsonOf(body: string, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    return body === "" ? undefined : parse(body);
  } catch {
    return body;
  }
}

const unreachable = new Set(["ENOTFOUND", "EAI_AGAIN", "EHOSTUNREACH", "ENETUNREACH"]);

function codeOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  if (code === "ECONNREFUSED") {
    return "refused";
  }
  return error instanceof errors.ConnectTimeoutError || unreachable.has(code) ? "unreachable" : "reset";
}
