import { Html, html } from "../html/markup.ts";

/** Title and description of a drawing. */
export interface Caption {
  /** Unique in the page; letters, digits and dashes. */
  readonly id: string;
  readonly title: string;
  /** Text for readers who do not see the figure. */
  readonly description: string;
}

/** Form of a key: a line of the chart, an upright one for an instant, a shaded box or a frame. */
type Dash = "solid" | "dashed" | "dotted";
export type KeyShape = Dash | `upright ${Dash}` | "band" | "swatch" | "ring";

/** One entry of a figure's legend. */
export interface Key {
  readonly name: string;
  readonly color: string;
  readonly shape: KeyShape;
}

export function legend(keys: readonly Key[]): Html {
  const entries = keys.map(
    ({ name, color, shape }) => html`<li><span class="key ${shape}" style="color:${color}"></span>${name}</li>`,
  );
  return html`<ul class="keys">${entries}</ul>`;
}

/** A drawing with a name for screen readers; `look` and `body` are markup. */
export function drawing({ id, title, description }: Caption, look: string, body: string): Html {
  const names = html`<title id="${id}-title">${title}</title><desc id="${id}-desc">${description}</desc>`;
  return new Html(`<svg ${look} role="img" aria-labelledby="${id}-title ${id}-desc">${names.text}${body}</svg>`);
}
