import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { AbiCoder } from "ethers";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { addressOf, selectorOf, toHex } from "../../../../presets/evm/transaction.ts";
import { accountKey } from "../../../../schema/derived-keys.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { RoleWatch } from "../../../../workloads/conductor/faults/role-watch.ts";
import type {
  Connector,
  FeedDelivery,
  MemberFeed,
  OperationContext,
  Outcome,
} from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { connect, role } from "../../../../workloads/quorum/connector.ts";
import { followFeed } from "../../../../workloads/quorum/feed.ts";
import { compareWindows } from "../../../../workloads/quorum/reference.ts";
import { StubChain, type TransactionHandling } from "../../../support/chains/quorum-stub.ts";

const accountsKey = "22".repeat(32);
/** The account that sends all transactions in these tests. */
const account = addressOf(accountKey(accountsKey, 0));

let folder: string;
let chain: StubChain;
let connector: Connector | undefined;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-quorum-"));
  await writeFile(join(folder, "accounts-key"), accountsKey);
  await writeFile(join(folder, "accounts"), "1");
  chain = await StubChain.create(2);
});

afterEach(async () => {
  await connector?.close();
  connector = undefined;
  await chain.close();
  await rm(folder, { recursive: true, force: true });
});

function specOf(operations: readonly string[] = ["transfer"], workers = 1): RunSpec {
  return {
    run: "r1",
    experiment: "quorum",
    system: "quorum",
    seed: 7,
    workers,
    operations: Object.fromEntries(operations.map((name) => [name, 1])),
    parameters: { keys: 4, valueSize: 24 },
    arrival: { kind: "open", ratePerSecond: 10 },
    endpoints: chain.endpoints,
  } as unknown as RunSpec;
}

/** Connects, and mines the blocks that the setup transactions need. */
async function open(operations: readonly string[] = ["transfer"]): Promise<Connector> {
  const connecting = connect(specOf(operations), { worker: 0, credentials: folder });
  connector = await mining(connecting);
  await until("a node has a block subscriber", () => chain.nodes.some(({ subscribers }) => subscribers > 0));
  return connector;
}

let sequence = 0;
async function operate(target: Connector, name: string, limitMs = 25_000): Promise<Outcome> {
  sequence += 1;
  const endMs = performance.now() + limitMs;
  const random = seededRandom(sequence);
  const context: OperationContext = { sequence, random, headers: {}, remainingMs: () => endMs - performance.now() };
  const operation = target.operations[name];
  if (operation === undefined) throw new Error(`there is no operation ${name}`);
  return await operation(context);
}

/** Mines blocks until the promise settles. */
async function mining<T>(promise: Promise<T>): Promise<T> {
  let isSettled = false;
  const settled = promise.finally(() => {
    isSettled = true;
  });
  settled.catch(() => undefined);
  while (!isSettled) {
    if (chain.pooled > 0) chain.mine();
    await sleep(5);
  }
  return await settled;
}

async function until(description: string, condition: () => boolean): Promise<void> {
  const endMs = performance.now() + 20_000;
  while (!condition()) {
    if (performance.now() > endMs) throw new Error(`timed out waiting until ${description}`);
    await sleep(5);
  }
}

/** Sets how each node handles its next transaction. */
function setNextResponse(next: TransactionHandling): void {
  for (const node of chain.nodes) node.nextHandlings.push(next);
}

