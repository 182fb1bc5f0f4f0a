/** The package `orrery/checker`: the interface for custom checkers. All exports are stable. */
import type { EvidenceGap } from "../analysis/checkers/judgement.ts";
import type { Checker } from "../checkers/checker.ts";

export type { EvidenceGap, Judgement, Violation } from "../analysis/checkers/judgement.ts";
export type { RecordedOperation, RecordedRun } from "../analysis/checkers/recorded-run.ts";
export { html, htmlTable as table } from "../analysis/report/html/markup.ts";
export type { Checker } from "../checkers/checker.ts";
export type { PropertyDefinition } from "../schema/checkers/definition.ts";
export type { Recorder } from "../workloads/core/recorder.ts";

/** @deprecated Use {@link EvidenceGap}. */
export interface Doubt extends EvidenceGap {}

/** Returns its argument. Use it to infer the type of the observations. */
export const defineChecker = <Observations = undefined>(checker: Checker<Observations>): Checker<Observations> =>
  checker;
