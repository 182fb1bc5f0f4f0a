import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectSavedData, testNetwork } from "../support/saved-runs.ts";
import { expectVerdict } from "../support/verdict.ts";

const propertyOf = ({ summary }: Run, property: string) => summary.properties?.find(({ name }) => name === property);

describe.skipIf(!cluster.available)("the cosmos preset on wasmd", () => {
  let results: string;
  beforeAll(async () => {
    results = await mkdtemp(join(tmpdir(), "orrery-cosmos-"));
  });
  afterAll(async () => {
    if (results !== undefined) await rm(results, { recursive: true, force: true });
  });
  const run = (example: string, ...settings: string[]) =>
    runExperiment(
      [`examples/${example}.yaml`, "--results", results, "--destroy", ...settings.flatMap((one) => ["--set", one])],
      cluster.environment(),
    );

  test("the example passes: the set changes, and a jailed validator signs again", async () => {
    const outcome = await run("cosmos");
    expectVerdict(outcome, "pass");
    expect(propertyOf(outcome, "participation")?.text).toMatch(/set changed \d+ times; .*member-0.* signed again/);
    expect(propertyOf(outcome, "balances")?.state).toBe("held");
  });

  test("a proxy that serves a wrong balance fails the run by name", async () => {
    const proxy = {
      image: { packages: ["python3"] },
      command: ["python3", "/proxy.py"],
      files: { "/proxy.py": await readFile("test/support/chains/cosmos-proxy.py", "utf8") },
      ports: { proxy: 8080 },
      cpu: "50m",
      cpuLimit: "500m",
    };
    const outcome = await run(
      "cosmos",
      "network.replicas=3",
      "network.weights=[1, 1, 1]",
      `network.containers=${JSON.stringify({ proxy })}`,
      "network.prepare={post: /defect, port: proxy}",
      "network.chain.port=proxy",
      "workload.operations={send: 1}",
      "workload.phases={warmup: 2s, measure: 15s}",
      "faults=[]",
    );
    expectVerdict(outcome, "fail");
    expect(propertyOf(outcome, "balances")?.text).toMatch(
      /member-0 served \d+ as the balance of wasm1\w+, but the transactions imply/,
    );
  });

  test("a governance upgrade from wasmd 0.55 to 0.60 passes, and a new node replays it", async () => {
    const outcome = await run("cosmos-upgrade");
    expectVerdict(outcome, "pass");
    expect(["upgrade", "replay"].map((name) => propertyOf(outcome, name)?.state)).toEqual(["held", "held"]);
  });

  test("the example passes from a saved network", async () => {
    const network = await testNetwork("examples/cosmos.yaml");
    const file = await network.runAndSave("faults=[]", "workload.phases.measure=25s");
    expectSavedData(await run("cosmos", `network.from=${file}`), "held", /blocks.* at member-0/);
  });

  test("the governance upgrade passes from a chain that the old release has grown for ten minutes", {
    timeout: 3_600_000,
  }, async () => {
    const network = await testNetwork("examples/cosmos-upgrade.yaml");
    const file = await network.runAndSave("actions=[]", "network.chain.replay=false", "workload.phases.measure=10m");
    const outcome = await run("cosmos-upgrade", `network.from=${file}`);
    expectSavedData(outcome, "held", /32 blocks/);
    expect(propertyOf(outcome, "replay")?.text).toMatch(/synced heights 1 to \d{3}/);
  });

  describe("with wasmd 0.60.8 and 0.60.11", () => {
    test("unusual transactions split the chain", async () => {
      const outcome = await run("cosmos-split");
      expectVerdict(outcome, "fail");
      expect(propertyOf(outcome, "state")?.state).toBe("violated");
      expect(propertyOf(outcome, "answers")?.text).toMatch(
        /the transaction is \w{64} \((last share|entire delegation): Msg/,
      );
    });

    test.each(["actions=[]", "workload.operations={send: 1}"])("the run passes with %s", async (setting) => {
      expectVerdict(await run("cosmos-split", setting), "pass");
    });
  });
});
