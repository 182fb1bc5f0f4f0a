/** Inserts a non-breaking space between each number and its unit. */
const withNonBreakingUnits = (text: string): string =>
  text.replaceAll(/(\d) (?=ms\b|s\b|min\b|%|[kM]bit)/g, "$1\u00a0");

/** Markup that is already escaped and safe to insert into a page. */
export class Html {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** A status badge. `good` is success, `bad` is failure, `doubt` is a warning and `open` is neutral. */
export interface StatusBadge {
  readonly state: "good" | "bad" | "doubt" | "open";
  readonly text: string;
}

type HtmlContent = Html | StatusBadge | string | number | readonly HtmlContent[];

/** Symbols that distinguish the states without color. */
export const statusSymbols: Readonly<Record<StatusBadge["state"], string>> = {
  good: "✓",
  bad: "✕",
  doubt: "!",
  open: "–",
};

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/**
 * Escapes text for element content or quoted attributes in HTML and XML. Characters that are not allowed there become
 * U+FFFD.
 */
export const escapeHtml = (text: string): string =>
  text
    .toWellFormed()
    .replace(/[^\t\n\r\u0020-\u007e\u00a0-\ufffd\u{10000}-\u{10ffff}]/gu, "\ufffd")
    .replace(/[&<>"']/g, (character) => entities[character] ?? "");

function render(content: HtmlContent): string {
  if (content instanceof Html) {
    return content.text;
  }
  if (typeof content === "object" && "state" in content) {
    return html`<span class="state ${content.state}">${statusSymbols[content.state]} ${withCode(content.text)}</span>`
      .text;
  }
  return Array.isArray(content) ? content.map(render).join("") : escapeHtml(String(content));
}

/** A template tag that escapes every interpolated value, except `Html` instances. */
export function html(parts: TemplateStringsArray, ...values: readonly HtmlContent[]): Html {
  return new Html(
    parts.map((part, index) => part + (index < values.length ? render(values[index] ?? "") : "")).join(""),
  );
}

/** Renders the parts of a text that are in backticks as code. */
export const withCode = (text: string): Html =>
  html`${text.split(/`([^`]+)`/).map((part, position) => (position % 2 === 0 ? part : html`<code>${part}</code>`))}`;

/** Empty markup. */
export const emptyHtml = new Html("");

/**
 * Renders a table with a caption, column headers, and row headers in the first column. On a phone, each row becomes a
 * paragraph of labeled values, so that no column is hidden.
 *
 * @param heads The column headers. A trailing colon marks a numeric column and is not displayed.
 */
export function htmlTable(caption: string, heads: readonly string[], rows: readonly (readonly HtmlContent[])[]): Html {
  const titles = heads.map((head) => head.replace(/:$/, ""));
  const style = (column: number): Html => (heads[column]?.endsWith(":") ? html` class="figures"` : emptyHtml);
  const cell = (content: HtmlContent, column: number): Html => {
    const shown = typeof content === "string" ? withCode(withNonBreakingUnits(content)) : content;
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

/** A cell of a matrix, with its text and its shading from 0 to 1. */
export interface MatrixCell {
  readonly text: string;
  readonly share?: number;
  /** Highlights the cell as out of tolerance. */
  readonly isOff?: boolean;
}

/** The shades on which either dark or light text is readable. The fourth shade of the scale is skipped. */
const shades = [1, 2, 3, 5, 6] as const;

/** Renders a square table with the same names on both axes. Higher values have darker cells. */
export function htmlMatrix(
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
export const collapseIfLong = (rows: number, what: string, content: Html): Html =>
  rows <= 40 ? content : html`<details><summary>${rows} ${what}</summary>\n${content}</details>\n`;
