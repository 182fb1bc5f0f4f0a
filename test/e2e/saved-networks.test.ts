import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { expectSavedData, succeed, testNetwork } from "../support/saved-runs.ts";
import { expectVerdict } from "../support/verdict.ts";

const short = ["faults=[]", "objectives=[]", "workload.phases.measure=15s"];
const aging = "test/e2e/aging-chain.yaml";

describe.skipIf(!cluster.available)("a saved network", { timeout: 1_200_000 }, () => {
  test("of format 1 starts with a further member, and keeps its sample when it is saved again", async () => {
    const network = await testNetwork(
      "examples/kv.yaml",
      ...short,
      "network.replicas=4",
      "network.cpu=100m",
      "workload.arrival.rate=150/s",
    );
    const from = `network.from=${resolve("test/fixtures/saved/kv-format-1.orrery")}`;
    expectSavedData(await network.run(from), "held", /^198 writes/);
    const file = await network.saveAndDestroy();
    expectSavedData(await network.run(`network.from=${file}`), "held", /^3\d\d writes .* and 1 more/);
  });

  test("of CometBFT passes a report card under other names, in two slots", async () => {
    const file = await (await testNetwork("examples/cometbft.yaml")).runAndSave(...short);
    const { args, folder } = await testNetwork(
      "examples/cometbft.yaml",
      `network.from=${file}`,
      "network.cpu=100m",
      "network.cpuLimit=500m",
    );
    const card = await succeed(
      "check",
      ...args(),
      "--only",
      "wipe,power-failure",
      "--parallel",
      "2",
      "--results",
      folder,
    );
    expect(card).toMatch(/PASS: 3 passed, 0 failed/);
  });

  test("reveals migrations that damage only old data, which pass from the genesis", async () => {
    const old = await testNetwork(aging);
    expectVerdict(await old.run(), "pass");
    await old.shell("wget -q -O - http://127.0.0.1:8080/grow");
    const from = `network.from=${await old.saveAndDestroy()}`;
    const upgrade = (migration: string) => [
      `actions=[{at: 3s, upgrade: {env: {MIGRATION: ${migration}}}}]`,
      "workload.phases.measure=20s",
    ];

    const { run } = await testNetwork(aging);
    for (const migration of ["damage-blocks", "drop-keys"]) expectVerdict(await run(...upgrade(migration)), "pass");
    expectSavedData(await run(from, ...upgrade("drop-keys")), "violated", /member-0 lost \d+ writes/);
    const failed = await run(from, ...upgrade("damage-blocks"));
    expectSavedData(failed, "violated", /member-0 changed \d+ transaction lists at heights 1 to \d{3} /);
  });

  test("is captured from a member that keeps crashing, and passes with a fixed program", async () => {
    const { run, folder, name } = await testNetwork(aging);
    const failed = await run("actions=[{at: 3s, upgrade: {env: {MIGRATION: crash}}}]", "capture.volumes=true");
    expectVerdict(failed, "fail");
    const captured = join(folder, name, failed.summary.run, "network.orrery");
    expect((await execute("tar", ["-tf", captured])).stdout, failed.stderr).toContain("volumes/member-0/chain.db");
    const fixed = await run(`network.from=${captured}`);
    expectVerdict(fixed, "pass");
    expect(fixed.stderr).toContain("without a clean stop");
  });
});
