import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import { type Attempt, type Exchange, type MemberRequest, parseJsonOrText } from "../../workloads/core/exchange.ts";
import { MemberClient } from "../../workloads/core/member-client.ts";
import { RpcError } from "../../workloads/core/rpc-error.ts";
import { CallQueue, maxConcurrentBatches, maxSingleCalls } from "./call-queue.ts";

export const hexNumber = z.string().regex(/^0x[\da-f]+$/i);
/** A number in a response, such as an amount of wei. */
export const quantity = hexNumber.transform((text) => BigInt(text));
/** A number in a response that is below 2^53, such as a height or a nonce. */
export const smallQuantity = hexNumber.transform(Number);

export const hexOf = (height: number): string => `0x${height.toString(16)}`;

/** Thrown if a call received no valid response. */
export class RpcTransportError extends Error {
  /** False if the request definitely never reached the node. */
  readonly sent: boolean;
  readonly timedOut: boolean;
  /** True if the time ran out while the call waited for a connection, although the node was responding. */
  readonly wasQueued: boolean;

  constructor(
    message: string,
    details: { readonly sent: boolean; readonly timedOut: boolean; readonly wasQueued?: boolean },
  ) {
    super(message);
    this.sent = details.sent;
    this.timedOut = details.timedOut;
    this.wasQueued = details.wasQueued === true;
  }
}

const responsesSchema = z.array(
  z.object({
    id: z.int(),
    result: z.unknown().optional(),
    error: z.object({ code: z.number(), message: z.string() }).nullish(),
  }),
);

const statusesSchema = z.object({
  data: z.object({
    block: z
      .object({
        transactions: z.array(
          z.object({ hash: z.string(), status: z.union([z.number(), z.string()]).transform(Number) }),
        ),
      })
      .nullable(),
  }),
});

interface Call {
  readonly id: number;
  readonly text: string;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
  readonly sinceMs: number;
  /** The call times out if the node has responded to nothing for `silenceMs`, and at `untilMs` at the latest. */
  readonly silenceMs: number;
  readonly untilMs: number;
}

/** A node counts as responding if its last response is no older than this. */
const respondingMs = 1_000;

/**
 * A batching JSON-RPC client for one node over HTTP. It reconnects after a pod restart, which changes the pod's
 * address.
 */
export class NodeRpc {
  readonly endpoint: Endpoint;
  readonly #client: MemberClient;
  /** Reads have their own connections, so that slow submissions cannot delay them. */
  readonly #reads = new CallQueue<Call>((batch) => this.#send(batch));
  readonly #submissions = new CallQueue<Call>((batch) => this.#send(batch));
  #lastId = 0;
  #closed = false;
  #lastResponseMs = Number.NEGATIVE_INFINITY;

  constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
    const probe = this.#post(JSON.stringify([{ jsonrpc: "2.0", id: 0, method: "eth_chainId", params: [] }]));
    // The extra connection is for GraphQL status queries.
    this.#client = new MemberClient(endpoint, { connections: maxConcurrentBatches + maxSingleCalls + 1, probe });
  }

  #post(body: string): MemberRequest {
    return {
      method: "POST",
      path: new URL(this.endpoint.url).pathname,
      headers: { "content-type": "application/json" },
      body,
    };
  }

  /**
   * Makes one call. It times out if the node responds to nothing for `limitMs`.
   *
   * @param patienceMs The total timeout while the node is still responding to other calls. Defaults to `limitMs`.
   * @throws RpcError if the node returned an error.
   * @throws RpcTransportError if there was no response in time.
   */
  async call(method: string, params: unknown, limitMs: number, patienceMs = limitMs): Promise<unknown> {
    if (this.#closed) {
      throw new RpcTransportError("the client was closed", { sent: false, timedOut: false });
    }
    this.#lastId += 1;
    const id = this.#lastId;
    const text = JSON.stringify({ jsonrpc: "2.0", id, method, params });
    return await new Promise((resolve, reject) => {
      const sinceMs = performance.now();
      const queue = method.startsWith("eth_sendRaw") ? this.#submissions : this.#reads;
      queue.add({ id, text, resolve, reject, sinceMs, silenceMs: limitMs, untilMs: sinceMs + patienceMs });
    });
  }

  /** False while the node appears to be down. */
  get isAvailable(): boolean {
    return this.#client.problem === undefined;
  }

  /**
   * Returns the status of every transaction in a block, by hash, using one GraphQL request (EIP-1767). Receipts must be
   * requested individually, and geth reads the entire block for each, which costs 2 s of CPU for a block of 1,000
   * transactions.
   *
   * @returns Undefined if the node does not respond.
   */
  async statuses(block: string, limitMs: number): Promise<ReadonlyMap<string, number> | undefined> {
    const query = `{block(hash:"${block}"){transactions{hash status}}}`;
    const headers = { "content-type": "application/json" };
    const request = { method: "POST", path: "/graphql", headers, body: JSON.stringify({ query }) } as const;
    const attempt = await this.#client.attempt(request, limitMs);
    if (attempt.kind === "failure" || attempt.status !== 200) return undefined;
    const found = statusesSchema.safeParse(parseJsonOrText(attempt.body)).data?.data.block?.transactions;
    return found && new Map(found.map(({ hash, status }) => [hash, status]));
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#client.close();
  }

  async #send(batch: readonly Call[]): Promise<void> {
    await this.#exchange(batch).catch((error: Error) => batch.map(({ reject }) => reject(error)));
  }

  async #exchange(batch: readonly Call[]): Promise<void> {
    if (batch.every((call) => this.#remainingMs(call) <= 0)) {
      const wasQueued = this.#submissions.isSingle && performance.now() - this.#lastResponseMs < respondingMs;
      throw new RpcTransportError("no time was left to send the request", { sent: false, timedOut: true, wasQueued });
    }
    const exchange = this.#client.send(this.#post(`[${batch.map(({ text }) => text).join(",")}]`));
    const attempt = (await this.#await(exchange, batch)) ?? this.#client.giveUp(exchange);
    if (attempt.kind === "failure") {
      throw new RpcTransportError(attempt.code, { sent: attempt.sent, timedOut: attempt.code === "timeout" });
    }
    const { status, body } = attempt;
    const responses = responsesSchema.safeParse(parseJsonOrText(body)).data;
    if (status !== 200 || responses === undefined) {
      throw new RpcTransportError(`HTTP ${status} ${body.slice(0, 200)}`, { sent: true, timedOut: false });
    }
    this.#lastResponseMs = performance.now();
    settle(batch, responses);
    // The batches that a stall delayed end together, and are not slow by themselves.
    if (performance.now() - exchange.beganMs < respondingMs) this.#submissions.noteResponse();
  }

  #remainingMs({ sinceMs, silenceMs, untilMs }: Call): number {
    return Math.min(untilMs, Math.max(sinceMs, this.#lastResponseMs) + silenceMs) - performance.now();
  }

  /** Waits for a batch's response until its last call times out. Calls with shorter timeouts are rejected earlier. */
  async #await(exchange: Exchange, batch: readonly Call[]): Promise<Attempt | undefined> {
    const open = new Set(batch);
    while (open.size > 0) {
      const attempt = await exchange.within(Math.min(...[...open].map((call) => this.#remainingMs(call))));
      if (attempt !== undefined) {
        return attempt;
      }
      for (const call of open) {
        if (this.#remainingMs(call) <= 0) {
          open.delete(call);
          call.reject(new RpcTransportError("no answer in time", { sent: true, timedOut: true }));
          if (this.#client.silentMs >= call.silenceMs) {
            this.#client.leave({ kind: "failure", code: "timeout", sent: true });
          }
        }
      }
    }
    return undefined;
  }
}

/**
 * Sends a request to all nodes that appear to be up, and returns the results of those that respond.
 *
 * @throws the error of the first node if none responds
 */
export async function askAll<Result>(
  nodes: readonly NodeRpc[],
  ask: (node: NodeRpc) => Promise<Result>,
): Promise<Result[]> {
  const available = nodes.filter(({ isAvailable }) => isAvailable);
  const settled = await Promise.allSettled((available.length > 0 ? available : nodes).map(ask));
  const results = settled.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  if (results.length === 0 && settled[0]?.status === "rejected") throw settled[0].reason;
  return results;
}

/** Returns the node at an index (modulo the number of nodes), or the next available node after it. */
export function availableNode(nodes: readonly NodeRpc[], index: number): NodeRpc {
  const first = index % nodes.length;
  const inTurn = [...nodes.slice(first), ...nodes.slice(0, first)];
  return (inTurn.find(({ isAvailable }) => isAvailable) ?? inTurn[0]) as NodeRpc;
}

function settle(batch: readonly Call[], responses: z.output<typeof responsesSchema>): void {
  const byId = new Map(responses.map((response) => [response.id, response]));
  for (const { id, resolve, reject } of batch) {
    const response = byId.get(id);
    if (response === undefined) {
      reject(new RpcTransportError("the node left the call unanswered", { sent: true, timedOut: false }));
    } else if (response.error != null) {
      reject(new RpcError(response.error.code, response.error.message));
    } else {
      resolve(response.result);
    }
  }
}
