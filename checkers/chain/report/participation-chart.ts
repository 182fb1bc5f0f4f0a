import { type Bar, renderLanes } from "../../../analysis/report/charts/lanes.ts";
import { formatMs, formatRatio } from "../../../analysis/report/format.ts";
import { emptyHtml, type Html } from "../../../analysis/report/html/markup.ts";
import type { TimeWindow } from "../../../schema/workload/rate-over-time.ts";
import type { ChainRun } from "../judge/run.ts";
import { validatorName } from "../judge/run.ts";
import { appearances, proposerIn, type SignedBlock } from "../signed-blocks.ts";
import { blockPeriods, joinPeriods } from "./block-periods.ts";

const colors = { signed: "var(--rate-3)", proposed: "var(--rate-6)", pause: "var(--heat-2)" };
const tickCount = 4;

/** Draws one row for each validator, with the blocks that it signed and proposed over time, and the pauses of the chain. */
export function participationChart(run: ChainRun, blocks: readonly SignedBlock[]): Html {
  const signed = appearances(blocks, ({ signers }) => signers);
  const proposed = appearances(blocks, proposerIn);
  const fromMs = -run.spec.phases.warmupMs;
  const lengthMs = run.all.endMs - run.measureFromMs - fromMs;
  const positionOf = (atMs: number) => (atMs - run.measureFromMs - fromMs) / lengthMs;
  const visibleBars = (windows: readonly TimeWindow[], color: string): Bar[] =>
    windows
      .map((one) => ({ from: positionOf(one.fromMs), to: positionOf(one.toMs), color }))
      .filter(({ to }) => to > 0);
  const heights = blocks.map(({ height }) => height);
  const { periods, pauses } = blockPeriods(run.heads, heights, run.all.endMs);
  const pauseBars = visibleBars(pauses, colors.pause);
  const barsOf = (indexes: readonly number[] = [], color = colors.signed): Bar[] =>
    visibleBars(joinPeriods(indexes.flatMap((index) => periods[index] ?? [])), color);
  const rows = [...new Set([...signed.keys(), ...proposed.keys()])].map((validator) => {
    const signatures = signed.get(validator)?.length ?? 0;
    const proposals = proposed.get(validator)?.length ?? 0;
    const frames = barsOf(proposed.get(validator), colors.proposed).map((bar) => ({ ...bar, isFrame: true as const }));
    return {
      name: validatorName(run, validator),
      value: formatRatio((signed.size > 0 ? signatures : proposals) / blocks.length, 1),
      hint: `${validator} signed ${signatures} and proposed ${proposals} of ${blocks.length} blocks`,
      bars: [...pauseBars, ...barsOf(signed.get(validator)), ...frames],
    };
  });
  if (rows.length === 0) return emptyHtml;
  const stepMs = 1000 * Math.max(1, Math.round((lengthMs + fromMs) / tickCount / 1000));
  return renderLanes({
    id: "participation",
    title: "Participation of the validators",
    description: rows.map(({ name, value }) => `${name}: ${value} of the blocks`).join("; "),
    keys: [
      ...(signed.size > 0 ? [{ name: "signed", color: colors.signed, shape: "swatch" as const }] : []),
      ...(proposed.size > 0 ? [{ name: "proposed", color: colors.proposed, shape: "swatch" as const }] : []),
      ...(pauseBars.length > 0 ? [{ name: "no new block", color: colors.pause, shape: "swatch" as const }] : []),
    ],
    rows: rows.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true })),
    ticks: Array.from({ length: tickCount }, (_, tick) => ({
      at: (tick * stepMs - fromMs) / lengthMs,
      text: formatMs(tick * stepMs),
    })),
  });
}
