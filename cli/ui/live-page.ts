import { type HeightSample, heightsChart } from "../../analysis/report/charts/block-heights.ts";
import { chartFigure } from "../../analysis/report/charts/line-chart.ts";
import { timeCharts } from "../../analysis/report/charts/run-charts.ts";
import {
  formatCount,
  formatMs,
  formatRate,
  formatTenths,
  maxListedMembers,
  plural,
  upperFirst,
} from "../../analysis/report/format.ts";
import { runOriginText, verdictLabels } from "../../analysis/report/headline.ts";
import { linkRings } from "../../analysis/report/html/links-section.ts";
import { emptyHtml, type Html, html, htmlTable, type StatusBadge } from "../../analysis/report/html/markup.ts";
import {
  describeMemberHistory,
  topologyFigure,
  withMemberHistory,
} from "../../analysis/report/html/members-section.ts";
import type { LiveView } from "../../engine/run/load/live-view.ts";
import { describeWait, liveView, smoothRates } from "../../engine/run/load/live-view.ts";
import { formatNameList } from "../../schema/errors.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { RunStatus } from "../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { JournalProgress, JournalReader } from "./follow-journal.ts";
import { RenderThrottle } from "./render-throttle.ts";

/** The titles of the page parts that change during a run, by ID, in page order. */
export const partTitles = {
  state: null,
  time: "Over time",
  members: "Members",
  faults: "Faults",
  lines: "Command output and pod logs",
} as const;
export type LivePageParts = Readonly<Record<keyof typeof partTitles, Html>>;

/** A run that the live page shows, with its journal and, once it is judged, its summary. */
export interface WatchedRun {
  readonly experiment: string;
  readonly run: string;
  readonly journal: JournalReader;
  /** True if the run's command has not written to the journal for a long time. */
  readonly isSilent: boolean;
  readonly summary: Summary | undefined;
  /** The URL of the run's report. */
  readonly report: string;
  /** The cached renderings and the rate history, which persist between updates. */
  readonly memory: ReturnType<typeof createRenderState>;
}

export const createRenderState = () => ({
  steady: smoothRates(),
  time: new RenderThrottle(),
  members: new RenderThrottle(),
});

export const noActiveRunParts: LivePageParts = {
  state: html`<h1>No run in progress</h1>
<p class="lead">Start one with <code>orrery run</code>. It will appear on this page.</p>`,
  time: emptyHtml,
  members: emptyHtml,
  faults: emptyHtml,
  lines: emptyHtml,
};

export function renderLiveParts(watched: WatchedRun): LivePageParts {
  const { memory, journal } = watched;
  const { progress, timeSeries } = journal;
  const { spec, status } = progress;
  const started =
    spec !== undefined && status !== undefined && status.startAtMs !== null ? { spec, status } : undefined;
  const view = started && memory.steady(liveView(started.status, started.spec));
  const points = timeSeries.points(spec?.phases.warmupMs ?? 0);
  const heights = timeSeries.heights(spec?.phases.warmupMs ?? 0);
  return {
    state: html`${renderHeader(watched, view)}${view === undefined ? emptyHtml : renderFigures(view)}`,
    time:
      started === undefined
        ? emptyHtml
        : memory.time.show([points, heights, started.status.faults], () => renderCharts(started, points, heights)),
    members: memory.members.show([progress.pods, spec, status?.faults], () => renderMembers(progress)),
    faults: started === undefined || view === undefined ? emptyHtml : renderFaults(started, view),
    lines: renderMessages(progress),
  };
}

function renderHeader(
  { experiment, run, journal, isSilent, summary, report }: WatchedRun,
  view: LiveView | undefined,
): Html {
  if (summary !== undefined) {
    const { sign, word } = verdictLabels[summary.verdict];
    return html`<header class="verdict ${summary.verdict}"><p class="origin">${runOriginText(summary)}</p>
<h1><span class="sign" aria-hidden="true"><span>${sign}</span></span> ${word}</h1>
<p class="lead"><a href="${report}">Open the report</a></p></header>`;
  }
  const { failed, doing } = journal.progress;
  const origin = html`<p class="origin">${experiment} · run ${run}</p>`;
  if (failed !== undefined) {
    return html`<header class="verdict fail">${origin}<h1>No result</h1><pre tabindex="0">${failed}</pre></header>`;
  }
  if (isSilent) {
    return html`<header class="verdict invalid">${origin}<h1>No recent updates</h1>
<p class="lead">The command of this run has stopped reporting progress. If it was killed, <code>orrery collect ${experiment}/${run}</code> fetches the available results.</p></header>`;
  }
  const isLoading = view !== undefined && view.phase !== "complete";
  const left = view === undefined ? 0 : Math.ceil((view.totalMs - view.elapsedMs) / 1000);
  return html`<header>${origin}<h1>${isLoading ? upperFirst(view.phase) : view === undefined ? "Deploying" : "Judging"}</h1>
${
  isLoading && view.waitsFor === undefined
    ? html`<p><progress max="${view.totalMs}" value="${view.elapsedMs}" aria-label="Load sent so far"></progress> ${Math.floor(view.elapsedMs / 1000)} of ${view.totalMs / 1000} s, ${left} s left</p>`
    : html`<p class="lead">${upperFirst(view?.waitsFor ? describeWait(view.waitsFor) : doing)}</p>`
}</header>`;
}

