import { withTimeLimit } from "../../../schema/expressions/regex.ts";
import { otherInterpretations } from "../../../schema/expressions/regex-dialects.ts";
import { lineMatcher } from "../../../schema/logs/line-matcher.ts";
import { crashReport } from "../../../schema/logs/restart-loops.ts";
import type { SpoolOptions } from "./log-spool.ts";

/** The time limit for one segment. Matching blocks the event loop. */
const matchLimitMs = 2_000;

/**
 * Returns a filter for every line that the analysis counts, given the patterns of the log objectives. Once the filter has
 * reached its time limit, every call throws.
 */
export function judgedLineFilter(patterns: readonly string[]): SpoolOptions["judged"] {
  const spellings = patterns.flatMap((own) => [own, ...otherInterpretations(own).map(({ spelling }) => spelling)]);
  const matchers = [crashReport, ...spellings].map(lineMatcher);
  let failure: unknown;
  return (lines) => {
    if (failure !== undefined) throw failure;
    try {
      return withTimeLimit(matchLimitMs, () => lines.filter(({ text }) => matchers.some((matches) => matches(text))));
    } catch (error) {
      failure = error;
      throw error;
    }
  };
}
