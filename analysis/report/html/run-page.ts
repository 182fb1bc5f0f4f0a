import { faultTraits } from "../../../schema/faults/faults.ts";
import { percentileNames } from "../../../schema/objectives/metric-names.ts";
import type { CheckerResult, Reason, Summary } from "../../../schema/results/summary.ts";
import type { TracesFile } from "../../../schema/results/telemetry-files.ts";
import type { CompleteRun } from "../../measured-run.ts";
import { gridTimeRange, memberGrid } from "../../metrics/members.ts";
import { mergeTimeline } from "../../metrics/merge-workers.ts";
import { placementOf } from "../../metrics/placement.ts";
import type { OptionalResult } from "../../results/optional-files.ts";
import type { Analysis } from "../../summary.ts";
import type { Excerpt } from "../../timeline/excerpt.ts";
import { failureAdvice, orderedReasons } from "../advice.ts";
import { distributionFigure, type NamedOverlay, timeFigures, timelineEndMs } from "../charts/run-charts.ts";
import { traceFigures } from "../charts/trace-waterfall.ts";
import { versionFigure } from "../charts/versions.ts";
import { blindSpotsText, conclusion } from "../conclusion.ts";
import { damageSentences, damageTitle } from "../damage-text.ts";
import { failureRows } from "../failures.ts";
import { describeFaults } from "../fault-narrative.ts";
import { disruptionTerm, type FaultEvent, finalityLegend, memberEvents } from "../fault-text.ts";
import { formatCount, formatMs, formatRatio, percentileHeads, plural, upperFirst } from "../format.ts";
import { formatKeyFigure, keyFigures, runOriginText, substitutesText, verdictLabels } from "../headline.ts";
import { firstViolation } from "../requirements.ts";
import { slowdownText } from "../slowdown-text.ts";
import { faultsTable, operationsTable, orderedCheckers, requirementsTable, type SummaryTable } from "../tables.ts";
import { renderDocument, renderSection, type Section } from "./document.ts";
import { linksSection } from "./links-section.ts";
import { collapseIfLong, emptyHtml, type Html, html, htmlTable, type StatusBadge, withCode } from "./markup.ts";
import { memberFigures, pairwiseMetricTables, podTables } from "./members-section.ts";
import { type Picture, pictureSection } from "./pictures.ts";
import { applicationMetricsSection } from "./system-metrics-section.ts";
import { timelineLink, timelineSection } from "./timeline-section.ts";

/** Optional report content in addition to the analysis. */
export interface ReportExtras {
  readonly overlay?: NamedOverlay | null;
  readonly excerpt?: Excerpt | null;
  readonly traces?: OptionalResult<TracesFile>;
  readonly pictures?: readonly Picture[];
}

/**
 * Renders the report of a run as a self-contained HTML document without scripts or network requests. It supports
 * phones, dark mode and print. The output is deterministic.
 */
export function renderReport(
  { data, completeRun, summary }: Pick<Analysis, "data" | "completeRun" | "summary">,
  extras: ReportExtras = {},
): string {
  const { overlay = null, excerpt = null, traces = null, pictures = [] } = extras;
  const run = completeRun !== null && completeRun.totals.size > 0 ? completeRun : null;
  const grid = run === null ? null : memberGrid(run);
  const points = run === null ? [] : mergeTimeline(run.workers, run.spec.phases.warmupMs);
  const violated = firstViolation(summary)?.checker;
  const evidence = violated && (checkerSection(violated, summary, completeRun) ?? plainSection(violated, summary));
  const { first, others } = orderedCheckers(summary);
  const checkerSections = (results: readonly CheckerResult[]) =>
    results.filter((result) => result !== violated).map((result) => checkerSection(result, summary, completeRun));
  const sections: (Section | null)[] = [
    excerpt && timelineSection(summary, excerpt),
    ...checkerSections(first),
    failuresSection(summary),
    run && { id: "time", title: "Over time", content: timeFigures(run, summary, points, overlay) },
    run && {
      id: "percentiles",
      title: "Latency",
      content: html`${distributionFigure(run, overlay)}${operationTables(summary)}`,
    },
    run &&
      grid && {
        id: "members",
        title: "Members",
        content: html`${memberFigures(grid, run, summary)}${versionFigure(summary, run.measureFromMs, gridTimeRange(grid))}${pairwiseMetricTables(summary)}${podTables(summary, placementOf(data), run.measureFromMs)}`,
      },
    run && applicationMetricsSection(run, summary, timelineEndMs(points)),
    run && tracesSection(traces, run),
    run && linksSection(summary, run),
    faultsSection(summary),
    ...checkerSections(others),
    pictureSection(pictures),
    validitySection(summary),
    environmentSection(summary, data.experimentSource),
  ];
  return renderDocument({
    title: `${summary.experiment}: ${summary.verdict} (${summary.run})`,
    header: html`${verdictHeader(summary, excerpt)}${evidence ? renderSection(evidence) : emptyHtml}${figureRow(summary)}`,
    sections: sections.filter((section) => section !== null),
  });
}

