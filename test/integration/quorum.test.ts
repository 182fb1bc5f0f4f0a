import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeAll, expect, test } from "vitest";
import { decodeGet, encodeGet } from "../../presets/evm/storage-contract.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { quorumSeries } from "../../schema/systems/quorum-series.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import type { Connector, MemberFeed, OperationContext, Outcome } from "../../workloads/core/connector.ts";
import { seededRandom } from "../../workloads/core/random.ts";
import { connect, role } from "../../workloads/quorum/connector.ts";
import { type ChainOptions, QuorumChain } from "../support/chains/quorum-chain.ts";
import { execute } from "../support/cli.ts";
import { codeBlocksOf } from "../support/page-blocks.ts";

/** These tests run the connector and the private transaction manager with real GoQuorum nodes on loopback. */
let geth: string;
let chain: QuorumChain | undefined;
let connector: Connector | undefined;

beforeAll(async () => {
  geth = (await resolveTools(OrreryHome.fromEnvironment(), ["goquorum"])).path("goquorum-geth");
});

afterEach(async () => {
  await connector?.close();
  await chain?.destroy();
  connector = undefined;
  chain = undefined;
});

async function start(options: Omit<ChainOptions, "geth">, operations: readonly string[]) {
  chain = await QuorumChain.start({ geth, ...options });
  const spec = {
    run: "r1",
    experiment: "quorum",
    system: "quorum",
    seed: 7,
    workers: 1,
    operations: Object.fromEntries(operations.map((name) => [name, 1])),
    parameters: { keys: 1, valueSize: 40 },
    arrival: { kind: "open", ratePerSecond: 10 },
    endpoints: chain.endpoints,
  } as unknown as RunSpec;
  connector = await connect(spec, { worker: 0, credentials: chain.credentials });
  return { chain, connector };
}

let sequence = 0;
async function operate(target: Connector, name: string, limitMs = 60_000): Promise<Outcome> {
  sequence += 1;
  const endMs = performance.now() + limitMs;
  const context: OperationContext = {
    sequence,
    random: seededRandom(sequence),
    headers: {},
    remainingMs: () => endMs - performance.now(),
  };
  const operation = target.operations[name];
  if (operation === undefined) throw new Error(`there is no operation ${name}`);
  return await operation(context);
}

/** Waits until a condition is true, for at most two minutes. */
async function until(description: string, condition: () => Promise<boolean> | boolean): Promise<void> {
  const endMs = Date.now() + 120_000;
  while (!(await condition())) {
    if (Date.now() > endMs) throw new Error(`timed out after two minutes: ${description}`);
    await sleep(200);
  }
}

test.each(["tessera", "constellation"] as const)(
  "%s: only the two parties of a private transaction can read it",
  async (privacy) => {
    const running = await start({ nodes: 3, privacy }, ["private_transfer"]);
    const engine = privacy === "tessera" ? "Tessera" : "Constellation";
    expect(running.chain.log).toContain(`name=${engine}`);
    const sent = await operate(running.connector, "private_transfer");
    expect(sent, running.chain.log.slice(-2_000)).toMatchObject({ ok: true });
    const { to, input, blockNumber, v } = await running.chain.call<Record<string, string>>(
      sent.endpoint,
      "eth_getTransactionByHash",
      sent.event,
    );
    expect(["0x25", "0x26"]).toContain(v);
    const [sender, recipient, outsider] = [0, 1, 2].map((step) => (sent.endpoint + step) % 3);
    const readAt = async (node = 0) => {
      await until(`node ${node} has the block`, async () => {
        return Number(await running.chain.call(node, "eth_blockNumber")) >= Number(blockNumber);
      });
      return {
        value: await running.chain.call<string>(node, "eth_call", { to, data: encodeGet(0n) }, "latest"),
        payload: await running.chain.call<string>(node, "eth_getQuorumPayload", input),
      };
    };
    const first = await readAt(sender);
    const second = await readAt(recipient);
    const third = await readAt(outsider);
    expect(Buffer.from(decodeGet(first.value) ?? []).toString()).toMatch(/^0-\w+\./);
    expect(second).toEqual(first);
    expect(first.payload.length).toBeGreaterThan(2);
    expect(third).toEqual({ value: "0x", payload: "0x" });
  },
);

