import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Summary } from "../../schema/results/summary.ts";
import { orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Runs the examples that deploy custom programs. */
describe.skipIf(!cluster.available)("custom networks", () => {
  let results: string;
  let env: NodeJS.ProcessEnv;
  beforeAll(async () => {
    env = cluster.environment();
    results = await mkdtemp(join(tmpdir(), "orrery-custom-"));
  });
  afterAll(async () => {
    if (results !== undefined) await rm(results, { recursive: true, force: true });
  });

  /** Runs an example under a unique name with `--set` overrides, asserts its verdict and returns its summary. */
  async function run(example: string, verdict: Summary["verdict"], ...values: readonly string[]): Promise<Summary> {
    const name = `name=${example.replace(".yaml", "")}-${process.pid}`;
    const set = [name, "network.cpu=150m", ...values].flatMap((value) => ["--set", value]);
    const outcome = await runExperiment([`examples/${example}`, "--results", results, "--destroy", ...set], env);
    expectVerdict(outcome, verdict);
    return outcome.summary;
  }

  test("etcd without fsync loses writes in a power failure of all members", async () => {
    const { objectives, faults, durability } = await run(
      "custom-power.yaml",
      "fail",
      "network.args=[--unsafe-no-fsync]",
    );
    expect(faults).toMatchObject([{ applied: true }]);
    expect(objectives[0]).toMatchObject({ metric: "lost_writes", met: false });
    expect(durability?.examples?.length).toBeGreaterThan(0);
  });

  describeExtended("other examples", () => {
    test("etcd with fsync loses no writes in that power failure", async () => {
      await run("custom-power.yaml", "pass");
    });

    test("a run detects lost writes and stale reads in a scripted service that replicates writes too late", async () => {
      const { objectives, history } = await run("custom-script.yaml", "fail");
      const missed = objectives.filter(({ met }) => !met).map(({ metric }) => metric);
      expect(missed.toSorted()).toEqual(["linearizable", "lost_writes", "missing_writes"]);
      expect(history?.proof?.operations.length).toBeLessThan(5);
    });

    test("etcd returns stale reads while its leader is partitioned, unless reads use a quorum", async () => {
      const example = "custom-stale-reads.yaml";
      const { objectives, faults } = await run(example, "fail");
      expect(faults).toMatchObject([{ applied: true }]);
      expect(objectives).toMatchObject([{ metric: "linearizable", met: false }]);
      await run(example, "pass", "network.operations.get.get=/v2/keys/{key}?quorum=true");
    });

    test("Redis, accessed over its native protocol, loses writes that its primary had not saved to disk", async () => {
      const { objectives, faults } = await run("custom-redis.yaml", "fail");
      expect(faults).toMatchObject([{ applied: true }]);
      expect(objectives[0]).toMatchObject({ metric: "lost_writes", met: false });
    });

    test("if the settings of a deployed network have changed, the run starts only after all members have been replaced", async () => {
      const set = [`name=custom-redis-${process.pid}`, "network.cpu=150m"].flatMap((value) => ["--set", value]);
      const deployed = await orrery(["up", "examples/custom-redis.yaml", ...set], env);
      expect(deployed.code, deployed.stderr).toBe(0);
      const { objectives } = await run("custom-redis.yaml", "pass", "network.env.LOG=yes");
      expect(objectives[0]).toMatchObject({ metric: "lost_writes", met: true });
    });
  });
});
