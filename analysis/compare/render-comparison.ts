import { styleText } from "node:util";
import { formatNameList } from "../../schema/errors.ts";
import { percentileNames } from "../../schema/objectives/metric-names.ts";
import { minBeyondPercentile, operationsNeeded } from "../../schema/objectives/sample-requirements.ts";
import type { Comparison, MetricComparison, MetricOutcome } from "../../schema/results/comparison.ts";
import { formatCount, formatMetric, formatRatio, percentileLabel, plural } from "../report/format.ts";
import { markdownTable } from "../report/markdown.ts";
import { sanitizeForTerminal, type TerminalRenderOptions, terminalTable, wrapText } from "../report/terminal.ts";
import { operationsFailedCheck, violationCheck } from "./compare.ts";

export const findingLabels: Readonly<Record<MetricOutcome, string>> = {
  worse: "worse",
  unclear: "unclear",
  "no-worse": "no worse",
  better: "better",
  shown: "not judged",
};
const styles = { worse: "red", unclear: "yellow", "no-worse": "green", better: "green", shown: "dim" } as const;
const outcomeStyles = { pass: "green", regression: "red", inconclusive: "yellow", invalid: "yellow" } as const;

/** Returns true for a metric that is judged, or that would be if the runs had more operations. */
export const isMainMetric = ({ finding, operations }: MetricComparison): boolean =>
  finding !== "shown" || operations !== undefined;

/**
 * Renders a comparison for a terminal. The text ends with a newline.
 *
 * @param options `all` adds the metrics that are never judged by default, each with the reason
 */
