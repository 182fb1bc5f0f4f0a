import { basename } from "node:path";
import { compareSides, type ReadSide } from "../../analysis/compare/comparison-input.ts";
import { recordOf } from "../../analysis/compare/runs.ts";
import {
  cellsOf,
  columnsOf,
  headline,
  inOrder,
  leftOutText,
  notes,
  sidesText,
  words,
} from "../../analysis/compare/text.ts";
import { overlaidFigures } from "../../analysis/report/charts/overlaid-runs.ts";
import { sentence } from "../../analysis/report/format.ts";
import type { Section } from "../../analysis/report/html/document.ts";
import { type Html, html, nothing, table } from "../../analysis/report/html/markup.ts";
import { type Analysis, analyseRun } from "../../analysis/summary.ts";
import { InputError } from "../../schema/errors.ts";
import type { Comparison, Finding } from "../../schema/results/comparison.ts";
import type { Links } from "./links.ts";

/** The content of the comparison page: the differences between the runs and their overlaid charts. */
export interface ComparedRuns {
  readonly header: Html;
  readonly sections: readonly Section[];
}

interface Read {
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
  const read: Read[] = [];
  // Runs are read sequentially, because they are large.
  for (const one of runs) read.push({ ...one, analysis: await analyseRun(one.folder) });
  const isBaseline = ({ name }: Pick<Read, "name">): boolean =>
    chosen.length === 0 ? name === runs[0]?.name : chosen.includes(name);
  const comparison = compared(
    read.filter(isBaseline),
    read.filter((one) => !isBaseline(one)),
  );
  const whole = read.flatMap(({ folder, analysis }) =>
    analysis.whole === null ? [] : { name: basename(folder), run: analysis.whole },
  );
  const curves = { id: "curves", title: "Overlaid charts", content: overlaidFigures(whole) };
  return {
    header: html`${verdict(comparison)}
<form class="bar" action="${links.compare}"><fieldset><legend>Baseline</legend>
${runs.map((one) => html`<input type="hidden" name="run" value="${one.name}"><label><input type="checkbox" name="baseline" value="${one.name}"${isBaseline(one) ? html` checked` : ""}> ${one.name}</label>\n`)}
</fieldset><button>Compare again</button></form>`,
    sections: [
      ...(whole.length === 0 ? [] : [curves]),
      ...(comparison instanceof InputError ? [] : [{ id: "metrics", title: "Metrics", content: metrics(comparison) }]),
    ],
  };
}

const looks: Readonly<Record<Comparison["outcome"], string>> = {
  pass: "pass",
  regression: "fail",
  invalid: "invalid",
  inconclusive: "invalid",
};
const states: Readonly<Record<Finding, "good" | "bad" | "doubt" | "open">> = {
  worse: "bad",
  unclear: "doubt",
  "no-worse": "good",
  better: "good",
  shown: "open",
};

/** Returns the comparison, or the error that explains why the runs cannot be compared. */
function compared(baseline: readonly Read[], candidate: readonly Read[]): Comparison | InputError {
  try {
    return compareSides(sideOf(baseline), sideOf(candidate)).comparison;
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
}

function sideOf(runs: readonly Read[]): ReadSide {
  const all = runs.map(({ folder, analysis }) => ({ folder, ...recordOf(analysis) }));
  const valid = all.filter(({ against }) => against.length === 0);
  return {
    runs: valid.map(({ record }) => record),
    folders: valid.map(({ folder }) => folder),
    invalid: all
      .filter(({ against }) => against.length > 0)
      .map(({ record: { experiment, run }, against }) => ({ experiment, run, checks: [...against] })),
  };
}

function verdict(comparison: Comparison | InputError): Html {
  if (comparison instanceof InputError) {
    return html`<header class="verdict invalid"><h1>Not compared</h1><pre tabindex="0">${comparison.message}</pre></header>`;
  }
  return html`<header class="verdict ${looks[comparison.outcome]}"><h1>${sentence(comparison.outcome)}</h1>
<p class="lead">${sentence(headline(comparison))}.</p>
${sidesText(comparison).map((line) => html`<p class="origin">${sentence(line)}</p>`)}</header>`;
}

function metrics(comparison: Comparison): Html {
  const remarks = [
    ...notes(comparison),
    ...comparison.left_out.map(leftOutText),
    ...comparison.warnings.map(({ text, fix }) => `${text} ${fix}`),
  ];
  const [, , ...heads] = columnsOf(comparison);
  const [judged, shown] = [false, true].map((isShown) =>
    inOrder(comparison.metrics)
      .filter(({ finding }) => (finding === "shown") === isShown)
      .map((one) => [one.metric, { state: states[one.finding], text: words[one.finding] }, ...cellsOf(one)]),
  );
  const tableOf = (caption: string, rows: typeof judged = []): Html =>
    rows.length === 0 ? nothing : table(caption, ["metric", "finding", ...heads], rows);
  return html`${tableOf("Regressions first", judged)}
${shown === undefined || shown.length === 0 ? nothing : html`<details><summary>Metrics that are not judged</summary>${tableOf("Other metrics", shown)}</details>`}
<ul class="reasons">${remarks.map((text) => html`<li>${text}</li>\n`)}</ul>`;
}
