import { QueryAccountInfoResponse } from "cosmjs-types/cosmos/auth/v1beta1/query";
import { Tx } from "cosmjs-types/cosmos/tx/v1beta1/tx";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { RpcError } from "../../../workloads/core/rpc-error.ts";
import type { MemberCall } from "../../../workloads/core/whole-answers.ts";

interface StubNode {
  isDown: boolean;
  /** The node receives a transaction, but its response is lost. */
  losesResponses: boolean;
  /** The height at which the node has stopped, if it lags. */
  height: number | undefined;
  /** The node has committed no block since its start. */
  hasRestarted?: boolean;
  mempool: string[];
  /** The rejected transactions, if the node has `keep-invalid-txs-in-cache`. */
  invalid?: Set<string>;
}

export interface StubError {
  readonly code: number;
  readonly codespace?: string;
  readonly log: string;
}

export const decode = (transaction: string): Tx => Tx.decode(Buffer.from(transaction, "base64"));
export const gasLimitOf = ({ authInfo }: Tx): number => Number(authInfo?.fee?.gasLimit);

const sequenceOf = (transaction: string): number => Number(decode(transaction).authInfo?.signerInfos[0]?.sequence);

/** CometBFT's RPC API for a chain with one account. Its nodes do not gossip, and it makes a block only on request. */
export class CosmosStub {
  readonly endpoints: Endpoint[];
  readonly nodes: StubNode[];
  readonly blocks: { readonly transaction: string; readonly code: number; readonly events: unknown[] }[][] = [[]];
  /** The application's query methods, by the end of their path. One that throws makes the application answer with an error. */
  readonly queries: Record<string, (request: Uint8Array, sequence: bigint) => { finish(): Uint8Array }> = {
    AccountInfo: (_, sequence) =>
      QueryAccountInfoResponse.encode(QueryAccountInfoResponse.fromPartial({ info: { accountNumber: 7n, sequence } })),
  };
  /** The errors of RPC methods that do not work. */
  readonly errors: Record<string, string> = {};
  /** The voting powers by address. */
  seats: Record<string, number> = {};
  maxGas = -1;
  gasPerMessage = 10;
  knownText = "tx already exists in cache";
  /** The checks that keep a transaction out of the mempool. */
  admit: (transaction: Tx) => StubError | undefined = () => undefined;
  /** The error of a simulated transaction that was admitted. */
  simulate: (transaction: Tx, ordinal: number) => StubError | undefined = () => undefined;

  constructor(size: number) {
    this.endpoints = Array.from({ length: size }, (_, ordinal) => ({
      group: "member",
      ordinal,
      pod: `member-${ordinal}`,
      url: "http://127.0.0.1:1",
    }));
    this.nodes = this.endpoints.map(() => ({ isDown: false, losesResponses: false, height: undefined, mempool: [] }));
  }

  /** Makes a block from the valid transactions in all mempools. Each gets the given result code. */
  commit(code = 0): void {
    const block: (typeof this.blocks)[number] = [];
    for (const transaction of this.nodes.flatMap(({ mempool }) => mempool.splice(0)))
      if (sequenceOf(transaction) === this.blocks.flat().length + block.length)
        block.push({
          transaction,
          code: this.#gasOf(transaction) > gasLimitOf(decode(transaction)) ? 11 : code,
          events: [{}],
        });
    this.blocks.push(block);
  }

  readonly call: MemberCall = async ({ ordinal }, method, params) => {
    const node = this.nodes[ordinal] as StubNode;
    if (node.isDown) throw new Error("connection refused");
    const { height = this.blocks.length } = node;
    const sequence = this.blocks.slice(0, height).flat().length;
    if (method === "status")
      return { node_info: { network: "stub" }, sync_info: { latest_block_height: String(height), catching_up: false } };
    if (method === "broadcast_tx_sync") return this.#check(node, Object(params).tx, sequence);
    if (method in this.errors) throw new RpcError(-32603, `${method}: Internal error`, this.errors[method]);
    if (method === "abci_query") return { response: this.#query(Object(params), BigInt(sequence), ordinal) };
    if (method === "consensus_params") return { consensus_params: { block: { max_gas: String(this.maxGas) } } };
    if (method === "validators") {
      const validators = Object.entries(this.seats).map(([address, voting_power]) => ({ address, voting_power }));
      return { total: validators.length, validators };
    }
    const block = this.blocks.slice(0, height)[Number(Object(params).height) - 1];
    if (block === undefined)
      throw new RpcError(
        -32603,
        "Internal error",
        "height must be less than or equal to the current blockchain height",
      );
    return method === "block"
      ? { block: { data: { txs: block.map(({ transaction }) => transaction) } } }
      : {
          txs_results: block.map(({ transaction, code, events }) => ({
            code,
            codespace: "sdk",
            events,
            log: "the log",
            gas_used: String(events.length === 0 ? 0 : this.#gasOf(transaction)),
          })),
        };
  };

  #gasOf(transaction: string): number {
    return this.gasPerMessage * (decode(transaction).body?.messages.length ?? 0);
  }

  #query({ path, data }: { readonly path: string; readonly data: string }, sequence: bigint, ordinal: number) {
    const request = Buffer.from(data, "hex");
    if (path === "/app/simulate")
      return this.admit(Tx.decode(request)) ?? this.simulate(Tx.decode(request), ordinal) ?? {};
    const method = this.queries[path.split("/").at(-1) ?? ""];
    if (method === undefined) return { code: 6, log: "unknown query path: unknown request" };
    try {
      return { value: Buffer.from(method(request, sequence).finish()).toString("base64") };
    } catch (error) {
      return { code: 6, log: String(error) };
    }
  }

  #check(node: StubNode, transaction: string, committed: number) {
    const isCommitted = this.blocks
      .slice(0, node.height)
      .flat()
      .some((one) => one.transaction === transaction);
    if (isCommitted || node.mempool.includes(transaction) || node.invalid?.has(transaction))
      throw new RpcError(-32603, "Internal error", this.knownText);
    const error = this.#errorOf(node, transaction, committed);
    if (error !== undefined) {
      node.invalid?.add(transaction);
      return error;
    }
    node.mempool.push(transaction);
    if (node.losesResponses) throw new Error("other side closed");
    return { code: 0 };
  }

  #errorOf(node: StubNode, transaction: string, committed: number): StubError | undefined {
    if (node.hasRestarted) return { code: 4, log: "signature verification failed; please verify account number (0)" };
    if (this.maxGas > 0 && gasLimitOf(decode(transaction)) > this.maxGas) return { code: 41, log: "invalid gas limit" };
    const expected = committed + node.mempool.length;
    const sequence = sequenceOf(transaction);
    if (sequence !== expected)
      return { code: 32, log: `account sequence mismatch, expected ${expected}, got ${sequence}` };
    return this.admit(decode(transaction));
  }
}