test.each(["tessera", "constellation"] as const)(
  "%s: the manual's script creates a contract that only the two parties can read",
  async (privacy) => {
    const running = await QuorumChain.start({ geth, nodes: 3, privacy });
    chain = running;
    const [script = ""] = codeBlocksOf("docs/reference/quorum.md", "js");
    const [sender, party] = running.endpoints;
    const values = [party?.attributes?.ptm, sender?.url, sender?.attributes?.ptmUrl].map(String);
    // The word "script" takes the place of the file name in process.argv.
    const sent = await execute(process.execPath, ["--input-type=module", "--eval", script, "script", ...values]);
    expect(sent.code, sent.stderr).toBe(0);
    const height = Number(await running.call(0, "eth_blockNumber"));
    const storedAt = async (node: number) => {
      await until(
        `node ${node} has the block`,
        async () => Number(await running.call(node, "eth_blockNumber")) >= height,
      );
      return Number(await running.call(node, "eth_getStorageAt", sent.stdout.trim(), "0x0", "latest"));
    };
    expect(await Promise.all([0, 1, 2].map(storedAt))).toEqual([42, 42, 0]);
  },
);

test("every operation succeeds on real nodes, and every write becomes visible on every member", async () => {
  const operations = ["transfer", "contract_call", "contract_read", "deploy"];
  const running = await start({ nodes: 3 }, operations);
  expect(await Promise.all(running.chain.endpoints.map((endpoint) => role(endpoint, running.chain.endpoints)))).toEqual(
    [0, 1, 2].map((ordinal) => ({ pod: `quorum-${ordinal}`, ordinal, role: "validator" })),
  );
  const seen = running.chain.endpoints.map(() => new Set<string>());
  const abort = new AbortController();
  const feeds = running.chain.endpoints.map(async (endpoint, index) => {
    const feed: MemberFeed = {
      endpoint,
      cursor: null,
      delivered: (receive) =>
        receive({
          opened: (isComplete) => expect(isComplete).toBe(true),
          seen: (event) => void seen[index]?.add(event),
          caughtUp: () => undefined,
          reached: () => undefined,
        }),
    };
    await expect(running.connector.observe?.(feed, abort.signal)).rejects.toThrow();
  });
  const outcomes: Outcome[] = [];
  for (const name of operations) {
    outcomes.push(...(await Promise.all([1, 2, 3].map(() => operate(running.connector, name)))));
  }
  expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
  const written = outcomes.flatMap(({ write }) => write ?? []);
  const [{ key } = { key: "" }] = written;
  const possible = written.filter((write) => write.key === key).map(({ value }) => value);
  expect(possible).toContain(await running.connector.readBackAt?.(key, 0));
  const events = outcomes.flatMap(({ event }) => event ?? []);
  expect(events).toHaveLength(9);
  await until("every event is visible on every member", () =>
    seen.every((memberEvents) => events.every((event) => memberEvents.has(event))),
  );
  abort.abort();
  await Promise.all(feeds);
});

test("the chain keeps growing under steady load after one of its four validators is killed", async () => {
  const running = await start({ nodes: 4 }, ["transfer"]);
  const height = async () => Number(await running.chain.call(0, "eth_blockNumber"));
  let isDone = false;
  const load = (async () => {
    const sent: Promise<Outcome>[] = [];
    while (!isDone) {
      sent.push(operate(running.connector, "transfer", 240_000));
      await sleep(250);
    }
    return sent;
  })();
  try {
    await running.chain.kill(3);
    const heightAtKill = await height();
    await until(
      "each of the four validators has had two turns to propose",
      async () => (await height()) >= heightAtKill + 8,
    );
    const metrics = await (await fetch(running.chain.metricsUrl(0))).text();
    const names = quorumSeries.flatMap(({ query }) => query.match(/\b[a-z0-9]+(_[a-z0-9]+)+\b/g) ?? []);
    expect(names).toContain("p2p_ingress_istanbul_100_0x15_packets"); // This metric counts round change messages.
    for (const name of names) expect(metrics).toMatch(new RegExp(`^${name} \\d`, "m"));
  } finally {
    isDone = true;
  }
  const outcomes = await Promise.all(await load);
  expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
});

test("no transaction fails when one of three validators is killed under load", async () => {
  const running = await start({ nodes: 3 }, ["transfer"]);
  const before = await Promise.all(Array.from({ length: 20 }, () => operate(running.connector, "transfer")));
  const during = Array.from({ length: 40 }, async (_, index) => {
    await sleep(25 * index);
    return await operate(running.connector, "transfer", 120_000);
  });
  await running.chain.kill(0);
  const outcomes = [...before, ...(await Promise.all(during))];
  expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
  const last = outcomes.slice(-10);
  expect(last.filter(({ endpoint }) => endpoint === 0)).toEqual([]);
});
