import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

test.skipIf(!cluster.available)(
  "the chain forks if two of four QBFT validators each run twice with the same key",
  async () => {
    const results = await mkdtemp(join(tmpdir(), "orrery-twins-"));
    onTestFinished(() => rm(results, { recursive: true, force: true }));
    const settings = [`name=quorum-twins-${process.pid}`, "network.twins.of=[0, 1]"].flatMap((setting) => [
      "--set",
      setting,
    ]);
    const run = await runExperiment(
      ["examples/quorum-twins.yaml", "--results", results, "--destroy", ...settings],
      cluster.environment(),
    );
    expectVerdict(run, "fail");
    const text = expect.stringMatching(/^the chain forked at .*50 % of the voting weight, more than a third$/);
    expect(run.summary.properties).toContainEqual(
      expect.objectContaining({ name: "agreement", state: "violated", text }),
    );
  },
);
