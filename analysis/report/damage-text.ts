import type { Summary } from "../../schema/results/summary.ts";
import { plural, upperFirst } from "./format.ts";

export const damageTitle = "The first damage, and what followed";

const maxListed = 8;
const maxSummarized = 2;

/** Formats a time into the measure phase in seconds, the unit of the timeline. */
export const formatOffset = (atMs: number): string => `${Number((atMs / 1000).toFixed(1))} s`;

/** Returns one sentence for the first damage, then the others in their order. It is empty if the conclusion already says everything. */
export function damageSentences({ verdict, damage = [] }: Summary): string[] {
  if (verdict === "fail" && damage.length === 1 && damage[0]?.detail === undefined) return [];
  const sentences = damage.slice(0, maxListed).map(({ kind, at_ms, text, detail }) => {
    const when = at_ms === null ? "time unknown" : `${kind === "violation" ? "from" : "at"} ${formatOffset(at_ms)}`;
    return `${upperFirst(when)}: ${text}${detail === undefined ? "" : ` (${detail})`}.`;
  });
  const omitted = damage.length - maxListed;
  return omitted > 0
    ? [...sentences, `summary.json lists ${plural(omitted, "more entry", "more entries")}.`]
    : sentences;
}

export const numbered = (sentences: readonly string[]): string[] =>
  sentences.map((sentence, index) => `${index + 1}. ${sentence}`);

/** Returns one short sentence about the damage that the conclusion does not name, or an empty string. */
export function otherDamageText({ verdict, damage = [] }: Summary): string {
  const others = damage.slice(verdict === "fail" ? 1 : 0).map(({ text }) => text);
  if (others.length === 0) return "";
  const more = others.length > maxSummarized ? [`and ${others.length - maxSummarized} more`] : [];
  return `${verdict === "fail" ? "Then" : "In this run,"} ${[...others.slice(0, maxSummarized), ...more].join("; ")}.`;
}
