import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { OperationContext } from "../core/connector.ts";
import { type Attempt, parseJsonOrText } from "../core/exchange.ts";
import { MemberClient } from "../core/member-client.ts";

/** A measurement that a member reports. `Duration` is in nanoseconds. */
const measurement = z.object({ Duration: z.number(), Error: z.string().nullish() });
/** The steps of one operation. Each is timed from the start of the operation, so the last step gives the total. */
const steps = z
  .object({ Measurements: z.array(measurement).min(1) })
  .transform(({ Measurements }) => Measurements.at(-1) as z.output<typeof measurement>);
/** The response to /provide and /retrieve: the result of the operation, as the member reports it. */
const responseSchema = z
  .object({
    /** The CID of the published content. Empty for lookups. */
    CID: z.string().default(""),
    RoutingTableSize: z.int().default(0),
    /** These fields are Orrery extensions, which other servers omit. */
    Hops: z.int().optional(),
    PeersAsked: z.int().optional(),
  })
  .and(z.union([measurement, steps]))
  .transform(({ CID, Duration, Error: error, RoutingTableSize, Hops, PeersAsked }) => ({
    cid: CID,
    durationMs: Duration / 1e6,
    routingTableSize: RoutingTableSize,
    hops: Hops,
    peersAsked: PeersAsked,
    /** Undefined if the operation succeeded. */
    error: error || undefined,
  }));
export type DhtResponse = z.output<typeof responseSchema>;

/** A client for one DHT member, which publishes and looks up records on request. */
export class DhtMember {
  readonly endpoint: Endpoint;
  /** The name of the member's DHT client configuration. Results are grouped by it. */
  readonly client: string;
  readonly #http: MemberClient;
  readonly #scheduler: string;

  /** @param scheduler The scheduler's fleets, which the member uses in its metrics. */
  constructor(endpoint: Endpoint, scheduler: string) {
    this.endpoint = endpoint;
    this.client = endpoint.attributes?.client ?? "default";
    this.#http = new MemberClient(endpoint, { probe: "/readiness", connections: 16 });
    this.#scheduler = scheduler;
  }

  /** True unless the member is known to be unreachable. */
  get isOnline(): boolean {
    return this.#http.problem === undefined;
  }

  provide(content: Uint8Array, context: OperationContext): Promise<DhtResponse | Attempt> {
    return this.#request("/provide", { Content: Buffer.from(content).toString("base64") }, context);
  }

  find(cid: string, context: OperationContext): Promise<DhtResponse | Attempt> {
    return this.#request(`/retrieve/${encodeURIComponent(cid)}`, {}, context);
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  /** Sends a request. Returns the parsed response, or the raw attempt if the request failed. */
  async #request(
    path: string,
    body: object,
    { headers, remainingMs }: OperationContext,
  ): Promise<DhtResponse | Attempt> {
    const json = { "content-type": "application/json", "x-scheduler-id": this.#scheduler };
    const request = { method: "POST", path, headers: { ...headers, ...json }, body: JSON.stringify(body) } as const;
    const attempt = await this.#http.attempt(request, remainingMs());
    if (attempt.kind === "failure") {
      this.#http.leave(attempt);
      return attempt;
    }
    return attempt.status === 200 ? responseSchema.parse(parseJsonOrText(attempt.body)) : attempt;
  }
}

/** Peer id of a member, by which the database knows it. */
export async function peerIdOf({ url }: Endpoint, limitMs: number): Promise<string> {
  const response = await fetch(new URL("/peer", url), { signal: AbortSignal.timeout(limitMs) });
  return z.object({ id: z.string() }).parse(await response.json()).id;
}
