import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

// In jvm.yaml, operations succeed only if the setup command could run awk and the JVM sized its heap from the
// container's memory limit.
test.skipIf(!cluster.available)(
  "images built from packages have a shell, and have java and awk on the PATH",
  async () => {
    const results = await mkdtemp(join(tmpdir(), "orrery-jvm-"));
    onTestFinished(() => rm(results, { recursive: true, force: true }));
    const args = ["test/e2e/jvm.yaml", "--results", results, "--destroy", "--set", `name=jvm-${process.pid}`];
    const outcome = await runExperiment(args, cluster.environment());
    expectVerdict(outcome, "pass");
    expect(outcome.summary.objectives).toMatchObject([{ metric: "success_ratio", met: true }]);
  },
);
