import { describe, expect, type TestContext, test } from "vitest";
import { NoBlockError, UnreadableResponseError } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { blocks, connect, role } from "../../../../workloads/custom/connector.ts";
import { clientSchema } from "../../../../workloads/custom/parameters.ts";
import { prepareNetwork } from "../../../../workloads/custom/prepare.ts";
import { blocks as quorumBlocks } from "../../../../workloads/quorum/connector.ts";
import {
  call,
  custom,
  endpointAt,
  rpcServer,
  specOf,
  withChain,
  withPrepare,
} from "../../../support/chains/custom-chain.ts";

const context = { sequence: 1, random: seededRandom(1, 1), headers: {}, remainingMs: () => 5_000 };

describe("a replicated log", () => {
  const connector = `export const connect = () => ({ entry: ({ height }) => (height > 2 ? null : "same") });`;
  const log = (more: object = {}) => withChain({ block: { call: "entry", entry: "body", ...more } }, { connector });

  test("is read as one block per log position, and equal entries at different positions get different hashes", async () => {
    const spec = specOf(log());
    const read = async (position: number) =>
      await blocks(spec.parameters)?.block(endpointAt("http://node:1"), position);
    const first = await read(1);
    const second = await read(2);
    expect([spec.chain?.isLog, first?.transactions, second?.transactions]).toEqual([true, ["same"], ["same"]]);
    expect(first?.hash).not.toBe(second?.hash);
    await expect(read(3)).rejects.toThrow(NoBlockError);
  });

  test("a member counts as running if it returns its last log position, when no HTTP or role request is configured", async () => {
    const connectorSource = `export const connect = ({ ordinal }) => ({ last: () => (ordinal === 0 ? 1 : Promise.reject(new Error("down"))) });`;
    const { parameters } = specOf(
      withChain({ head: { call: "last", height: "body" } }, { connector: connectorSource }),
    );
    const members = [0, 1].map((ordinal) => role(endpointAt("http://127.0.0.1:1", ordinal), [], parameters));
    expect(await Promise.all(members)).toEqual([{ pod: "member-0", ordinal: 0, role: "member" }, undefined]);
  });

  test("cannot be configured with a `hash` field, and a lost_entries objective is rejected for a network without a log", () => {
    expect(() => specOf(log({ hash: "body" }))).toThrow("`entry` instead of hash");
    expect(() => specOf(custom(), { objectives: [{ metric: "lost_entries", max: 0 }] })).toThrow("`entry` in network");
  });
});

describe("the prepare request", () => {
  test("fails the run with the last error if it never succeeds", async (t) => {
    const client = clientSchema.parse(specOf(withPrepare).parameters);
    const node = await rpcServer(t, () => "exists");
    await expect(prepareNetwork(client, node, 0)).rejects.toThrow(/prepare did not succeed at member-0.*is false/);
  });
});

