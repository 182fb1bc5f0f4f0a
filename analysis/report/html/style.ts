/**
 * The light and dark value of each color. Print uses the light one. The colors also differ in lightness, for
 * color-blind readers.
 */
const palette: Readonly<Record<string, readonly [light: string, dark: string]>> = {
  paper: ["#ffffff", "#131518"],
  ink: ["#1a1d21", "#e7e9ec"],
  muted: ["#59626d", "#a0a9b4"],
  rule: ["#e4e7ea", "#2a2f36"],
  "rule-strong": ["#a9b1ba", "#5b6571"],
  wash: ["#f5f6f8", "#1b1e23"],
  good: ["#1c6b41", "#74cf9b"],
  bad: ["#b3261e", "#ff8f86"],
  doubt: ["#8a5600", "#eab55c"],
  "line-1": ["#1f4e9c", "#86b4ff"],
  "line-2": ["#a8460b", "#f5a46b"],
  "line-3": ["#0f766e", "#5fd0c5"],
  "line-4": ["#7a3b96", "#d3a0ea"],
  quiet: ["#98a1ac", "#717b87"],
  failover: ["rgba(179, 38, 30, 0.10)", "rgba(255, 143, 134, 0.16)"],
  unmeasured: ["rgba(110, 120, 135, 0.10)", "rgba(160, 170, 185, 0.12)"],
  "rate-1": ["#dbe8f8", "#1d2c42"],
  "rate-2": ["#b3cdee", "#234369"],
  "rate-3": ["#82abdf", "#2d619b"],
  "rate-4": ["#5285c8", "#4a87cf"],
  "rate-5": ["#2d5fa6", "#83b4ee"],
  "rate-6": ["#153c78", "#cbe1ff"],
  "heat-1": ["#fbe6cf", "#33261c"],
  "heat-2": ["#f5c795", "#59391f"],
  "heat-3": ["#e89c56", "#8a5423"],
  "heat-4": ["#cb7226", "#c07a34"],
  "heat-5": ["#974c10", "#eaa768"],
  "heat-6": ["#5f2c06", "#ffdfc0"],
};

const colorVariables = (value: (light: string, dark: string) => string): string =>
  Object.entries(palette)
    .map(([name, [light, dark]]) => `--${name}: ${value(light, dark)};`)
    .join(" ");