function tracesSection(traces: OptionalResult<TracesFile>, run: CompleteRun): Section | null {
  if (traces === null) {
    return null;
  }
  const content =
    "reason" in traces ? html`<p class="note">${traces.reason}</p>` : traceFigures(traces, run.measureFromMs);
  return { id: "sampled", title: "Sampled operations", content };
}

function verdictHeader(summary: Summary, excerpt: Excerpt | null): Html {
  const { verdict } = summary;
  const { sign, word } = verdictLabels[verdict];
  const notes = [slowdownText(summary), failureAdvice(summary) || blindSpotsText(summary), substitutesText(summary)];
  return html`<header class="verdict ${verdict}">
<p class="origin">${runOriginText(summary)}</p>
<h1><span class="sign" aria-hidden="true"><span>${sign}</span></span> ${word}</h1>
<p class="lead">${withCode(upperFirst(conclusion(summary)))}</p>
${damageList(summary)}${excerpt === null ? emptyHtml : timelineLink(excerpt)}<div id="objectives">${tableIfNotEmpty(requirementsTable(summary))}</div>
${reasonList(orderedReasons(summary))}
${notes.map((note) => (note === "" ? emptyHtml : html`<p class="advice">${withCode(note)}</p>`))}
</header>`;
}

function damageList(summary: Summary): Html {
  const items = damageSentences(summary).map((sentence) => html`<li>${withCode(sentence)}</li>\n`);
  return items.length === 0
    ? emptyHtml
    : html`<div class="damage"><strong>${damageTitle}</strong><ol>\n${items}</ol></div>\n`;
}

function figureRow(summary: Summary): Html {
  const figures = keyFigures(summary).map(
    (one) => html`<div><dt>${one.name}</dt><dd>${formatKeyFigure(one)}</dd></div>`,
  );
  return figures.length === 0 ? emptyHtml : html`<dl class="figure-row">${figures}</dl>`;
}

function reasonList(reasons: readonly Reason[]): Html {
  return reasons.length === 0
    ? emptyHtml
    : html`<ul class="reasons">
${reasons.map(({ text, fix }) => html`<li>${withCode(text)} <span class="fix">${withCode(fix)}</span></li>\n`)}</ul>`;
}

const tableIfNotEmpty = ({ caption, heads, rows }: SummaryTable): Html =>
  rows.length === 0 ? emptyHtml : htmlTable(caption, heads, rows);

function operationTables(summary: Summary): Html {
  const rows = Object.entries(summary.operations).map(
    ([name, { dropped, errors_by_code: errors, service_ms: found }]) => [
      name,
      ...percentileNames.map((percentile) => (found === null ? "–" : formatMs(found[percentile]))),
      formatCount(dropped),
      Object.entries(errors)
        .map(([code, count]) => `${code} ${formatCount(count)}`)
        .join(", ") || "none",
    ],
  );
  return html`${tableIfNotEmpty(operationsTable(summary))}${htmlTable(
    "Service time (from the actual send, as a closed-loop driver would report it) and errors",
    ["operation", ...percentileHeads, "never sent:", "errors"],
    rows,
  )}`;
}

