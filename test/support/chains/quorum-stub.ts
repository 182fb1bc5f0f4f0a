import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { keccak256, Transaction, toUtf8Bytes } from "ethers";
import { type WebSocket, WebSocketServer } from "ws";
import type { Endpoint } from "../../../schema/run/spec.ts";

interface StubBlock {
  readonly number: number;
  readonly hash: string;
  readonly parentHash: string;
  readonly transactions: readonly string[];
}

/** The way in which a node handles the next transaction that it receives. */
export type TransactionHandling =
  | "take"
  /** Acknowledges the transaction but discards it. */
  | "drop"
  /** Accepts the transaction and closes the connection without a response. */
  | "silent"
  /** Closes the connection without accepting the transaction. */
  | "refuse-connection"
  | "full";

const hex = (value: number): string => `0x${value.toString(16)}`;
const ownerOf = ({ from }: Transaction): string => (from ?? "").toLowerCase();
const publicKeyOf = (ordinal: number): string => String(ordinal + 1).repeat(128);
const zeroHash = `0x${"00".repeat(32)}`;

/**
 * In-process nodes of one chain that imitate geth's nonce-ordered transaction pool and error messages. Blocks are
 * mined when a test requests it. Contracts are not executed: the test sets the results of calls and which ones revert.
 */
export class StubChain {
  readonly nodes: StubNode[] = [];
  readonly chainId = 1337;
  /** Transactions revert if their data starts with this prefix (hexadecimal, with 0x). */
  reverting: string | undefined;
  /** The number of receipt requests that return null before the nodes return receipts. */
  lateReceipts = 0;
  /** If true, the nodes serve GraphQL. */
  graphql = true;
  /** The ordinal of the leader, if the consensus algorithm is Raft. */
  raftLeader: number | undefined;
  callResult: (data: string) => string = () => "0x";
  /** The next nonce of each account, based on the mined blocks. */
  readonly #mined = new Map<string, number>();
  readonly #pool = new Map<string, Transaction>();
  #blocks: StubBlock[] = [{ number: 0, hash: zeroHash, parentHash: zeroHash, transactions: [] }];
  #forks = 0;

  static async create(count: number): Promise<StubChain> {
    const chain = new StubChain();
    for (let ordinal = 0; ordinal < count; ordinal += 1) {
      chain.nodes.push(await StubNode.start(chain, ordinal));
    }
    return chain;
  }

  get endpoints(): Endpoint[] {
    return this.nodes.map(({ endpoint }) => endpoint);
  }

  get head(): StubBlock {
    const head = this.#blocks.at(-1);
    if (head === undefined) throw new Error("there is no first block");
    return head;
  }

  /** @throws Error with geth's message if the consensus algorithm is not Raft. */
  requireRaftLeader(): number {
    if (this.raftLeader === undefined) throw new Error("the method raft_role does not exist/is not available");
    return this.raftLeader;
  }

  get pooled(): number {
    return this.#pool.size;
  }

  node(ordinal: number): StubNode {
    const node = this.nodes[ordinal];
    if (node === undefined) throw new Error(`no node ${ordinal}`);
    return node;
  }

