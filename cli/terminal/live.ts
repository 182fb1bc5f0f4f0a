import { styleText } from "node:util";
import { formatCount, formatMs, formatRate, maxListedMembers, plural } from "../../analysis/report/format.ts";
import type { LiveView } from "../../engine/run/load/live-view.ts";
import { describeWait } from "../../engine/run/load/live-view.ts";
import { formatNameList } from "../../schema/errors.ts";

/** The size and color settings for rendering a view on a terminal. */
export interface LiveStyle {
  readonly width: number;
  readonly height: number;
  readonly color: boolean;
  /** The recent per-second rates, oldest first. */
  readonly rates: readonly number[];
}

type Paint = (style: Parameters<typeof styleText>[0], text: string) => string;

/** Renders the view to fit a terminal. Workers and members that do not fit are summarized as a count. */
export function renderLive(view: LiveView, { width, height, color, rates }: LiveStyle): string {
  const paint: Paint = (style, text) => (color ? styleText(style, text, { validateStream: false }) : text);
  const left = Math.max(0, view.totalMs - view.elapsedMs) / 1000;
  const bar = progressBar(view.elapsedMs / view.totalMs, Math.max(10, Math.min(50, width - 44)));
  const head = [
    `${paint("bold", view.experiment)}  ${paint("dim", `run ${view.run}`)}`,
    "",
    view.waitsFor
      ? describeWait(view.waitsFor).slice(0, width)
      : `${view.phase.padEnd(14)} ${paint("cyan", bar)} ${Math.floor(view.elapsedMs / 1000)} of ${view.totalMs / 1000} s, ${Math.ceil(left)} s left`,
    "",
    `rate      ${formatRate(view.ratePerSecond).padEnd(12)} ${paint("cyan", sparkline(rates.slice(-Math.max(10, width - 26))))}`,
    `p99       ${view.p99Ms === null ? "none" : `${formatMs(view.p99Ms)}, slowest worker, last second`}`,
    `answered  ${formatCount(view.completed)} of ${formatCount(view.offered)}, ${formatCount(view.inFlight)} in flight`,
    `failed    ${view.failed > 0 ? paint("red", formatCount(view.failed)) : "0"}`,
  ];
  const freeLines = Math.max(2, height - head.length - view.faults.length - 7);
  const workers = view.workers.map((worker) => workerLine(worker, paint));
  const lines = [
    ...head,
    "",
    ...truncateLines(workers, Math.ceil(freeLines / 2), "worker"),
    "",
    ...truncateLines(memberLines(view, width, paint), Math.floor(freeLines / 2), "line"),
    ...(view.faults.length > 0 ? ["", ...view.faults.map((fault) => faultLine(fault, paint))] : []),
  ];
  return lines.join("\n");
}

function progressBar(share: number, width: number): string {
  const full = Math.round(Math.min(1, Math.max(0, share)) * width);
  return "█".repeat(full) + "░".repeat(width - full);
}

const levels = "▁▂▃▄▅▆▇█";

/** Renders values as bars one character wide, scaled from zero to the largest value. */
function sparkline(values: readonly number[]): string {
  const max = Math.max(...values, 1);
  return values.map((value) => levels[Math.round((value / max) * (levels.length - 1))] ?? "").join("");
}

function truncateLines(lines: readonly string[], max: number, what: string): string[] {
  return lines.length <= max
    ? [...lines]
    : [...lines.slice(0, max - 1), `and ${plural(lines.length - max + 1, what)} more`];
}

function workerLine(worker: LiveView["workers"][number], paint: Paint): string {
  const { index, state, ratePerSecond, p99Ms, failed, inFlight } = worker;
  const bad = state === "silent" || state === "not here";
  const figures = `${formatRate(ratePerSecond).padStart(10)}  p99 ${(p99Ms === null ? "none" : formatMs(p99Ms)).padStart(8)}  ${formatCount(failed)} failed, ${formatCount(inFlight)} in flight`;
  const style = bad ? "yellow" : state === "delivered" ? "green" : "dim";
  const name = `worker ${String(index).padEnd(3)}`;
  // A worker in any other state has no current measurements.
  const isReporting = state === "loading" || state === "delivered";
  return isReporting ? `${name} ${paint(style, state.padEnd(10))} ${figures}` : `${name} ${paint(style, state)}`;
}

const memberStyles = { gone: "red", "cut off": "red", leader: "bold", back: "green", untouched: "dim" } as const;

/**
 * Lays out the members in columns. For a large network, it shows counts by state and lists only the affected members.
 */
function memberLines({ members }: LiveView, width: number, paint: Paint): string[] {
  const cell = Math.max(...members.map(({ pod }) => pod.length), 4) + 12;
  const perLine = Math.max(1, Math.floor(width / cell));
  const isLarge = members.length > maxListedMembers;
  const shown = isLarge ? members.filter(({ state }) => state !== "untouched" && state !== "back") : members;
  const counts = [...Map.groupBy(members, ({ state }) => state)].map(
    ([state, own]) => `${formatCount(own.length)} ${state}`,
  );
  const texts = shown.map(({ pod, state }) => {
    const text = state === "untouched" ? pod : `${pod} ${state}`;
    return paint(memberStyles[state], text) + " ".repeat(Math.max(1, cell - text.length));
  });
  const lines = Array.from({ length: Math.ceil(texts.length / perLine) }, (_, line) =>
    texts
      .slice(line * perLine, (line + 1) * perLine)
      .join("")
      .trimEnd(),
  );
  return isLarge ? [`members   ${counts.join(", ")}`, ...lines] : lines;
}

const faultStyles = { planned: "dim", "under way": "yellow", proved: "green", "not applied": "red" } as const;

function faultLine({ index, what, state, inMs, members, links }: LiveView["faults"][number], paint: Paint): string {
  const when = inMs > 0 ? `in ${Math.ceil(inMs / 1000)} s` : `${Math.floor(-inMs / 1000)} s ago`;
  const targets =
    links > 0 ? ` on ${plural(links, "link")}` : members.length > 0 ? ` of ${formatNameList(members)}` : "";
  return `fault ${index + 1}   ${paint(faultStyles[state], state.padEnd(11))} ${what}${targets}, ${when}`;
}
