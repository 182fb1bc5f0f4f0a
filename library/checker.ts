/** The package `orrery/checker`: the interface for custom checkers. All exports are stable. */
import type { Checker } from "../checkers/checker.ts";

export { html, table } from "../analysis/report/html/markup.ts";
export type {
  Checker,
  Doubt,
  Judgement,
  PropertyDefinition,
  RecordedOperation,
  RecordedRun,
  Recorder,
  Violation,
} from "../checkers/checker.ts";

/** Returns its argument. Use it to infer the type of the observations. */
export const defineChecker = <Observations = undefined>(checker: Checker<Observations>): Checker<Observations> =>
  checker;
