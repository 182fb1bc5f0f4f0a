import { chainQueries } from "./chain-queries.ts";
import { keramikQueries } from "./keramik-queries.ts";

/** The predefined queries of `orrery sql`, in the order of its help. */
export const namedQueries = {
  "report-card": {
    description: "the runs of a report card: scenario, verdict, longest halt in milliseconds, and losses",
    // A study has columns only for the metrics that its system measures.
    sql: "SELECT scenario, COLUMNS('^(run|verdict|finality_gap|halt|lost_transactions|lost_writes)$') FROM study ORDER BY run",
  },
  ...chainQueries,
  ...keramikQueries,
} as const satisfies Readonly<Record<string, { readonly description: string; readonly sql: string }>>;

export type QueryName = keyof typeof namedQueries;
