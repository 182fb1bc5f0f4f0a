import type { Summary } from "../../../schema/results/summary.ts";
import { type Chart, chartFigure } from "../charts/line-chart.ts";
import { plural } from "../format.ts";
import { commitText, formatKeyFigure, type KeyFigure, keyFigures, verdictLabels } from "../headline.ts";
import { renderDocument } from "./document.ts";
import { emptyHtml, type Html, html, htmlTable } from "./markup.ts";

/** The name of a run folder, and its summary if that is readable. */
export interface StoredRun {
  readonly folder: string;
  readonly summary: Summary | undefined;
}

/**
 * Renders the index page of an experiment, with the verdicts of its runs and the trends of their key figures. `runs` is
 * ordered oldest first, and the page lists the newest first.
 */
export function renderIndex(experiment: string, runs: readonly StoredRun[]): string {
  const valid = runs.flatMap(({ summary }) => (summary?.valid === true ? summary : []));
  const last = runs.at(-1)?.summary;
  const header = html`<header class="verdict ${last?.verdict ?? ""}">
<p class="origin">${plural(runs.length, "run")}, ${valid.length} of them valid</p>
<h1>${experiment}</h1>
<p class="lead">${last === undefined ? "There is no run with a summary yet." : `The newest run: ${verdictLabels[last.verdict].word.toLowerCase()}.`}</p>
</header>`;
  const names = [...new Set(valid.flatMap((summary) => figuresOf(summary).map(({ name }) => name)))];
  return renderDocument({
    title: `${experiment}: ${plural(runs.length, "run")}`,
    header,
    sections: [
      { id: "runs", title: "Runs", content: runTable(runs, names) },
      {
        id: "trend",
        title: "Over runs",
        content:
          valid.length < 2
            ? html`<p class="note">A trend needs two valid runs.</p>`
            : html`<p class="note">Valid runs only, oldest on the left; the table above lists all runs.</p>${names.map((name, index) => trendFigure(name, index, valid))}`,
      },
    ],
  });
}

const figuresOf = (summary: Summary): KeyFigure[] => keyFigures(summary, 4);
const figureOf = (summary: Summary, wanted: string): KeyFigure | undefined =>
  figuresOf(summary).find(({ name }) => name === wanted);

function commitOf(summary: Summary | undefined): string | undefined {
  const commit = summary?.environment?.commit;
  return commit && commitText(commit);
}

function runTable(runs: readonly StoredRun[], names: readonly string[]): Html {
  const hasCommits = runs.some(({ summary }) => commitOf(summary) !== undefined);
  const rows = [...runs].reverse().map(({ folder, summary }) => {
    const name = html`<a href="${encodeURIComponent(folder)}/report.html">${folder}</a>`;
    const commit = hasCommits ? [commitOf(summary) ?? ""] : [];
    if (summary === undefined) {
      return [name, ...commit, html`<span class="state open">no summary</span>`, ...names.map(() => "")];
    }
    const { sign, word } = verdictLabels[summary.verdict];
    return [
      name,
      ...commit,
      html`<span class="state ${summary.verdict}">${sign} ${word.toLowerCase()}</span>`,
      ...names.map((one) => {
        const found = figureOf(summary, one);
        return found === undefined ? "none" : formatKeyFigure(found);
      }),
    ];
  });
  const heads = ["run", ...(hasCommits ? ["commit"] : []), "verdict", ...names.map((one) => `${one}:`)];
  return htmlTable("Newest first", heads, rows);
}

function trendFigure(title: string, index: number, runs: readonly Summary[]): Html {
  const found = runs.map((summary) => figureOf(summary, title));
  const { format = String } = found.find((one) => one !== undefined) ?? {};
  const points = found.map((one, place) => [place + 1, one?.value ?? null] as const);
  const values = points.flatMap(([, value]) => value ?? []);
  if (values.length < 2) {
    return emptyHtml;
  }
  const low = Math.min(...values);
  const high = Math.max(...values);
  const every = Math.ceil(runs.length / (runs.some(commitOf) ? 5 : 10));
  const ticks = runs.flatMap((_, index) => (index % every === 0 ? index + 1 : []));
  const chart: Chart = {
    id: `trend-${index}`,
    title,
    description: `${plural(values.length, "run")}: between ${format(low)} and ${format(high)}, at last ${format(values.at(-1) ?? 0)}.`,
    x: { min: 1, max: runs.length, ticks, format: (run) => commitOf(runs[run - 1]) ?? `run ${run}` },
    y: { min: 0, format },
    series: [{ name: title, color: "var(--line-1)", width: 2, points }],
  };
  return chartFigure(chart);
}
