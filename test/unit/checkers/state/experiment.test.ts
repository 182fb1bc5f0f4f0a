import { expect, onTestFinished, test } from "vitest";
import type { BuiltInChecker } from "../../../../checkers/checker.ts";
import { newObservations } from "../../../../checkers/state/observations.ts";
import { addChecker } from "../../../../schema/checkers/registry.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { chainExperiment, judgeState, loopbackSpec } from "../../../support/chains/rpc-network.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

const evm = { preset: "evm", final: "finalized" };
const transfers = { operations: { transfer: 1 } };
const endpoints = [{ group: "member", ordinal: 0, pod: "member-0", url: "http://127.0.0.1:1" }];

test("explicit requests and operations override those of a preset", () => {
  const head = { get: "/head", height: "body" };
  const network = { chain: { ...evm, head, path: "/rpc" }, operations: { call: { get: "/call" } } };
  const spec = loopbackSpec(network, { operations: { transfer: 1, call: 1 } }, endpoints);
  expect(spec.parameters.chain).toMatchObject({
    head,
    block: { post: "/rpc" },
    final: { json: { params: ["finalized", false] } },
  });
  expect(spec.chain?.operations).toEqual(["transfer", "token_transfer", "unusual"]);
  expect(spec.state?.properties).toEqual(["balances", "receipts", "answers", "tags"]);
});

test("an unquoted hexadecimal fundFrom key is parsed as a string, and is left out of the run specification", () => {
  const key = `0x${"0a".repeat(32)}`;
  const text = `schema: orrery/v1
name: test
network: {system: custom, image: node, ports: {rpc: 80}, chain: {preset: evm, final: head, fundFrom: ${key}}}
workload: {operations: {transfer: 1}, arrival: {rate: 5/s}, phases: {measure: 30s}}`;
  expect(parseExperiment(text, "test.yaml").experiment.network).toMatchObject({ chain: { evm: { fundFrom: key } } });
  expect(JSON.stringify(loopbackSpec({ chain: { ...evm, fundFrom: key } }, transfers, endpoints))).not.toContain(
    "0a0a",
  );
});

test.each([
  [{ preset: "evm" }, /chain\.final.*missing/s],
  [{ final: "head" }, /chain\.head.*missing.*chain\.block.*missing/s],
  [{ preset: "cometbft" }, /network\.operations.*at least one operation/s],
  [{ ...evm, accounts: 1 }, /2 workers needs its own account/],
  [{ ...evm, fundFrom: "0x12" }, /64 hex digits/],
  [{ ...evm, to: "rpc" }, /chain\.to.*no group "rpc"/s],
  [{ ...evm, port: "http" }, /chain\.port.*no port "http"/s],
  [{ ...evm, block: { get: "/{height}", hash: "body" } }, /add `transactions`/],
  [{ ...evm, state: { get: "/state", value: "body" } }, /must contain \{height\}/],
])("rejects the chain section %j", (chain, message) => {
  expect(() => chainExperiment({ chain }, { ...transfers, workers: 2 })).toThrow(message);
});

test("a custom checker named state works unless the experiment enables the built-in state checker", async () => {
  const judge = () => ({ metrics: {}, coverage: "custom evidence" });
  onTestFinished(addChecker<BuiltInChecker>({ name: "state", title: "Custom", metrics: {}, judge }));
  const { summary } = await analyseSimulatedRun({ editSpec: (spec) => ({ ...spec, checkers: ["state"] }) });
  expect(summary.properties).toContainEqual(expect.objectContaining({ name: "state", text: "custom evidence" }));
  expect(() => chainExperiment({ chain: evm }, transfers)).toThrow(/built-in checker state/);
});

test("computes block metrics over the measure phase, and omits them if a block in that phase was not read", () => {
  const spec = loopbackSpec({ chain: evm }, transfers, endpoints);
  const heights = [1, 2, 3, 4, 5];
  const observed = {
    ...newObservations(),
    heads: heights.map((height) => ({ height, atMs: height * 10_000 })),
    blocks: heights.map((height) => ({
      height,
      gasUsed: 100 * height,
      gasLimit: 1000,
      transactions: 20 * height,
      sent: 10 * height,
      tokenTransfers: 0,
    })),
    end: { atMs: 60_000, height: 5 },
  };
  const metricsOf = (changes: object) => judgeState(spec, { ...observed, ...changes }, 15_000).judgement.metrics;
  expect(metricsOf({})).toEqual({ finalized_rate: 3, transactions_per_block: 60, gas_per_block: 300 });
  expect(metricsOf({ blocks: observed.blocks.slice(2) })).toEqual({});
});
