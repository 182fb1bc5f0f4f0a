import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

describe.skipIf(!cluster.available)("the proof-of-work examples", () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-litecoin-"));
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  /** Writes an example with `orrery new`, and runs it under a unique name. */
  async function run(example: string) {
    const written = await execute(process.execPath, [resolve("cli/orrery.js"), "new", example], { cwd: folder });
    expect(written.code, written.stderr).toBe(0);
    const options = ["--results", join(folder, "results"), "--destroy", "--set", `name=${example}-${process.pid}`];
    return await runExperiment([join(folder, `${example}.yaml`), ...options], cluster.environment());
  }

  test("a short partition causes a shallow reorg, and passes", async () => {
    const outcome = await run("litecoin");
    expectVerdict(outcome, "pass");
    expect(outcome.summary.metrics.reorg_depth).toBeGreaterThan(0);
    const chainProperties = outcome.summary.properties?.filter(({ checker }) => checker === "chain");
    expect(chainProperties?.map(({ state }) => state)).toEqual(Array(6).fill("held"));
  });

  test("a double spend during a long partition fails the run, and the report lists the reversed payments", async () => {
    const outcome = await run("litecoin-double-spend");
    expectVerdict(outcome, "fail");
    const { experiment, run: id, metrics } = outcome.summary;
    const report = await readFile(join(folder, "results", experiment, id, "report.html"), "utf8");
    // A reversed payment is included in a block again only if it had reached both sides before the partition.
    expect(report).toMatch(/confirmed transactions were reversed, and (none|\d+) of them (was|were) included again/);
    expect(report).toMatch(/>included again<.*?<td[^>]*>no<\/td>/s);
    expect(metrics.lost_transactions).toBeGreaterThan(0);
  });
});