function failuresSection(summary: Summary): Section | null {
  const rows = failureRows(summary).map(({ operation, count, reason, example }) => [
    operation,
    count,
    html`<span class="quoted">${reason}</span>`,
    example === undefined ? "–" : html`<code class="quoted">${example}</code>`,
  ]);
  if (rows.length === 0) return null;
  const heads = ["operation", "failed:", "reason", "example answer"];
  return {
    id: "failures",
    title: "Failures",
    content: htmlTable("The most common failures in the measure phase", heads, rows),
  };
}

function faultsSection(summary: Summary): Section | null {
  if (summary.faults.length === 0) {
    return null;
  }
  const history = summary.faults.map((fault, position) => {
    const { actedAtMs } = fault;
    const after = (ms: number | null | undefined, what: string): FaultEvent[] =>
      ms == null || actedAtMs === null ? [] : [[actedAtMs + ms, what]];
    const events: FaultEvent[] = [
      [actedAtMs, fault.leaderBefore === null ? "injected" : `injected; leader was ${fault.leaderBefore}`],
      ...fault.members.flatMap((member) => memberEvents(fault, member)),
      ...(fault.answers ?? []).map(({ atMs, pod, text }): FaultEvent => [atMs, `${pod} ${text}`]),
      ...leaderEvents(fault),
      ...fault.observations.map(({ atMs, what }): FaultEvent => [atMs, what]),
      ...after(fault.failover_ms, "writes back to normal"),
      ...after(fault.clients?.ms, "writes back to normal, including at members that were cut off"),
    ];
    const ordered = [...events].sort(([a], [b]) => (a ?? Infinity) - (b ?? Infinity));
    const all = htmlTable(
      `Fault ${position + 1}, timed from its injection`,
      ["when", "event"],
      ordered.map(([atMs, what]) => [
        atMs === null || actedAtMs === null
          ? "not seen"
          : `${atMs < actedAtMs ? "-" : "+"}${formatMs(Math.abs(atMs - actedAtMs))}`,
        what,
      ]),
    );
    return collapseIfLong(ordered.length, `events of fault ${position + 1}`, all);
  });
  const term = disruptionTerm(summary.faults);
  const content = html`${describeFaults(summary).map((story) => html`<p>${story}</p>\n`)}${tableIfNotEmpty(faultsTable(summary))}
${duringFaultsTable(summary)}
${history}
<p class="note">${upperFirst(term)} is the time from the injection to the first acknowledged write that started after the last failed or late write. Recovery is measured the same way from the end of the fault. Writes to members that a fault cut off from the majority do not count for ${term}; they do count as disturbed writes.${finalityLegend(summary)}</p>`;
  return { id: "faults", title: "Faults", content };
}

/** Returns the leader election event of a fault. A new leader is expected only if the fault took the leader down. */
function leaderEvents({
  kind,
  members,
  leaderBefore,
  leaderAfter,
  leaderAfterAtMs,
}: Summary["faults"][number]): FaultEvent[] {
  if (leaderAfter !== null) return [[leaderAfterAtMs, `${leaderAfter} is the leader`]];
  const isLeaderDown = faultTraits[kind].isAway && members.some(({ pod }) => pod === leaderBefore);
  return isLeaderDown ? [[null, "another leader"]] : [];
}

/** Renders a table of the operations during each fault. */
function duringFaultsTable({ faults: all }: Summary): Html {
  const rows = all.flatMap(({ kind, meanwhile: found, failover }, position) => {
    if (found == null) return [];
    const { lasted_ms, operations: due, failed } = found;
    return [
      [
        `${position + 1}: ${kind}`,
        formatMs(lasted_ms),
        formatCount(due),
        failed === 0 ? "none" : `${formatCount(failed)} (${formatRatio(failed / due, 1)})`,
        failover.threshold_ms === null ? "unknown" : formatMs(failover.threshold_ms),
      ],
    ];
  });
  return tableIfNotEmpty({
    caption: "Operations during each fault, until links were restored or members were ready again",
    heads: ["fault", "lasted:", "operations due:", "failed:", "late threshold:"],
    rows,
  });
}

/** Returns the checker's custom section, or a default one. */
function checkerSection(result: CheckerResult, summary: Summary, whole: CompleteRun | null): Section | null {
  const { name, title } = result;
  const { judgement } = whole?.checked.find(({ checker }) => checker.name === name) ?? {};
  if (judgement?.section === undefined) return plainSection(result, summary);
  const content = judgement.section(summary);
  return content && { id: name, title, content };
}

