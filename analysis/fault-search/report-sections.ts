import type { Summary } from "../../schema/results/summary.ts";
import { survived } from "../../schema/study/fault-search.ts";
import type { Found, StudyRecord } from "../../schema/study/record.ts";
import { plural } from "../report/format.ts";
import type { Section } from "../report/html/document.ts";
import { emptyHtml, type Html, html, htmlMatrix, htmlTable } from "../report/html/markup.ts";
import { countFaultPairs, faultCoverageOf, ruledOutText, settingCoverageOf } from "./coverage.ts";
import {
  confidenceText,
  findingTitle,
  formatReproductionRate,
  inconclusiveText,
  otherFailureText,
  type ReportedFinding,
  reportedFindings,
} from "./text.ts";
import { faultTimelineFigure } from "./timeline.ts";

/**
 * Returns the report sections of a fault search: its findings, the faults that it tried, and its runs.
 *
 * @param summaries The summaries of the runs that the findings refer to, if these runs still exist
 */
export function faultSearchSections(
  record: StudyRecord,
  summaries: ReadonlyMap<string, Summary>,
  linkTo: (run: string) => string,
): Section[] {
  const found = reportedFindings(record);
  const otherFailure = (other: Found): Html =>
    html`<p>${otherFailureText(other)}. <a href="${linkTo(other.run)}">Its clearest run</a>.</p>`;
  const finding = (one: ReportedFinding): Html => {
    const summary = summaries.get(one.run);
    return html`<h3>${findingTitle(one.what)}</h3>
<p>${formatReproductionRate(one)}: ${one.faults}. ${one.text}. <a href="${linkTo(one.run)}">Its clearest run</a>. <code>orrery run ${one.file}</code> reproduces it.</p>${one.others.map(otherFailure)}
${summary === undefined ? emptyHtml : faultTimelineFigure(summary, `timeline-${one.what}`)}`;
  };
  const settings = settingCoverageOf(record);
  const pairs = countFaultPairs(record);
  const kinds = [...new Set([...pairs.keys()].flatMap((pair) => pair.split(", ")))].sort();
  const most = Math.max(...pairs.values());
  return [
    {
      id: "found",
      title: "Found",
      content: found.length === 0 ? html`<p>No finding.</p>` : html`${found.map(finding)}`,
    },
    {
      id: "tried",
      title: "Tried",
      content: html`${htmlTable(
        `How often each fault took effect in conclusive runs. ${confidenceText}`,
        ["fault", "injected:", "runs survived:", "runs with a finding:", "ruled out"],
        faultCoverageOf(record).map((fault) => [
          fault.name,
          fault.acted,
          fault.survived,
          fault.broke,
          ruledOutText(fault),
        ]),
      )}
${settings.length === 0 ? emptyHtml : htmlTable("The values of the varied fields", ["setting", "runs survived:"], settings)}${
  kinds.length === 0
    ? emptyHtml
    : htmlMatrix("How often a fault (column) directly followed another (row)", "first", kinds, (first, second) => {
        const count = pairs.get(`${first}, ${second}`);
        return count === undefined ? undefined : { text: String(count), share: count / most };
      })
}`,
    },
    {
      id: "runs",
      title: "Runs",
      content: htmlTable(
        `${plural(record.runs.length, "run")} in chronological order`,
        ["run", "faults:", "broke"],
        record.runs.map((one) => [
          html`<a href="${linkTo(one.run)}">${one.run}</a>${one.isControl ? " (control)" : ""}`,
          one.seen?.faults.length ?? 0,
          one.seen?.broken.map(({ what }) => findingTitle(what)).join(", ") ||
            (survived(one.seen) ? "nothing" : inconclusiveText(one)),
        ]),
      ),
    },
  ];
}
