import type { Chart, Series } from "../../../analysis/report/charts/line-chart.ts";
import { emptyHtml, type Html, htmlTable } from "../../../analysis/report/html/markup.ts";
import { type ExecutedUpgrade, upgradeHeightOf } from "../../../schema/results/upgrades.ts";
import { versionName } from "../../../schema/run/spec.ts";
import { type ChainRun, formatRunTime } from "../judge/run.ts";

const colors = ["var(--ink)", "var(--doubt)", "var(--bad)", "var(--good)"];

/** Returns a line at the height of each upgrade, and a dot where each member switched. */
export function upgradeSeries(run: ChainRun, upgrades: readonly ExecutedUpgrade[], { x }: Chart): Series[] {
  const { min = 0, max = 0 } = x;
  return upgrades.flatMap((upgrade, position): Series[] => {
    const color = colors[position % colors.length] ?? "";
    const points = upgrade.evidence.members.flatMap(({ goneAtMs, switchHeight }): Series["points"] => {
      if (goneAtMs === null) return [];
      const height = switchHeight ?? Math.max(run.startHeight, run.heads.at(goneAtMs));
      return [[Math.max(min, (goneAtMs - run.measureFromMs) / 1000), height]];
    });
    const switches = { name: `switch to ${versionName(upgrade.planned)}`, color, dots: true, points };
    const height = upgradeHeightOf(upgrade);
    if (height === undefined) return [switches];
    const line = [min, max].map((at) => [at, height] as const);
    return [{ name: `upgrade height ${height}`, color, width: 1, dash: "dashed", points: line }, switches];
  });
}

export function switchTable(run: ChainRun, upgrades: readonly ExecutedUpgrade[]): Html {
  const timeOf = (atMs: number | null | undefined): string => (atMs == null ? "–" : formatRunTime(run, atMs));
  const rows = upgrades.flatMap(({ planned, evidence }) =>
    evidence.members.map(({ pod, switchHeight, dueAtMs, goneAtMs, readyAtMs, passedAtMs }) => [
      pod,
      versionName(planned),
      switchHeight ?? "–",
      ...[dueAtMs, goneAtMs, readyAtMs, passedAtMs].map(timeOf),
    ]),
  );
  const heads = ["pod", "new version", "height:", "due:", "switched:", "ready:", "past the upgrade:"];
  return rows.length === 0 ? emptyHtml : htmlTable("The switch of each pod", heads, rows);
}
