import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { exactDigitsIfRounded } from "../../../../schema/files/exact-numbers.ts";
import { type Changes, type LoadedExperiment, loadExperiment, parseExperiment } from "../../../../schema/load.ts";

const big = "1000000000000000001";

/** Returns an experiment in syntax that is valid as JSON, YAML and TypeScript. */
const experiment = (operation: string, objectives = "") => `{
  "schema": "orrery/v1", "name": "test",
  "network": {"system": "custom", "image": "node", "ports": {"http": 80}, "metrics": {}, "operations": {"pay": ${operation}}},
  "workload": {"operations": {"pay": 1}, "arrival": {"rate": "10/s"}, "phases": {"measure": "30s"}},
  "objectives": [${objectives}]
}`;
const withAmount = (amount: string) => experiment(`{"post": "/pay", "json": {"amount": ${amount}}}`);

async function load(name: string, text: string, changes: Changes = {}): Promise<LoadedExperiment> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-numbers-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, name), text);
  return await loadExperiment(join(folder, name), changes);
}

const aliased = experiment("*pay").replace("{", `{"x-pay": &pay {post: /pay, json: {amount: ${big}}},`);

test.each<[string, string, Changes]>([
  ["a.yaml", withAmount(big), {}],
  ["a.json", withAmount(big), { seed: "2" }],
  ["hex.yaml", withAmount("0xde0b6b3a7640001"), { seed: "2" }],
  ["a.mjs", `export const experiment = ${withAmount(`${big}n`)}`, {}],
  ["set.yaml", withAmount("1"), { "network.operations.pay.json.amount": big }],
  ["alias.yaml", aliased, { "network.operations.pay.post": "/other" }],
])("keeps a large integer exact in %s and in the recorded experiment", async (name, text, changes) => {
  const loaded = await load(name, text, changes);
  const recorded = parseExperiment(loaded.source, "experiment.yaml", { recorded: true });
  for (const { experiment, warnings } of [loaded, recorded]) {
    expect(experiment.network).toMatchObject({ operations: { pay: { json: { amount: `{${big}}` } } } });
    expect(warnings).toEqual([]);
  }
});

test("keeps a large integer exact as a mapping key", async () => {
  const { experiment } = await load("a.yaml", withAmount(`{${big}: 1}`));
  expect(experiment.network).toMatchObject({ operations: { pay: { json: { amount: { [big]: 1 } } } } });
});

test.each([
  ["a.mjs", `export const experiment = ${withAmount(big)}`, "Write it as a bigint"],
  ["a.yaml", experiment("{get: /}", `{promql: max(height), max: ${big}}`), `${big} is rounded`],
  ["a.yaml", experiment('{get: /, ok: "bytes(body).json().a == 1"}'), "Write text.json()"],
])("warns if a large integer is used where it would be rounded (case %#)", async (name, text, warning) => {
  expect(JSON.stringify((await load(name, text)).warnings)).toContain(warning);
});

test.each([
  ["1000000000000000000", undefined],
  ["1.50", undefined],
  ["1e18", undefined],
  ["007", undefined],
  ["+09007199254740993", "9007199254740993"],
  ["-.12345678901234567891", "-0.12345678901234567891"],
  ["1e400", "1e400"],
])(
  "exactDigitsIfRounded returns the digits of %s only if converting it to a double would change its value",
  (source, digits) => {
    expect(exactDigitsIfRounded(Number(source), source)).toBe(digits);
  },
);
