import type { Html } from "../html/markup.ts";
import { renderEchartsSvg } from "./line-chart.ts";
import { accessibleSvg, type Caption } from "./svg.ts";

/** A member on the ring. */
interface RingMember {
  readonly pod: string;
  readonly ordinal: number;
  readonly group?: string;
  /** A pod of a group is drawn as a square, and labeled with the group's initial and this ordinal. */
  readonly groupOrdinal?: number | undefined;
  /** Draws a filled circle, which marks a leader. */
  readonly isFilled?: boolean;
  readonly color?: string;
}

/** A line between two members, which are identified by pod name. */
export interface RingLine {
  readonly from: string;
  readonly to: string;
  readonly color: string;
  readonly width: number;
  readonly isDashed?: boolean;
  readonly isArrow?: boolean;
}

const width = 260;
const height = 224;
/** The maximum number of lines to draw. With more, individual lines cannot be distinguished. */
const maxLines = 600;

/** Draws members on a ring, with lines between them. */
export function renderRing(caption: Caption, members: readonly RingMember[], lines: readonly RingLine[]): Html {
  const dot = Math.min(28, Math.max(5, 440 / members.length));
  const every = Math.ceil(lines.length / maxLines);
  const series = {
    type: "graph",
    layout: "circular",
    silent: true,
    left: 24,
    right: 24,
    top: 20,
    bottom: 20,
    data: members.map(({ pod, ordinal, group = "", groupOrdinal, isFilled = false, color = "var(--line-1)" }) => ({
      name: pod,
      ...(groupOrdinal !== undefined && { symbol: "roundRect" }),
      symbolSize: dot,
      itemStyle: { color: isFilled ? color : "var(--paper)", borderColor: color, borderWidth: dot < 12 ? 1 : 2 },
      label: {
        show: dot >= 16,
        formatter: groupOrdinal === undefined ? String(ordinal) : `${group.charAt(0)}${groupOrdinal}`,
        color: isFilled ? "var(--paper)" : "var(--ink)",
      },
    })),
    links: lines
      .filter((_, index) => index % every === 0)
      .map(({ from, to, color, width: lineWidth, isDashed = false, isArrow = false }) => ({
        source: from,
        target: to,
        symbol: ["none", isArrow ? "arrow" : "none"],
        symbolSize: 8,
        lineStyle: { color, width: lineWidth, type: isDashed ? "dashed" : "solid", opacity: 0.8 },
      })),
  };
  return accessibleSvg(
    caption,
    `viewBox="0 0 ${width} ${height}"`,
    renderEchartsSvg({ series }, { width, height }, caption.id),
  );
}
