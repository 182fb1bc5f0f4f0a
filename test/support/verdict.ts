import { expect, TestRunner } from "vitest";
import type { Summary } from "../../schema/summary.ts";
import { busyMachine } from "./tally.ts";

/** The parts of a summary that decide how a test ends. */
type Judged = Pick<Summary, "verdict" | "reasons" | "objectives">;

/** The last attempt at a run; only {@link measure} creates one. */
export type Measured<Run> = Run & { readonly attempts: 1 | 2 };

/** True if a run is invalid and the machine is the cause of every reason. */
const isInvalidByMachine = ({ verdict, reasons }: Judged): boolean =>
  verdict === "invalid" && reasons.length > 0 && reasons.every(({ machine }) => machine === true);

const reasonsOf = ({ reasons }: Judged): string => reasons.map(({ text }) => text).join(" ");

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
  if (!isInvalidByMachine(first.summary)) return { ...first, attempts: 1 };
  console.warn(`Repeating a run that the machine made invalid: ${reasonsOf(first.summary)}`);
  await reset?.();
  return { ...(await attempt()), attempts: 2 };
}

/** Asserts the verdict of a run. If the machine made both attempts invalid, it skips the current test with the reason. */
export function expectVerdict(run: Measured<{ readonly summary: Judged }>, expected: Summary["verdict"]): void {
  const { summary, attempts } = run;
  if (attempts === 2 && isInvalidByMachine(summary)) {
    TestRunner.getCurrentTest()?.context.skip(`${busyMachine}: ${reasonsOf(summary)}`);
  }
  const missed = summary.objectives.filter(({ met }) => !met);
  const details = `reasons: ${reasonsOf(summary) || "none"}\nmissed objectives: ${JSON.stringify(missed)}`;
  expect(summary.verdict, details).toBe(expected);
  if (expected === "pass") expect({ reasons: summary.reasons, missed }).toEqual({ reasons: [], missed: [] });
}
