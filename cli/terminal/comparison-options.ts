import type { CompareOptions } from "../../analysis/compare/compare.ts";
import { parseThreshold } from "../../analysis/compare/metric-thresholds.ts";
import { parseListOption } from "./options.ts";

/** Options of the commands that compare runs with a baseline. */
export interface ComparisonOptions {
  readonly threshold?: readonly string[];
  readonly metric?: readonly string[];
  readonly allow?: readonly string[];
}

export const thresholdOption = [
  "--threshold <metric=change>",
  "smallest change that counts as a regression, e.g. get.latency.p99=10%, *.rate=2%, success_ratio=0.5pp",
  parseListOption,
] as const;

export const metricOption = [
  "--metric <name>",
  "compare only these metrics; * is a wildcard",
  parseListOption,
] as const;

export const allowOption = [
  "--allow <condition>",
  "allow the runs to differ in this setting, e.g. network.replicas",
  parseListOption,
] as const;

/** @throws InputError if a threshold is malformed */
export const comparisonSettings = (options: ComparisonOptions): CompareOptions => ({
  thresholds: (options.threshold ?? []).map(parseThreshold),
  ...(options.metric === undefined ? {} : { metrics: options.metric }),
  ...(options.allow === undefined ? {} : { allow: options.allow }),
});
