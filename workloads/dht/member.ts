import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { OperationContext } from "../core/connector.ts";
import { type Attempt, jsonOf } from "../core/exchange.ts";
import { MemberClient } from "../core/member-client.ts";

/** `Duration` in nanoseconds. */
const measurement = z.object({ Duration: z.number(), Error: z.string().nullish() });
/** Steps of one operation, each timed from its beginning: the last one stands for all. */
const steps = z
  .object({ Measurements: z.array(measurement).min(1) })
  .transform(({ Measurements }) => Measurements.at(-1) as z.output<typeof measurement>);
/** The answer to /provide and /retrieve: how publishing or looking up ended, as the member tells it. */
const answerSchema = z
  .object({
    /** The CID, where it was made from content. */
    CID: z.string().default(""),
    RoutingTableSize: z.int().default(0),
    /** These are ours, other servers leave them out. */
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
    /** Undefined when it went well. */
    error: error || undefined,
  }));
export type Answer = z.output<typeof answerSchema>;

/** A member of the network: publishes records and looks them up when it is told to. */
export class DhtMember {
  readonly endpoint: Endpoint;
  /** Configuration of its client, by which results are told apart. */
  readonly client: string;
  readonly #http: MemberClient;
  readonly #scheduler: string;

  /** @param scheduler Fleets of the scheduler that asks, for the member's metrics. */
  constructor(endpoint: Endpoint, scheduler: string) {
    this.endpoint = endpoint;
    this.client = endpoint.attributes?.client ?? "default";
    this.#http = new MemberClient(endpoint, { probe: "/readiness", connections: 16 });
    this.#scheduler = scheduler;
  }

  /** It answers, as far as anybody knows. */
  get isOnline(): boolean {
    return this.#http.problem === undefined;
  }

  provide(content: Uint8Array, context: OperationContext): Promise<Answer | Attempt> {
    return this.#ask("/provide", { Content: Buffer.from(content).toString("base64") }, context);
  }

  find(cid: string, context: OperationContext): Promise<Answer | Attempt> {
    return this.#ask(`/retrieve/${encodeURIComponent(cid)}`, {}, context);
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  /** @returns the attempt itself when the member did not do what it was told */
  async #ask(path: string, body: object, { headers, remainingMs }: OperationContext): Promise<Answer | Attempt> {
    const json = { "content-type": "application/json", "x-scheduler-id": this.#scheduler };
    const request = { method: "POST", path, headers: { ...headers, ...json }, body: JSON.stringify(body) } as const;
    const attempt = await this.#http.attempt(request, remainingMs());
    if (attempt.kind === "failure") {
      this.#http.leave(attempt);
      return attempt;
    }
    return attempt.status === 200 ? answerSchema.parse(jsonOf(attempt.body)) : attempt;
  }
}

/** Peer id of a member, by which the database knows it. */
export async function peerIdOf({ url }: Endpoint, limitMs: number): Promise<string> {
  const answer = await fetch(new URL("/peer", url), { signal: AbortSignal.timeout(limitMs) });
  return z.object({ id: z.string() }).parse(await answer.json()).id;
}