describe("comparison with a raw sender", () => {
  const neverAborted = new AbortController().signal;
  const compare = async (plan: { transfers: number; pairs: number }) => {
    const spec = { ...specOf(), parameters: { keys: 4, valueSize: 24, reference: plan } };
    connector = await mining(connect(spec, { worker: 0, credentials: folder }));
    return await mining(
      connector.measureBefore?.(neverAborted) ?? Promise.reject(new Error("the connector has no measureBefore")),
    );
  };

  test("the connector and the raw sender send the same number of transfers, and every transfer is mined", async () => {
    const { reference_rate, reference_ratio } = await compare({ transfers: 20, pairs: 2 });
    expect(reference_rate).toEqual({ value: expect.any(Number) });
    expect(reference_ratio).toMatchObject({ note: expect.stringContaining("in 2 windows of 20") });
    expect(chain.nonceOf(account)).toBe(6 * 20); // This includes one warm-up window for each sender.
    expect(chain.pooled).toBe(0);
  });

  test("computes the throughput ratio from each sender's median time window, so one slow window does not affect it", () => {
    const windows = { raw: [2, 2, 50], connector: [2.5, 2, 2.5] };
    const sent = (["raw", "connector"] as const).flatMap((sender) =>
      windows[sender].map((seconds) => ({ sender, seconds, cpuSeconds: sender === "raw" ? 0.1 : 0.8 })),
    );
    expect(compareWindows(sent, 1_000)).toEqual({
      reference_rate: { value: 500 },
      reference_ratio: {
        value: 0.8,
        note: "the driver achieved 400/s with 0.80 ms of CPU each, a raw sender 500/s with 0.10 ms of CPU each, in 3 windows of 1000 transfers.",
        reference: {
          windows: 3,
          transfers: 1_000,
          ratio: 0.8,
          raw: { rate: 500, cpu_ms: 0.1 },
          connector: { rate: 400, cpu_ms: 0.8 },
        },
      },
    });
  });

  test("reports a rejected transfer as a problem and leaves the account usable", async () => {
    for (const node of chain.nodes)
      node.nextHandlings.push(...Array.from({ length: 5 }, (): TransactionHandling => "full"));
    const measurements = await compare({ transfers: 5, pairs: 1 });
    expect(measurements.reference_ratio).toMatchObject({ problem: expect.stringContaining("txpool") });
    for (const node of chain.nodes) node.nextHandlings.length = 0;
    if (connector === undefined) throw new Error("there is no connector");
    expect(await mining(operate(connector, "transfer"))).toMatchObject({ ok: true });
  });

  test("a rejected transfer of the raw sender leaves no nonce gap", async () => {
    // The index of the raw sender's node. If it is 0, the connector's three warm-up transfers reach that node first.
    const raw = seededRandom(7, 0).below(2);
    chain
      .node(raw)
      .nextHandlings.push(...(raw === 0 ? (["take", "take", "take", "full"] as const) : (["full"] as const)));
    const measurements = await compare({ transfers: 3, pairs: 1 });
    expect(measurements.reference_ratio).toMatchObject({
      problem: expect.stringContaining("the raw sender was refused"),
    });
    for (const node of chain.nodes) node.nextHandlings.length = 0;
    if (connector === undefined) throw new Error("there is no connector");
    expect(await mining(operate(connector, "transfer"))).toMatchObject({ ok: true });
    expect(await mining(operate(connector, "transfer"))).toMatchObject({ ok: true });
  });

  test("runs only on the first worker, and only if the reference parameter is set", async () => {
    await writeFile(join(folder, "accounts"), "2");
    const withReference = { keys: 4, valueSize: 24, reference: { transfers: 5, pairs: 1 } };
    for (const [worker, parameters] of [
      [1, withReference],
      [0, { keys: 4, valueSize: 24 }],
    ] as const) {
      const spec = { ...specOf(["transfer"], 2), parameters };
      const other = await mining(connect(spec, { worker, credentials: folder }));
      expect(other.measureBefore).toBeUndefined();
      await other.close();
    }
  });
});

