import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { cluster } from "./cluster.ts";
import { runExperiment } from "./run-experiment.ts";

/** Runs an experiment on a new network with the given faults and measure phase, and one lenient objective. */
export async function runWithFaults(file: string, measure: string, faults: readonly object[]) {
  const results = await mkdtemp(join(tmpdir(), "orrery-faults-"));
  onTestFinished(() => rm(results, { recursive: true, force: true }));
  const settings = [
    `name=faults-${process.pid}`,
    `faults=${JSON.stringify(faults)}`,
    `workload.phases.measure=${measure}`,
    "objectives=[{metric: success_ratio, min: 0.1}]",
  ];
  const args = [file, "--results", results, "--destroy", ...settings.flatMap((setting) => ["--set", setting])];
  return await runExperiment(args, { ...cluster.environment(), ORRERY_OFFLINE: "1" });
}
