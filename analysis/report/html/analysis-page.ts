import type { CompleteRun } from "../../measured-run.ts";
import { formatCount, formatMs, formatRate, formatRatio } from "../format.ts";
import { renderDocument, type Section } from "./document.ts";
import { html, htmlTable } from "./markup.ts";

/** The percentiles that Keramik reports. */
const percentiles = [50, 75, 90, 95, 99, 99.9];

/** Renders a page with the statistics of Keramik's analysis notebook, or a notice if the results are incomplete. */
export function renderAnalysis(run: string, completeRun: CompleteRun | null): string {
  const header = html`<header><h1>Analysis of ${run}</h1>
<p>The numbers of Keramik's analysis notebook, of the measure phase; a request there (path and method) is an operation
here. The same by SQL: <code>orrery sql ${run} --query keramik-summary</code>.</p></header>`;
  return renderDocument({
    title: `Analysis of ${run}`,
    header,
    sections: completeRun === null ? [incompleteResultsSection] : sectionsOf(completeRun),
  });
}

const incompleteResultsSection: Section = {
  id: "damaged",
  title: "No numbers",
  content: html`<p>The results are incomplete, so nothing is computed from them; the report says what is missing.</p>`,
};

function sectionsOf({ spec, totals }: CompleteRun): Section[] {
  const { measureMs } = spec.phases;
  const requests = [...totals].map(([operation, { succeeded, failed }]) => {
    const counts = [succeeded + failed, succeeded, failed];
    const share = succeeded + failed === 0 ? "-" : formatRatio(succeeded / (succeeded + failed));
    return [operation, ...counts.map(formatCount), share, ...counts.map((one) => formatRate((1000 * one) / measureMs))];
  });
  const durations = [...totals].flatMap(([operation, { latency, serviceTime }]) => {
    const rows = percentiles.map((percentile) => [
      `p${percentile}`,
      ...[latency, serviceTime].map((times) => formatMs(times.getValueAtPercentile(percentile) / 1000)),
    ]);
    const heads = ["percentile", "from the due time:", "from the send time:"];
    return latency.totalCount === 0 ? [] : htmlTable(`Durations of ${operation}`, heads, rows);
  });
  const heads = ["requests:", "succeeded:", "failed:", "success:", "requests/s:", "succeeded/s:", "failed/s:"];
  return [
    {
      id: "requests",
      title: "Requests",
      content: html`<p>Duration ${formatMs(measureMs)}.</p>${htmlTable("Requests by operation", ["operation", ...heads], requests)}`,
    },
    {
      id: "durations",
      title: "Durations",
      content: html`${durations}<p>A driver that waits for answers, as Keramik's does, measures durations from the send time.</p>`,
    },
  ];
}
