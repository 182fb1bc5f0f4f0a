import type { CaptureRecord } from "../../../schema/results/diagnostics.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { defaultWindowMs } from "../../timeline/anchors.ts";
import { type Excerpt, type ExcerptLimits, excerptRows } from "../../timeline/excerpt.ts";
import type { TimelineRow } from "../../timeline/timeline.ts";
import { formatOffset } from "../damage-text.ts";
import { formatBytes, formatCount, formatMs, plural } from "../format.ts";
import { captureLink, logsCommand, missingLogsFix } from "../next-steps.ts";
import type { Section } from "./document.ts";
import { collapseIfLong, emptyHtml, type Html, html, htmlTable } from "./markup.ts";

const limits: ExcerptLimits = { containers: 8, linesOfSuspect: 20, linesOfOther: 3, events: 20, lineLength: 500 };

const sectionId = "runtimeline";

export const timelineLink = ({ anchor, captures }: Excerpt): Html =>
  html`<p class="advice"><a href="#${sectionId}">Timeline around ${anchor.title}${captures.length === 0 ? "" : `, and ${plural(captures.length, "capture")}`}</a></p>\n`;

/** Renders the lines and events near the first damage, and the list of captures. */
export function timelineSection({ experiment, run }: Summary, excerpt: Excerpt): Section {
  const { anchor, lines, problems } = excerpt;
  const rows = excerptRows(excerpt, limits);
  const shown = rows.filter(({ isEvent }) => !isEvent).length;
  const coverage =
    lines === null
      ? html`The run has no member logs. ${missingLogsFix}`
      : html`This view has ${formatCount(shown)} of the ${plural(lines.length, "log line")} within ${formatMs(defaultWindowMs)}${anchor.startMs === undefined ? "" : ` or from the last start of ${anchor.pod}`}. To print ${anchor.pod === undefined ? "all of them" : `all lines of ${anchor.pod}`}, run <code class="quoted">${logsCommand(`${experiment}/${run}`, anchor)}</code>.`;
  const content = html`<p>Around ${anchor.title}, at ${formatOffset(anchor.atMs)}. Times count from the start of the measure phase.</p>
${rows.length === 0 ? emptyHtml : html`<ol class="timeline">\n${rows.map(rowItem)}</ol>`}
<p class="note">${coverage} ${problems.join(" ")}</p>
${capturesTable(excerpt)}`;
  return { id: sectionId, title: "Timeline", content };
}

const rowItem = ({ time, source, text, isEvent }: TimelineRow): Html =>
  html`<li${isEvent ? html` class="event"` : emptyHtml}><span>${time}  ${source}  </span><bdi>${text}</bdi></li>\n`;

const occasions: Readonly<Record<CaptureRecord["occasion"], string>> = { violation: "on damage", end: "at the end" };

function capturesTable({ captures, measureFromMs }: Excerpt): Html {
  if (captures.length === 0) return emptyHtml;
  const rows = captures.map((capture) => {
    const { pod, item, occasion, atMs, file, bytes, problem } = capture;
    const link = captureLink(capture);
    return [
      pod,
      link === undefined ? (file ?? item) : html`<a href="${link}">${item}</a>`,
      `${occasions[occasion]}, ${formatOffset(atMs - measureFromMs)}`,
      file === undefined ? "not saved" : formatBytes(bytes),
      problem === undefined ? "" : html`<span class="quoted">${problem}</span>`,
    ];
  });
  const table = htmlTable("Captures", ["member", "item", "taken", "size:", "problem"], rows);
  return collapseIfLong(rows.length, "captures", table);
}
