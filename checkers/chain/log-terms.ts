import type { TextTable } from "../../schema/summary.ts";
import type { Doubt } from "../checker.ts";
import type { Findings } from "./run.ts";

/** The terms of a chain, and those of a replicated log. Longer phrases come first. */
const terms: Readonly<Record<string, string>> = {
  "the chain forked": "the log diverged",
  "without a fork": "without a difference",
  "no block became final": "no entry was appended",
  "the final chain": "the log",
  "final blocks": "entries",
  "final block": "entry",
  "final height": "position",
  "finalized block": "had entry",
  "a block": "an entry",
  "a transaction": "an entry",
  ...{ blocks: "entries", block: "entry", transactions: "entries", transaction: "entry" },
  ...{ height: "position", chain: "log", reorg: "rollback" },
};

/** Field names, such as `chain.block`, and metric names stay as they are. */
const pattern = new RegExp(`(?<![\\w.\`-])(${Object.keys(terms).join("|")})(?=s?\\b(?![\`-]|\\.\\w))`, "gi");

/** Rewrites a text about a chain in the terms of a replicated log. */
export const inLogTerms = (text: string): string =>
  text.replaceAll(pattern, (found) => {
    const term = terms[found.toLowerCase()] ?? found;
    return /^[A-Z]/.test(found) ? term.charAt(0).toUpperCase() + term.slice(1) : term;
  });

export const tableInLogTerms = ({ caption, heads, rows }: TextTable): TextTable => ({
  caption: inLogTerms(caption),
  heads: heads.map(inLogTerms),
  rows,
});

/** Remedies are left alone, because docs/invalid.md lists them word for word. */
const doubtInLogTerms = (doubt: Doubt): Doubt => ({ ...doubt, text: inLogTerms(doubt.text) });

export const findingsInLogTerms = ({ metrics, violations, unknown, warnings }: Findings): Findings => ({
  metrics,
  violations: violations.map(({ text, cause, proof, ...rest }) => ({
    ...{ ...rest, text: inLogTerms(text) },
    ...(cause !== undefined && { cause: inLogTerms(cause) }),
    ...(proof !== undefined && { proof: tableInLogTerms(proof) }),
  })),
  unknown: unknown.map(doubtInLogTerms),
  warnings: warnings.map(doubtInLogTerms),
});