describe("the block reader", () => {
  test.for([
    [26, 26],
    ["26", 26],
    ["0x1A", 26],
  ])("parses the height %j as %i", async ([height, expected], t) => {
    const node = await rpcServer(t, () => height);
    const reader = blocks(specOf(withChain({ head: { ...call("height"), height: "json.result" } })).parameters);
    expect(await reader?.head(node)).toBe(expected);
  });

  test.for([[null], [""], [-1], [1.5], ["1a"], [[3]], [true]])("rejects %j as a height", async ([height], t) => {
    const node = await rpcServer(t, () => height);
    const reader = blocks(specOf(withChain({ head: { ...call("height"), height: "json.result" } })).parameters);
    await expect(reader?.head(node)).rejects.toThrow(UnreadableResponseError);
  });

  test("formats a height as a number, a string or hex, and supports arithmetic on numeric strings", async (t) => {
    const node = await rpcServer(t, (method, params) => (method === "block" ? JSON.stringify(params) : "0x10"));
    const block = { ...call("block", "{height}", "{string(height)}", "{height.hex()}"), hash: "json.result" };
    const final = { ...call("height"), height: "json.result.number() - 2" };
    const reader = blocks(specOf(withChain({ block, final }, { operations: { send: { get: "/" } } })).parameters);
    expect(await reader?.block(node, 26)).toEqual({ hash: '[26,"26","0x1a"]', transactions: [] });
    expect(await reader?.final?.(node)).toBe(14);
  });

  test("rejects a block number as a hash, and quotes a short response in the error", async (t) => {
    const node = await rpcServer(t, (_, [height]) => (height === "0x1a" ? { number: height } : null));
    const block = { ...call("block", "{height.hex()}"), hash: "json.result.number", transactions: "[]" };
    const reader = blocks(specOf(withChain({ block })).parameters);
    await expect(reader?.block(node, 26)).rejects.toThrow('"json.result.number" gives a height, 0x1a, not a hash');
    await expect(reader?.block(node, 27)).rejects.toThrow('the response is {"jsonrpc":"2.0","id":1,"result":null}');
  });

  test("can call a connector function for each kind of request", async () => {
    const connector = `export const connect = () => ({
      head: () => 7,
      block: ({ height }) => (height < 3 ? null : { hash: "h" + height, extrinsics: ["x"] }),
    });`;
    const head = { call: "head", height: "body" };
    const block = { call: "block", hash: "json.hash", transactions: "json.extrinsics" };
    const {
      parameters,
      endpoints: [node = expect.fail()],
    } = specOf(withChain({ head, block, final: head }, { connector }));
    const reader = blocks(parameters);
    expect([await reader?.head(node), await reader?.final?.(node)]).toEqual([7, 7]);
    expect(await reader?.block(node, 5)).toEqual({ hash: "h5", transactions: ["x"] });
    await expect(reader?.block(node, 2)).rejects.toThrow(UnreadableResponseError);
  });

  test("reads Ethereum blocks for the `quorum` system, and detects that a node does not have a block", async (t) => {
    const block = { hash: "0xab", parentHash: "0xaa", number: "0xff", transactions: ["0xcd"] };
    const node = await rpcServer(t, (method, [height]) =>
      method === "eth_blockNumber" ? "0xff" : height === "0xff" ? block : null,
    );
    const reader = quorumBlocks();
    const expected = { hash: "0xab", parent: "0xaa", transactions: ["0xcd"] };
    expect(await reader.block(node, await reader.head(node))).toMatchObject(expected);
    await expect(reader.block(node, 256)).rejects.toThrow(NoBlockError);
  });

  test.for<[string, object, unknown, boolean]>([
    ["a null result", {}, null, true],
    ["a block of another height", { height: "json.result.slot" }, { slot: 4, hash: "h" }, true],
    ["a response that matches `absent`", { absent: "has(json.result.skipped)" }, { skipped: true }, true],
    ["any other response without a hash", {}, { skipped: true }, false],
  ])("given %s (config %j, response %j), reports the block as absent: %s", async ([, fields, result, isAbsent], t) => {
    const node = await rpcServer(t, () => result);
    const block = { ...call("block", "{height}"), hash: "json.result.hash", transactions: "[]", ...fields };
    const reader = blocks(specOf(withChain({ block })).parameters);
    const error = await reader?.block(node, 5).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UnreadableResponseError);
    expect(error instanceof NoBlockError).toBe(isAbsent);
  });

  test.each([
    [{ consensus: "qbft" }, 0],
    [{ consensus: "raft", nodes: 3 }, 0],
    [{ consensus: "clique", nodes: 7, validators: 5 }, 5],
    [{ consensus: "clique", chain: { final: { depth: 2 } } }, 2],
  ])("treats the blocks of a `quorum` network with the settings %j as final at depth %i", (section, depth) => {
    const workload = { operations: { transfer: 1 }, arrival: { rate: "5/s" }, phases: { measure: "30s" } };
    const operations = ["transfer", "contract_call", "private_transfer", "deploy"];
    expect(specOf({ system: "quorum", ...section }, { workload }).chain).toMatchObject({
      depth,
      settleMs: 60_000,
      operations,
    });
  });
});

describe("a transaction", () => {
  const send = async (t: TestContext, transaction: string, resultOf: () => unknown) => {
    const nodes = [await rpcServer(t, resultOf), { ...(await rpcServer(t, resultOf)), ordinal: 1 }];
    const operations = { send: { ...call("send", "{key}", "{value}"), writes: true, transaction } };
    const connector = await connect(specOf(custom({ operations }), {}, nodes), { worker: 0 });
    t.onTestFinished(() => connector.close());
    return await connector.operations.send?.(context);
  };

  test("can get its ID from the response", async (t) => {
    expect(await send(t, "json.result", () => "0xabc")).toMatchObject({ ok: true, transaction: "0xabc" });
  });

  test("fails if it is acknowledged without an ID", async (t) => {
    expect(await send(t, "json.result.hash", () => ({}))).toMatchObject({ ok: false, code: "unexpected_answer" });
  });

  test("is sent only once, and keeps its ID if the response is lost", async (t) => {
    let received = 0;
    const outcome = await send(t, "'tx-' + key", () => {
      received += 1;
    });
    expect(outcome).toMatchObject({ ok: false, transaction: expect.stringMatching(/^tx-w0-/) });
    expect(received).toBe(1);
  });
});

describe("an experiment is rejected if it has", () => {
  const objectives = (metric: string) => ({ objectives: [{ metric, max: metric.includes(".") ? "5s" : 0 }] });
  test.each<[string, object, object, RegExp]>([
    [
      "a block request without the height",
      withChain({ block: { get: "/block", hash: "body" } }),
      {},
      /must contain \{height\}/,
    ],
    ["no finality rule", withChain({ final: undefined }), {}, /network\.chain\.final/],
    ["a transaction but no chain section", custom({ chain: undefined }), {}, /cannot be looked up/],
    [
      "a `call` request but no connector",
      withChain({ head: { call: "head", height: "body" } }),
      {},
      /chain\.head\.call/,
    ],
    [
      "a lost_transactions objective but no transaction",
      custom({ operations: { send: { get: "/" } } }),
      objectives("lost_transactions"),
      /needs an operation that submits/,
    ],
    [
      "a finality objective for an operation that is not a transaction",
      custom({ operations: { send: { get: "/" } } }),
      objectives("send.finality.p50"),
      /send\.finality\.p50/,
    ],
    ["a catch-up objective for a member that does not exist", custom(), objectives("catch_up_time.7"), /member 7/],
  ])("%s", (_, network, rest, message) => {
    expect(() => specOf(network, rest)).toThrow(message);
  });
});