describe("transactions", () => {
  test("a transaction completes when it is mined and is identified by its hash", async () => {
    const opened = await open();
    const transfer = operate(opened, "transfer");
    await until("the transaction is in the pool", () => chain.pooled === 1);
    chain.mine();
    const outcome = await transfer;
    expect(outcome).toMatchObject({ ok: true, attempts: 1, earlierMs: { inclusion: expect.any(Number) } });
    expect(chain.head.transactions).toEqual([outcome.event]);
  });

  test("sends many concurrent transactions from one account, each with a different nonce", async () => {
    const opened = await open();
    const outcomes = await mining(Promise.all(Array.from({ length: 50 }, () => operate(opened, "transfer"))));
    expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
    expect(new Set(outcomes.map(({ event }) => event)).size).toBe(50);
    expect(chain.nonceOf(account)).toBe(50);
    const calls = chain.nodes.flatMap((node) => node.calls);
    expect(calls).toContain("graphql");
    expect(calls, "statuses are read per block").not.toContain("eth_getTransactionReceipt");
  });

  test("requests each receipt exactly once if the node has no GraphQL endpoint", async () => {
    chain.graphql = false;
    const opened = await open();
    const outcomes = await mining(Promise.all([1, 2, 3].map(() => operate(opened, "transfer"))));
    expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
    const calls = chain.nodes.flatMap((node) => node.calls);
    expect(calls.filter((call) => call === "eth_getTransactionReceipt")).toHaveLength(3);
  });

  test("a reverted transaction fails and consumes its nonce", async () => {
    const opened = await open(["deploy", "transfer"]);
    chain.reverting = "0x60";
    expect(await mining(operate(opened, "deploy"))).toMatchObject({ ok: false, code: "reverted" });
    expect(await mining(operate(opened, "transfer"))).toMatchObject({ ok: true });
  });

  test("reloads the nonce and retries if another sender has used it", async () => {
    const opened = await open();
    chain.useNonce(account);
    const outcome = await mining(operate(opened, "transfer"));
    expect(outcome).toMatchObject({ ok: true, attempts: 2 });
    expect(chain.nonceOf(account)).toBe(2);
  });

  test("a transaction fails if every pool is full, and the next transaction reuses its nonce", async () => {
    const opened = await open();
    setNextResponse("full");
    expect(await operate(opened, "transfer")).toMatchObject({ ok: false, code: "txpool_full" });
    for (const node of chain.nodes) node.nextHandlings.length = 0;
    expect(await mining(operate(opened, "transfer"))).toMatchObject({ ok: true });
    expect(chain.nonceOf(account)).toBe(1);
  });

  test("resends the same transaction to another node if a node accepts it without responding", async () => {
    const opened = await open();
    chain.node(0).nextHandlings.push("silent");
    const outcome = await mining(operate(opened, "transfer"));
    expect(outcome).toMatchObject({ ok: true, attempts: 2, endpoint: 1 });
    expect(chain.nonceOf(account)).toBe(1);
  });

  test("resubmits a transaction that a node accepted and then dropped", async () => {
    const opened = await open();
    chain.node(0).nextHandlings.push("drop");
    expect(await mining(operate(opened, "transfer"))).toMatchObject({ ok: true, endpoint: 0 });
    expect(chain.nonceOf(account)).toBe(1);
  });

  test("a dropped transaction that timed out does not block later transactions", async () => {
    const opened = await open();
    setNextResponse("drop");
    expect(await operate(opened, "transfer", 300)).toMatchObject({ ok: false, code: "timeout" });
    for (const node of chain.nodes) node.nextHandlings.length = 0;
    expect(await mining(operate(opened, "transfer"))).toMatchObject({ ok: true });
    expect(chain.nonceOf(account), "both are in blocks").toBe(2);
  });

  test("fails without hanging if all nodes are down", async () => {
    const opened = await open();
    await chain.close();
    const outcome = await operate(opened, "transfer", 400);
    expect(outcome).toMatchObject({ ok: false });
    expect(["unreachable", "reset", "timeout"]).toContain(outcome.code);
  });

  test("resumes an interrupted block subscription without missing blocks", async () => {
    const opened = await open();
    const transfer = operate(opened, "transfer");
    await until("the transaction is in the pool", () => chain.pooled === 1);
    for (const node of chain.nodes) node.breakStreams();
    chain.mine();
    chain.mine();
    expect(await transfer).toMatchObject({ ok: true });
  });

  test("gets blocks from another node before the requests to a paused node time out", async () => {
    const opened = await open();
    // The connector notices the silent node after 2 s. A request to that node would time out 5 s later.
    const transfer = operate(opened, "transfer", 8_500);
    await until("the transaction is in the pool", () => chain.pooled === 1);
    for (const node of chain.nodes) node.paused = node.subscribers > 0;
    chain.mine();
    expect(await transfer).toMatchObject({ ok: true });
  });

  test("closing the connector fails the transactions in flight", async () => {
    const opened = await open();
    const transfer = operate(opened, "transfer");
    await until("the transaction is in the pool", () => chain.pooled === 1);
    await opened.close();
    expect(await transfer).toMatchObject({ ok: false, code: "timeout" });
  });
});

describe("contracts", () => {
  const value = (text: string) => AbiCoder.defaultAbiCoder().encode(["bytes"], [Buffer.from(text)]);

  test("contract_call reports the written key and value, and readBackAt reads the value from the contract", async () => {
    const opened = await open(["contract_call"]);
    const outcome = await mining(operate(opened, "contract_call"));
    expect(outcome).toMatchObject({ ok: true, write: { key: expect.stringMatching(/^\d$/), lingering: false } });
    expect(outcome.write?.value).toHaveLength(24);
    const data: string[] = [];
    chain.callResult = (call) => {
      data.push(call);
      return value(outcome.write?.value ?? "");
    };
    expect(await opened.readBackAt?.(outcome.write?.key ?? "", 0)).toBe(outcome.write?.value);
    expect(data[0]).toMatch(new RegExp(`^${toHex(selectorOf("get(uint256)"))}0{63}${outcome.write?.key}$`));
    chain.callResult = () => value("");
    expect(await opened.readBackAt?.("0", 0)).toBeNull();
  });

  test("deploys the contract even if the receipt is not yet available on one node when another node announces the block", async () => {
    chain.lateReceipts = 3;
    const opened = await open(["contract_call"]);
    expect(chain.lateReceipts).toBeLessThan(0);
    expect(await mining(operate(opened, "contract_call"))).toMatchObject({ ok: true });
  });

  test("contract_read fails if the node does not have the contract yet or the call reverts", async () => {
    const opened = await open(["contract_read"]);
    chain.callResult = () => value("something");
    expect(await operate(opened, "contract_read")).toMatchObject({ ok: true });
    chain.callResult = () => "0x";
    expect(await operate(opened, "contract_read")).toMatchObject({ ok: false, code: "no_contract" });
    chain.callResult = () => {
      throw new Error("execution reverted");
    };
    expect(await operate(opened, "contract_read")).toMatchObject({ ok: false, code: "refused" });
  });
});

