import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { Account } from "../../../../presets/cosmos/account.ts";
import { AccountPool } from "../../../../presets/cosmos/account-pool.ts";
import { openChain } from "../../../../presets/cosmos/chain.ts";
import { coin, send } from "../../../../presets/cosmos/messages.ts";
import { submit } from "../../../../presets/cosmos/sender.ts";
import { deadlineIn } from "../../../../workloads/core/deadline.ts";
import { CosmosStub } from "../../../support/chains/cosmos-stub.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

const accountOf = (seed: number) => Account.fromKey(new Uint8Array(32).fill(seed), "cosmos");

async function setUp(size: number) {
  const stub = new CosmosStub(size);
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const chain = await openChain({ settings: {}, call: stub.call, urlOf: () => "" }, stub.endpoints, ended.signal);
  const account = await accountOf(1);
  let amount = 0n;
  /** Sends a transaction, runs each step after 6 s, and returns the outcome. */
  const sendWith = async (steps: readonly (() => void)[], endpoint?: number) => {
    const messages = [send(account, account.address, coin(++amount, "utest"))];
    const sent = submit(chain, account, { messages }, { ...deadlineIn(20_000), endpoint });
    for (const step of steps) {
      await vi.advanceTimersByTimeAsync(6_000);
      step();
    }
    await vi.advanceTimersByTimeAsync(20_000);
    return (await sent).outcome;
  };
  return { stub, sendWith, commit: () => stub.commit() };
}

test("a transaction succeeds only if it is executed successfully in a block", async () => {
  const { stub, sendWith, commit } = await setUp(1);
  expect(await sendWith([commit])).toMatchObject({ ok: true, transaction: stub.blocks[1]?.[0]?.transaction });
  expect(await sendWith([() => stub.commit(5)])).toMatchObject({
    ok: false,
    code: "execution_failed",
    message: "the log",
  });
  expect(await sendWith([])).toMatchObject({ ok: false, code: "timeout", message: expect.stringContaining("CheckTx") });
});

test("a transaction is sent again after a restart has emptied the mempool", async () => {
  const { stub, sendWith, commit } = await setUp(1);
  expect(await sendWith([() => stub.nodes[0]?.mempool.pop(), commit])).toMatchObject({ ok: true });
});

test.each([
  ["is still in the mempool", () => {}, 2],
  ["has reached a block", (stub: CosmosStub) => stub.commit(), 2],
  ["is lost", (stub: CosmosStub) => stub.nodes[0]?.mempool.pop(), 1],
])("the sequence recovers if a transaction that timed out %s", async (_, happen, executed) => {
  const { stub, sendWith, commit } = await setUp(1);
  await sendWith([]);
  happen(stub);
  expect(await sendWith([commit])).toMatchObject({ ok: true });
  expect(stub.blocks.flat()).toHaveLength(executed);
});

test("a transaction whose response was lost is not signed a second time", async () => {
  const { stub, sendWith, commit } = await setUp(2);
  for (const node of stub.nodes) node.losesResponses = true;
  expect(await sendWith([commit, commit])).toMatchObject({ ok: true });
  expect(stub.blocks.flat()).toHaveLength(1);
});

test.each([{ isDown: true }, { height: 1 }, { hasRestarted: true }])(
  "a node with %j is skipped and named, unless it is probed",
  async (state) => {
    const { stub, sendWith, commit } = await setUp(2);
    await sendWith([commit]);
    Object.assign(stub.nodes[0] ?? {}, state);
    const outcomes = [];
    for (let count = 0; count < 4; count += 1) outcomes.push(await sendWith([commit]));
    expect(outcomes).toMatchObject(Array(4).fill({ ok: true, endpoint: 1 }));
    expect(outcomes.every(({ failedAt = 0 }) => failedAt === 0)).toBe(true);
    expect(await sendWith([commit], 0)).toMatchObject({ ok: false, endpoint: 0 });
  },
);

test.each(["tx already exists in mempool", "tx already seen"])(
  "a node that answers a repeated transaction with %j is not blamed for a slow block",
  async (knownText) => {
    const { stub, sendWith } = await setUp(2);
    stub.knownText = knownText;
    expect(await sendWith([])).toMatchObject({ code: "timeout", attempts: 1 });
  },
);

test.each([{ height: 1 }, { hasRestarted: true }])(
  "a node that has cached its rejection with %j gets the transaction once it has caught up",
  async (state) => {
    const { stub, sendWith, commit } = await setUp(1);
    await sendWith([commit]);
    const node = Object.assign(stub.nodes[0] ?? {}, state, { invalid: new Set() });
    const outcome = await sendWith([() => Object.assign(node, { height: undefined, hasRestarted: false }), commit]);
    expect(outcome).toMatchObject({ ok: true, transaction: stub.blocks[2]?.[0]?.transaction });
  },
);

test("the outcome names the version of a transaction that was executed, even if a later one was signed", async () => {
  const { stub, sendWith, commit } = await setUp(2);
  Object.assign(stub.nodes[0] ?? {}, { losesResponses: true });
  Object.assign(stub.nodes[1] ?? {}, { hasRestarted: true, invalid: new Set() });
  for (const height of [1, 2])
    expect(await sendWith([() => {}, commit])).toMatchObject({
      ok: true,
      transaction: stub.blocks[height]?.[0]?.transaction,
    });
  expect(stub.blocks.flat()).toHaveLength(2);
});

test("a transaction that a node has evicted, but still knows, is sent in another version", async () => {
  const { stub, sendWith, commit } = await setUp(1);
  const evict = () => {
    for (const node of stub.nodes) node.invalid = new Set(node.mempool.splice(0));
    stub.blocks.push([], [], []);
  };
  expect(await sendWith([evict, commit])).toMatchObject({ ok: true });
});

test("a transaction whose fee is raised after a node has accepted it is executed only once", async () => {
  const { stub, sendWith, commit } = await setUp(2);
  const demandFee = () => {
    for (const node of stub.nodes) node.isDown = node.mempool.length > 0;
    stub.admit = () => ({ code: 13, codespace: "sdk", log: "insufficient fee" });
  };
  expect(await sendWith([demandFee, () => {}, commit])).toMatchObject({ ok: true });
  expect(stub.blocks.flat()).toHaveLength(1);
});

test("a timeout names the error that keeps the blocks from being read", async () => {
  const { stub, sendWith, commit } = await setUp(1);
  stub.errors.block_results = "the database is closed";
  expect((await sendWith([commit])).message).toMatch(/no block that could be read; .*the database is closed/);
});

test("an account is lent to one operation at a time, and a wait that timed out takes none", async () => {
  const [first, second] = await Promise.all([accountOf(1), accountOf(2)]);
  const pool = new AccountPool([first, second]);
  expect([await pool.take(0, second.address), await pool.take(0)]).toEqual([second, first]);
  const waits = [pool.take(100), pool.take(1_000, second.address), pool.take(1_000)];
  await vi.advanceTimersByTimeAsync(500);
  pool.release(first);
  pool.release(second);
  expect((await Promise.all(waits)).map((one) => one?.address)).toEqual([undefined, second.address, first.address]);
});
