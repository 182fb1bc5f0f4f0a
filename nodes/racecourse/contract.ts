import { readFileSync } from "node:fs";
import {
  Contract,
  EventLog,
  FetchRequest,
  getCreateAddress,
  isError,
  JsonRpcProvider,
  keccak256,
  type Result,
  type Wallet,
} from "ethers";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";

const artifact = z
  .object({ abi: z.array(z.string()), bytecode: z.string(), deployedBytecode: z.string() })
  .parse(JSON.parse(readFileSync(new URL("contracts/Racecourse.json", import.meta.url), "utf8")));

export const horses = ["Perihelion", "Copper Comet", "Slow Syzygy", "Night Transit", "Wandering Star"] as const;

/**
 * The gas limit of every transaction. It is enough to deploy the contract or to run a race with the maximum number of
 * players.
 */
const gasLimit = 4_000_000;
/**
 * The maximum number of the deployer's contracts to search. The deployer creates one more contract each time the
 * contract code changes.
 */
const maxContractsToSearch = 16;

const conflictMessage = "Another transaction came first and changed the race. Look, and try again.";

/** The contract rejected a call that violates a rule of the race. The message is shown to the player. */
export class CallRejectedError extends Error {}

/** The contract no longer exists, because the chain was reset or the node is still far behind. */
export class ContractMissingError extends Error {}

export interface Bet {
  readonly player: string;
  readonly horse: number;
  readonly amount: number;
  readonly ready: boolean;
}

/** The state of the current race, or of the last race if none is open. */
export interface RaceState {
  /** The race number, which is 0 before the first bet. */
  readonly race: number;
  readonly finished: boolean;
  /** The zero-based index of the winning horse. It is only meaningful if the race is finished. */
  readonly winner: number;
  /** The points to be won. After a race, this is the amount carried over to the next one. */
  readonly jackpot: number;
  readonly bets: readonly Bet[];
}

export interface RaceEvent {
  readonly block: number;
  readonly race: number;
  readonly kind: "RaceOpened" | "BetPlaced" | "PlayerReady" | "RaceFinished" | "Paid";
  readonly player?: string | undefined;
  readonly horse?: number | undefined;
  readonly amount?: number | undefined;
}

/** The contract methods that players call. */
export type ContractMethod = "placeBet" | "setReady";

/** A transaction that has been included in a block. */
export interface MinedTransaction {
  readonly transaction: string;
  readonly block: number;
}

/**
 * Creates a JSON-RPC provider for one node. It gets a placeholder chain ID, because ethers would otherwise block all
 * requests until the node reports its ID.
 */
export function createRpcProvider(url: string, timeoutMs = 3_000): JsonRpcProvider {
  const request = new FetchRequest(url);
  request.timeout = timeoutMs;
  return new JsonRpcProvider(request, 0, { staticNetwork: true, batchMaxCount: 1, cacheTimeout: -1 });
}

/**
 * Returns the address of the deployer's first contract whose code matches this program's, if any. The address depends
 * only on the deployer, so every replica finds the same contract, even after a restart.
 */
export async function findContract(node: JsonRpcProvider, deployer: string): Promise<string | undefined> {
  const deployed = await node.getTransactionCount(deployer);
  for (let nonce = 0; nonce < Math.min(deployed, maxContractsToSearch); nonce += 1) {
    const address = getCreateAddress({ from: deployer, nonce });
    if ((await node.getCode(address)) === `0x${artifact.deployedBytecode}`) return address;
  }
  return undefined;
}

/**
 * Sends the transaction that deploys the contract. Replicas that do so concurrently sign an identical transaction,
 * which the chain includes only once.
 */
export async function deployContract(node: JsonRpcProvider, deployer: Wallet): Promise<void> {
  const nonce = await node.getTransactionCount(deployer.address);
  try {
    await send(node, deployer, { nonce, data: `0x${artifact.bytecode}` });
  } catch (error) {
    if (!isNonceConflict(error)) throw error;
  }
}

/** Reads the state of the race at the node's latest block. */
export async function readRaceState(node: JsonRpcProvider, address: string): Promise<RaceState> {
  const { race, finished, winner, jackpot, bets } = (await read(node, address, "standing")).toObject();
  return {
    race: Number(race),
    finished,
    winner: Number(winner),
    jackpot: Number(jackpot),
    bets: bets.map(({ player, horse, amount, ready }: Result) => ({
      player,
      horse: Number(horse),
      amount: Number(amount),
      ready,
    })),
  };
}

