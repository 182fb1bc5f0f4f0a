import { describe, expect, type TestContext, test } from "vitest";
import { checkServer } from "../../../../workloads/custom/conformance.ts";
import { connect } from "../../../../workloads/custom/connector.ts";
import { custom, rpcServer, specOf, withChain, withPrepare } from "../../../support/chains/custom-chain.ts";
import { type StubShape, stubChain, stubSection } from "../../../support/chains/stub-chain.ts";

describe("the prepare request", () => {
  test("is sent by the first worker until it succeeds", async (t) => {
    const results = ["created", "no leader", undefined];
    const spec = specOf(withPrepare, {}, [await rpcServer(t, () => results.pop())]);
    await (await connect(spec, { worker: 1 })).close();
    expect(results).toHaveLength(3);
    await (await connect(spec, { worker: 0 })).close();
    expect(results).toEqual([]);
  });
});

describe("the conformance check", () => {
  const problems = async ({ onTestFinished }: TestContext, network: object, shape: StubShape = {}) => {
    const { endpoints, close } = await stubChain(1, 50, shape);
    onTestFinished(close);
    const findings = await checkServer(endpoints[0]?.url ?? "", undefined, specOf(network).parameters);
    return findings.flatMap(({ rule, problem }) => (problem === undefined ? [] : `${rule}: ${problem}`));
  };

  test("accepts a correct `chain` section in the network configuration", async (t) => {
    expect(await problems(t, custom())).toEqual([]);
  });

  const linked = { ...stubSection.chain.block, parent: "json.result.block.header.last_block_id.hash" };

  test.for<[string, StubShape]>([
    ["heights without a block", { emptyEvery: 2 }],
    ["a large first height and no empty blocks", { firstHeight: 5_000_000, needsTransactions: true }],
    [
      "no empty blocks, and blocks that are readable only after the next block",
      { needsTransactions: true, indexLag: 1 },
    ],
    ["many blocks before a transaction is included", { inclusionDelay: 30 }],
    ["8 MB blocks", { padding: 8_000_000, needsTransactions: true }],
  ])("accepts a chain with %s", async ([, shape], t) => {
    expect(await problems(t, withChain({ block: linked }), shape)).toEqual([]);
  });

  test("reports a parent hash that does not match the previous block", async (t) => {
    const block = { ...linked, parent: "json.result.block_id.hash" };
    expect(await problems(t, withChain({ block }))).toEqual([
      expect.stringMatching(/^chain\.block\.parent .*: it gives \w+ at height \d+, but block \d+ is \w+$/),
    ]);
  });

  test("shows the ID of the sent transaction next to an ID from the blocks if no block contains the sent ID", async (t) => {
    const operations = { send: { ...stubSection.operations.send, transaction: "'raw ' + key" } };
    expect(await problems(t, custom({ operations }))).toEqual([
      expect.stringMatching(
        /^the transaction of send appears in a block: `transaction` gives raw \S+, but the new blocks have \w{40}/,
      ),
    ]);
  });

  test("reports a hash that is the same for every block, and a height that is missing from the response", async (t) => {
    const block = { ...stubSection.chain.block, hash: "json.jsonrpc + '-chain'" };
    const final = { get: "/status", height: "json.result.finalized" };
    expect(await problems(t, withChain({ block, final }))).toEqual([
      expect.stringMatching(/own hash: heights \d+ and \d+ both give 2\.0-chain$/),
      expect.stringMatching(/^chain\.final .*"json\.result\.finalized" cannot be found/),
    ]);
  });
});