/** The style sheet of all pages. It references no external resources, so the pages make no network requests. */
export const styleSheet = `
:root { color-scheme: light dark; ${colorVariables((light) => light)} }
@supports (color: light-dark(red, red)) {
  :root { ${colorVariables((light, dark) => `light-dark(${light}, ${dark})`)} }
}
:root:has(#theme-light:checked) { color-scheme: light; }
:root:has(#theme-dark:checked) { color-scheme: dark; }
@media print { :root:root:root { color-scheme: light; } }
* { box-sizing: border-box; }
html { background: var(--paper); color: var(--ink); font: 16px/1.55 system-ui, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Liberation Sans", sans-serif; -webkit-text-size-adjust: 100%; }
body { margin: 0; }
main { max-width: 58rem; margin: 0 auto; padding: 1rem 1.5rem 4rem; outline: 0; }
.skip { position: absolute; left: 1rem; top: -4rem; background: var(--paper); color: var(--ink); padding: 0.5rem 1rem; border: 2px solid var(--line-1); z-index: 1; }
.skip:focus { top: 0.5rem; }
.theme { max-width: 58rem; margin: 0 auto; padding: 0.75rem 1.5rem 0; border: 0; display: flex; flex-wrap: wrap; gap: 0.25rem 1rem; justify-content: flex-end; font-size: 0.85rem; color: var(--muted); }
.theme legend, .spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
.theme label { display: inline-flex; align-items: center; gap: 0.35rem; cursor: pointer; min-height: 1.5rem; }
.theme input { accent-color: var(--line-1); margin: 0; }
.verdict { border-left: 0.4rem solid currentColor; padding: 0.25rem 0 0.25rem 1.5rem; }
.verdict > * { color: var(--ink); }
.verdict h1 { color: inherit; display: flex; align-items: center; gap: 0.7rem; }
.verdict .sign { display: inline-grid; place-items: center; width: 1.15em; height: 1.15em; border-radius: 50%; background: currentColor; font-size: 0.8em; }
.verdict .sign span { color: var(--paper); }
.verdict .origin { color: var(--muted); }
nav ul { list-style: none; padding: 0; margin-top: 2rem; display: flex; flex-wrap: wrap; gap: 0.25rem 1rem; font-size: 0.9rem; }
a { color: var(--line-1); text-underline-offset: 0.2em; }
nav a { display: inline-block; padding: 0.15rem 0; }
h1, h2, h3, p, ul, dl, figure, table { margin: 0; }
h1 { font-size: 3rem; line-height: 1.1; letter-spacing: -0.02em; font-weight: 650; margin: 0.4rem 0 0.6rem; }
h2 { font-size: 1.3rem; line-height: 1.3; font-weight: 650; margin-bottom: 0.75rem; }
h3 { font-size: 1rem; font-weight: 600; }
section { margin-top: 2.75rem; padding-top: 1.5rem; border-top: 1px solid var(--rule); }
p { max-width: 42rem; }
p + p { margin-top: 0.6rem; }
.origin, .note { color: var(--muted); }
.origin { font-size: 0.95rem; overflow-wrap: anywhere; }
.lead { font-size: 1.25rem; line-height: 1.45; }
.note { font-size: 0.9rem; margin-top: 0.75rem; }
.pass, .good { color: var(--good); }
.fail, .bad { color: var(--bad); }
.invalid, .doubt { color: var(--doubt); }
.open { color: var(--muted); }
.state { font-weight: 600; white-space: nowrap; }
p .state { white-space: normal; }
.verdict:is(.pass, .fail) #objectives caption { position: absolute; clip-path: inset(50%); }
.verdict .lead { max-width: none; overflow-wrap: anywhere; }
.damage { margin-top: 1rem; overflow-wrap: anywhere; }
.damage ol { margin: 0.25rem 0 0; padding-left: 1.5rem; }
.timeline { list-style: none; margin: 0.75rem 0 0; padding: 0.5rem 0; background: var(--wash); font: 0.78rem/1.5 ui-monospace, "SFMono-Regular", Menlo, Consolas, "Liberation Mono", monospace; }
.timeline li { display: flex; flex-wrap: wrap; padding: 0 0.5rem; }
.timeline span { white-space: pre-wrap; color: var(--muted); }
.timeline bdi { flex: 1 1 18rem; white-space: pre-wrap; overflow-wrap: anywhere; }
.timeline .event { background: var(--failover); font-weight: 700; }
section + .figure-row { margin-top: 2.75rem; padding-top: 1.5rem; border-top: 1px solid var(--rule); }
#objectives .scroll { margin-top: 1.25rem; }
#objectives :is(tbody th, td) { padding-block: 0.3rem; }
#objectives tbody th { width: 40%; overflow-wrap: anywhere; }
#objectives td:last-child { overflow-wrap: anywhere; }
.verdict .advice { color: var(--muted); margin-top: 0.75rem; overflow-wrap: anywhere; }
.reasons { list-style: none; padding: 0; margin-top: 1.25rem; max-width: 42rem; }
.reasons li { padding: 0.75rem 0; border-top: 1px solid var(--rule); overflow-wrap: anywhere; }
.reasons .fix { color: var(--muted); display: block; }
.figure-row { display: grid; grid-template-columns: repeat(auto-fit, minmax(7.5rem, 1fr)); gap: 1.25rem 1.25rem; margin-top: 2rem; }
.figure-row div { display: flex; flex-direction: column-reverse; justify-content: flex-end; }
.figure-row dt { color: var(--muted); font-size: 0.9rem; line-height: 1.35; }
.figure-row dd { margin: 0; font-size: 1.5rem; line-height: 1.3; white-space: nowrap; font-weight: 600; font-variant-numeric: tabular-nums; }
.checks { list-style: none; padding: 0; }
.checks li { display: grid; grid-template-columns: 7rem 1fr; gap: 0 1rem; padding: 0.6rem 0; border-top: 1px solid var(--rule); }
.checks .question { font-weight: 600; }
.checks .measured { grid-column: 2; color: var(--muted); overflow-wrap: anywhere; }
.scroll { overflow-x: auto; }
.scroll:focus-visible, summary:focus-visible, a:focus-visible, pre:focus-visible, input:focus-visible { outline: 2px solid var(--line-1); outline-offset: 3px; }
table { border-collapse: collapse; width: 100%; font-size: 0.95rem; font-variant-numeric: tabular-nums; }
caption { text-align: left; color: var(--muted); font-size: 0.9rem; padding-bottom: 0.4rem; }
th, td { text-align: left; vertical-align: top; padding: 0.45rem 1.25rem 0.45rem 0; border-top: 1px solid var(--rule); font-weight: 400; }
th:last-child, td:last-child { padding-right: 0; }
thead th { color: var(--muted); font-size: 0.85rem; white-space: nowrap; border-top: 0; padding-top: 0; }
caption span { display: inline-block; position: sticky; left: 0; max-width: calc(100vw - 2rem); }
tbody th { font-weight: 600; overflow-wrap: break-word; }
.figures { text-align: right; white-space: nowrap; }
.scroll + .scroll, .scroll + figure, figure + .scroll, figure + .head, p + .scroll, .scroll + p, .scroll + h3, p + h3, figure + figure, figure + p, p + figure, dl + .scroll, dl + figure, details + figure, p + h2, pre + h2, pre + h3 { margin-top: 1.75rem; }
img { display: block; max-width: 100%; }
figcaption, .head { display: flex; flex-wrap: wrap; gap: 0.2rem 1.5rem; align-items: baseline; justify-content: space-between; margin-bottom: 0.4rem; }
.keys { list-style: none; padding: 0; display: flex; flex-wrap: wrap; gap: 0.1rem 1.1rem; font-size: 0.85rem; color: var(--muted); }
.keys li { display: flex; align-items: center; gap: 0.4rem; }
.key { print-color-adjust: exact; -webkit-print-color-adjust: exact; width: 1.4rem; border-top: 2px solid currentColor; }
.key.dashed { border-top-style: dashed; }
.key.dotted { border-top-style: dotted; }
.key.upright { width: 0; height: 0.95rem; border-top: 0; border-left: 2px solid currentColor; margin: 0 0.3rem; }
.key.upright.dashed { border-left-style: dashed; }
.key.upright.dotted { border-left-style: dotted; }
.key.swatch { width: 0.85rem; height: 0.85rem; border: 0; background: currentColor; border-radius: 2px; }
.key.ring { width: 0.85rem; height: 0.85rem; border: 2px solid currentColor; }
.key.band { height: 0.8rem; border-top: 0; background: currentColor; }
.rings { display: grid; grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr)); gap: 1.5rem; margin: 0.75rem 0 1.75rem; }
.rings figure { margin: 0; max-width: 20rem; }
.rings figcaption { display: block; font-size: 0.9rem; }
.rings figcaption span { display: block; color: var(--muted); }
.panels { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 16rem), 1fr)); gap: 1.25rem 1.5rem; margin: 0.5rem 0 1.5rem; }
.panels figure { margin: 0; max-width: 24rem; }
.panels svg.narrow { display: block; }
h4 { font-size: 0.9rem; font-weight: 400; color: var(--muted); margin: 0; }
.matrices { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 26rem), 1fr)); gap: 1.75rem 2rem; margin-top: 1.75rem; }
.matrices .scroll { margin: 0; }
.matrix { font-size: 0.8rem; width: auto; min-width: 15rem; }
.matrix td { min-width: 1.85rem; }
ul + .head { margin-top: 1.5rem; }
.matrix th, .matrix td { padding: 0.3rem 0.1rem; border: 1px solid var(--paper); text-align: center; vertical-align: middle; print-color-adjust: exact; -webkit-print-color-adjust: exact; }
.matrix tbody th { text-align: right; min-width: 0; padding: 0.3rem 0.4rem 0.3rem 0; }
.matrix thead th { vertical-align: bottom; font-size: inherit; }
.matrix thead span { writing-mode: vertical-rl; transform: rotate(180deg); }
.matrix .off { outline: 2px solid var(--bad); outline-offset: -2px; font-weight: 700; }
${[1, 2, 3, 5, 6].map((shade) => `.shade-${shade} { background: var(--rate-${shade}); color: var(--${shade > 3 ? "paper" : "ink"}); }`).join("\n")}
svg { display: block; width: 100%; height: auto; }
svg text { font-family: inherit !important; font-variant-numeric: tabular-nums; }
.lanes { display: grid; grid-template-columns: fit-content(45%) minmax(0, 1fr) auto; column-gap: 0.6rem; padding-right: 1rem; font-size: 12px; line-height: 1.2; color: var(--muted); print-color-adjust: exact; -webkit-print-color-adjust: exact; }
.lanes svg { grid-column: 2; height: 100%; background: var(--wash); shape-rendering: crispEdges; }
.lanes > span { grid-column: 1; align-self: center; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; }
.lanes > b { grid-column: 3; align-self: center; font-weight: 400; }
.lanes .frame { fill: none; stroke-width: 2; vector-effect: non-scaling-stroke; }
.ticks { grid-column: 2; position: relative; height: 1.4rem; }
.ticks span { position: absolute; top: 4px; transform: translateX(-50%); white-space: nowrap; }
svg.narrow { display: none; }
.facts { display: grid; grid-template-columns: minmax(8rem, max-content) 1fr; gap: 0.35rem 1.5rem; font-size: 0.95rem; }
.facts dt { color: var(--muted); }
.facts dd { margin: 0; overflow-wrap: anywhere; }
details { margin-top: 1.5rem; }
summary { cursor: pointer; font-weight: 600; padding: 0.25rem 0; }
pre { background: var(--wash); margin: 0.5rem 0 0; padding: 1rem; overflow-x: auto; font: 0.85rem/1.5 ui-monospace, "SFMono-Regular", Menlo, Consolas, "Liberation Mono", monospace; }
.quoted { overflow-wrap: anywhere; }
code { font: 0.9em ui-monospace, "SFMono-Regular", Menlo, Consolas, "Liberation Mono", monospace; }
[hidden] { display: none !important; }
.pages { max-width: 58rem; margin: 0 auto; padding: 0.75rem 1.5rem 0; }
.pages ul { margin: 0; font-size: 1rem; }
.bar { display: flex; flex-wrap: wrap; gap: 0.6rem 1.25rem; align-items: center; margin: 1.25rem 0; }
.bar fieldset { display: flex; flex-wrap: wrap; gap: 0.25rem 1.25rem; border: 1px solid var(--rule-strong); }
input[type=search], select, button { font: inherit; color: inherit; background: var(--wash); border: 1px solid var(--rule-strong); border-radius: 4px; padding: 0.3rem 0.6rem; max-width: 100%; }
button { cursor: pointer; font-weight: 600; }
progress { width: min(100%, 24rem); accent-color: var(--line-1); }
.spark { width: 7.5rem; height: 1.75rem; margin: 0.2rem 0; }
.stale::before { content: "The page has lost its server; what follows may be old."; color: var(--bad); }
.log { list-style: none; padding: 0; font-size: 0.9rem; overflow-wrap: anywhere; }
.log span { white-space: pre-wrap; }
.run { white-space: nowrap; }
.log time { color: var(--muted); }
.diff ins, .diff del { text-decoration: none; }
.diff ins { color: var(--good); }
.diff del { color: var(--bad); }
@media (max-width: 40rem) {
  main { padding: 1rem 1rem 3rem; }
  .theme { padding: 0.5rem 1rem 0; }
  .verdict { padding-left: 1rem; }
  h1 { font-size: 2.4rem; }
  .lead { font-size: 1.1rem; }
  section { margin-top: 2.5rem; padding-top: 1.25rem; }
  svg.wide { display: none; }
  svg.narrow { display: block; }
  .facts { grid-template-columns: 1fr; gap: 0; }
  .facts dd { margin-bottom: 0.6rem; }
  .checks li { grid-template-columns: 1fr; }
  .checks .measured { grid-column: 1; }
  .checks .state { order: -1; font-size: 0.9rem; }
  table:not(.matrix) thead { position: absolute; clip-path: inset(50%); }
  table:not(.matrix) tr { display: flex; flex-wrap: wrap; gap: 0 1rem; padding: 0.4rem 0; border-top: 1px solid var(--rule); }
  table:not(.matrix) :is(th, td) { padding: 0.05rem 0; border: 0; overflow-wrap: anywhere; min-width: 0; }
  table:not(.matrix) tbody th { flex-basis: 100%; text-align: left; }
  #objectives :is(tbody th, td) { padding-block: 0.05rem; }
  #objectives td::before { content: none; }
  td[data-head]:empty { display: none; }
  td[data-head]::before { content: attr(data-head) " "; color: var(--muted); font-size: 0.85rem; }
  .matrix { font-size: 0.68rem; }
  .matrix td { min-width: 1.3rem; padding: 0.3rem 0; }
}
@media print {
  html { font-size: 11pt; }
  main { max-width: none; padding: 0; }
  .theme, .skip, nav { display: none; }
  .sign, svg, .verdict { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
  section { margin-top: 1.5rem; padding-top: 0.75rem; }
  figure, tr, .reasons li, .checks li { break-inside: avoid; }
  h2, h3, caption, thead { break-after: avoid; }
  svg.wide { display: block; }
  svg.narrow { display: none; }
  .scroll { overflow: visible; }
  pre { white-space: pre-wrap; border: 1px solid var(--rule); }
}
`;
