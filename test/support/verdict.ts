import { expect, TestRunner } from "vitest";
import type { Summary } from "../../schema/results/summary.ts";
import { busyMachine } from "./runner/tally.ts";

/** The parts of a summary that decide how a test ends. */
type Judged = Pick<Summary, "verdict" | "reasons" | "objectives">;

/** The last attempt at a run. `discarded` is the summary of the first attempt, or null if there was only one. */
export type Measured<Run> = Run & { readonly discarded: Judged | null };

declare module "vitest" {
  interface TaskMeta {
    /** Findings of a discarded first attempt, which the reporter lists at the end. */
    discarded?: string;
  }
}

/** True if a run is invalid and the machine is the cause of every reason. */
const isInvalidByMachine = ({ verdict, reasons }: Judged): boolean =>
  verdict === "invalid" && reasons.length > 0 && reasons.every(({ machine }) => machine === true);

const missedIn = ({ objectives }: Judged) => objectives.filter(({ met }) => !met);

/** Lists the reasons and the missed objectives of a run. */
const findingsOf = (summary: Judged): string =>
  [
    ...summary.reasons.map(({ text }) => text),
    ...missedIn(summary).map((objective) => `Missed objective: ${JSON.stringify(objective)}.`),
  ].join(" ");

/**
 * Performs a run, and repeats it once if the machine made it invalid. No other result is repeated.
 *
 * @param reset Removes the effects of the first attempt, for tests that need a new network
 */
export async function measure<Run extends { readonly summary: Judged }>(
  attempt: () => Promise<Run>,
  reset?: () => Promise<void>,
): Promise<Measured<Run>> {
  const first = await attempt();
  if (!isInvalidByMachine(first.summary)) return { ...first, discarded: null };
  console.warn(`Repeating a run that the machine made invalid: ${findingsOf(first.summary)}`);
  await reset?.();
  return { ...(await attempt()), discarded: first.summary };
}

/** Asserts the verdict of a run. If the machine made both attempts invalid, it skips the current test with the reason. */
export function expectVerdict(run: Measured<{ readonly summary: Judged }>, expected: Summary["verdict"]): void {
  const { summary, discarded } = run;
  const test = TestRunner.getCurrentTest();
  if (discarded !== null && test !== undefined) {
    test.meta.discarded = findingsOf(discarded);
    if (isInvalidByMachine(summary)) test.context.skip(`${busyMachine}: ${findingsOf(summary)}`);
  }
  expect(summary.verdict, findingsOf(summary)).toBe(expected);
  if (expected === "pass") expect([...summary.reasons, ...missedIn(summary)]).toEqual([]);
}
