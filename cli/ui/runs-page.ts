import { sparkline } from "../../analysis/report/charts/sparkline.ts";
import { plural } from "../../analysis/report/format.ts";
import { formatKeyFigure, type KeyFigure, verdictLabels } from "../../analysis/report/headline.ts";
import type { Section } from "../../analysis/report/html/document.ts";
import { emptyHtml, type Html, html, htmlTable } from "../../analysis/report/html/markup.ts";
import { verdicts } from "../../schema/results/summary.ts";
import type { Links } from "./links.ts";
import type { ListedExperiment, StoredRun, StoredStudy } from "./run-list.ts";

/** The maximum number of runs in a sparkline. */
const maxSparklineRuns = 60;

/** Renders the page header with the search field, the verdict filter and the button that compares the selected runs. */
export function runsHeader(experiments: readonly ListedExperiment[], links: Links): Html {
  const count = experiments.reduce((sum, { runs }) => sum + runs.length, 0);
  if (experiments.length === 0) {
    return html`<header><h1>No runs yet</h1><p class="lead"><code>orrery run &lt;experiment&gt;</code> starts one.</p></header>`;
  }
  return html`<header><h1>${plural(count, "run")}</h1></header>
<form id="choice" class="bar" action="${links.compare}">
<label>Search <input type="search" id="search" autocomplete="off"></label>
<label>Verdict <select id="verdict"><option value="">any</option>${verdicts.map((one) => html`<option>${one}</option>`)}</select></label>
<button>Compare selected runs</button> <output id="shown"></output>
</form>`;
}

export const runSections = (experiments: readonly ListedExperiment[], links: Links): Section[] =>
  experiments.map(({ experiment, runs, studies, uncollected }, index) => ({
    id: `experiment-${index}`,
    title: experiment,
    content: html`${uncollected.map(({ run, isAlive }) =>
      isAlive
        ? html`<p><a href="${links.now(experiment, run)}"><strong>Run ${run} is in progress</strong></a></p>`
        : html`<p class="note">Run ${run} was not collected: <code>orrery collect ${experiment}/${run}</code></p>`,
    )}
${trends(runs)}
${runs.length === 0 ? emptyHtml : runTable(experiment, runs, links)}
${studies.length === 0 ? emptyHtml : studyTable(experiment, studies, links)}`,
  }));

const figureNamesIn = (runs: readonly StoredRun[]): string[] => [
  ...new Set(runs.flatMap(({ found }) => found?.figures.map(({ name }) => name) ?? [])),
];
const figureIn = ({ found }: StoredRun, wanted: string): KeyFigure | undefined =>
  found?.figures.find(({ name }) => name === wanted);

/** Renders the key figures of the newest valid run, each with a sparkline of its values in earlier runs. */
function trends(runs: readonly StoredRun[]): Html {
  const valid = runs
    .filter(({ found }) => found !== undefined && found.verdict !== "invalid")
    .slice(0, maxSparklineRuns)
    .reverse();
  const last = valid.at(-1);
  if (last === undefined || valid.length < 2) return emptyHtml;
  const figures = last.found?.figures ?? [];
  return html`<dl class="figure-row">${figures.map((one) => {
    const values = valid.map((run) => figureIn(run, one.name)?.value ?? null);
    const description = `${one.name} of the last ${plural(valid.length, "valid run")}, ending with ${formatKeyFigure(one)}`;
    return html`<div><dt>${one.name}${sparkline(values, description)}</dt><dd>${formatKeyFigure(one)}</dd></div>`;
  })}</dl>`;
}

function runTable(experiment: string, runs: readonly StoredRun[], links: Links): Html {
  const names = figureNamesIn(runs);
  const rows = runs.map((one) => {
    const { run, found } = one;
    const name = `${experiment}/${run}`;
    const checkbox = html`<input type="checkbox" form="choice" name="run" value="${name}" aria-label="Compare ${name}">`;
    if (found === undefined) {
      return [
        html`<span class="run">${checkbox} ${run}</span>`,
        html`<code>orrery report ${name}</code> judges it`,
        ...names.map(() => ""),
        "",
      ];
    }
    const { sign, word } = verdictLabels[found.verdict];
    return [
      html`<span class="run">${checkbox} <a href="${links.report(experiment, run)}">${run}</a></span>`,
      html`<span class="state ${found.verdict}">${sign} ${word.toLowerCase()}</span> ${found.why}`,
      ...names.map((wanted) => {
        const figure = figureIn(one, wanted);
        return figure === undefined ? "none" : formatKeyFigure(figure);
      }),
      html`<a href="${links.experiment(experiment, run)}" aria-label="file of ${name}">file</a>`,
    ];
  });
  return htmlTable("Newest first", ["run", "verdict", ...names.map((name) => `${name}:`), "experiment"], rows);
}

const outcomes = { ...verdictLabels, inconclusive: { sign: "?", word: "Inconclusive" } };

const studyTable = (experiment: string, studies: readonly StoredStudy[], links: Links): Html =>
  htmlTable(
    "Studies",
    ["study", "outcome", "found"],
    studies.map(({ study, id, outcome, lead }) => [
      html`<a href="${links.study(experiment, study, id)}">${study}/${id}</a>`,
      html`<span class="state ${outcome === "inconclusive" ? "invalid" : outcome}">${outcomes[outcome].sign} ${outcomes[outcome].word.toLowerCase()}</span>`,
      lead,
    ]),
  );
