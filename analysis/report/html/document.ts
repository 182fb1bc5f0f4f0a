import { emptyHtml, Html, html } from "./markup.ts";
import { styleSheet } from "./style.ts";

/** A section of a page, which is listed in the table of contents. */
export interface Section {
  /** An ID that is unique in the page and consists only of letters. */
  readonly id: string;
  readonly title: string;
  readonly content: Html;
}

const themes = [
  ["auto", "as the system"],
  ["light", "light"],
  ["dark", "dark"],
] as const;

/** The additions to a page that the web UI serves, which standalone files do not have. */
export interface ServedPageOptions {
  /** The navigation links, as names and URLs. The current page has no URL. */
  readonly pages: readonly (readonly [name: string, address: string | null])[];
  readonly script: string;
}

const contentSecurityPolicy = "default-src 'none'; img-src data:; style-src 'unsafe-inline'";

/**
 * Renders an HTML document with a skip link, theme selector, header, table of contents and sections. A standalone page
 * has no scripts and makes no requests.
 */
export function renderDocument(page: {
  readonly title: string;
  readonly header: Html;
  readonly sections: readonly Section[];
  readonly served?: ServedPageOptions;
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
<meta http-equiv="Content-Security-Policy" content="${served === undefined ? contentSecurityPolicy : `${contentSecurityPolicy}; script-src 'self'; connect-src 'self'; form-action 'self'`}">
<title>${page.title}</title>
<style>${new Html(styleSheet)}</style>
${served === undefined ? emptyHtml : html`<script src="${served.script}" defer></script>\n`}</head>
<body>
<a class="skip" href="#content">Skip to the ${served === undefined ? "report" : "content"}</a>
${served === undefined ? emptyHtml : html`<nav class="pages" aria-label="Pages"><ul>${served.pages.map(pageLink)}</ul></nav>\n`}<fieldset class="theme"><legend>Colours</legend>${choices}</fieldset>
<main id="content" tabindex="-1">
${page.header}
${served === undefined ? html`<nav aria-label="Contents"><ul>${page.sections.map(({ id, title }) => html`<li><a href="#${id}">${title}</a></li>`)}</ul></nav>` : emptyHtml}
${page.sections.map(renderSection)}
</main>
</body>
</html>
`.text;
}

export const renderSection = ({ id, title, content }: Section): Html =>
  html`<section id="${id}" aria-labelledby="${id}-heading"><h2 id="${id}-heading">${title}</h2>\n${content}</section>\n`;

const pageLink = ([name, address]: ServedPageOptions["pages"][number]): Html =>
  address === null
    ? html`<li><strong aria-current="page">${name}</strong></li>`
    : html`<li><a href="${address}">${name}</a></li>`;
