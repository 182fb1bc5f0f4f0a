import { expect, test } from "vitest";
import { loadExperiment, parseExperiment } from "../../../../schema/load.ts";
import { lineMatcher } from "../../../../schema/logs/line-matcher.ts";
import { chainExperiment, loopbackSpec } from "../../../support/chains/rpc-network.ts";

const endpoints = [{ group: "member", ordinal: 0, pod: "member-0", url: "http://127.0.0.1:1" }];
const sends = { operations: { send: 1 } };

const withUpgrade = (preset: string) =>
  parseExperiment(
    `schema: orrery/v1
name: test
network: {system: custom, image: node, ports: {rpc: 80}, chain: {preset: ${preset}}, operations: {get: {get: /}}}
workload: {operations: {get: 1}, arrival: {rate: 5/s}, phases: {measure: 60s}}
actions: [{at: {blocks: 20}, upgrade: {image: "node:2", proposal: v0.60}}]`,
    "test.yaml",
  ).experiment;

test("the preset has the requests and whole answers of cometbft, and its own operations and state rules", () => {
  const spec = loopbackSpec({ chain: { preset: "cosmos", prefix: "wasm" } }, sends, endpoints);
  expect(spec.parameters).toMatchObject({
    chain: { head: { json: { method: "status" } } },
    wholeAnswers: { preset: "cosmos", mayDiffer: expect.arrayContaining(["txs_results.log"]) },
    preset: { name: "cosmos", settings: { prefix: "wasm", denom: "stake", sendDenom: "utest", gasPrice: 0 } },
  });
  expect(spec.chain?.operations).toEqual(["send", "stake", "unusual"]);
  expect(spec.state?.properties).toEqual(["state", "balances", "answers", "tags"]);
});

test.each([
  [{ preset: "cosmos", denom: "utest" }, /sendDenom.*must differ/s],
  [{ preset: "cosmos", feeDenom: "utest" }, /feeDenom.*must differ/s],
  [{ preset: "cosmos", fundFrom: "00" }, /fundFrom.*needs the evm preset/s],
  [{ preset: "evm", final: "head", prefix: "wasm" }, /prefix.*needs the cosmos preset/s],
  [{ preset: "cosmos", final: "finalized" }, /no tag finalized/],
])("rejects the chain section %j", (chain, message) => {
  const operations = { [chain.preset === "evm" ? "transfer" : "send"]: 1 };
  expect(() => chainExperiment({ chain }, { operations })).toThrow(message);
});

test("an upgrade with a proposal switches at the line of its halt, in a text log or in a JSON log", () => {
  const matches = lineMatcher(Object(withUpgrade("cosmos").actions[0]?.upgrade?.switch).log);
  const line = (name: string) => `UPGRADE "${name}" NEEDED at height: 21`;
  const lines = [line("v0.60"), JSON.stringify({ message: line("v0.60") }), line("v0x60"), line("v0.601")];
  expect(lines.map((one) => Boolean(matches(one)))).toEqual([true, true, false, false]);
});

test("a proposal is refused if the preset has no governance", () => {
  expect(() => withUpgrade("cometbft")).toThrow(/proposal.*preset can propose upgrades/s);
});

test("a selection by weight keeps its bound for the time of the fault", async () => {
  const { experiment } = await loadExperiment("examples/cosmos.yaml");
  expect(experiment.faults[1]).toMatchObject({ links: { between: [{ weight: "over 1/3" }, "others"] } });
});