function renderFigures(view: LiveView): Html {
  const all = [
    ["answered", formatRate(view.ratePerSecond)],
    ["p99 of the slowest worker", view.p99Ms === null ? "none" : formatMs(view.p99Ms)],
    ["completed", formatCount(view.completed)],
    ["failed", formatCount(view.failed)],
    ["in flight", formatCount(view.inFlight)],
  ] as const;
  return html`<dl class="figure-row">${all.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
}

interface StartedRun {
  readonly spec: RunSpec;
  readonly status: RunStatus;
}

function renderCharts(
  { spec, status }: StartedRun,
  points: ReturnType<JournalReader["timeSeries"]["points"]>,
  heights: readonly HeightSample[],
): Html {
  if (points.length < 2) return html`<p class="note">Waiting for the first measurements.</p>`;
  const { warmupMs, measureMs } = spec.phases;
  const timeline = { spec, measureFromMs: (status.startAtMs ?? 0) + warmupMs };
  // The failover time is unknown until all writes have been collected.
  const events = { faults: status.faults.map((fault) => ({ ...fault, failover_ms: null })) };
  const heightCharts =
    heights.length === 0
      ? []
      : [heightsChart(heights, timeline, events, Math.max(measureMs, heights.at(-1)?.atMs ?? 0))];
  return html`${[...heightCharts, ...timeCharts(points, timeline, events, measureMs)].map(chartFigure)}`;
}

/** The maximum number of pods to list for a large network. It is small, because the page is redrawn continuously. */
const maxListedPods = 20;

/** Renders the members as the report does. Before the load starts, it lists only the existing pods. */
function renderMembers({ pods, spec, status }: JournalProgress): Html {
  if (pods.length === 0) return html`<p class="note">No pods yet.</p>`;
  const faults = status?.faults ?? [];
  const measureFromMs = (status?.startAtMs ?? 0) + (spec?.phases.warmupMs ?? 0);
  const parts = withMemberHistory(spec?.endpoints ?? [], spec?.endpoints ?? [], faults, "leader");
  const partsByPod = new Map(parts.map((part) => [part.pod, part]));
  const isLarge = pods.length > maxListedMembers;
  const listed = isLarge
    ? pods.filter(({ isReady, restarts }) => !isReady || restarts > 0).slice(0, maxListedPods)
    : pods;
  const rows = listed.map(({ pod, image, isReady, phase, restarts }): (string | StatusBadge)[] => {
    const part = partsByPod.get(pod);
    return [
      pod,
      part?.group ?? "",
      isReady ? { state: "good", text: "ready" } : { state: "doubt", text: phase === "Running" ? "not ready" : phase },
      part === undefined ? "" : describeMemberHistory(part, measureFromMs),
      image.replace(/^.*\//, "").replace(/@sha256:(.{12}).*$/, "@$1"),
      String(restarts),
    ];
  });
  const ready = pods.filter(({ isReady }) => isReady).length;
  const which = isLarge && rows.length > 0 ? `; up to ${maxListedPods} pods that are not ready or have restarted` : "";
  const caption = `${ready} of ${plural(pods.length, "pod")} ready${which}`;
  const activeFaults = faults.filter(({ healedAtMs }) => healedAtMs === null);
  return html`${parts.length === 0 ? emptyHtml : topologyFigure(parts, measureFromMs)}
${linkRings(activeFaults, spec?.endpoints ?? [], measureFromMs)}
${rows.length === 0 ? html`<p>${caption}.</p>` : htmlTable(caption, ["pod", "role", "state", "part", "version", "restarts:"], rows)}`;
}

const faultStates = {
  planned: "open",
  "under way": "doubt",
  proved: "good",
  "not applied": "bad",
} as const satisfies Readonly<Record<LiveView["faults"][number]["state"], StatusBadge["state"]>>;

function renderFaults({ status, spec }: StartedRun, view: LiveView): Html {
  const measureFromMs = (status.startAtMs ?? 0) + spec.phases.warmupMs;
  const rows = view.faults.map(({ index, what, state, members: pods, links }, position) => {
    const { actedAtMs, plannedAtMs } = status.faults[position] ?? { actedAtMs: null, plannedAtMs: measureFromMs };
    return [
      `${index + 1}: ${what}`,
      { state: faultStates[state], text: state },
      formatTenths((actedAtMs ?? plannedAtMs) - measureFromMs),
      links > 0 ? plural(links, "link") : formatNameList(pods),
    ];
  });
  return rows.length === 0
    ? html`<p class="note">The experiment has no faults.</p>`
    : htmlTable("Times are relative to the start of the measure phase", ["fault", "state", "when:", "on"], rows);
}

function renderMessages({ messages, ended }: JournalProgress): Html {
  const items = messages.map(
    ({ atMs, text, isWarning }) =>
      html`<li><time>${new Date(atMs).toISOString().slice(11, 19)}</time> <span${isWarning ? html` class="doubt"` : ""}>${text}</span></li>\n`,
  );
  return html`${ended.map(
    ({ pod, how, lines: last }) => html`<h3>${pod} exited: ${how}</h3>
<pre tabindex="0">${last === "" ? "Its log is no longer available." : last}</pre>`,
  )}
<ol class="log" reversed>${items}</ol>`;
}
