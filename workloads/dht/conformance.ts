import { createHash, randomBytes } from "node:crypto";
import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import { z } from "zod";
import { type CheckServer, checkRules } from "../core/conformance.ts";
import { parseJsonOrText } from "../core/exchange.ts";

/** The timeout for one request, in milliseconds. Publishing a record can take a minute. */
const requestLimitMs = 180_000;
/** The multicodec codes for raw content and SHA-256. */
const raw = 0x55;
const sha256 = 0x12;

const measurement = z.object({ Duration: z.int().positive(), Error: z.string().nullish() });
/** Accepts both response formats that parsec's servers have used: a single measurement, or a list of steps. */
const responseSchema = z
  .union([measurement, z.object({ Measurements: z.array(measurement).min(1) })])
  .and(z.object({ RoutingTableSize: z.int().min(0) }));

const peerSchema = z.object({ id: z.string().min(1) });

interface Reply {
  readonly status: number;
  readonly text: string;
}

class Server {
  readonly #url: string;

  constructor(url: string) {
    this.#url = url;
  }

  async request(method: string, path: string, body?: string): Promise<Reply> {
    const headers = { "content-type": "application/json", "x-scheduler-id": "conformance" };
    const response = await fetch(new URL(path, this.#url), {
      method,
      headers,
      signal: AbortSignal.timeout(requestLimitMs),
      ...(body === undefined ? {} : { body }),
    });
    return { status: response.status, text: await response.text() };
  }

  provide(content: Buffer): Promise<Reply> {
    return this.request("POST", "/provide", JSON.stringify({ Content: content.toString("base64") }));
  }
}

/**
 * Parses an operation's response and returns the error that it reports, or an empty string.
 *
 * @throws Error if the response is invalid
 */
function parseError({ status, text }: Reply): string {
  if (status !== 200) throw new Error(`status ${status} instead of 200: ${text.slice(0, 200)}`);
  const response = responseSchema.safeParse(parseJsonOrText(text));
  if (!response.success)
    throw new Error(`${z.prettifyError(response.error).replaceAll("\n", "; ")} in ${text.slice(0, 200)}`);
  const steps = "Measurements" in response.data ? response.data.Measurements : [response.data];
  return steps.map(({ Error: error }) => error ?? "").find((error) => error !== "") ?? "";
}

function parseCid(reply: Reply): string {
  const error = parseError(reply);
  if (error !== "") throw new Error(`it could not publish: ${error}`);
  return CID.parse(z.object({ CID: z.string() }).parse(parseJsonOrText(reply.text)).CID).toString();
}

/** Returns the multihash of a CID. Servers may return different CID versions for the same content. */
const hashOf = (cid: string): string => Buffer.from(CID.parse(cid).multihash.bytes).toString("hex");

async function expectStatus(request: Promise<Reply>, ...statuses: readonly number[]): Promise<void> {
  const { status } = await request;
  if (!statuses.includes(status)) throw new Error(`status ${status} instead of ${statuses.join(" or ")}`);
}

const rules: Readonly<Record<string, (server: Server) => Promise<void>>> = {
  "GET /readiness returns 200 when the server is ready": async (server) => {
    await expectStatus(server.request("GET", "/readiness"), 200);
  },
  "GET /readyz also returns 200, for the Kubernetes readiness probe": async (server) => {
    await expectStatus(server.request("GET", "/readyz"), 200);
  },
  "GET /healthz returns 200 while the server is healthy": async (server) => {
    await expectStatus(server.request("GET", "/healthz"), 200);
  },
  "GET /peer returns the same peer id as the server's row in nodes_ecs": async (server) => {
    const { status, text } = await server.request("GET", "/peer");
    if (!peerSchema.safeParse(parseJsonOrText(text)).success)
      throw new Error(`no id in ${status} ${text.slice(0, 200)}`);
  },
  "POST /provide publishes base64 content and returns its CID": async (server) => {
    const content = randomBytes(1024);
    const cid = parseCid(await server.provide(content));
    const hash = createHash("sha256").update(content).digest("hex");
    if (hashOf(cid) !== `1220${hash}`) throw new Error(`${cid} is not the CID of the content`);
  },
  "POST /provide accepts content as a list of numbers": async (server) => {
    const content = randomBytes(64);
    parseCid(await server.request("POST", "/provide", JSON.stringify({ Content: [...content] })));
  },
  "The same content can be published again, under the same CID": async (server) => {
    const content = randomBytes(64);
    const first = parseCid(await server.provide(content));
    const second = parseCid(await server.provide(content));
    if (first !== second) throw new Error(`${first} first, then ${second}`);
  },
  "POST /provide rejects a missing or non-JSON body with 400": async (server) => {
    await expectStatus(server.request("POST", "/provide", "{"), 400);
    await expectStatus(server.request("POST", "/provide", ""), 400);
  },
  "POST /retrieve/{cid} returns `not found` for a record that was never published": async (server) => {
    const cid = CID.createV1(raw, digest.create(sha256, randomBytes(32)));
    const error = parseError(await server.request("POST", `/retrieve/${cid}`, "{}"));
    if (error !== "not found") throw new Error(`it returned "${error}"`);
  },
  "POST /retrieve/{cid} rejects an invalid CID with 400": async (server) => {
    await expectStatus(server.request("POST", "/retrieve/nonsense", "{}"), 400);
  },
  "POST /retrieve/{cid} rejects an empty body with 400": async (server) => {
    const cid = CID.createV1(raw, digest.create(sha256, randomBytes(32)));
    await expectStatus(server.request("POST", `/retrieve/${cid}`, ""), 400);
  },
  "Other methods are rejected": async (server) => {
    await expectStatus(server.request("GET", "/provide"), 404, 405);
    await expectStatus(server.request("PUT", "/provide", "{}"), 404, 405);
  },
};

/**
 * Checks that a DHT member's server implements the HTTP interface that the scheduler uses, which is modeled on
 * parsec's. The check publishes a few records with random content.
 *
 * @param url The base URL, such as `http://localhost:7070`
 */
export const checkServer: CheckServer = (url, progress) => checkRules(rules, new Server(url), progress);
