import type { PodRecord } from "../../../schema/network/member-pods.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { formatTenths } from "../format.ts";
import { emptyHtml, type Html } from "../html/markup.ts";
import { renderLanes } from "./lanes.ts";
import { timeTicks } from "./line-chart.ts";
import { lineStyles } from "./run-charts.ts";

/** The time range of a figure, in milliseconds since the start of the measure phase. */
interface VisibleRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Draws the version of each member over time. Returns empty markup if no member changed its version. */
export function versionFigure({ members }: Summary, measureFromMs: number, { fromMs, toMs }: VisibleRange): Html {
  const pods = Map.groupBy(members?.pods ?? [], ({ pod }) => pod);
  const upgraded = [...pods].filter(([, records]) => new Set(records.map(({ revision }) => revision)).size > 1);
  if (upgraded.length === 0) return emptyHtml;
  const versions = [...new Set(upgraded.flatMap(([, records]) => records.map((record) => versionOf(record, records))))];
  const colorOf = (version: string): string => lineStyles[versions.indexOf(version) % lineStyles.length]?.color ?? "";
  const after = (atMs: number | null): number => Math.min(toMs, atMs === null ? toMs : atMs - measureFromMs);
  const place = (ms: number): number => (ms - fromMs) / (toMs - fromMs);
  const describeVersion = (record: PodRecord, records: readonly PodRecord[]): string =>
    `${versionOf(record, records)} from ${formatTenths(Math.max(fromMs, after(record.readyAtMs)))}`;
  return renderLanes({
    id: "versions",
    title: "Version of each member over time",
    description: upgraded
      .map(([pod, all]) => `${pod}: ${all.map((one) => describeVersion(one, all)).join(", ")}.`)
      .join(" "),
    keys: versions.map((name) => ({ name, color: colorOf(name), shape: "swatch" })),
    ticks: timeTicks(fromMs, toMs),
    rows: [...pods].map(([pod, records]) => ({
      name: pod,
      hint: `${pod}: ${records.map((record) => describeVersion(record, records)).join(", ")}`,
      bars: records
        .filter(({ readyAtMs }) => readyAtMs !== null)
        .map((record) => ({
          from: place(after(record.readyAtMs)),
          to: place(after(record.goneAtMs)),
          color: colorOf(versionOf(record, records)),
        })),
    })),
  });
}

/**
 * Returns the images of the containers whose image changed, or else that of the first container. Revisions that changed
 * only the settings get a numbered suffix.
 */
function versionOf(record: PodRecord, records: readonly PodRecord[]): string {
  const all = records.flatMap(({ containers }) => containers);
  const hasChanged = (name: string, image: string) => all.some((other) => other.name === name && other.image !== image);
  const imagesOf = ({ containers }: PodRecord): string => {
    const changed = containers.filter(({ name, image }) => hasChanged(name, image));
    return (changed.length > 0 ? changed : containers.slice(0, 1)).map(({ image }) => image).join(" and ");
  };
  const images = imagesOf(record);
  const revisions = [...new Set(records.filter((one) => imagesOf(one) === images).map((one) => one.revision))];
  const place = revisions.indexOf(record.revision);
  return place === 0 ? images : `${images}, settings ${place + 1}`;
}
