import { Html, html } from "../html/markup.ts";

const width = 120;
const height = 28;

/** Draws a small inline chart without axes. A null value leaves a gap. */
export function sparkline(values: readonly (number | null)[], description: string): Html {
  const known = values.flatMap((value) => value ?? []);
  const low = Math.min(...known);
  const high = Math.max(...known);
  const place = (value: number): string => (2 + ((high - value) / (high - low || 1)) * (height - 4)).toFixed(1);
  const step = (width - 4) / Math.max(1, values.length - 1);
  const path = values
    .map((value, index) => {
      const isFirst = index === 0 || values[index - 1] === null;
      return value === null ? "" : `${isFirst ? "M" : "L"}${(2 + index * step).toFixed(1)} ${place(value)}`;
    })
    .join("");
  return html`<svg class="spark" viewBox="0 0 ${width} ${height}" role="img" aria-label="${description}">${new Html(
    `<path d="${path}" fill="none" stroke="var(--line-1)" stroke-width="1.5"/>`,
  )}</svg>`;
}
