import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type Analysis, analyseRun } from "../../../analysis/summary.ts";
import type { WorkerResult } from "../../../schema/results/run-files.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { makeRunFolder, type RunOptions } from "./results.ts";

/** The options of a short passing run: 100 operations per second for 10 s, with the leader killed at 4 s. */
export const shortRun: RunOptions = {
  ratePerSecond: 100,
  operations: { put: 1, get: 3 },
  warmupMs: 2_000,
  measureMs: 10_000,
  killAtMs: 4_000,
  objectives: [
    { metric: "success_ratio", min: 0.9 },
    { metric: "lost_writes", max: 0 },
  ],
};

/** Returns an edit that switches the experiment to another system, so objectives can use that system's metrics. */
export const asSystem =
  (system: string, operation: string, parameters: object): NonNullable<RunOptions["editExperiment"]> =>
  (experiment) => ({
    ...experiment,
    network: { system },
    workload: { ...experiment.workload, operations: { [operation]: 1 }, parameters },
    faults: [],
  });

/** Sets a worker's clock 2 s ahead of the conductor's. Its recorded timestamps remain on the conductor's clock. */
export const fastClock = (worker: WorkerResult): WorkerResult => ({
  ...worker,
  clock: { ...worker.clock, offsetMs: 2_000, end: { offsetMs: 2_000, roundTripMs: 0.6 } },
});

/** Returns a temporary `<experiment>/<run>` path that is removed after the test. */
export async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-analysis-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return join(folder, "kv", "run-1");
}

/** Creates a run folder, applies `change` to it, and analyses it. */
export async function analyseSimulatedRun(
  options: RunOptions = {},
  change: (folder: string) => Promise<void> = async () => {},
): Promise<Analysis> {
  const folder = await temporaryFolder();
  await makeRunFolder(folder, { ...shortRun, ...options });
  await change(folder);
  return analyseRun(folder);
}

/** Returns the summary of a short run with an outage of 900 ms. It can be called outside of a test. */
export async function summaryWithOutage(): Promise<Summary> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-analysis-"));
  try {
    await makeRunFolder(folder, { ...shortRun, outage: { fromMs: 4_002, forMs: 900, manner: "refused" } });
    return (await analyseRun(folder)).summary;
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Returns the distinct names of the checks that made a run invalid. */
export const failedChecks = ({ summary }: Analysis): string[] => [
  ...new Set(summary.reasons.map((reason) => reason.check)),
];
/** Returns the distinct names of the checks that produced a warning. */
export const warningChecks = ({ summary }: Analysis): string[] => [
  ...new Set(summary.warnings.map((warning) => warning.check)),
];

/** Returns the verdict and the state of each property, by name. */
export const statesOf = ({ summary }: Analysis): Record<string, string> => ({
  verdict: summary.verdict,
  ...Object.fromEntries((summary.properties ?? []).map(({ name, state }) => [name, state])),
});
