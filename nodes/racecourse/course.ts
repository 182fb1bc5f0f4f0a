import { setTimeout as sleep } from "node:timers/promises";
import { isError, type JsonRpcProvider, type Wallet } from "ethers";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import type { Accounts } from "./accounts.ts";
import {
  CallRejectedError,
  type ContractMethod,
  ContractMissingError,
  deployContract,
  findContract,
  findMinedTransaction,
  horses,
  type MinedTransaction,
  type RaceEvent,
  type RaceState,
  readEvents,
  readPoints,
  readRaceState,
  sendCall,
} from "./contract.ts";
import { type NodeStatus, nodeWithHighestBlock, WatchedNode } from "./nodes.ts";

/** A temporary failure. The request may succeed later, and the message is shown to the player. */
export class UnavailableError extends Error {}

export interface Player {
  /** The zero-based index of the player. */
  readonly index: number;
  readonly address: string;
  readonly points: number;
  /** The balance in the chain's native currency, in ether rather than wei. */
  readonly balance: number;
}

/** The state that the page displays, as of one poll of the chain. */
export interface Snapshot {
  readonly chain?: { readonly id: number; readonly height: number };
  readonly contract?: string;
  /** The reason why the race cannot continue at the moment. */
  readonly problem?: string;
  readonly horses: readonly string[];
  readonly race?: RaceState;
  readonly players: readonly Player[];
  readonly nodes: readonly NodeStatus[];
  readonly happenings: readonly RaceEvent[];
}

export interface RaceControllerOptions {
  readonly nodes: readonly string[];
  readonly accounts: Accounts;
  readonly pollMs: number;
}

/** The factor by which polling slows down while no page is connected, to limit the load on the network under test. */
const idleFactor = 10;
/** The timeout for a transaction to be mined. */
const transactionTimeoutMs = 60_000;
/** The maximum number of events shown on the page. */
const maxEvents = 30;

/** Polls the chain for the state of the race, and sends transactions on behalf of the players. */
export class RaceController {
  readonly #nodes: readonly WatchedNode[];
  readonly #options: RaceControllerOptions;
  readonly #listeners = new Set<(snapshot: string) => void>();
  readonly #stop = new AbortController();
  #pause = new AbortController();
  /**
   * The last queued transaction of each player. A player's transactions are sent one at a time to keep nonces
   * sequential.
   */
  readonly #playerQueues = new Map<number, Promise<unknown>>();
  #loop: Promise<void> | undefined;
  #contract: string | undefined;
  #chainId: number | undefined;
  #snapshot: Snapshot;
  /** The latest snapshot, serialized as JSON. */
  text = "";
  /** True once the contract was found or deployed. */
  ready = false;