  /** Mines a block with the executable transactions of each account, and notifies all subscribers. */
  mine(): StubBlock {
    const transactions: string[] = [];
    for (const transaction of [...this.#pool.values()].sort((a, b) => a.nonce - b.nonce)) {
      const from = ownerOf(transaction);
      if (transaction.nonce !== this.nonceOf(from)) continue;
      this.#mined.set(from, transaction.nonce + 1);
      this.#pool.delete(`${from} ${transaction.nonce}`);
      transactions.push(transaction.hash ?? "");
    }
    return this.#append(transactions);
  }

  /** Replaces the head with another block that has the same transactions, and appends an empty block. */
  fork(): void {
    const dropped = this.#blocks.pop();
    this.#append(dropped?.transactions ?? []);
    this.#append([]);
  }

  /** Simulates another client that uses the account's next nonce. */
  useNonce(from: string): void {
    this.#mined.set(from, this.nonceOf(from) + 1);
  }

  nonceOf(from: string): number {
    return this.#mined.get(from) ?? 0;
  }

  /** Returns the next nonce after the account's mined transactions and its consecutive pooled transactions. */
  pendingNonceOf(from: string): number {
    let nonce = this.nonceOf(from);
    while (this.#pool.has(`${from} ${nonce}`)) nonce += 1;
    return nonce;
  }

  /** @throws Error with geth's message if the pool rejects the transaction. */
  addToPool(transaction: Transaction): void {
    const from = ownerOf(transaction);
    const known = this.#pool.get(`${from} ${transaction.nonce}`);
    if (known?.hash === transaction.hash) throw new Error("already known");
    if (transaction.nonce < this.nonceOf(from)) throw new Error("nonce too low");
    if (known !== undefined) throw new Error("replacement transaction underpriced");
    this.#pool.set(`${from} ${transaction.nonce}`, transaction);
    this.#sent.set(transaction.hash ?? "", transaction);
  }

  readonly #sent = new Map<string, Transaction>();

  blockBy(blockTag: string): StubBlock | undefined {
    if (blockTag === "latest") return this.head;
    return this.#blocks.find(({ number, hash }) => hash === blockTag || hex(number) === blockTag);
  }

  receiptOf(transaction: string): Record<string, unknown> | null {
    const block = this.#blocks.find(({ transactions }) => transactions.includes(transaction));
    if (block === undefined) return null;
    const { to = null, data = "0x" } = this.#sent.get(transaction) ?? {};
    const reverted = this.reverting !== undefined && data.startsWith(this.reverting);
    const contractAddress = to === null ? `0x${transaction.slice(2, 42)}` : null;
    return { status: reverted ? "0x0" : "0x1", blockNumber: hex(block.number), contractAddress };
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.close()));
  }

  #append(transactions: readonly string[]): StubBlock {
    this.#forks += 1;
    const hash = keccak256(toUtf8Bytes(`block ${this.#forks}`));
    const block = { number: this.head.number + 1, hash, parentHash: this.head.hash, transactions };
    this.#blocks.push(block);
    for (const node of this.nodes) node.notifySubscribers(block);
    return block;
  }
}

/** One node, which serves JSON-RPC over HTTP and WebSocket. */
export class StubNode {
  readonly endpoint: Endpoint;
  /** A queue that sets how each upcoming transaction is handled. If it is empty, transactions are accepted. */
  readonly nextHandlings: TransactionHandling[] = [];
  /** The methods that were called over HTTP. */
  readonly calls: string[] = [];
  /** Fixed results by method. */
  readonly results: Record<string, unknown> = {};
  /** If true, the node sends no responses but keeps its connections open. */
  paused = false;
  readonly #chain: StubChain;
  readonly #http: Server;
  readonly #sockets: WebSocketServer;
  readonly #subscribers = new Set<WebSocket>();