/** Returns a section with a checker's text, violations and tables, or null if it has none. */
function plainSection({ name, title, text, violations, tables }: CheckerResult, summary: Summary): Section | null {
  const texts = text === undefined ? violations.map((one) => one.text) : [text];
  const isUnproved = summary.properties?.some(({ checker, state }) => checker === name && state !== "held");
  const state = violations.length > 0 ? "bad" : isUnproved ? "open" : "good";
  const lines = texts.map((line) => html`<p>${{ state, text: `${upperFirst(line)}.` }}</p>\n`);
  const all = [...violations.flatMap(({ proof }) => proof ?? []), ...tables].map(tableIfNotEmpty);
  return lines.length + all.length === 0 ? null : { id: name, title, content: html`${lines}${all}` };
}

const checkBadges: Readonly<Record<Summary["checks"][number]["outcome"], StatusBadge>> = {
  passed: { state: "good", text: "passed" },
  warned: { state: "doubt", text: "warning" },
  failed: { state: "bad", text: "failed" },
  skipped: { state: "open", text: "skipped" },
};

function validitySection(summary: Summary): Section {
  const answers = summary.checks.map(
    (check) => html`<li>${checkBadges[check.outcome]}
<span class="question">${check.title}</span> <span class="measured">${withCode(check.text)}</span></li>\n`,
  );
  const content = html`<ul class="checks">
${answers}</ul>
${summary.warnings.length === 0 ? emptyHtml : html`<h3 class="note">Warnings, which do not make the run invalid</h3>${reasonList(summary.warnings)}`}`;
  return { id: "validity", title: "Is this run valid?", content };
}

function environmentSection(summary: Summary, source: string | null): Section {
  const { environment, phases, run, system, target, workers, arrival } = summary;
  const versions = Object.entries(environment?.versions ?? {}).map(([name, version]) => `${name} ${version}`);
  const commit = environment?.commit ?? null;
  const how: Readonly<Record<string, string | null>> = {
    run,
    commit: commit && `${commit.id}${commit.hasChanges ? ", with uncommitted changes" : ""}`,
    system,
    target,
    phases:
      phases &&
      `warm-up ${formatMs(phases.warmup_ms)}, measure ${formatMs(phases.measure_ms)}, cool-down up to ${formatMs(phases.cooldown_ms)}`,
    drivers: workers === null ? null : `${plural(workers, "worker")}, ${arrival ?? "unknown"} arrival`,
    Kubernetes: environment && `${environment.kubernetes}, context ${environment.context}`,
    NetworkPolicy: environment && (environment.networkPolicyEnforced ? "enforced" : "not enforced by this cluster"),
    versions: versions.join(", ") || null,
  };
  const facts = Object.entries(how).flatMap(([name, value]) =>
    value === null ? [] : html`<dt>${name}</dt><dd>${value}</dd>\n`,
  );
  const content = html`<dl class="facts">${facts}</dl>
${
  environment === null
    ? html`<p class="note">The environment was not recorded.</p>`
    : html`${htmlTable(
        "Nodes",
        ["node", "CPU", "memory", "kernel", "system", "runtime"],
        environment.nodes.map((node) => [node.name, node.cpu, node.memory, node.kernel, node.os, node.runtime]),
      )}${htmlTable(
        "Images",
        ["image", "reference", "digest"],
        environment.images.map((image) => [image.name, image.image, html`<code>${image.digest ?? "unknown"}</code>`]),
      )}`
}
${
  source === null
    ? emptyHtml
    : html`<details><summary>The experiment as written</summary>
<pre tabindex="0">${source}</pre></details>`
}
<details><summary>What the numbers mean</summary>
<p>Latency runs from the moment an operation was due, not from when it was sent, so that a driver held up by a slow network cannot hide the wait. Percentiles come from histograms merged over all workers, or from the events themselves; none is an average of percentiles. They are exact to 0.1 %.</p>
<p>Offered counts operations due in the measure phase; achieved counts those that succeeded in it. The success ratio is relative to the offered operations, so operations that were never sent lower it.</p>
</details>`;
  return { id: "where", title: "How and where it ran", content };
}
