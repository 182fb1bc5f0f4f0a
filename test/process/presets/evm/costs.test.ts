import { Transaction } from "ethers/transaction";
import { describe, expect, test, vi } from "vitest";
import type { Outcome } from "../../../../workloads/core/connector.ts";
import { hex } from "../../../support/chains/evm-defects.ts";
import { evmNetwork, funderAddress, type Interceptor } from "../../../support/chains/evm-network.ts";

const failuresIn = (outcomes: readonly Outcome[]) => outcomes.filter(({ ok }) => !ok);

/** Rejects each transaction for which `problemOf` returns a message. */
const rejecting =
  (problemOf: (transaction: Transaction) => string | false): Interceptor =>
  ({ method, params: [raw] }, forward) => {
    const problem = method === "eth_sendRawTransaction" && problemOf(Transaction.from(String(raw)));
    if (problem) throw new Error(problem);
    return forward();
  };

/**
 * Approximates the prices of the Amsterdam fork, which Anvil lacks: a new account costs 183,600 gas more, and execution
 * six times as much. A transaction with too little gas gets a receipt with status 0.
 */
function expensiveState() {
  const outOfGas = new Set<unknown>();
  const creationLimits: bigint[] = [];
  const withStatus = (receipt: unknown) =>
    outOfGas.has(Object(receipt).transactionHash) ? { ...Object(receipt), status: "0x0" } : receipt;
  const interceptor: Interceptor = async ({ method, params: [subject] }, forward, chain) => {
    const gasOf = async (call: { from: unknown; to: unknown; value: string; data: string }) => {
      const gas = Number(await chain.call("eth_estimateGas", call));
      const isNew = call.value !== "0x0" && (await chain.call("eth_getBalance", call.to, "latest")) === "0x0";
      return 21_000 + 6 * (gas - 21_000) + (isNew ? 183_600 : 0);
    };
    if (method === "eth_estimateGas") return hex(await gasOf(Object(subject)));
    if (method === "eth_sendRawTransaction" && String(subject).startsWith("0x02")) {
      const { from, to, value, data, gasLimit, hash } = Transaction.from(String(subject));
      if (to === null) creationLimits.push(gasLimit);
      // A call that reverts has no estimate, and gets its status from Anvil.
      else if (gasLimit < (await gasOf({ from, to, value: hex(value), data }).catch(() => 0))) outOfGas.add(hash);
    }
    const result = await forward();
    if (!method.includes("Receipt")) return result;
    return Array.isArray(result) ? result.map(withStatus) : withStatus(result);
  };
  return { interceptor, outOfGas, creationLimits };
}

describe.concurrent("on a chain with expensive state,", () => {
  test("unusual finds the forms that the chain accepts", async (context) => {
    const network = await evmNetwork(context, { hardfork: "shanghai", operations: { unusual: 1 } });
    network.intercept(expensiveState().interceptor);
    const { connector } = await network.connect();
    expect(connector.chainTraits?.rejectedForms).toEqual(["set code", "blob"]);
  });

  test("operations succeed after a fork during the run, and later ones offer enough gas at once", async (context) => {
    const network = await evmNetwork(context);
    const { connector, sendAll } = await network.connect();
    expect(connector.costIncreases?.()).toEqual({ gas: [] });
    const { interceptor, outOfGas } = expensiveState();
    network.intercept(interceptor);
    expect(failuresIn(await sendAll())).toEqual([]);
    expect(outOfGas.size).toBeGreaterThan(0);
    outOfGas.clear();
    expect([failuresIn(await sendAll()), outOfGas.size]).toEqual([[], 0]);
    expect(connector.costIncreases?.().gas.map(({ operation }) => operation)).toContain("call");
  });

  test("unusual funds new accounts and gives programs more gas after a fork during the run", async (context) => {
    const network = await evmNetwork(context, { hardfork: "shanghai", operations: { unusual: 1 } });
    const { send } = await network.connect();
    const { interceptor, creationLimits } = expensiveState();
    network.intercept(interceptor);
    expect(failuresIn(await Promise.all(Array.from({ length: 80 }, () => send("unusual"))))).toEqual([]);
    await vi.waitUntil(async () => (await send("unusual")).ok && creationLimits.some((gas) => gas > 4e6), 20_000);
  });
});

