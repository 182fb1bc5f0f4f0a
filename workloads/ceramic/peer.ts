import { CID } from "multiformats/cid";
import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Outcome } from "../core/connector.ts";
import { type Attempt, parseJsonOrText } from "../core/exchange.ts";
import { MemberClient } from "../core/member-client.ts";
import type { Signer } from "./did.ts";
import type { Content } from "./documents.ts";
import { type Commit, streamTypes } from "./streams.ts";

/** Result of a request. */
export type Reply<T> =
  | { readonly ok: true; readonly value: T }
  /** `code` is a short, stable error code. `status` is the HTTP status, if the peer responded. */
  | { readonly ok: false; readonly code: string; readonly status?: number; readonly why: string };

const content: z.ZodType<Content> = z.record(z.string(), z.unknown());
const stateSchema = z
  .object({
    content,
    /** An update that has not been anchored yet. */
    next: z.object({ content: content.optional() }).optional(),
    log: z.array(z.object({ cid: z.string(), type: z.int().optional() })).min(1),
    /** The anchor status, such as `NOT_REQUESTED`, `PENDING`, `ANCHORED` or `FAILED`. */
    anchorStatus: z.string().optional(),
  })
  .transform(({ content, next, log, anchorStatus }) => {
    return { content: next?.content ?? content, tip: CID.parse(log.at(-1)?.cid ?? ""), log, anchorStatus };
  });
/** The parts of a stream's state that the connector uses. */
export type StreamState = z.output<typeof stateSchema>;

const streamSchema = z.object({ streamId: z.string(), state: stateSchema }).transform(({ state }) => state);
const contentsSchema = z
  .object({ edges: z.array(z.object({ node: stateSchema.nullable() })) })
  .transform(({ edges }) => edges.flatMap(({ node }) => (node === null ? [] : [node.content])));
const countSchema = z.object({ count: z.int().min(0) }).transform(({ count }) => count);
const codeSchema = z.object({ code: z.string() });

/** The headers and the timeout of a request. */
export interface CallOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly limitMs: number;
}

/** js-ceramic's sync option for responding from local state without querying the network. */
export const neverSync = 2;

/** A client for the parts of one peer's js-ceramic HTTP API that drivers need. */
export class CeramicPeer {
  readonly endpoint: Endpoint;
  readonly #client: MemberClient;
  /** Whether to request anchors. Without an anchor service, the requests would only add overhead. */
  readonly #anchor: boolean;

  constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
    this.#client = new MemberClient(endpoint);
    this.#anchor = (endpoint.attributes?.network ?? "inmemory") !== "inmemory";
  }

  /** Creates a stream, or loads it if it already exists. */
  async create(type: number, genesis: Commit, call: CallOptions): Promise<Reply<StreamState>> {
    const anchor = this.#anchor && type === streamTypes.document;
    const opts = { anchor, publish: true, sync: neverSync, syncTimeoutSeconds: 0 };
    return await this.#request("POST", "/streams", { type, genesis: genesis.container, opts }, call, streamSchema);
  }

  async change(streamId: string, commit: Commit, call: CallOptions): Promise<Reply<StreamState>> {
    const opts = { anchor: this.#anchor, publish: true };
    return await this.#request("POST", "/commits", { streamId, commit: commit.container, opts }, call, streamSchema);
  }

  async read(streamId: string, call: CallOptions): Promise<Reply<StreamState>> {
    return await this.#request("GET", `/streams/${streamId}?sync=0`, undefined, call, streamSchema);
  }

  /** Returns the contents of up to 20 documents of a model whose fields equal the values in `where`. */
  async query(model: string, where: Content, call: CallOptions): Promise<Reply<Content[]>> {
    const filter = Object.fromEntries(Object.entries(where).map(([field, value]) => [field, { equalTo: value }]));
    const body = { model, queryFilters: { where: filter }, first: 20 };
    return await this.#request("POST", "/collection", body, call, contentsSchema);
  }

  /** Returns the number of documents of a model in the peer's index. */
  async count(model: string, call: CallOptions): Promise<Reply<number>> {
    return await this.#request("POST", "/collection/count", { model }, call, countSchema);
  }

  /** Makes the peer index the given models, and thus sync their documents. `admin` must be one of the peer's admins. */
  async index(models: readonly { streamID: string; indices: object[] }[], admin: Signer, call: CallOptions) {
    const code = await this.#request("GET", "/admin/getCode", undefined, call, codeSchema);
    if (!code.ok) {
      return code;
    }
    const path = "/api/v0/admin/modelData";
    const jws = admin.compactJws({ code: code.value.code, requestPath: path, requestBody: { modelData: models } });
    return await this.#request("POST", "/admin/modelData", { jws }, call, z.unknown());
  }

  async close(): Promise<void> {
    await this.#client.close();
  }

  async #request<T>(method: "GET" | "POST", path: string, body: unknown, call: CallOptions, schema: z.ZodType<T>) {
    const request = {
      method,
      path: `/api/v0${path}`,
      headers: { ...call.headers, ...(body === undefined ? {} : { "content-type": "application/json" }) },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    };
    const attempt = await this.#client.attempt(request, call.limitMs);
    return parseReply(attempt, schema);
  }
}

/** Parses a peer's response with `schema`. A response that does not match is a failure with the code `malformed`. */
export function parseReply<T>(attempt: Attempt, schema: z.ZodType<T>): Reply<T> {
  if (attempt.kind === "failure") {
    return { ok: false, code: attempt.code, why: attempt.code };
  }
  const { status, body } = attempt;
  if (status >= 300) {
    return { ok: false, code: `http_${status}`, status, why: body.slice(0, 300) };
  }
  const parsed = schema.safeParse(parseJsonOrText(body));
  return parsed.success
    ? { ok: true, value: parsed.data }
    : { ok: false, code: "malformed", status, why: body.slice(0, 300) };
}

/** Converts a peer's reply to the outcome of an operation. */
export function outcomeOf(
  { endpoint: { ordinal: endpoint } }: { readonly endpoint: Endpoint },
  reply: Reply<unknown>,
  attempts = 1,
): Outcome {
  if (reply.ok) return { ok: true, endpoint, attempts };
  const { code, status, why } = reply;
  const details = status !== undefined ? { answer: why } : why !== code && { message: why };
  return { ok: false, code, ...details, endpoint, attempts };
}
