import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import { RpcError } from "../../workloads/core/rpc-error.ts";
import type { MemberCall } from "../../workloads/core/whole-answers.ts";

const integer = z.coerce.number().int();
const optionalText = z
  .string()
  .nullish()
  .transform((text) => text ?? "");
const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);

const resultFields = { code: z.int().default(0), codespace: optionalText, log: optionalText };

const schemas = {
  status: z.object({
    node_info: z.object({ network: z.string() }),
    sync_info: z.object({ latest_block_height: integer, catching_up: z.boolean() }),
  }),
  block: z.object({ block: z.object({ data: z.object({ txs: listOf(z.string()) }) }) }),
  block_results: z.object({
    txs_results: listOf(
      z.object({ ...resultFields, data: optionalText, gas_used: integer, events: listOf(z.unknown()) }),
    ),
  }),
  broadcast_tx_sync: z.object(resultFields),
  abci_query: z.object({ response: z.object({ ...resultFields, value: optionalText }) }),
  consensus_params: z.object({ consensus_params: z.object({ block: z.object({ max_gas: z.coerce.number() }) }) }),
  validators: z.object({
    total: integer,
    validators: z.array(z.object({ address: z.string(), voting_power: integer })),
  }),
};

export type CheckResult = z.output<typeof schemas.broadcast_tx_sync>;
/** If `isKnown` is set, the node has seen the transaction before, and has not checked it again. */
export type BroadcastResult = CheckResult & { readonly isKnown?: true };

/** Each implementation of the mempool has its own words for this. */
const knownTransaction = /\btx (is )?already (exists|seen|in|known|received)\b/i;

/** A transaction in a block, with the result of its execution. */
export type ExecutedTransaction = z.output<typeof schemas.block_results>["txs_results"][number] & {
  /** The transaction in Base64. */
  readonly transaction: string;
  readonly height: number;
};

/** A transaction that fails before its messages run has no events, and does not use up its sequence. */
export const hasUsedSequence = ({ code, events }: ExecutedTransaction): boolean => code === 0 || events.length > 0;

/** The application answered a query with an error. */
export class QueryError extends Error {}

/** A client for CometBFT's RPC API at one pod. Its functions throw if the pod returns an error or does not respond. */
export class CosmosNode {
  readonly endpoint: Endpoint;
  readonly #call: MemberCall;

  constructor(call: MemberCall, endpoint: Endpoint) {
    this.#call = call;
    this.endpoint = endpoint;
  }

  async status() {
    const { node_info, sync_info } = await this.#request("status", {});
    return { chainId: node_info.network, height: sync_info.latest_block_height, isCatchingUp: sync_info.catching_up };
  }

  async transactions(height: number): Promise<ExecutedTransaction[]> {
    const params = { height: String(height) };
    const results = (await this.#request("block_results", params)).txs_results;
    const { txs } = (await this.#request("block", params)).block.data;
    if (txs.length !== results.length)
      throw new Error(`block ${height} has ${txs.length} transactions, but ${results.length} results`);
    return results.map((result, place) => ({ ...result, transaction: txs[place] ?? "", height }));
  }

  /** Returns the gas limit of a block. It is infinite if there is none, or if a gateway does not offer the method. */
  async blockGas(): Promise<number> {
    try {
      const limit = (await this.#request("consensus_params", {})).consensus_params.block.max_gas;
      return limit > 0 ? limit : Infinity;
    } catch (error) {
      if (error instanceof RpcError && error.isUnsupported) return Infinity;
      throw error;
    }
  }

  /** Returns the result of `CheckTx`. */
  async broadcast(transaction: string): Promise<BroadcastResult> {
    try {
      const result = await this.#request("broadcast_tx_sync", { tx: transaction });
      if (!knownTransaction.test(result.log)) return result;
    } catch (error) {
      if (!(error instanceof RpcError && knownTransaction.test(error.message))) throw error;
    }
    return { code: 0, codespace: "", log: "", isKnown: true };
  }

  /** Executes a transaction without keeping its effects. Unlike the gRPC method, this path exists in every configuration. */
  async simulate(transaction: string): Promise<CheckResult> {
    const params = { path: "/app/simulate", data: Buffer.from(transaction, "base64").toString("hex") };
    return (await this.#request("abci_query", params)).response;
  }

  /** Returns the voting power of each validator that votes on a block, by its address in hex. */
  async votingPowers(height: number): Promise<Map<string, number>> {
    const powers = new Map<string, number>();
    for (let page = 1; ; page += 1) {
      const params = { height: String(height), page: String(page), per_page: "100" };
      const { total, validators } = await this.#request("validators", params);
      for (const { address, voting_power } of validators) powers.set(address, voting_power);
      if (powers.size >= total || validators.length === 0) return powers;
    }
  }

  /**
   * Calls a gRPC query method of the application, and returns the encoded response.
   *
   * @param height The block after which to read the state. 0 means the latest.
   */
  async query(path: string, request: Uint8Array, height: number): Promise<Uint8Array> {
    const params = { path, data: Buffer.from(request).toString("hex"), height: String(height) };
    const { code, log, value } = (await this.#request("abci_query", params)).response;
    if (code !== 0) throw new QueryError(`${path}: ${log}`);
    return Buffer.from(value, "base64");
  }

  async #request<Method extends keyof typeof schemas>(method: Method, params: object) {
    const result = await this.#call(this.endpoint, method, params).catch((error: unknown) => {
      // CometBFT's message is only "Internal error".
      throw error instanceof RpcError && error.data
        ? new RpcError(error.code, `${error.message}: ${error.data}`)
        : error;
    });
    const parsed = schemas[method].safeParse(result);
    if (parsed.success) return parsed.data as z.output<(typeof schemas)[Method]>;
    throw new Error(`${method} returned an invalid ${parsed.error.issues[0]?.path.join(".") || "result"}`);
  }
}
