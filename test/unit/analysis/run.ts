import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type Analysis, analyseRun } from "../../../analysis/summary.ts";
import type { WorkerResult } from "../../../schema/results/run-files.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { makeRunFolder, type RunOptions } from "../../support/results/results.ts";

/** A short run that is good in every respect: 100 operations a second for 10 s, the leader killed at 4 s. */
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

/** Says that the load went to another system, whose metrics can then be judged. */
export const asSystem =
  (system: string, operation: string, parameters: object): NonNullable<RunOptions["editExperiment"]> =>
  (written) => ({
    ...written,
    network: { system },
    workload: { ...written.workload, operations: { [operation]: 1 }, parameters },
    faults: [],
  });

/** The clock of a worker is 2 s ahead of the conductor's; what it writes is on the conductor's all the same. */
export const fastClock = (worker: WorkerResult): WorkerResult => ({
  ...worker,
  clock: { ...worker.clock, offsetMs: 2_000, end: { offsetMs: 2_000, roundTripMs: 0.6 } },
});

/** A folder `<experiment>/<run>` that is gone after the test. */
export async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-analysis-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return join(folder, "kv", "run-1");
}

/** Makes a run folder, lets the test change it, and analyses it. */
export async function analysed(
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

/** Names of the checks that speak against a run, each once. */
export const failedChecks = ({ summary }: Analysis): string[] => [
  ...new Set(summary.reasons.map((reason) => reason.check)),
];
/** Names of the checks that only remark on something, each once. */
export const remarkedChecks = ({ summary }: Analysis): string[] => [
  ...new Set(summary.warnings.map((warning) => warning.check)),
];

/** Returns the verdict and the state of each property, by name. */
export const statesOf = ({ summary }: Analysis): Record<string, string> => ({
  verdict: summary.verdict,
  ...Object.fromEntries((summary.properties ?? []).map(({ name, state }) => [name, state])),
});