describe("feeds", () => {
  /** Returns a feed that records each delivery as a string. */
  function recordingFeed(cursor: string | null = null): { readonly feed: MemberFeed; readonly deliveries: string[] } {
    const deliveries: string[] = [];
    const delivery: FeedDelivery = {
      opened: (isComplete) => deliveries.push(`opened ${isComplete}`),
      seen: (event, _at, replayed) => deliveries.push(`${replayed ? "replayed" : "seen"} ${event}`),
      caughtUp: () => deliveries.push("caught up"),
      reached: (position) => deliveries.push(`reached ${position}`),
    };
    const [endpoint] = chain.endpoints;
    if (endpoint === undefined) throw new Error("no endpoint");
    return { deliveries, feed: { endpoint, cursor, delivered: (deliver) => deliver(delivery) } };
  }

  test("reports each block once, reports blocks again after a fork, and resumes after an interruption", async () => {
    const opened = await open();
    const first = recordingFeed();
    const stream = followFeed(first.feed, new AbortController().signal);
    await until("the feed is open", () => first.deliveries.includes("opened true"));
    const { event } = await mining(operate(opened, "transfer"));
    await until("the block is reported", () => first.deliveries.includes("reached 1"));
    expect(first.deliveries).toEqual(["opened true", "reached 0", `seen ${event}`, "reached 1"]);
    chain.fork();
    await until("the fork is reported", () => first.deliveries.includes("reached 2"));
    expect(first.deliveries.slice(4)).toEqual([`seen ${event}`, "reached 1", "reached 2"]);
    chain.node(0).breakStreams();
    await expect(stream).rejects.toThrow("ended the stream");

    const missed = await mining(operate(opened, "transfer"));
    const controller = new AbortController();
    const second = recordingFeed("2");
    const resumed = followFeed(second.feed, controller.signal);
    await until("the missed block is reported", () => second.deliveries.includes("reached 3"));
    expect(second.deliveries).toEqual(["opened true", "reached 2", `replayed ${missed.event}`, "reached 3"]);
    controller.abort();
    await expect(resumed).rejects.toThrow();
  });
});

describe("setup", () => {
  test("rejects missing credentials, and fewer accounts than workers", async () => {
    await expect(connect(specOf(), { worker: 0 })).rejects.toThrow("provides no credentials");
    const second = connect(specOf(["transfer"], 2), { worker: 1, credentials: folder });
    await expect(second).rejects.toThrow("1 accounts leave none for worker 1 of 2");
  });

  test("rejects private transactions if the nodes have no private-transaction managers", async () => {
    const connecting = connect(specOf(["private_transfer"]), { worker: 0, credentials: folder });
    await expect(connecting).rejects.toThrow("have no private-transaction managers");
  });
});

describe("roles", () => {
  test("reports no role if the member's consensus protocol is unknown", async () => {
    const [first] = chain.endpoints;
    expect(first && (await role(first, chain.endpoints))).toBeUndefined();
  });

  test("Raft members report their roles and their leader to RoleWatch", async () => {
    chain.raftLeader = 1;
    const watch = new RoleWatch(chain.endpoints, role, Date.now);
    await until("every member has been queried", () => watch.complete);
    expect(watch.members().sort((a, b) => a.ordinal - b.ordinal)).toEqual([
      { pod: "quorum-0", ordinal: 0, role: "verifier", leader: "quorum-1" },
      { pod: "quorum-1", ordinal: 1, role: "minter", leader: "quorum-1" },
    ]);
    expect(watch.leader()).toBe("quorum-1");
    await watch.end();
  });
});
