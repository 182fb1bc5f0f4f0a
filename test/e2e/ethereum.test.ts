import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const epochMs = 16_000;

describe.skipIf(!cluster.available)("the proof-of-stake example", () => {
  const name = ["--set", `name=ethereum-${process.pid}`];
  // Offline mode makes every machine test the images that Orrery builds, instead of downloaded images.
  const environment = () => ({ ...cluster.environment(), ORRERY_OFFLINE: "1" });
  let folder: string;
  let file: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-ethereum-"));
    file = join(folder, "ethereum.yaml");
    const written = await execute(process.execPath, [resolve("cli/orrery.js"), "new", "ethereum"], { cwd: folder });
    expect(written.code, written.stderr).toBe(0);
  });
  afterAll(async () => {
    const destroyed = await orrery(["destroy", file, ...name, "--remove"], environment());
    await rm(folder, { recursive: true, force: true });
    expect(destroyed.code, destroyed.stderr).toBe(0);
  });

  /** Runs the example on the network that the tests share. */
  const run = (...settings: string[]) =>
    runExperiment(
      [file, "--results", join(folder, "results"), ...name, ...settings.flatMap((setting) => ["--set", setting])],
      environment(),
    );

  const chainStates = ({ summary }: Run) =>
    summary.properties?.filter(({ checker }) => ["chain", "state"].includes(checker)).map(({ state }) => state);

  test("the chain survives a killed execution client and a partitioned minority", async () => {
    const outcome = await run();
    expectVerdict(outcome, "pass");
    expect(chainStates(outcome)).toEqual(Array(11).fill("held"));
  });

  test("finality stops while half of the stake is partitioned, and resumes afterward", async () => {
    const outcome = await run(
      "faults=[{at: 5s, for: 48s, kind: partition, links: {between: [{ordinals: [0, 1]}, others]}}]",
    );
    expectVerdict(outcome, "pass");
    expect(outcome.summary.metrics.finality_gap).toBeGreaterThan(3 * epochMs);
    const { experiment, run: id } = outcome.summary;
    const report = await readFile(join(folder, "results", experiment, id, "report.html"), "utf8");
    expect(report.match(/[^>]*block became final[^<]*/gi)).toEqual([
      expect.stringMatching(/^a block became final .+ after the last fault/),
      expect.stringMatching(/no block became final for \d/),
    ]);
    expect(chainStates(outcome)).toEqual(Array(11).fill("held"));
  });
});