  constructor(options: RaceControllerOptions) {
    this.#options = options;
    this.#nodes = options.nodes.map((url) => new WatchedNode(url));
    const players = options.accounts.players.map(({ address }, index) => ({ index, address, points: 0, balance: 0 }));
    this.#snapshot = { problem: "Looking for the chain.", horses, players, nodes: this.#statuses(), happenings: [] };
    this.text = JSON.stringify(this.#snapshot);
  }

  /** Calls the listener with every new snapshot, and returns a function that unsubscribes it. */
  listen(listener: (snapshot: string) => void): () => void {
    this.#listeners.add(listener);
    this.#pause.abort();
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    this.#loop ??= this.#watch();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#loop;
  }

  /**
   * Calls the contract for a player, after the player's earlier calls have finished.
   *
   * @throws CallRejectedError or UnavailableError, each with a message for the player
   */
  async act(player: number, method: ContractMethod, args: readonly number[] = []): Promise<MinedTransaction> {
    const before = this.#playerQueues.get(player) ?? Promise.resolve();
    const turn = before.then(() => this.#transact(player, method, args));
    this.#playerQueues.set(
      player,
      turn.catch(() => undefined),
    );
    return await turn;
  }

  async #transact(player: number, method: ContractMethod, args: readonly number[]): Promise<MinedTransaction> {
    const wallet = this.#options.accounts.players[player];
    const contract = this.#contract;
    const node = nodeWithHighestBlock(this.#nodes);
    if (wallet === undefined) throw new CallRejectedError(`There is no player ${player + 1}.`);
    if (node === undefined || contract === undefined) throw new UnavailableError(this.#snapshot.problem ?? "Not yet.");
    try {
      const transaction = await sendCall(node.rpc, wallet, contract, method, args);
      return await this.#waitUntilMined(transaction);
    } catch (error) {
      if (error instanceof CallRejectedError || error instanceof UnavailableError || isRpcErrorResponse(error))
        throw error;
      throw new UnavailableError("The node went away. Look, and try again.", { cause: error });
    }
  }

  /**
   * Waits until a transaction is mined. Polls the node with the highest block, because the node that received the
   * transaction may go down.
   */
  async #waitUntilMined(transaction: string): Promise<MinedTransaction> {
    const until = Date.now() + transactionTimeoutMs;
    while (Date.now() < until && !this.#stop.signal.aborted) {
      const node = nodeWithHighestBlock(this.#nodes);
      const mined =
        node === undefined ? undefined : await findMinedTransaction(node.rpc, transaction).catch(ignoreTransientError);
      if (mined !== undefined) return mined;
      await sleep(200);
    }
    throw new UnavailableError(`The transaction ${transaction} is in no block yet. The chain may have halted.`);
  }

  async #watch(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      const polls = Promise.all(this.#nodes.map((node) => node.refresh()));
      await Promise.race([polls, sleep(this.#options.pollMs)]); // An unresponsive node must not delay the update.
      this.#publish(await this.#poll());
      await this.#sleepUntilNextPoll();
    }
  }

  /** Sleeps until the next poll. Wakes early if a listener subscribes. */
  async #sleepUntilNextPoll(): Promise<void> {
    const idle = this.ready && this.#listeners.size === 0;
    this.#pause = new AbortController();
    const signal = AbortSignal.any([this.#stop.signal, this.#pause.signal]);
    await sleep(this.#options.pollMs * (idle ? idleFactor : 1), undefined, { signal }).catch(() => undefined);
  }

  /** Polls the chain once. On failure, the snapshot keeps its previous values and reports the problem. */
  async #poll(): Promise<Snapshot> {
    const { problem: _, ...last } = { ...this.#snapshot, nodes: this.#statuses() };
    const node = nodeWithHighestBlock(this.#nodes);
    if (node === undefined) return { ...last, problem: "No node of the network answers. Trying again." };
    try {
      return { ...last, ...(await this.#read(node.rpc, node.status.height ?? 0, last)) };
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== this.#snapshot.problem)
        log("warn", "the race cannot be read", { node: node.status.name, problem });
      if (!(error instanceof ContractMissingError)) return { ...last, problem };
      this.#contract = undefined;
      this.#chainId = undefined;
      const { race: __, contract: ___, ...rest } = last;
      return { ...rest, happenings: [], problem };
    }
  }

  async #read(rpc: JsonRpcProvider, height: number, last: Snapshot): Promise<Partial<Snapshot>> {
    this.#chainId ??= Number(await rpc.send("eth_chainId", []));
    const chain = { id: this.#chainId, height };
    const contract = await this.#findOrDeployContract(rpc);
    if (contract === undefined) return { chain, problem: "Putting the race on the chain." };
    if (last.chain?.height === height && last.contract === contract) return { chain };
    const race = await readRaceState(rpc, contract);
    const changed = JSON.stringify(race) !== JSON.stringify(last.race);
    const players = await Promise.all(
      this.#options.accounts.players.map((one, index) => readPlayer(rpc, contract, one, index)),
    );
    const happenings = changed ? (await readEvents(rpc, contract, height)).slice(-maxEvents) : last.happenings;
    return { chain, contract, race, players, happenings };
  }

  /**
   * Returns the contract's address if it is deployed. Otherwise, sends the deployment transaction and returns
   * undefined.
   */
  async #findOrDeployContract(rpc: JsonRpcProvider): Promise<string | undefined> {
    if (this.#contract !== undefined) return this.#contract;
    const { deployer } = this.#options.accounts;
    this.#contract = await findContract(rpc, deployer.address);
    this.ready ||= this.#contract !== undefined;
    if (this.#contract === undefined) await deployContract(rpc, deployer);
    else log("info", "the race is on the chain", { contract: this.#contract });
    return this.#contract;
  }

  #publish(snapshot: Snapshot): void {
    const text = JSON.stringify(snapshot);
    this.#snapshot = snapshot;
    if (text === this.text) return;
    this.text = text;
    for (const listener of this.#listeners) listener(text);
  }

  #statuses(): NodeStatus[] {
    return this.#nodes.map(({ status }) => status);
  }
}

async function readPlayer(rpc: JsonRpcProvider, contract: string, { address }: Wallet, index: number): Promise<Player> {
  const points = await readPoints(rpc, contract, address);
  const wei = await rpc.getBalance(address);
  return { index, address, points, balance: Number(wei / 10n ** 12n) / 1e6 };
}

/** Returns true if the node responded with an error, as opposed to being unreachable. */
const isRpcErrorResponse = (error: unknown): boolean =>
  isError(error, "INSUFFICIENT_FUNDS") || isError(error, "CALL_EXCEPTION") || isError(error, "UNKNOWN_ERROR");

/** Rethrows rejections by the contract. Other errors are ignored, because a later poll or another node may succeed. */
function ignoreTransientError(error: unknown): undefined {
  if (error instanceof CallRejectedError) throw error;
}
