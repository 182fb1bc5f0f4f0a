import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatCount, formatMs, plural } from "../../analysis/report/format.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { HistoryCheckResult, Violation } from "./histories.ts";

type History = NonNullable<Summary["history"]>;
export type Proof = NonNullable<History["proof"]>;
type ProvenOperation = Proof["operations"][number];

/**
 * Returns the fraction of keys whose history is linearizable, or undefined if the result depends on keys that were not
 * checked.
 */
export function linearizableShare({ keys, violated, unchecked, reasons }: HistoryCheckResult): number | undefined {
  return keys === 0 || (violated === 0 && reasons.length > 0) ? undefined : (keys - violated - unchecked) / keys;
}

/** Returns the reason why {@link linearizableShare} has no value. */
export function whyUnchecked({ keys, unchecked, reasons }: HistoryCheckResult): string {
  if (reasons.length === 0) {
    return "no read was answered";
  }
  const which = unchecked === 0 ? "" : `${formatCount(unchecked)} of ${plural(keys, "key")} `;
  return `${which}not checked: ${reasons.join("; ")}`;
}

export function historySummary(histories: HistoryCheckResult, run: MeasuredRun): History {
  const { keys, accesses, violated, unchecked, reasons, violation } = histories;
  return {
    keys,
    operations: accesses,
    violated,
    unchecked,
    unchecked_because: [...reasons],
    proof: violation === undefined ? null : proofOf(violation, run),
  };
}

function proofOf({ worker, key, proof }: Violation, { measureFromMs }: MeasuredRun): Proof {
  const { events } = worker;
  const values = [...new Set(proof.flatMap(({ value }) => value ?? []))];
  return {
    key,
    worker: worker.index,
    operations: proof.map(({ row, kind, value, startUs, endUs }) => ({
      operation: events.operations[events.operation[row] ?? -1] ?? "",
      value: value === null ? null : valueLabel(values.indexOf(value)),
      reads: kind === "read",
      ...((value ?? 0) < 0 && { earlier_run: true }),
      endpoint: events.endpoint[row] ?? -1,
      from_ms: startUs / 1000 - measureFromMs,
      to_ms: endUs === Number.POSITIVE_INFINITY ? null : endUs / 1000 - measureFromMs,
    })),
  };
}

/** Returns a short label for a value: A to Z, then A2 to Z2, and so on. */
const valueLabel = (index: number): string =>
  `${String.fromCharCode(65 + (index % 26))}${index < 26 ? "" : Math.floor(index / 26) + 1}`;

const maxListedOperations = 6;

/**
 * Formats a proof, as in `key w0-7 is not linearizable: put A (0 ms to 3 ms), put B (5 ms to 9 ms), get found A (12 ms
 * to 13 ms), ...`.
 */
export function proofText({ key, operations }: Proof): string {
  const fromMs = operations[0]?.from_ms ?? 0;
  const listed = operations.slice(0, maxListedOperations).map((one) => {
    const end = one.to_ms === null ? "on, never answered" : `to ${formatMs(one.to_ms - fromMs)}`;
    return `${operationText(one)} (${formatMs(one.from_ms - fromMs)} ${end})`;
  });
  const more = operations.length > maxListedOperations ? [`and ${operations.length - maxListedOperations} more`] : [];
  const [first] = operations;
  if (operations.length === 1 && first?.value != null && !first.earlier_run)
    more.push("a value that no write had stored");
  return `key ${key} is not linearizable: ${[...listed, ...more].join(", ")}; times are relative to ${formatMeasureTime(fromMs)}`;
}

/**
 * Formats an operation, as in `put A`, `delete`, `get found A`, `get found nothing` or `get found A, left by an earlier
 * run`.
 */
export const operationText = ({
  operation,
  value,
  reads,
  earlier_run: isEarlier,
}: Pick<ProvenOperation, "operation" | "value" | "reads" | "earlier_run">): string =>
  reads
    ? `${operation} found ${value ?? "nothing"}${isEarlier ? ", left by an earlier run" : ""}`
    : [operation, value ?? []].flat().join(" ");

/** Formats a time relative to the start of the measure phase, to the millisecond. */
export const formatMeasureTime = (ms: number): string =>
  `${(Math.abs(ms) / 1000).toFixed(3)} s ${ms < 0 ? "before" : "into"} the measure phase`;