describe.concurrent("the load adapts to", () => {
  test("a minimum price that the nodes do not suggest", async (context) => {
    const network = await evmNetwork(context, { workers: 2, operations: { transfer: 1 } });
    network.intercept(rejecting((one) => Number(one.maxPriorityFeePerGas) < 30e9 && "transaction underpriced"));
    for (const { sendAll } of await Promise.all([network.connect(0), network.connect(1)]))
      expect(failuresIn(await sendAll())).toEqual([]);
  });

  test("blocks that are smaller than the usual gas of a program", async (context) => {
    const network = await evmNetwork(context, { hardfork: "shanghai", operations: { unusual: 1 } });
    await network.chain.call("evm_setBlockGasLimit", hex(600_000));
    await network.chain.call("anvil_mine", 1);
    expect(failuresIn(await (await network.connect()).sendAll())).toEqual([]);
  });

  test("a minimum price that the nodes suggest only before the load", async (context) => {
    const network = await evmNetwork(context, { operations: { transfer: 1 } });
    const pool = rejecting((one) => Number(one.maxPriorityFeePerGas) < 30e9 && "transaction underpriced");
    const suggest = vi.fn(() => hex(40e9));
    const isSuggestion = (method: string) => ["eth_gasPrice", "eth_maxPriorityFeePerGas"].includes(method);
    network.intercept((call, ...rest) => (isSuggestion(call.method) ? suggest() : pool(call, ...rest)));
    const { sendAll } = await network.connect();
    suggest.mockClear().mockReturnValue(hex(1e9));
    await vi.waitUntil(() => suggest.mock.calls.length > 2, 20_000);
    expect(failuresIn(await sendAll())).toEqual([]);
  });

  test("small balances on a chain without fees", async (context) => {
    const network = await evmNetwork(context, { hardfork: "berlin", operations: { transfer: 1 } });
    await network.chain.call("anvil_setMinGasPrice", "0x0");
    await network.chain.call("anvil_setBalance", funderAddress, hex(500_000));
    expect(failuresIn(await (await network.connect()).sendAll())).toEqual([]);
  });

  test("a dropped transaction whose gas no longer suffices", async (context) => {
    const network = await evmNetwork(context, { accounts: 1, operations: { transfer: 1 } });
    const { send } = await network.connect();
    network.intercept(({ method }, forward) => (method === "eth_sendRawTransaction" ? "0x" : forward()));
    expect(await send("transfer", 500)).toMatchObject({ code: "timeout" });
    const pool = rejecting(({ gasLimit }) => gasLimit < 90_000n && "intrinsic gas too low");
    network.intercept((call, ...rest) => (call.method === "eth_estimateGas" ? hex(90_000) : pool(call, ...rest)));
    expect(await send("transfer")).toMatchObject({ ok: true });
  });
});

describe.concurrent("the run is refused with the chain's message and the field to change", () => {
  test.for([
    ["sender is not permitted", /workload\.operations/],
    ["insufficient funds for gas * price + value", /network\.chain\.fundFrom/],
    ["exceeds block gas limit", /block gas limit in the genesis/],
    ["transaction underpriced", /minimum gas price in network\.command/],
  ] as const)("if a trial is rejected with: %s", async ([message, fix], context) => {
    const network = await evmNetwork(context, { operations: { call: 1 } });
    network.intercept(rejecting(({ to, data }) => to !== null && data !== "0x" && message));
    const connecting = network.connect();
    await expect(connecting).rejects.toThrow("the trial of the operation call");
    await expect(connecting).rejects.toThrow(message);
    await expect(connecting).rejects.toThrow(fix);
  });

  test("if a trial reverts", async (context) => {
    const network = await evmNetwork(context, { operations: { token_transfer: 1 } });
    const { connector } = await network.connect();
    await network.chain.call("anvil_setCode", connector.ledger?.token, "0x60006000fd");
    network.intercept(({ method }, forward) => (method === "eth_call" ? hex(10n ** 24n) : forward()));
    await expect(network.connect()).rejects.toThrow(/token_transfer.*execution reverted.*workload\.operations/);
  });
});

test("funds that cover the trials but not the load are refused", async (context) => {
  const network = await evmNetwork(context, { hardfork: "berlin", accounts: 1, operations: { transfer: 1 } });
  const price = BigInt(String(await network.chain.call("eth_gasPrice")));
  await network.chain.call("anvil_setBalance", funderAddress, hex(40_000_000n * price));
  await expect(network.connect()).rejects.toThrow(/its share of the load may cost.*network.chain.fundFrom/);
});

test("a small pool that calls further transactions underpriced does not raise the fees", async (context) => {
  const network = await evmNetwork(context, { operations: { transfer: 1 } });
  const tips: number[] = [];
  network.intercept(async ({ method, params: [raw] }, forward, chain) => {
    if (method !== "eth_sendRawTransaction") return await forward();
    const { from, nonce, maxPriorityFeePerGas } = Transaction.from(String(raw));
    tips.push(Number(maxPriorityFeePerGas));
    if (nonce > 1 + Number(await chain.call("eth_getTransactionCount", from, "latest")))
      throw new Error("transaction underpriced");
    return await forward();
  });
  await network.connect();
  expect(Math.max(...tips)).toBeLessThan(2 * Math.min(...tips));
});
