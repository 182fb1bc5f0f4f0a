import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import type { ComparisonRule } from "../compare/metric-thresholds.ts";
import { median } from "../metrics/numbers.ts";
import { formatMetric } from "../report/format.ts";
import { formatSettingValue, groupsOf, limitCauseText, limitConfidenceText } from "./outcome.ts";
import { validRunValues } from "./shown-metrics.ts";

/** Returns a table with one row per combination, for the HTML and Markdown reports. */
export function groupTable<Runs>(
  record: StudyRecord,
  key: readonly ComparisonRule[],
  runsText: (runs: readonly StudyRun[]) => Runs,
): {
  readonly caption: string;
  readonly heads: readonly string[];
  readonly rows: readonly (readonly (string | Runs)[])[];
} {
  const { experiment, vary, find } = record;
  const fields = Object.keys(vary);
  return {
    caption:
      find === undefined ? "Medians over valid runs, with the lowest and the highest of them" : limitConfidenceText,
    heads: [
      ...(fields.length === 0 ? ["experiment"] : fields),
      "runs",
      ...(find === undefined ? key.map(({ metric }) => `${metric}:`) : [`highest ${find.most}`, "above it"]),
    ],
    rows: groupsOf(record).map(({ settings, runs, limit }) => [
      ...(fields.length === 0 ? [experiment] : fields.map((path) => formatSettingValue(settings[path] ?? ""))),
      runsText(runs),
      ...(limit === undefined ? key.map((measure) => spreadText(runs, measure)) : [limit.text, limitCauseText(limit)]),
    ]),
  };
}

/** Formats the median and range of a metric, such as `12 ms (10 ms to 14 ms)`. */
export function spreadText(runs: readonly StudyRun[], measure: ComparisonRule): string {
  const values = validRunValues(runs, measure);
  if (values.length === 0) return "none";
  const format = (value: number): string => formatMetric(measure.kind, value);
  const low = format(Math.min(...values));
  const high = format(Math.max(...values));
  return low === high ? low : `${format(median(values))} (${low} to ${high})`;
}
