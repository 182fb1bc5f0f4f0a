import { renderLanes } from "../../analysis/report/charts/lanes.ts";
import { formatMs, plural } from "../../analysis/report/format.ts";
import { emptyHtml, type Html, html, type StatusBadge } from "../../analysis/report/html/markup.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { formatMeasureTime, operationText, type Proof } from "./proof.ts";

const colors = { reads: "var(--line-2)", writes: "var(--line-1)" } as const;

/** Renders the result of the search, and the minimal proof if there is a violation. */
export function historySection(history: NonNullable<Summary["history"]>): Html {
  const { keys, operations, violated, unchecked, unchecked_because: why, proof } = history;
  const state: StatusBadge =
    violated > 0
      ? { state: "bad", text: `${plural(violated, "key")} had a history that is not linearizable.` }
      : why.length > 0
        ? {
            state: "doubt",
            text: `Could not check ${unchecked > 0 ? plural(unchecked, "key") : "some keys"}: ${why.join("; ")}.`,
          }
        : { state: "good", text: "Every key is linearizable." };
  return html`<p>A key is linearizable if its operations appear to take effect one at a time, each between its call and its answer, and each read returns the latest write. The check covered ${plural(operations, "operation")} on ${plural(keys, "key")}.
${state}</p>
${proof === null ? emptyHtml : proofFigure(proof)}`;
}

/** Renders the proof as bars. Only the order matters, so timestamps are spaced evenly. */
function proofFigure({ key, worker, operations }: Proof): Html {
  const fromMs = operations[0]?.from_ms ?? 0;
  const instants = [...new Set(operations.flatMap(({ from_ms, to_ms }) => [from_ms, to_ms ?? []].flat()))];
  instants.sort((a, b) => a - b);
  const position = (ms: number | null): number =>
    ms === null ? 1 : instants.indexOf(ms) / Math.max(1, instants.length - 1);
  const rows = operations.map((one) => {
    const end = one.to_ms === null ? "no answer" : formatMs(one.to_ms - fromMs);
    const value = `${formatMs(one.from_ms - fromMs)} to ${end}`;
    const member = one.endpoint < 0 ? "no member" : `member ${one.endpoint}`;
    const color = one.reads ? colors.reads : colors.writes;
    return {
      name: operationText(one),
      value,
      hint: `${operationText(one)}, ${value}, ${member}`,
      bars: [{ from: position(one.from_ms), to: position(one.to_ms), color }],
    };
  });
  return html`${renderLanes({
    id: "history-proof",
    title: "Minimal history that is not linearizable",
    description: `On key ${key}: ${rows.map(({ hint }) => hint).join("; then ")}.`,
    keys: [
      { name: "writes", color: colors.writes, shape: "swatch" },
      { name: "reads", color: colors.reads, shape: "swatch" },
    ],
    rows,
  })}
<p class="note">All on key <code>${key}</code>, by worker ${String(worker)}; equal letters are equal values. Bars show order, not duration; 0 ms is ${formatMeasureTime(fromMs)}.</p>`;
}
