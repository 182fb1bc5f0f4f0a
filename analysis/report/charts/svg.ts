import { Html, html } from "../html/markup.ts";

/** The title and description of a drawing. */
export interface Caption {
  /** An ID that is unique in the page and consists of letters, digits and dashes. */
  readonly id: string;
  readonly title: string;
  /** The text alternative for screen readers. */
  readonly description: string;
}

/** The dash pattern of a line. Legend symbols are horizontal or vertical lines, shaded boxes or outlines. */
type Dash = "solid" | "dashed" | "dotted";
export type LegendShape = Dash | `upright ${Dash}` | "band" | "swatch" | "ring";

/** One entry of a figure's legend. */
export interface LegendEntry {
  readonly name: string;
  readonly color: string;
  readonly shape: LegendShape;
}

export function legend(keys: readonly LegendEntry[]): Html {
  const entries = keys.map(
    ({ name, color, shape }) => html`<li><span class="key ${shape}" style="color:${color}"></span>${name}</li>`,
  );
  return html`<ul class="keys">${entries}</ul>`;
}

/** Wraps markup in an SVG element that is labeled for screen readers. `attributes` and `body` are not escaped. */
export function accessibleSvg({ id, title, description }: Caption, attributes: string, body: string): Html {
  const names = html`<title id="${id}-title">${title}</title><desc id="${id}-desc">${description}</desc>`;
  return new Html(`<svg ${attributes} role="img" aria-labelledby="${id}-title ${id}-desc">${names.text}${body}</svg>`);
}
