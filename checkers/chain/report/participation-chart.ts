import { type Bar, renderLanes } from "../../../analysis/report/charts/lanes.ts";
import { formatMs, formatRatio } from "../../../analysis/report/format.ts";
import { emptyHtml, type Html } from "../../../analysis/report/html/markup.ts";
import type { ChainRun } from "../judge/run.ts";
import { validatorName } from "../judge/run.ts";
import { appearances, proposerIn, type SignedBlock } from "../signed-blocks.ts";

const colors = { signed: "var(--rate-3)", proposed: "var(--rate-6)" };
const tickCount = 4;

/** Draws one row for each validator, with the blocks that it signed and proposed over time. */
export function participationChart(run: ChainRun, blocks: readonly SignedBlock[]): Html {
  const signed = appearances(blocks, ({ signers }) => signers);
  const proposed = appearances(blocks, proposerIn);
  const fromMs = -run.spec.phases.warmupMs;
  const lengthMs = run.all.endMs - run.measureFromMs - fromMs;
  const positionOf = (index: number) => ((blocks[index]?.atMs ?? 0) - run.measureFromMs - fromMs) / lengthMs;
  // Consecutive blocks form one bar, which keeps the drawing of a long run small.
  const barsOf = (indexes: readonly number[] = [], color = colors.signed): Bar[] => {
    const starts = indexes.filter((index, place) => indexes[place - 1] !== index - 1);
    const ends = indexes.filter((index, place) => indexes[place + 1] !== index + 1);
    return starts.map((start, place) => ({ from: positionOf(start), to: positionOf(ends[place] ?? start), color }));
  };
  const rows = [...new Set([...signed.keys(), ...proposed.keys()])].map((validator) => {
    const signatures = signed.get(validator)?.length ?? 0;
    const proposals = proposed.get(validator)?.length ?? 0;
    const frames = barsOf(proposed.get(validator), colors.proposed).map((bar) => ({ ...bar, isFrame: true as const }));
    return {
      name: validatorName(run, validator),
      value: formatRatio((signed.size > 0 ? signatures : proposals) / blocks.length),
      hint: `${validator} signed ${signatures} and proposed ${proposals} of ${blocks.length} blocks`,
      bars: [...barsOf(signed.get(validator)), ...frames],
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
    ],
    rows: rows.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true })),
    ticks: Array.from({ length: tickCount }, (_, tick) => ({
      at: (tick * stepMs - fromMs) / lengthMs,
      text: formatMs(tick * stepMs),
    })),
  });
}
