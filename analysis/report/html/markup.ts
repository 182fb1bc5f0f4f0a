/** Keeps a number and its unit on one line. */
const unbroken = (text: string): string => text.replaceAll(/(\d) (?=ms\b|s\b|min\b|%|[kM]bit)/g, "$1\u00a0");

/** Markup that is already safe to put into a page. */
export class Html {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** A result: it is as it should be, it is not, it is doubtful, or it decides nothing. */
export interface Result {
  readonly state: "good" | "bad" | "doubt" | "open";
  readonly text: string;
}

type Content = Html | Result | string | number | readonly Content[];

/** Signs that distinguish results without color. */
export const signs: Readonly<Record<Result["state"], string>> = { good: "✓", bad: "✕", doubt: "!", open: "–" };

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Text as it may stand between tags or in a quoted attribute of HTML and XML; what neither allows at all is replaced. */
export const escapeHtml = (text: string): string =>
  text
    .toWellFormed()
    .replace(/[^\t\n\r\u0020-\u007e\u00a0-\ufffd\u{10000}-\u{10ffff}]/gu, "\ufffd")
    .replace(/[&<>"']/g, (character) => entities[character] ?? "");

function render(content: Content): string {
  if (content instanceof Html) {
    return content.text;
  }
  if (typeof content === "object" && "state" in content) {
    return html`<span class="state ${content.state}">${signs[content.state]} ${content.text}</span>`.text;
  }
  return Array.isArray(content) ? content.map(render).join("") : escapeHtml(String(content));
}

/** A template whose every value is escaped, except markup made by this function. */
export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Html {
  return new Html(
    parts.map((part, index) => part + (index < values.length ? render(values[index] ?? "") : "")).join(""),
  );
}

/** Nothing. */
export const nothing = new Html("");

/**
 * A table with a caption, column heads and a row head in the first column. On a phone, each row is a paragraph in which values
 * stand behind their heads, so that none is out of sight.
 *
 * @param heads Those that end with a colon are of figures; it is not shown.
 */
export function table(caption: string, heads: readonly string[], rows: readonly (readonly Content[])[]): Html {
  const titles = heads.map((head) => head.replace(/:$/, ""));
  const style = (column: number): Html => (heads[column]?.endsWith(":") ? html` class="figures"` : nothing);
  const cell = (content: Content, column: number): Html => {
    const shown = typeof content === "string" ? unbroken(content) : content;
    return column === 0
      ? html`<th scope="row"${style(column)}>${shown}</th>`
      : html`<td data-head="${titles[column] ?? ""}"${style(column)}>${shown}</td>`;
  };
  return html`<div class="scroll" role="region" aria-label="${caption}" tabindex="0"><table>
<caption><span>${caption}</span></caption>
<thead><tr>${titles.map((title, column) => html`<th scope="col"${style(column)}>${title}</th>`)}</tr></thead>
<tbody>
${rows.map((row) => html`<tr>${row.map(cell)}</tr>\n`)}</tbody>
</table></div>
`;
}

/** A cell of a matrix: its text, and how dark it is, from 0 to 1. */
export interface MatrixCell {
  readonly text: string;
  readonly share?: number;
  /** It is marked as wrong. */
  readonly isOff?: boolean;
}

/** Shades that both dark and light writing can be read on; the fourth of the scale is left out. */
const shades = [1, 2, 3, 5, 6] as const;

/** A table of names by each other; the higher a value, the darker its cell. */
export function matrix(
  caption: string,
  corner: string,
  names: readonly string[],
  cellOf: (row: string, column: string) => MatrixCell | undefined,
): Html {
  const cell = (row: string, column: string): Html => {
    const { text = "", share, isOff = false } = cellOf(row, column) ?? {};
    if (share === undefined) return html`<td>${text}</td>`;
    const shade = shades[Math.min(shades.length - 1, Math.floor(Math.max(0, share) * shades.length))];
    return html`<td class="shade-${shade ?? 1}${isOff ? " off" : ""}">${text}</td>`;
  };
  return html`<div class="scroll" role="region" aria-label="${caption}" tabindex="0"><table class="matrix">
<caption><span>${caption}</span></caption>
<thead><tr><th scope="col">${corner}</th>${names.map((name) => html`<th scope="col"><span>${name}</span></th>`)}</tr></thead>
<tbody>
${names.map((row) => html`<tr><th scope="row">${row}</th>${names.map((column) => cell(row, column))}</tr>\n`)}</tbody>
</table></div>
`;
}

/** Collapses a table that has too many rows to scroll past. */
export const folded = (rows: number, what: string, content: Html): Html =>
  rows <= 40 ? content : html`<details><summary>${rows} ${what}</summary>\n${content}</details>\n`;
