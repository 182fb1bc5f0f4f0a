import { expect } from "vitest";
import { type Summary, summarySchema } from "../../schema/results/summary.ts";
import { type CommandOutcome, orrery } from "./cli.ts";
import { type Measured, measure } from "./verdict.ts";

/** The output of `orrery run --json`, with its summary parsed. */
export interface RunOutcome extends CommandOutcome {
  readonly summary: Summary;
}

export type Run = Measured<RunOutcome>;

const exitCodes = { pass: 0, fail: 1, invalid: 2 } as const;

/** Parses the output of `orrery run --json`, and asserts that the exit code matches the verdict. */
export function parseRun(outcome: CommandOutcome): RunOutcome {
  expect(outcome.stdout, outcome.stderr).not.toBe("");
  expect(outcome.stderr).not.toMatch(/^orrery: /m);
  const summary = summarySchema.parse(JSON.parse(outcome.stdout));
  expect(outcome.code, outcome.stderr).toBe(exitCodes[summary.verdict]);
  return { ...outcome, summary };
}

/**
 * Runs `orrery run <args> --json`, and retries once if a machine problem, such as high CPU load, made the run invalid.
 *
 * @param reset See {@link measure}
 */
export const runExperiment = (
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  reset?: () => Promise<void>,
): Promise<Run> => measure(async () => parseRun(await orrery(["run", ...args, "--json"], env)), reset);
