import { structuredPatch } from "diff";
import { emptyHtml, type Html, html } from "../../analysis/report/html/markup.ts";

/** The source text of a run's experiment. */
export interface WrittenExperiment {
  /** The name of the run, as `experiment/run`. */
  readonly name: string;
  readonly source: string;
}

/**
 * Renders a run's experiment file, with a diff against `other` if that is given.
 *
 * @param others The names of the runs that the user can compare it with
 */
export function experimentPage(
  { name, source }: WrittenExperiment,
  other: WrittenExperiment | undefined,
  others: readonly string[],
  address: string,
): Html {
  const options = others.map((one) => html`<option${one === other?.name ? html` selected` : ""}>${one}</option>`);
  return html`<header><p class="origin">${name}</p><h1>Experiment</h1></header>
<form class="bar" action="${address}"><input type="hidden" name="run" value="${name}">
<label>Compare with <select name="with">${options}</select></label> <button>Show</button></form>
${other === undefined ? emptyHtml : renderDiff(other, source)}
<h2>Experiment file</h2>
<pre tabindex="0">${source}</pre>`;
}

function renderDiff(other: WrittenExperiment, source: string): Html {
  const { hunks } = structuredPatch("", "", other.source, source, "", "", { context: 2 });
  if (hunks.length === 0) return html`<p>The file is identical in ${other.name}.</p>`;
  const lines = hunks.flatMap((hunk) => [`@@ line ${hunk.newStart}`, ...hunk.lines]);
  return html`<p>Lines with + are in this run only, those with - in ${other.name}.</p>
<pre class="diff" tabindex="0">${lines.map((line) => {
    const text = html`${line}\n`;
    return line.startsWith("+") ? html`<ins>${text}</ins>` : line.startsWith("-") ? html`<del>${text}</del>` : text;
  })}</pre>`;
}
