import { Html, html, nothing } from "./markup.ts";
import { style } from "./style.ts";

/** A part of a page that the contents lead to. */
export interface Section {
  /** Unique in the page; letters only. */
  readonly id: string;
  readonly title: string;
  readonly content: Html;
}

const themes = [
  ["auto", "as the system"],
  ["light", "light"],
  ["dark", "dark"],
] as const;

/** The part of a page that is served, and not in a file for itself. */
export interface Served {
  /** Addresses of other pages by their names; the one that is shown has none. */
  readonly pages: readonly (readonly [name: string, address: string | null])[];
  readonly script: string;
}

const policy = "default-src 'none'; img-src data:; style-src 'unsafe-inline'";

/** One HTML document: skip link, choice of colours, header, contents and sections. Without script or request, unless it is served. */
export function document(page: {
  readonly title: string;
  readonly header: Html;
  readonly sections: readonly Section[];
  readonly served?: Served;
}): string {
  const { served } = page;
  const choices = themes.map(
    ([name, label], index) =>
      html`<label><input type="radio" name="theme" id="theme-${name}"${index === 0 ? html` checked` : ""}>${label}</label>`,
  );
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${served === undefined ? policy : `${policy}; script-src 'self'; connect-src 'self'; form-action 'self'`}">
<title>${page.title}</title>
<style>${new Html(style)}</style>
${served === undefined ? nothing : html`<script src="${served.script}" defer></script>\n`}</head>
<body>
<a class="skip" href="#content">Skip to the ${served === undefined ? "report" : "content"}</a>
${served === undefined ? nothing : html`<nav class="pages" aria-label="Pages"><ul>${served.pages.map(pageLink)}</ul></nav>\n`}<fieldset class="theme"><legend>Colours</legend>${choices}</fieldset>
<main id="content" tabindex="-1">
${page.header}
${served === undefined ? html`<nav aria-label="Contents"><ul>${page.sections.map(({ id, title }) => html`<li><a href="#${id}">${title}</a></li>`)}</ul></nav>` : nothing}
${page.sections.map(renderSection)}
</main>
</body>
</html>
`.text;
}

export const renderSection = ({ id, title, content }: Section): Html =>
  html`<section id="${id}" aria-labelledby="${id}-heading"><h2 id="${id}-heading">${title}</h2>\n${content}</section>\n`;

const pageLink = ([name, address]: Served["pages"][number]): Html =>
  address === null
    ? html`<li><strong aria-current="page">${name}</strong></li>`
    : html`<li><a href="${address}">${name}</a></li>`;