export const readPoints = async (node: JsonRpcProvider, address: string, player: string): Promise<number> =>
  Number(await read(node, address, "pointsOf", player));

async function read(node: JsonRpcProvider, address: string, method: string, ...args: string[]): Promise<Result> {
  try {
    return await new Contract(address, artifact.abi, node).getFunction(method).staticCall(...args);
  } catch (error) {
    if (!isError(error, "BAD_DATA")) throw error;
    throw new ContractMissingError("the race is not on the chain any more");
  }
}

/** Reads the race events of the last 5,000 blocks, oldest first. */
export async function readEvents(node: JsonRpcProvider, address: string, height: number): Promise<RaceEvent[]> {
  const logs = await new Contract(address, artifact.abi, node).queryFilter("*", Math.max(0, height - 5_000));
  const number = (value: bigint | undefined) => (value === undefined ? undefined : Number(value));
  return logs.flatMap((event) => {
    if (!(event instanceof EventLog)) return [];
    const { race, player, horse, winner, amount, jackpot } = event.args.toObject();
    const kind = event.eventName as RaceEvent["kind"];
    const fields = { player, horse: number(horse ?? winner), amount: number(amount ?? jackpot) };
    return [{ kind, block: event.blockNumber, race: Number(race), ...fields }];
  });
}

/**
 * Simulates a contract call and, if the simulation succeeds, signs and sends it.
 *
 * @returns The transaction hash
 * @throws CallRejectedError with the violated rule
 */
export async function sendCall(
  node: JsonRpcProvider,
  player: Wallet,
  address: string,
  method: ContractMethod,
  args: readonly number[],
): Promise<string> {
  const contract = new Contract(address, artifact.abi, player.connect(node));
  try {
    await contract.getFunction(method).staticCall(...args);
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION")) throw error;
    const rule = contractErrorMessages[error.revert?.name ?? ""]?.([...(error.revert?.args ?? [])]);
    throw new CallRejectedError(rule ?? error.shortMessage, { cause: error });
  }
  const nonce = await node.getTransactionCount(player.address, "pending");
  try {
    return await send(node, player, { nonce, to: address, data: contract.interface.encodeFunctionData(method, args) });
  } catch (error) {
    throw isNonceConflict(error) ? new CallRejectedError(conflictMessage, { cause: error }) : error;
  }
}

/**
 * Returns the block of a transaction, or undefined if the transaction is not mined yet.
 *
 * @throws CallRejectedError if the transaction was reverted because another one changed the race first
 */
export async function findMinedTransaction(
  node: JsonRpcProvider,
  transaction: string,
): Promise<MinedTransaction | undefined> {
  const receipt = await node.send("eth_getTransactionReceipt", [transaction]);
  if (receipt === null) return undefined;
  if (Number(receipt.status) !== 1) throw new CallRejectedError(conflictMessage);
  return { transaction, block: Number(receipt.blockNumber) };
}

interface Unsigned {
  readonly nonce: number;
  readonly to?: string;
  readonly data: string;
}

async function send(node: JsonRpcProvider, wallet: Wallet, unsigned: Unsigned): Promise<string> {
  const gasPrice = await node.send("eth_gasPrice", []);
  const chainId = await node.send("eth_chainId", []);
  const raw = await wallet.signTransaction({ type: 0, chainId, gasPrice, gasLimit, value: 0, ...unsigned });
  try {
    return await node.send("eth_sendRawTransaction", [raw]);
  } catch (error) {
    // It is not an error if the node already has the transaction.
    if (/already known|known transaction|already imported/i.test(messageOf(error))) return keccak256(raw);
    throw error;
  }
}

/** Returns true if another transaction from the same account has already used the nonce. */
const isNonceConflict = (error: unknown): boolean =>
  isError(error, "NONCE_EXPIRED") || isError(error, "REPLACEMENT_UNDERPRICED");

/** The user-facing message for each of the contract's errors. */
const contractErrorMessages: Readonly<Record<string, (args: readonly bigint[]) => string>> = {
  NoSuchHorse: ([horse]) => `There is no horse ${Number(horse) + 1}.`,
  NothingStaked: () => "A bet needs at least one point.",
  NotEnoughPoints: ([points, amount]) => `The bet is ${amount} points and the player has ${points}.`,
  AlreadyBet: ([race]) => `The player has a bet on race ${race} already.`,
  RaceIsFull: ([race]) => `Race ${race} has as many players as there can be.`,
  NoBet: () => "Without a bet there is nothing to be ready for.",
  AlreadyReady: ([race]) => `The player is ready for race ${race} already.`,
};
