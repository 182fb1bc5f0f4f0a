import { expect, TestRunner } from "vitest";
import type { Summary } from "../../schema/results/summary.ts";
import { busyMachine } from "./runner/tally.ts";

/** The fields of a summary that determine the result of a test. */
type RunOutcome = Pick<Summary, "verdict" | "reasons" | "objectives" | "damage">;

/** The last attempt at a run. `discarded` is the summary of the first attempt, or null if there was only one. */
export type Measured<Run> = Run & { readonly discarded: RunOutcome | null };

declare module "vitest" {
  interface TaskMeta {
    /** The problems found in a first attempt that was discarded. The test reporter prints them after all tests. */
    discarded?: string;
  }
}

/** Returns true if a run is invalid and all of the reasons are attributed to the machine, such as high CPU load. */
const isInvalidByMachine = ({ verdict, reasons }: RunOutcome): boolean =>
  verdict === "invalid" && reasons.length > 0 && reasons.every(({ machine }) => machine === true);

const missedObjectives = ({ objectives }: RunOutcome) => objectives.filter(({ met }) => !met);

/** Lists the reasons why a run is invalid, its damage, and the objectives that it missed. */
const findingsOf = (summary: RunOutcome): string =>
  [
    ...summary.reasons.map(({ text }) => text),
    ...(summary.damage ?? []).map(({ text }) => `Damage: ${text}.`),
    ...missedObjectives(summary).map((objective) => `Missed objective: ${JSON.stringify(objective)}.`),
  ].join(" ");

/**
 * Performs a run, and retries it once if it was invalid because of the machine. No other result causes a retry.
 *
 * @param reset Removes the effects of the first attempt, for tests that need a new network
 */
export async function measure<Run extends { readonly summary: RunOutcome }>(
  attempt: () => Promise<Run>,
  reset?: () => Promise<void>,
): Promise<Measured<Run>> {
  const first = await attempt();
  if (!isInvalidByMachine(first.summary)) return { ...first, discarded: null };
  console.warn(`Repeating a run that the machine made invalid: ${findingsOf(first.summary)}`);
  await reset?.();
  return { ...(await attempt()), discarded: first.summary };
}

/** Asserts the verdict of a run. Skips the current test if both attempts were invalid because of the machine. */
export function expectVerdict(run: Measured<{ readonly summary: RunOutcome }>, expected: Summary["verdict"]): void {
  const { summary, discarded } = run;
  const test = TestRunner.getCurrentTest();
  if (discarded !== null && test !== undefined) {
    test.meta.discarded = findingsOf(discarded);
    if (isInvalidByMachine(summary)) test.context.skip(`${busyMachine}: ${findingsOf(summary)}`);
  }
  expect(summary.verdict, findingsOf(summary)).toBe(expected);
  if (expected === "pass") expect([...summary.reasons, ...missedObjectives(summary)]).toEqual([]);
}
