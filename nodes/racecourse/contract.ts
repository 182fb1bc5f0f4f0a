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

/** Most a transaction may use: deploying, or running a race with as many players as there can be, needs less. */
const gasLimit = 4_000_000;
/** Contracts a deployer is searched for: it deploys one, and one more when the code of this program changes. */
const mostContracts = 16;

const overtaken = "Another transaction came first and changed the race. Look, and try again.";

/** The chain says no: a rule of the race was broken. For the player's eyes. */
export class Refused extends Error {}

/** The contract that was there is there no more: the chain began anew, or the node is still far behind. */
export class ContractGone extends Error {}

export interface Bet {
  readonly player: string;
  readonly horse: number;
  readonly amount: number;
  readonly ready: boolean;
}

/** The race that is open or was run last. */
export interface Standing {
  /** 0 before the first bet. */
  readonly race: number;
  readonly finished: boolean;
  /** Horse, from 0; of no meaning unless a race is finished. */
  readonly winner: number;
  /** Points to be won; after a race, what stays for the next one. */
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

/** Calls of the contract that players make. */
export type Method = "placeBet" | "setReady";

/** A transaction that is in a block. */
export interface Mined {
  readonly transaction: string;
  readonly block: number;
}

/** JSON-RPC of one node. ethers would not ask one that is away before it knows the chain's id, so it is given one. */
export function nodeAt(url: string, timeoutMs = 3_000): JsonRpcProvider {
  const request = new FetchRequest(url);
  request.timeout = timeoutMs;
  return new JsonRpcProvider(request, 0, { staticNetwork: true, batchMaxCount: 1, cacheTimeout: -1 });
}

/**
 * The contract of a deployer, if it is on the chain: the first of the deployer's contracts with the code of this
 * program. Its address follows from the deployer alone, so every replica and every restart finds the same one.
 */
export async function findContract(node: JsonRpcProvider, deployer: string): Promise<string | undefined> {
  const deployed = await node.getTransactionCount(deployer);
  for (let nonce = 0; nonce < Math.min(deployed, mostContracts); nonce += 1) {
    const address = getCreateAddress({ from: deployer, nonce });
    if ((await node.getCode(address)) === `0x${artifact.deployedBytecode}`) return address;
  }
  return undefined;
}

/**
 * Sends the contract's creation. Replicas that do it at the same time sign the very same transaction, which the chain
 * takes once.
 */
export async function sendContract(node: JsonRpcProvider, deployer: Wallet): Promise<void> {
  const nonce = await node.getTransactionCount(deployer.address);
  try {
    await send(node, deployer, { nonce, data: `0x${artifact.bytecode}` });
  } catch (error) {
    if (!tookNonce(error)) throw error;
  }
}

/** Reads the standing as of the newest block of a node. */
export async function readStanding(node: JsonRpcProvider, address: string): Promise<Standing> {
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
    throw new ContractGone("the race is not on the chain any more");
  }
}

/** Reads the events of the newest races, oldest first, from some thousand blocks. */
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
 * Signs and sends a call of the contract, after asking whether it would be taken.
 *
 * @returns The transaction's hash
 * @throws Refused with the rule that is broken
 */
export async function sendCall(
  node: JsonRpcProvider,
  player: Wallet,
  address: string,
  method: Method,
  args: readonly number[],
): Promise<string> {
  const contract = new Contract(address, artifact.abi, player.connect(node));
  try {
    await contract.getFunction(method).staticCall(...args);
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION")) throw error;
    const rule = rules[error.revert?.name ?? ""]?.([...(error.revert?.args ?? [])]);
    throw new Refused(rule ?? error.shortMessage, { cause: error });
  }
  const nonce = await node.getTransactionCount(player.address, "pending");
  try {
    return await send(node, player, { nonce, to: address, data: contract.interface.encodeFunctionData(method, args) });
  } catch (error) {
    throw tookNonce(error) ? new Refused(overtaken, { cause: error }) : error;
  }
}

/**
 * A transaction's block, or undefined while it is in none.
 *
 * @throws Refused when it is in one but was not carried out: another transaction came first
 */
export async function minedIn(node: JsonRpcProvider, transaction: string): Promise<Mined | undefined> {
  const receipt = await node.send("eth_getTransactionReceipt", [transaction]);
  if (receipt === null) return undefined;
  if (Number(receipt.status) !== 1) throw new Refused(overtaken);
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
    // A node that has the transaction already has no objection either.
    if (/already known|known transaction|already imported/i.test(messageOf(error))) return keccak256(raw);
    throw error;
  }
}

/** Another transaction of the same account was faster. */
const tookNonce = (error: unknown): boolean =>
  isError(error, "NONCE_EXPIRED") || isError(error, "REPLACEMENT_UNDERPRICED");

/** Rules of the contract in words, by the errors that name them. */
const rules: Readonly<Record<string, (args: readonly bigint[]) => string>> = {
  NoSuchHorse: ([horse]) => `There is no horse ${Number(horse) + 1}.`,
  NothingStaked: () => "A bet needs at least one point.",
  NotEnoughPoints: ([points, amount]) => `The bet is ${amount} points and the player has ${points}.`,
  AlreadyBet: ([race]) => `The player has a bet on race ${race} already.`,
  RaceIsFull: ([race]) => `Race ${race} has as many players as there can be.`,
  NoBet: () => "Without a bet there is nothing to be ready for.",
  AlreadyReady: ([race]) => `The player is ready for race ${race} already.`,
};