  private constructor(chain: StubChain, ordinal: number, http: Server) {
    this.#chain = chain;
    this.#http = http;
    const { port } = http.address() as AddressInfo;
    const url = `http://127.0.0.1:${port}`;
    this.endpoint = {
      group: "validator",
      ordinal,
      pod: `quorum-${ordinal}`,
      url,
      attributes: { ws: `ws://127.0.0.1:${port}`, enode: `enode://${publicKeyOf(ordinal)}@quorum-${ordinal}:30303` },
    };
    http.on("request", (request, response) => void this.#serve(request, response));
    this.#sockets = new WebSocketServer({ server: http });
    this.#sockets.on("connection", (socket) => this.#serveWebSocket(socket));
  }

  static async start(chain: StubChain, ordinal: number): Promise<StubNode> {
    const http = createServer({ keepAliveTimeout: 0 }).listen(0, "127.0.0.1");
    await once(http, "listening");
    return new StubNode(chain, ordinal, http);
  }

  get subscribers(): number {
    return this.#subscribers.size;
  }

  notifySubscribers({ number, hash }: StubBlock): void {
    if (this.paused) return;
    const params = { subscription: "0x1", result: { number: hex(number), hash } };
    for (const socket of this.#subscribers) {
      socket.send(JSON.stringify({ jsonrpc: "2.0", method: "eth_subscription", params }));
    }
  }

  /** Terminates all block subscriptions. */
  breakStreams(): void {
    for (const socket of this.#subscribers) socket.terminate();
    this.#subscribers.clear();
  }

  async close(): Promise<void> {
    this.breakStreams();
    this.#sockets.close();
    this.#http.closeAllConnections();
    await once(this.#http.close(), "close");
  }

  #serveWebSocket(socket: WebSocket): void {
    socket.on("message", (data) => {
      if (this.paused) return;
      const { id, method, params } = JSON.parse(String(data));
      if (method === "eth_subscribe") this.#subscribers.add(socket);
      socket.send(JSON.stringify({ jsonrpc: "2.0", id, ...this.#reply(method, params) }));
    });
    socket.on("close", () => this.#subscribers.delete(socket));
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let text = "";
    for await (const chunk of request) text += chunk;
    if (this.paused) return;
    if (request.method === "GET") {
      response.end(); // Like geth, respond to load balancer health checks with an empty body.
      return;
    }
    if (request.url === "/graphql") {
      this.#serveStatuses(JSON.parse(text).query, response);
      return;
    }
    const responses: unknown[] = [];
    const body = JSON.parse(text);
    for (const { id, method, params } of [body].flat()) {
      this.calls.push(method);
      const behavior = method === "eth_sendRawTransaction" ? this.nextHandlings.shift() : undefined;
      if (behavior === "refuse-connection") {
        request.socket.destroy();
        return;
      }
      const reply = this.#reply(method, params, behavior);
      if (behavior === "silent") {
        request.socket.destroy();
        return;
      }
      responses.push({ jsonrpc: "2.0", id, ...reply });
    }
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(Array.isArray(body) ? responses : responses[0]));
  }

  #serveStatuses(query: string, response: ServerResponse): void {
    this.calls.push("graphql");
    const [, hash = ""] = /block\(hash:"(\w+)"\)/.exec(query) ?? [];
    const transactions = this.#chain.blockBy(hash)?.transactions.map((transaction) => {
      return { hash: transaction, status: Number(this.#chain.receiptOf(transaction)?.status) };
    });
    response.statusCode = this.#chain.graphql ? 200 : 404;
    response.end(JSON.stringify({ data: { block: transactions && { transactions } } }));
  }

  #reply(method: string, params: readonly never[], behavior?: TransactionHandling): Record<string, unknown> {
    try {
      return { result: this.results[method] ?? this.#result(method, params, behavior) };
    } catch (error) {
      return { error: { code: -32000, message: (error as Error).message } };
    }
  }

  #result(method: string, params: readonly never[], behavior?: TransactionHandling): unknown {
    const [first, second] = params as unknown as readonly [string, string];
    const chain = this.#chain;
    switch (method) {
      case "eth_chainId":
        return hex(chain.chainId);
      case "eth_gasPrice":
        return "0x0";
      case "eth_blockNumber":
        return hex(chain.head.number);
      case "eth_subscribe":
        return "0x1";
      case "eth_getBlockByNumber":
      case "eth_getBlockByHash": {
        const block = chain.blockBy(first);
        return block === undefined ? null : { ...block, number: hex(block.number) };
      }
      case "eth_getTransactionCount":
        return hex(second === "pending" ? chain.pendingNonceOf(first) : chain.nonceOf(first));
      case "eth_getTransactionReceipt":
        return chain.lateReceipts-- > 0 ? null : chain.receiptOf(first);
      case "eth_call":
        return chain.callResult((params[0] as unknown as { data: string }).data);
      case "eth_sendRawTransaction":
        return this.#receiveTransaction(first, behavior);
      case "raft_role":
        return this.endpoint.ordinal === chain.requireRaftLeader() ? "minter" : "verifier";
      case "raft_leader":
        return publicKeyOf(chain.requireRaftLeader());
      default:
        throw new Error(`the method ${method} does not exist/is not available`);
    }
  }

  #receiveTransaction(raw: string, behavior: TransactionHandling = "take"): string {
    const transaction = Transaction.from(raw);
    if (behavior === "full") throw new Error("txpool is full");
    if (behavior !== "drop") this.#chain.addToPool(transaction);
    return transaction.hash ?? "";
  }
}
