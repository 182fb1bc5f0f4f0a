import type { MemberRow } from "../metrics/members.ts";
import { median } from "../metrics/numbers.ts";
import { formatCount, formatMs, plural } from "./format.ts";
import { emptyHtml, type Html, html } from "./html/markup.ts";

const maxNamedOutliers = 5;
/** A member counts as slow if its median latency exceeds this multiple of the typical member's. */
const slowFactor = 3;

/** Summarizes the members of a network that is too large to list, and names those that differ from the rest. */
export function renderOutliers(all: readonly MemberRow[]): Html {
  const members = all.filter(({ ordinal }) => ordinal >= 0);
  const latencies = members.flatMap(({ p50Ms }) => p50Ms ?? []);
  if (latencies.length === 0) return emptyHtml;
  const usualMs = median(latencies);
  const usualCount = median(members.map(({ count }) => count));
  const line = (title: string, some: readonly MemberRow[], figure: (member: MemberRow) => string): Html => {
    const named = some.slice(0, maxNamedOutliers).map((member) => `${member.pod} (${figure(member)})`);
    const more = some.length > maxNamedOutliers ? ` and ${formatCount(some.length - maxNamedOutliers)} more` : "";
    return html`<dt>${title}</dt><dd>${named.join(", ") || "none"}${more}</dd>\n`;
  };
  const failing = members.filter(({ failed }) => failed > 0).sort((a, b) => b.failed - a.failed);
  const slow = members
    .filter(({ p50Ms }) => (p50Ms ?? 0) > slowFactor * usualMs)
    .sort((a, b) => (b.p50Ms ?? 0) - (a.p50Ms ?? 0));
  const quiet = members.filter(({ count }) => count < Math.floor(usualCount / 2)).sort((a, b) => a.count - b.count);
  return html`<h3>Outliers among ${plural(members.length, "member")}</h3>
<dl class="facts"><dt>typical member</dt><dd>${plural(Math.round(usualCount), "answer")}, median latency ${formatMs(usualMs)}</dd>
${line("most failures", failing, ({ failed }) => formatCount(failed))}${line("slowest", slow, ({ p50Ms }) => formatMs(p50Ms ?? 0))}${line("fewest answers", quiet, ({ count }) => formatCount(count))}</dl>
`;
}
