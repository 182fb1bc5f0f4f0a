import { AbiCoder, type JsonRpcProvider, keccak256, type Wallet } from "ethers";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { deriveAccounts } from "../../../../nodes/racecourse/accounts.ts";
import {
  CallRejectedError,
  createRpcProvider,
  deployContract,
  findContract,
  findMinedTransaction,
  readEvents,
  readPoints,
  readRaceState,
  sendCall,
} from "../../../../nodes/racecourse/contract.ts";
import { type Chain, startChain } from "../../../support/chains/anvil.ts";

const accounts = deriveAccounts("ab".repeat(32), 3);
const [first, second, third] = accounts.players as [Wallet, Wallet, Wallet];

describe("the racecourse contract on a real EVM", () => {
  let chain: Chain;
  let rpc: JsonRpcProvider;
  let contract: string;
  let snapshotId: unknown;

  beforeAll(async () => {
    chain = await startChain();
    rpc = createRpcProvider(chain.url, 20_000);
    await deployContract(rpc, accounts.deployer);
    contract = await waitForBlock(() => findContract(rpc, accounts.deployer.address));
  });
  afterAll(() => chain?.stop());
  beforeEach(async () => {
    if (snapshotId !== undefined) await chain.call("evm_revert", snapshotId);
    snapshotId = await chain.call("evm_snapshot");
  });

  /** Polls for a result, because the chain accepts a transaction before it mines the block. */
  const waitForBlock = <T>(find: () => Promise<T | undefined>) => vi.waitUntil(find, { timeout: 60_000, interval: 5 });
  const mined = async (transaction: Promise<string>) => {
    const sent = await transaction;
    return await waitForBlock(() => findMinedTransaction(rpc, sent));
  };
  const bet = (player: Wallet, horse: number, amount: number) =>
    mined(sendCall(rpc, player, contract, "placeBet", [horse, amount]));
  const ready = (player: Wallet) => mined(sendCall(rpc, player, contract, "setReady", []));
  const points = (player: Wallet) => readPoints(rpc, contract, player.address);

  /** Returns the horse that wins if the race runs in the next block. */
  async function nextWinner(race: number): Promise<number> {
    const { hash } = (await chain.call("eth_getBlockByNumber", "latest", false)) as { readonly hash: string };
    const encoded = AbiCoder.defaultAbiCoder().encode(["bytes32", "address", "uint256"], [hash, contract, race]);
    return Number(BigInt(keccak256(encoded)) % 5n);
  }

  /** Mines blocks until the horse that would win the race in the next block satisfies the predicate. */
  async function awaitWinner(race: number, predicate: (winner: number) => boolean): Promise<void> {
    for (let tried = 0; tried < 200; tried += 1) {
      if (predicate(await nextWinner(race))) return;
      await chain.call("anvil_mine", "0x1");
    }
    throw new Error("no suitable block was found");
  }

  test("is still found at its original address, which is derived from the deployer's, after a second deployment", async () => {
    await deployContract(rpc, accounts.deployer);
    expect(await findContract(rpc, accounts.deployer.address)).toBe(contract);
    expect(await findContract(rpc, first.address)).toBeUndefined();
  });

  test("opens a race with the first bet and deducts the stake from the player's points", async () => {
    expect(await readRaceState(rpc, contract)).toMatchObject({ race: 0, finished: true, bets: [] });
    await bet(first, 2, 300);
    expect(await readRaceState(rpc, contract)).toEqual({
      race: 1,
      finished: false,
      winner: 0,
      jackpot: 300,
      bets: [{ player: first.address, horse: 2, amount: 300, ready: false }],
    });
    expect([await points(first), await points(second)]).toEqual([700, 1000]);
  });

  test("runs the race when the last player is ready, and pays the winning bets in proportion to their stakes", async () => {
    await bet(first, 1, 100);
    await bet(second, 1, 300);
    await bet(third, 4, 200);
    await ready(first);
    await ready(second);
    await awaitWinner(1, (winner) => winner === 1);
    expect((await readRaceState(rpc, contract)).finished).toBe(false);
    await ready(third);
    expect(await readRaceState(rpc, contract)).toMatchObject({ race: 1, finished: true, winner: 1, jackpot: 0 });
    expect([await points(first), await points(second), await points(third)]).toEqual([1050, 1150, 800]);
    const kinds = (await readEvents(rpc, contract, 1_000)).map(({ kind }) => kind);
    expect(kinds.slice(-4)).toEqual(["PlayerReady", "Paid", "Paid", "RaceFinished"]);
  });

  test("carries the jackpot over to the next race if no player bet on the winner", async () => {
    await bet(first, 0, 100);
    await awaitWinner(1, (winner) => winner !== 0);
    await ready(first);
    expect(await readRaceState(rpc, contract)).toMatchObject({ race: 1, finished: true, jackpot: 100 });
    await bet(second, 3, 50);
    expect(await readRaceState(rpc, contract)).toMatchObject({ race: 2, finished: false, jackpot: 150 });
    await awaitWinner(2, (winner) => winner === 3);
    await ready(second);
    expect(await points(second)).toBe(1_100);
  });

  test("conserves points by keeping the remainder of a payout in the jackpot", async () => {
    for (const [player, amount] of [
      [first, 1],
      [second, 2],
      [third, 4],
    ] as const)
      await bet(player, 3, amount);
    await awaitWinner(1, (winner) => winner !== 3);
    for (const player of [first, second, third]) {
      await ready(player);
      await awaitWinner(1, (winner) => winner !== 3);
    }
    for (const [player, amount] of [
      [first, 1],
      [second, 1],
      [third, 1],
    ] as const)
      await bet(player, 2, amount);
    await ready(first);
    await ready(second);
    await awaitWinner(2, (winner) => winner === 2);
    await ready(third);
    const { jackpot } = await readRaceState(rpc, contract);
    const balances = await Promise.all([first, second, third].map(points));
    expect(jackpot).toBe(1); // Three winners share 10 points.
    expect(balances.reduce((sum, balance) => sum + balance, jackpot)).toBe(3_000);
  });

  test("restores the starting points of a player who lost every point, but only after the race ends", async () => {
    await bet(first, 0, 1_000);
    expect(await points(first)).toBe(0);
    await awaitWinner(1, (winner) => winner !== 0);
    await ready(first);
    expect(await points(first)).toBe(1_000);
    await bet(first, 0, 1_000);
    expect((await readRaceState(rpc, contract)).jackpot).toBe(2_000);
  });

  test.each([
    ["a bet on a horse that does not exist", () => bet(first, 5, 1), "There is no horse 6."],
    ["a bet of zero points", () => bet(first, 0, 0), "A bet needs at least one point."],
    ["a bet above the player's balance", () => bet(first, 0, 1_001), "The bet is 1001 points and the player has 1000."],
    ["a second bet on the same race", () => bet(second, 1, 1), "The player has a bet on race 1 already."],
    ["setReady without a bet", () => ready(first), "Without a bet there is nothing to be ready for."],
    ["a second setReady call", () => ready(second), "The player is ready for race 1 already."],
  ])("rejects %s with a readable reason", async (_label, attempt, reason) => {
    await bet(second, 0, 10);
    await bet(third, 0, 10);
    await ready(second);
    await expect(attempt()).rejects.toThrow(new CallRejectedError(reason));
  });

  test("reports a transaction that reverts because a conflicting transaction was mined first", async () => {
    await chain.call("evm_setAutomine", false);
    const early = await sendCall(rpc, second, contract, "placeBet", [1, 10]);
    const late = await sendCall(rpc, second, contract, "placeBet", [2, 10]);
    expect(await findMinedTransaction(rpc, late)).toBeUndefined();
    await chain.call("anvil_mine", "0x1");
    await chain.call("evm_setAutomine", true);
    expect(await findMinedTransaction(rpc, early)).toMatchObject({ transaction: early });
    await expect(findMinedTransaction(rpc, late)).rejects.toThrow(CallRejectedError);
  });
});
