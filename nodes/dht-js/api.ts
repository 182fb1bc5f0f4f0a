import { createHash } from "node:crypto";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { Durations } from "./metrics.ts";

/** The end of a provide or a lookup. */
export interface Outcome {
  readonly durationMs: number;
  /** Empty: it succeeded. */
  readonly failure: string;
  readonly peersAsked: number;
  readonly hops: number;
  readonly records: number;
  readonly provider?: string;
}

/** The part of a member that the HTTP interface uses. */
export interface Lookups {
  provide(content: CID): Promise<Outcome>;
  find(content: CID, caller: AbortSignal): Promise<Outcome>;
  readonly tableSize: number;
  readonly description: object;
}

/** A request that is answered with an error status. */
class Refusal extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Largest request body in bytes. */
const bodyLimit = 2 ** 20;
/** Codes of raw content and of SHA-256 in the table of multicodec. */
const raw = 0x55;
const sha256 = 0x12;

const provideBody = z.object({ Content: z.union([z.base64(), z.array(z.int().min(0).max(255))]) });
const retrieveBody = z.object({});

type Handler = (request: IncomingMessage, response: ServerResponse, argument: string) => Promise<void>;

/**
 * Answers requests as a parsec server does. A failed provide or lookup is a 200 with `Error`; a malformed request is a
 * 400, and a path that exists for another method only is a 405.
 *
 * @param unready Gives the reason why schedulers cannot use this member yet
 */
export function apiOf(lookups: Lookups, unready: () => string | undefined): RequestListener {
  const durations = new Durations();

  const report = (request: IncomingMessage, response: ServerResponse, cid: string, step: string, outcome: Outcome) => {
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
      if (route === undefined) throw new Refusal(404, `there is nothing at ${path}`);
      const [method, pattern, handler] = route;
      if (request.method !== method) {
        response.setHeader("allow", method);
        throw new Refusal(405, `${path} is for ${method} only`);
      }
      await handler(request, response, pattern.exec(path)?.[1] ?? "");
    } catch (error) {
      respond(response, error instanceof Refusal ? error.status : 500, { Error: messageOf(error) });
    }
  };
}

function cidOf(text: string): CID {
  try {
    return CID.parse(text);
  } catch (error) {
    throw new Refusal(400, `"${text}" is not a CID: ${messageOf(error)}`);
  }
}

async function bodyOf<T>(request: IncomingMessage, schema: z.ZodType<T>): Promise<T> {
  const chunks: Buffer[] = [];
  let size = 0;
  // Without the option, the connection would be closed before the refusal of a large body is sent.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    size += chunk.length;
    if (size > bodyLimit) throw new Refusal(413, `the body is larger than ${bodyLimit} bytes`);
    chunks.push(chunk);
  }
  try {
    return schema.parse(JSON.parse(Buffer.concat(chunks).toString()));
  } catch (error) {
    throw new Refusal(400, `the body is not the JSON object expected: ${messageOf(error)}`);
  }
}

/** Label of the scheduler that sent a request. */
function schedulerOf({ headers }: IncomingMessage): string {
  const id = headers["x-scheduler-id"];
  return typeof id === "string" && id !== "" ? id.slice(0, 100) : "unknown";
}

function respond(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(`${JSON.stringify(body)}\n`);
}
