import type { Summary } from "../../schema/results/summary.ts";
import { failuresOf, type StudyRecord, type StudyRun } from "../../schema/study/record.ts";
import type { ComparisonRule } from "../compare/metric-thresholds.ts";
import { faultSearchSections } from "../fault-search/report-sections.ts";
import { formatMetric, plural } from "../report/format.ts";
import { verdictLabels } from "../report/headline.ts";
import { renderDocument, type Section } from "../report/html/document.ts";
import { emptyHtml, type Html, html, htmlTable } from "../report/html/markup.ts";
import { metricFigures } from "./figures.ts";
import { pathToRuns } from "./folders.ts";
import { groupTable } from "./groups.ts";
import { formatSettings, formatSettingValue, type StudyOutcome, studyHeadline, studyOutcome } from "./outcome.ts";
import { reportCardSections } from "./report-card-formats.ts";
import { varyingMetrics } from "./shown-metrics.ts";

const outcomeClass: Readonly<Record<StudyOutcome, string>> = {
  pass: "pass",
  fail: "fail",
  invalid: "invalid",
  inconclusive: "invalid",
};

/**
 * Renders the HTML page of a study: its results, charts of each metric against each varied field, and links to all
 * runs.
 *
 * @param summaries The summaries of the runs that the findings of a fault search refer to
 */
export function renderStudy(record: StudyRecord, summaries: ReadonlyMap<string, Summary> = new Map()): string {
  const lead = record.runs.length === 0 ? "There is no run yet." : studyHeadline(record);
  return renderDocument({
    title: `${record.study}: ${plural(record.runs.length, "run")} of ${record.experiment}`,
    header: html`<header class="verdict ${outcomeClass[studyOutcome(record)]}">
<p class="origin">A study of ${record.experiment} · ${record.id}</p>
<h1>${record.scenarios ? `Report card: ${studyOutcome(record)}` : record.study}</h1>
<p class="lead">${lead}</p>
</header>`,
    sections: record.found === undefined ? sectionsOf(record) : faultSearchSections(record, summaries, reportUrlOf),
  });
}

function sectionsOf(record: StudyRecord): Section[] {
  if (record.scenarios !== undefined)
    return [...reportCardSections(record, reportUrlOf), { id: "runs", title: "Runs", content: runTable(record, []) }];
  const { key, others } = varyingMetrics(record);
  const found = groupTable(record, key, (runs) => html`<span class="state">${runs.map(runLink)}</span>`);
  return [
    {
      id: "found",
      title: record.find === undefined ? "Combinations" : "Limits",
      content: htmlTable(found.caption, found.heads, found.rows),
    },
    {
      id: "figures",
      title: "Metrics",
      content: html`${key.map((one) => metricFigures(record, one))}
${others.length === 0 ? emptyHtml : html`<details><summary>${plural(others.length, "other metric")}</summary><p class="note">Per-member metrics and more percentiles are in runs.csv.</p>${others.map((one) => metricFigures(record, one))}</details>`}`,
    },
    { id: "runs", title: "Runs", content: runTable(record, key) },
  ];
}

/** Renders the symbol of a run's verdict as a link to its report. */
function runLink({ run, verdict, settings }: StudyRun): Html {
  const { sign, word } = verdictLabels[verdict];
  const name = `${word}, run ${run}: ${formatSettings(settings)}`;
  return html`<a class="${verdict}" href="${reportUrlOf(run)}" title="${name}" aria-label="${name}">${sign}</a> `;
}

const reportUrlOf = (run: string): string => `${pathToRuns}${encodeURIComponent(run)}/report.html`;

function runTable(record: StudyRecord, key: readonly ComparisonRule[]): Html {
  const fields = [...Object.keys(record.vary), ...(record.find === undefined ? [] : [record.find.most])];
  return htmlTable(
    "In chronological order",
    ["run", "verdict", ...fields, ...key.map(({ metric }) => `${metric}:`)],
    record.runs.map((run) => {
      const { sign, word } = verdictLabels[run.verdict];
      const why = run.verdict === "invalid" ? run.against : failuresOf(run);
      return [
        html`<a href="${reportUrlOf(run.run)}">${run.run}</a>`,
        html`<span class="state ${run.verdict}">${sign} ${word.toLowerCase()}</span> ${why.join(", ")}`,
        ...fields.map((path) => formatSettingValue(run.settings[path] ?? "")),
        ...key.map(({ metric, kind }) => {
          const value = run.record.values[metric];
          return value == null ? "none" : formatMetric(kind, value);
        }),
      ];
    }),
  );
}