export function renderComparison(
  comparison: Comparison,
  options: TerminalRenderOptions & { readonly all?: boolean },
): string {
  const paint = (style: Parameters<typeof styleText>[0], text: string): string =>
    options.color ? styleText(style, text, { validateStream: false }) : text;
  const wrap = (text: string, indent: number): string => wrapText(sanitizeForTerminal(text), options.width, indent);
  const others = comparison.metrics.filter((metric) => !isMainMetric(metric));
  const otherRows = others.map((metric) =>
    [metric.metric, ...comparisonCells(metric).slice(0, 3), metric.why ?? ""].map(sanitizeForTerminal),
  );
  const othersText = options.all
    ? terminalTable(["not judged", "baseline:", "candidate:", "change:", "because"], otherRows, paint)
    : wrap(
        `${plural(others.length, "other metric")} ${others.length === 1 ? "is" : "are"} not judged. --all lists them with the reasons.`,
        0,
      );
  const rows = sortByFinding(comparison.metrics.filter(isMainMetric)).map((metric) => [
    paint(styles[metric.finding], findingLabels[metric.finding]),
    sanitizeForTerminal(metric.metric),
    ...comparisonCells(metric),
  ]);
  const outcome = paint(["bold", outcomeStyles[comparison.outcome]], comparison.outcome.toUpperCase());
  const sections = [
    `${outcome}  ${sanitizeForTerminal(comparisonHeadline(comparison))}`,
    describeSides(comparison)
      .map((line) => wrap(line, 2))
      .join("\n"),
    rows.length === 0 ? "" : terminalTable(comparisonColumns(comparison), rows, paint),
    others.length === 0 ? "" : othersText,
    [...comparisonNotes(comparison), ...comparison.left_out.map(describeExcludedRun)]
      .map((line) => wrap(`- ${line}`, 2))
      .join("\n"),
    comparison.warnings
      .flatMap(({ check, text, fix }) => [wrap(`- ${check}: ${text}`, 4), paint("dim", wrap(`    ${fix}`, 4))])
      .join("\n"),
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

/** Renders a comparison as Markdown, for a pull request. */
export function renderComparisonMarkdown(comparison: Comparison): string {
  const main = sortByFinding(comparison.metrics.filter(isMainMetric));
  const sections = [
    `### ${capitalize(comparison.outcome)}: ${comparisonHeadline(comparison)}`,
    describeSides(comparison)
      .map((line) => `- ${escapeCell(line)}`)
      .join("\n"),
    main.length === 0
      ? ""
      : markdownTable(
          comparisonColumns(comparison),
          main.map((metric) =>
            [findingLabels[metric.finding], `\`${metric.metric}\``, ...comparisonCells(metric)].map(escapeCell),
          ),
        ),
    [
      ...comparisonNotes(comparison),
      ...comparison.left_out.map(describeExcludedRun),
      ...comparison.warnings.map(({ text, fix }) => `${text} ${fix}`),
    ]
      .map((line) => `- ${escapeCell(line)}`)
      .join("\n"),
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

/** Sorts metrics by the severity of their finding, and otherwise keeps their order. */
export const sortByFinding = (metrics: readonly MetricComparison[]): MetricComparison[] =>
  findingOrder.flatMap((finding) => metrics.filter((metric) => metric.finding === finding));
const findingOrder = ["worse", "unclear", "better", "no-worse", "shown"] as const;

export const comparisonColumns = ({ alpha }: Comparison): string[] => [
  "finding",
  "metric",
  "baseline:",
  "candidate:",
  "change:",
  `${formatRatio(1 - 2 * alpha)} interval:`,
  "p:",
];

export function comparisonCells(metric: MetricComparison): string[] {
  const value = (of: number | null): string => (of === null ? "unbounded" : formatMetric(metric.kind, of));
  // A percentage of zero has no meaning, so a change from or to zero is shown in the metric's unit.
  const isOfZero = metric.scale === "relative" && (metric.baseline.median === 0 || metric.candidate.median === 0);
  const { difference } = metric;
  const interval = isOfZero ? null : metric.interval;
  return [
    value(metric.baseline.median),
    value(metric.candidate.median),
    isOfZero && difference
      ? `${difference > 0 ? "+" : "-"}${value(Math.abs(difference))}`
      : changeText(metric, metric.change),
    interval === null ? "-" : `${changeText(metric, interval.low)} to ${changeText(metric, interval.high)}`,
    metric.finding === "shown" ? "-" : formatPValue(metric.p_corrected),
  ];
}

/** Formats a change as `+12.3 %`, as `-0.4 pp` for ratios, or as `+2` for counts. */
function changeText({ scale, kind }: MetricComparison, change: number | null): string {
  if (change === null) {
    return "unbounded";
  }
  const unit = scale === "relative" ? " %" : kind === "ratio" ? " pp" : "";
  const rounded = Number((unit === "" ? change : change * 100).toFixed(unit === " pp" ? 3 : 1)) + 0;
  return `${rounded > 0 ? "+" : ""}${rounded.toLocaleString("en-GB")}${unit}`;
}

const formatPValue = (p: number): string => (p < 0.001 ? "< 0.001" : p.toFixed(3));

export function comparisonHeadline(comparison: Comparison): string {
  const named = (finding: MetricOutcome): string[] =>
    comparison.metrics.filter((metric) => metric.finding === finding).map(({ metric }) => metric);
  switch (comparison.outcome) {
    case "regression":
      if (comparison.warnings.some(({ check }) => check === violationCheck)) return "the candidate violated a property";
      return comparison.warnings.some(({ check }) => check === operationsFailedCheck)
        ? "most operations failed, and no objective allows that"
        : `${formatNameList(named("worse"))} worse than the baseline`;
    case "pass":
      return `no metric is worse than the baseline by its threshold or more${named("better").length > 0 ? `; ${formatNameList(named("better"))} better` : ""}`;
    case "invalid":
      return `${plural(comparison.left_out.length, "run")} cannot be used, so nothing is compared`;
    case "inconclusive":
      if (named("unclear").length === 0) return "a requested metric cannot be compared with this baseline";
      return `${plural(named("unclear").length, "metric")} could not be distinguished from either the baseline or a regression`;
  }
}

export function describeSides({ baseline, candidate }: Comparison): string[] {
  const describe = (side: Comparison["baseline"]): string => {
    const ids = side.runs.map(({ experiment, run }) => `${experiment}/${run}`);
    return `${side.name === undefined ? "" : `${side.name}, `}${plural(ids.length, "run")}: ${formatNameList(ids)}`;
  };
  const changed = Object.keys({ ...baseline.images, ...candidate.images })
    .filter((name) => baseline.images[name]?.join() !== candidate.images[name]?.join())
    .map((name) => `${name} image: ${imageText(baseline, name)} to ${imageText(candidate, name)}`);
  return [`baseline  ${describe(baseline)}`, `candidate ${describe(candidate)}`, ...changed];
}

const imageText = ({ images }: Comparison["baseline"], name: string): string => images[name]?.join(" and ") ?? "none";

/** Returns notes on the statistical method, and on the additional runs that would decide unclear metrics. */
export function comparisonNotes(comparison: Comparison): string[] {
  const { metrics, tests, alpha, outcome, more_runs } = comparison;
  if (outcome === "invalid") {
    return [];
  }
  const lines = [
    `p: Mann-Whitney over runs, corrected over ${plural(tests, "metric")} (Holm); a change needs p of at most ${alpha} and the metric's threshold (${thresholdsText(metrics)}).`,
    ...operationsNotes(metrics),
  ];
  const stubborn = metrics.filter(({ finding, more_runs: runs }) => finding === "unclear" && runs === null);
  if (outcome !== "inconclusive" || (more_runs === null && stubborn.length === 0)) {
    return lines;
  }
  return [
    ...lines,
    more_runs !== null
      ? `About ${more_runs} more ${more_runs === 1 ? "run" : "runs"} per side would probably settle it.`
      : `More than 100 runs per side would be needed for ${formatNameList(stubborn.map(({ metric }) => metric))}: the difference is too near the threshold for runs that vary this much. Measure longer, on a quieter machine, or set another --threshold.`,
  ];
}

/** Explains for each percentile why it is not judged, and how much longer the runs would have to be. */
function operationsNotes(metrics: readonly MetricComparison[]): string[] {
  const lacking = metrics.flatMap(({ metric, operations }) => (operations ? { metric, ...operations } : []));
  const groups = [...Map.groupBy(lacking, ({ needed }) => needed)].sort(([a], [b]) => a - b);
  const notes = groups.map(([needed, own]) => {
    const percentile = percentileNames.find((name) => operationsNeeded(name) === needed) ?? "max";
    const fewest = Math.min(...own.map((one) => one.fewest));
    const remedy = fewest === 0 ? "" : ` Measure ${Math.ceil(needed / fewest)} times as long.`;
    return `${percentileLabel(percentile)} is not judged for ${plural(own.length, "metric")}: it needs ${formatCount(needed)} operations per run, and the smallest sample has ${formatCount(fewest)}.${remedy}`;
  });
  const rule = `A percentile is judged if ${minBeyondPercentile} operations of each run lie above it; --metric judges it on fewer.`;
  return notes.length === 0 ? [] : [...notes, rule];
}

function thresholdsText(metrics: readonly MetricComparison[]): string {
  const judged = metrics.filter(({ finding }) => finding !== "shown");
  const texts = judged.map((metric) => {
    const text = changeText(metric, metric.threshold);
    return `${metric.kind} ${metric.threshold === 0 ? "any" : text.replace("+", "")}`;
  });
  return [...new Set(texts)].join(", ");
}

export const describeExcludedRun = (run: Comparison["left_out"][number]): string =>
  `${run.experiment}/${run.run} of the ${run.side} is not used: ${run.checks.join(", ")}.`;

const escapeCell = (text: string): string => sanitizeForTerminal(text).replaceAll("|", "\\|");
const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
