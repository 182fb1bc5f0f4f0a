import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

describe.skipIf(!cluster.available)("blockchains that an experiment file describes", () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-chain-"));
  });
  afterAll(async () => {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  /** Runs an experiment under a unique name. It asks no registry, so every machine tests the image that Go builds. */
  const run = (file: string, name: string) =>
    runExperiment([file, "--results", join(folder, "results"), "--destroy", "--set", `name=${name}-${process.pid}`], {
      ...cluster.environment(),
      ORRERY_OFFLINE: "1",
    });

  test("the output of `orrery new cometbft` passes with a validator down and with a partition that heals", async () => {
    const written = await execute(process.execPath, [resolve("cli/orrery.js"), "new", "cometbft"], { cwd: folder });
    expect(written.code, written.stderr).toBe(0);
    const outcome = await run(join(folder, "cometbft.yaml"), "cometbft");
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults).toMatchObject([
      { kind: "kill", applied: true },
      { kind: "partition", applied: true },
    ]);
    expect(outcome.summary.objectives[0]).toMatchObject({ metric: "lost_transactions", met: true });
  });

  describeExtended("geth with Clique", () => {
    test("a partition causes a reorg that changes no final block", async () => {
      const outcome = await run("examples/geth-clique.yaml", "geth-clique");
      expectVerdict(outcome, "pass");
      expect(outcome.summary.objectives).toContainEqual(expect.objectContaining({ metric: "reorgs", met: true }));
    });
  });
});
