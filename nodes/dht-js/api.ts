import { createHash } from "node:crypto";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { DurationMetrics } from "./metrics.ts";

/** The result of a provide or lookup operation. */
export interface DhtOperationResult {
  readonly durationMs: number;
  /** The error message, or an empty string on success. */
  readonly failure: string;
  readonly peersAsked: number;
  readonly hops: number;
  readonly records: number;
  readonly provider?: string;
}

/** The part of a member that the HTTP interface uses. */
export interface DhtOperations {
  provide(content: CID): Promise<DhtOperationResult>;
  find(content: CID, caller: AbortSignal): Promise<DhtOperationResult>;
  readonly tableSize: number;
  readonly description: object;
}

/** An error that is returned to the client with an HTTP status. */
class HttpError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The maximum size of a request body, in bytes. */
const maxBodyBytes = 2 ** 20;
/** The multicodec codes for raw content and SHA-256. */
const raw = 0x55;
const sha256 = 0x12;

const provideBody = z.object({ Content: z.union([z.base64(), z.array(z.int().min(0).max(255))]) });
const retrieveBody = z.object({});

type Handler = (request: IncomingMessage, response: ServerResponse, argument: string) => Promise<void>;

/**
 * Returns a request listener that implements the API of a parsec server. A failed provide or lookup returns 200 with an
 * `Error` field, a malformed request returns 400, and a wrong method returns 405.
 *
 * @param unready Returns the reason why schedulers cannot use this member yet, if any
 */
export function createDhtApi(lookups: DhtOperations, unready: () => string | undefined): RequestListener {
  const durations = new DurationMetrics();

  const report = (
    request: IncomingMessage,
    response: ServerResponse,
    cid: string,
    step: string,
    outcome: DhtOperationResult,
  ) => {
    durations.add(step === "provide" ? "provide_duration" : "retrieval_ttfpr", schedulerOf(request), outcome);
    const measured = { Duration: Math.max(1, Math.round(outcome.durationMs * 1e6)), Error: outcome.failure };
    respond(response, 200, {
      CID: cid,
      ...measured,
      RoutingTableSize: lookups.tableSize,
      Measurements: [{ Step: step, ...measured }],
      PeersAsked: outcome.peersAsked,
      Hops: outcome.hops,
      Records: outcome.records,
      Provider: outcome.provider,
    });
  };

  const provide: Handler = async (request, response) => {
    const { Content: content } = await bodyOf(request, provideBody);
    const bytes = typeof content === "string" ? Buffer.from(content, "base64") : Buffer.from(content);
    const cid = CID.createV1(raw, digest.create(sha256, createHash("sha256").update(bytes).digest()));
    report(request, response, cid.toString(), "provide", await lookups.provide(cid));
  };
  const retrieve: Handler = async (request, response, text) => {
    await bodyOf(request, retrieveBody);
    const caller = new AbortController();
    response.once("close", () => caller.abort());
    report(request, response, text, "", await lookups.find(cidOf(text), caller.signal));
  };
  const readiness: Handler = async (_, response) => {
    const reason = unready();
    if (reason === undefined) respond(response, 200, { ready: true });
    else respond(response, 503, { ready: false, reason });
  };
  const metrics: Handler = async (_, response) => {
    response.writeHead(200, { "content-type": "text/plain; version=0.0.4" });
    response.end(durations.text(lookups.tableSize));
  };

  const routes: readonly (readonly [method: string, path: RegExp, handler: Handler])[] = [
    ["POST", /^\/provide$/, provide],
    ["POST", /^\/retrieve\/(.*)$/, retrieve],
    ["GET", /^\/(?:readiness|readyz)$/, readiness],
    ["GET", /^\/healthz$/, async (_, response) => respond(response, 200, { healthy: true })],
    ["GET", /^\/peer$/, async (_, response) => respond(response, 200, lookups.description)],
    ["GET", /^\/metrics$/, metrics],
  ];

  return async (request, response) => {
    try {
      const path = (request.url ?? "/").replace(/\?.*/, "");
      const route = routes.find(([, pattern]) => pattern.test(path));
      if (route === undefined) throw new HttpError(404, `there is nothing at ${path}`);
      const [method, pattern, handler] = route;
      if (request.method !== method) {
        response.setHeader("allow", method);
        throw new HttpError(405, `${path} is for ${method} only`);
      }
      await handler(request, response, pattern.exec(path)?.[1] ?? "");
    } catch (error) {
      respond(response, error instanceof HttpError ? error.status : 500, { Error: messageOf(error) });
    }
  };
}

function cidOf(text: string): CID {
  try {
    return CID.parse(text);
  } catch (error) {
    throw new HttpError(400, `"${text}" is not a CID: ${messageOf(error)}`);
  }
}

async function bodyOf<T>(request: IncomingMessage, schema: z.ZodType<T>): Promise<T> {
  const chunks: Buffer[] = [];
  let size = 0;
  // Without this option, the connection would close before the 413 response is sent.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    size += chunk.length;
    if (size > maxBodyBytes) throw new HttpError(413, `the body is larger than ${maxBodyBytes} bytes`);
    chunks.push(chunk);
  }
  try {
    return schema.parse(JSON.parse(Buffer.concat(chunks).toString()));
  } catch (error) {
    throw new HttpError(400, `the body is not the JSON object expected: ${messageOf(error)}`);
  }
}

/** Returns the metric label for the scheduler that sent a request. */
function schedulerOf({ headers }: IncomingMessage): string {
  const id = headers["x-scheduler-id"];
  return typeof id === "string" && id !== "" ? id.slice(0, 100) : "unknown";
}

function respond(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(`${JSON.stringify(body)}\n`);
}
