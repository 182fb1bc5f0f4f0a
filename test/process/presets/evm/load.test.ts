import { describe, expect, test } from "vitest";
import type { Outcome } from "../../../../workloads/core/connector.ts";
import { evmNetwork } from "../../../support/chains/evm-network.ts";
import { disconnect } from "../../../support/chains/rpc-network.ts";

const failuresIn = (outcomes: readonly Outcome[]) => outcomes.filter(({ ok }) => !ok);
const oneAccount = { accounts: 1, operations: { transfer: 1 } };

describe.concurrent("the load of the evm preset", () => {
  test.for([
    ["berlin", "0x0"],
    ["cancun", "0x2"],
  ] as const)(
    "two workers send all operations on %s, with transactions of type %s",
    async ([hardfork, type], context) => {
      const network = await evmNetwork(context, { hardfork, workers: 2 });
      const workers = await Promise.all([network.connect(0), network.connect(1)]);
      const outcomes = (await Promise.all(workers.map(({ sendAll }) => sendAll()))).flat();
      expect(failuresIn(outcomes)).toEqual([]);
      expect(outcomes.map(({ attempts }) => attempts)).toEqual(Array(24).fill(1));
      expect(await network.chain.call("eth_getTransactionByHash", outcomes[0]?.transaction)).toMatchObject({ type });
    },
  );

  test("a second run reuses the funds, the contracts and the tokens", async (context) => {
    const network = await evmNetwork(context);
    await (await network.connect()).sendAll();
    const methods: string[] = [];
    network.intercept(({ method }, forward) => methods.push(method) && forward());
    const second = await network.connect();
    // One transaction checks the fee model, and each operation has a trial.
    expect(methods.filter((method) => method === "eth_sendRawTransaction")).toHaveLength(4);
    expect(failuresIn(await second.sendAll())).toEqual([]);
  });

  test("reports accounts that cannot pay their fees and suggests ORRERY_ACCOUNTS or fundFrom", async (context) => {
    const network = await evmNetwork(context, { hasFunder: false });
    network.intercept(({ method }, forward) => (method === "eth_getBalance" ? "0xffff" : forward()));
    await expect(network.connect()).rejects.toThrow(
      /0x\w{40} of the load has less than \d+ wei.*ORRERY_ACCOUNTS.*fundFrom/,
    );
  });

  test("works if the node lacks the optional JSON-RPC methods", async (context) => {
    const network = await evmNetwork(context);
    network.intercept(({ method }, forward) => {
      if (!/BlockReceipts|maxPriorityFee|estimateGas/.test(method)) return forward();
      throw Object.assign(new Error("method not found"), { code: -32601 });
    });
    expect(failuresIn(await (await network.connect()).sendAll())).toEqual([]);
  });

  test("a reverted transaction fails with its hash and does not block the next transaction", async (context) => {
    const network = await evmNetwork(context, { accounts: 1 });
    const { connector, send } = await network.connect();
    await network.chain.call("anvil_setCode", connector.ledger?.token, "0x60006000fd");
    expect(await send("token_transfer")).toMatchObject({
      ok: false,
      code: "reverted",
      transaction: expect.any(String),
    });
    expect(await send("transfer")).toMatchObject({ ok: true });
  });
});

describe.concurrent("an account recovers", () => {
  test.for([
    ["the transaction pool has dropped its transaction", "0x"],
    ["a submission had an unknown outcome", disconnect],
  ] as const)("after %s", async ([, result], context) => {
    const network = await evmNetwork(context, oneAccount);
    const { send } = await network.connect();
    network.intercept(({ method }, forward) => (method === "eth_sendRawTransaction" ? result : forward()));
    expect(await send("transfer", 1_000)).toMatchObject({ ok: false });
    network.intercept((_, forward) => forward());
    const { transaction } = await send("transfer");
    expect(await network.chain.call("eth_getTransactionByHash", transaction)).toMatchObject({
      nonce: "0x3",
      blockHash: expect.any(String),
    });
  });

  test("after a reorg, and the acknowledged transactions are mined again", async (context) => {
    const network = await evmNetwork(context, oneAccount);
    const { send } = await network.connect();
    const snapshot = await network.chain.call("evm_snapshot");
    const reversed = await Promise.all([send("transfer"), send("transfer"), send("transfer")]);
    await network.chain.call("evm_revert", snapshot);
    expect(failuresIn([...reversed, await send("transfer")])).toEqual([]);
    for (const { transaction } of reversed)
      expect(await network.chain.call("eth_getTransactionReceipt", transaction)).toMatchObject({ status: "0x1" });
  });

  test("after a rejected transaction has left a nonce gap below an accepted transaction", async (context) => {
    const network = await evmNetwork(context, oneAccount);
    const { send } = await network.connect();
    let submissions = 0;
    network.intercept(({ method }, forward) => {
      if (method === "eth_sendRawTransaction" && submissions++ === 0) throw new Error("txpool is full");
      return forward();
    });
    expect(await Promise.all([send("transfer"), send("transfer")])).toMatchObject([
      { code: "txpool_full" },
      { ok: true },
    ]);
    expect(await send("transfer")).toMatchObject({ ok: true, attempts: 1 });
  });

  test("after the minimum gas price has risen above the price of a dropped transaction", async (context) => {
    const network = await evmNetwork(context, { ...oneAccount, hardfork: "berlin" });
    const { connector, send } = await network.connect();
    let lost: unknown;
    network.intercept(async ({ method, params: [raw] }, forward) => {
      if (method === "eth_gasPrice" && lost !== undefined) return `0x${(Number(await forward()) + 1).toString(16)}`;
      if (method !== "eth_sendRawTransaction") return forward();
      if (raw === lost) throw new Error("transaction underpriced");
      lost ??= raw;
      return raw === lost ? "0x" : forward();
    });
    expect(await send("transfer", 1_000)).toMatchObject({ code: "timeout" });
    expect(await send("transfer")).toMatchObject({ ok: true });
    expect(await network.chain.call("eth_getTransactionCount", connector.ledger?.accounts[0], "latest")).toBe("0x4");
  });

  test("without reusing nonces when a member has restarted at an older block", async (context) => {
    const network = await evmNetwork(context, oneAccount);
    await (await network.connect()).send("transfer");
    network.intercept(({ method, member }, forward) =>
      method === "eth_getTransactionCount" && member === 0 ? "0x0" : forward(),
    );
    expect(await (await network.connect()).send("transfer")).toMatchObject({ ok: true, attempts: 1 });
  });
});
