import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const script = await readFile("examples/setup/cosmos.sh", "utf8");

/** Returns a line of the setup script that changes a setting of CometBFT. It fails if there is no such setting. */
const configure = (key: string, value: string): string =>
  `grep -q '^${key} = ' /setup/0/config/config.toml; sed -i 's/^${key} = .*/${key} = ${value}/' /setup/*/config/config.toml`;
const limitBlockGas = `sed -i 's/"max_gas": "-1"/"max_gas": "10000000"/' /setup/*/config/genesis.json`;

const withSetup = (...lines: string[]): string => `network.files=${JSON.stringify({ "/setup.sh": lines.join("\n") })}`;
const withMinimumPrice = (price: string): string => `network.command[4]=--minimum-gas-prices=${price}`;
const shortRun = [
  "network.replicas=3",
  "network.weights=[1, 1, 1]",
  "workload.phases={warmup: 8s, measure: 30s}",
  "faults=[]",
];

describe.skipIf(!cluster.available)("the cosmos preset on wasmd with the settings of other chains", () => {
  let results: string;
  beforeAll(async () => {
    results = await mkdtemp(join(tmpdir(), "orrery-cosmos-"));
  });
  afterAll(async () => {
    if (results !== undefined) await rm(results, { recursive: true, force: true });
  });
  const argumentsFor = (...settings: string[]) => [
    "examples/cosmos.yaml",
    "--results",
    results,
    "--destroy",
    ...settings.flatMap((one) => ["--set", one]),
  ];
  const run = (...settings: string[]) => runExperiment(argumentsFor(...settings), cluster.environment());

  test("the example passes with a minimum gas price and keep-invalid-txs-in-cache", async () => {
    const outcome = await run(
      withMinimumPrice("0.03stake"),
      withSetup(script, configure("keep-invalid-txs-in-cache", "true")),
    );
    expectVerdict(outcome, "pass");
    expect(outcome.stdout).toMatch(/member-0.* signed again/);
    expect(outcome.stdout).not.toContain("the chain did not accept");
  });

  test("with fees in a separate denomination, a full block of 10 million gas holds at least 80 sends", async () => {
    const funded = script.replace('{"denom": "utest"', '{"denom": "ufee", "amount": "10000000000"}, $&');
    const outcome = await run(
      ...shortRun,
      withMinimumPrice("0.2ufee"),
      withSetup(funded, limitBlockGas, configure("timeout_commit", '"3s"')),
      "network.chain.accounts=200",
      "workload.operations={send: 1}",
      "workload.arrival={users: 190}",
      "objectives=[{metric: transactions_per_block, min: 80}, {metric: gas_per_block, max: 10000000}, {metric: success_ratio, min: 1}]",
    );
    expectVerdict(outcome, "pass");
  });

  test("a chain with discard_abci_responses is refused with that cause", async () => {
    // A run without a verdict keeps its network, so that the cause can be examined.
    onTestFinished(() => removeStack("examples/cosmos.yaml", cluster.environment()));
    const settings = [...shortRun, withSetup(script, configure("discard_abci_responses", "true"))];
    const { code, stderr } = await orrery(["run", ...argumentsFor(...settings)], cluster.environment());
    expect(stderr).toMatch(/node is not persisting.*Set discard_abci_responses = false/s);
    expect(code).toBe(4);
  });

  test("all operations and forms succeed on Cosmos SDK 0.47, with a gas price and a gas limit", async () => {
    const addAccounts =
      "for one in $ORRERY_ACCOUNTS; do app genesis add-genesis-account $one 1000000000000stake,1000000000000utest; done";
    const outcome = await run(
      ...shortRun,
      "network.image={go: github.com/CosmWasm/wasmd/cmd/wasmd@v0.45.0, cgo: true}",
      withMinimumPrice("0.03stake"),
      withSetup(script.replace(/^app genesis bulk-add.*/m, addAccounts), limitBlockGas),
      "network.chain.accounts=24",
      "workload.operations={send: 1, stake: 1, unusual: 2}",
      "objectives=[{metric: success_ratio, min: 1}]",
    );
    expectVerdict(outcome, "pass");
    expect(outcome.stdout).not.toContain("the chain did not accept");
  });
});
