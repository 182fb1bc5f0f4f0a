import { basename } from "node:path";
import { compareSides, type LoadedSide } from "../../analysis/compare/comparison-input.ts";
import {
  comparisonCells,
  comparisonColumns,
  comparisonHeadline,
  comparisonNotes,
  describeExcludedRun,
  describeSides,
  findingLabels,
  isMainMetric,
  sortByFinding,
} from "../../analysis/compare/render-comparison.ts";
import { toLoadedRun } from "../../analysis/compare/runs.ts";
import { overlaidFigures } from "../../analysis/report/charts/overlaid-runs.ts";
import { upperFirst } from "../../analysis/report/format.ts";
import type { Section } from "../../analysis/report/html/document.ts";
import { emptyHtml, type Html, html, htmlTable } from "../../analysis/report/html/markup.ts";
import { type Analysis, analyseRun } from "../../analysis/summary.ts";
import { InputError } from "../../schema/errors.ts";
import type { Comparison, MetricOutcome } from "../../schema/results/comparison.ts";
import type { Links } from "./links.ts";

/** The content of the comparison page: the differences between the runs and their overlaid charts. */
export interface ComparedRuns {
  readonly header: Html;
  readonly sections: readonly Section[];
}

interface AnalyzedRun {
  readonly name: string;
  readonly folder: string;
  readonly analysis: Analysis;
}

/**
 * Reads runs and compares them.
 *
 * @param runs The runs, oldest first, each with its name (`experiment/run`) and folder
 * @param chosen The names of the baseline runs. If empty, the oldest run is the baseline.
 */
export async function compareFolders(
  runs: readonly { readonly name: string; readonly folder: string }[],
  chosen: readonly string[],
  links: Links,
): Promise<ComparedRuns> {
  const read: AnalyzedRun[] = [];
  // Runs are read sequentially, because they are large.
  for (const one of runs) read.push({ ...one, analysis: await analyseRun(one.folder) });
  const isBaseline = ({ name }: Pick<AnalyzedRun, "name">): boolean =>
    chosen.length === 0 ? name === runs[0]?.name : chosen.includes(name);
  const comparison = tryCompare(
    read.filter(isBaseline),
    read.filter((one) => !isBaseline(one)),
  );
  const whole = read.flatMap(({ folder, analysis }) =>
    analysis.completeRun === null ? [] : { name: basename(folder), run: analysis.completeRun },
  );
  const curves = { id: "curves", title: "Overlaid charts", content: overlaidFigures(whole) };
  return {
    header: html`${verdictHeader(comparison)}
<form class="bar" action="${links.compare}"><fieldset><legend>Baseline</legend>
${runs.map((one) => html`<input type="hidden" name="run" value="${one.name}"><label><input type="checkbox" name="baseline" value="${one.name}"${isBaseline(one) ? html` checked` : ""}> ${one.name}</label>\n`)}
</fieldset><button>Compare again</button></form>`,
    sections: [
      ...(whole.length === 0 ? [] : [curves]),
      ...(comparison instanceof InputError
        ? []
        : [{ id: "metrics", title: "Metrics", content: metricsSection(comparison) }]),
    ],
  };
}

const outcomeClasses: Readonly<Record<Comparison["outcome"], string>> = {
  pass: "pass",
  regression: "fail",
  invalid: "invalid",
  inconclusive: "invalid",
};
const findingStates: Readonly<Record<MetricOutcome, "good" | "bad" | "doubt" | "open">> = {
  worse: "bad",
  unclear: "doubt",
  "no-worse": "good",
  better: "good",
  shown: "open",
};

/** Returns the comparison, or the error that explains why the runs cannot be compared. */
function tryCompare(baseline: readonly AnalyzedRun[], candidate: readonly AnalyzedRun[]): Comparison | InputError {
  try {
    return compareSides(sideOf(baseline), sideOf(candidate)).comparison;
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
}

function sideOf(runs: readonly AnalyzedRun[]): LoadedSide {
  const all = runs.map(({ folder, analysis }) => ({ folder, ...toLoadedRun(analysis) }));
  const valid = all.filter(({ against }) => against.length === 0);
  return {
    runs: valid.map(({ record }) => record),
    folders: valid.map(({ folder }) => folder),
    invalid: all
      .filter(({ against }) => against.length > 0)
      .map(({ record: { experiment, run }, against }) => ({ experiment, run, checks: [...against] })),
  };
}

function verdictHeader(comparison: Comparison | InputError): Html {
  if (comparison instanceof InputError) {
    return html`<header class="verdict invalid"><h1>Not compared</h1><pre tabindex="0">${comparison.message}</pre></header>`;
  }
  return html`<header class="verdict ${outcomeClasses[comparison.outcome]}"><h1>${upperFirst(comparison.outcome)}</h1>
<p class="lead">${upperFirst(comparisonHeadline(comparison))}.</p>
${describeSides(comparison).map((line) => html`<p class="origin">${upperFirst(line)}</p>`)}</header>`;
}

function metricsSection(comparison: Comparison): Html {
  const messages = [
    ...comparisonNotes(comparison),
    ...comparison.left_out.map(describeExcludedRun),
    ...comparison.warnings.map(({ text, fix }) => `${text} ${fix}`),
  ];
  const [, , ...heads] = comparisonColumns(comparison);
  const [judged, shown] = [true, false].map((isMain) =>
    sortByFinding(comparison.metrics)
      .filter((metric) => isMainMetric(metric) === isMain)
      .map((one) => [
        one.metric,
        { state: findingStates[one.finding], text: findingLabels[one.finding] },
        ...comparisonCells(one),
      ]),
  );
  const tableOf = (caption: string, rows: typeof judged = []): Html =>
    rows.length === 0 ? emptyHtml : htmlTable(caption, ["metric", "finding", ...heads], rows);
  return html`${tableOf("Regressions first", judged)}
${shown === undefined || shown.length === 0 ? emptyHtml : html`<details><summary>Other metrics that are not judged</summary>${tableOf("Other metrics", shown)}</details>`}
<ul class="reasons">${messages.map((text) => html`<li>${text}</li>\n`)}</ul>`;
}
