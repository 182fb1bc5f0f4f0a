import type { Summary } from "../../schema/results/summary.ts";
import { formatCount } from "./format.ts";

/** One group of failures of an operation. Its texts come from the network under test, so renderers must escape them. */
interface FailureRow {
  readonly operation: string;
  readonly count: string;
  readonly reason: string;
  readonly example?: string | undefined;
}

/** Explanations of the error codes for requests that received no response. */
const explanations = new Map([
  ["timeout", "not completed within workload.timeout"],
  ["refused", "the member refused the request or the connection"],
  ["unreachable", "the member could not be reached"],
  ["reset", "the connection broke before the answer was complete"],
]);

/** Returns the most common failures of each operation, and one row for the rest. Older results have no messages and no rows. */
export function failureRows({ operations }: Summary, maxGroups = Number.POSITIVE_INFINITY): FailureRow[] {
  return Object.entries(operations).flatMap(([operation, { errors, failures = [] }]) => {
    const shown = failures.slice(0, maxGroups);
    const rest = shown.reduce((left, { count }) => left - count, errors);
    const rows = shown.map(({ code, message, count, example }): FailureRow => {
      const text = message || explanations.get(code);
      return { operation, count: formatCount(count), reason: text ? `${code}: ${text}` : code, example };
    });
    return rows.length > 0 && rest > 0
      ? [...rows, { operation, count: formatCount(rest), reason: "other failures" }]
      : rows;
  });
}
