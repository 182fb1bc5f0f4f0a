import { type AccessColumns, effectOf } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { shortestProof } from "./minimal-proof.ts";
import { initialValue, isLinearizable, type KeyAccess, type SearchBudget } from "./search.ts";

type Worker = Pick<WorkerData, "index" | "events">;

interface KeyedOperations {
  readonly writes: readonly string[];
  readonly reads: readonly string[];
}

/** An operation on a key, with its row number in the event log. */
export interface LoggedAccess extends KeyAccess {
  readonly row: number;
}

/** All recorded operations on one key. */
interface KeyHistory {
  readonly key: string;
  readonly accesses: readonly LoggedAccess[];
  /** The value left by an earlier run, or null if there was none. */
  readonly initial: number | null;
}

/** Operations on one key that have no valid linearization. */
export interface Violation {
  readonly worker: Worker;
  readonly key: string;
  /** A minimal set of operations that proves the violation, sorted by start time. */
  readonly proof: readonly LoggedAccess[];
}

/** The result of checking the histories of all keys in a run. */
export interface HistoryCheckResult {
  /** The number of keys that were read. Other keys cannot reveal a violation. */
  readonly keys: number;
  readonly accesses: number;
  /**
   * The number of reads that count as evidence. Reads of keys that never had a value do not count, because they
   * cannot reveal a violation.
   */
  readonly compared: number;
  /** The number of keys whose history is not linearizable. */
  readonly violated: number;
  /** The number of keys that could not be checked. `reasons` explains why. */
  readonly unchecked: number;
  readonly reasons: readonly string[];
  /** The violation with the shortest proof, or undefined if there is none. */
  readonly violation: Violation | undefined;
}

/**
 * The search budgets, in steps. They correspond to a few seconds per key and half a minute per run. Typical histories
 * need two or three steps per operation.
 */
const maxStepsPerKey = 50_000_000;
const maxStepsPerRun = 500_000_000;
/**
 * The maximum number of violating keys for which a minimal proof is computed. Keys with the fewest operations are
 * chosen.
 */
const maxProofs = 5;

/**
 * Checks that the history of every key is linearizable. Each worker is checked separately, so that all timestamps for a
 * key come from one clock. Systems that enable this check give each worker its own keys.
 *
 * @param operations The names of the operations that change state, and of those that must return the latest value.
 */
export function checkHistories(
  workers: readonly Worker[],
  operations: KeyedOperations,
  limits = { forKey: maxStepsPerKey, forRun: maxStepsPerRun },
): HistoryCheckResult {
  const total = { keys: 0, accesses: 0, compared: 0, violated: 0, unchecked: 0 };
  const reasons = new Set<string>();
  const violated: { worker: Worker; history: KeyHistory }[] = [];
  let remainingSteps = limits.forRun;
  for (const worker of workers) {
    const problem = whyWritesUnknown(worker, operations.writes);
    const gap = problem ?? whyReadsUnknown(worker, operations.reads);
    if (gap !== undefined) reasons.add(`worker ${worker.index}: ${gap}`);
    for (const history of historiesOf(worker)) {
      const { accesses, initial } = history;
      if (accesses.every(({ kind }) => kind === "write")) continue; // A history without reads is always linearizable.
      total.keys += 1;
      total.accesses += accesses.length;
      total.compared += accesses.some(({ value }) => value !== null)
        ? accesses.filter(({ kind }) => kind === "read").length
        : 0;
      const budget: SearchBudget = { steps: Math.min(limits.forKey, remainingSteps) };
      const given = budget.steps;
      const linearizable = problem === undefined ? isLinearizable(accesses, initial, budget) : undefined;
      remainingSteps -= given - budget.steps;
      if (linearizable === false) {
        total.violated += 1;
        violated.push({ worker, history });
      } else if (linearizable === undefined) {
        total.unchecked += 1;
        if (problem === undefined) reasons.add("too many concurrent operations for the search to finish");
      }
    }
  }
  const proofs = violated
    .sort((a, b) => a.history.accesses.length - b.history.accesses.length)
    .slice(0, maxProofs)
    .map(({ worker, history }) => ({ worker, key: history.key, proof: proofOf(history, limits.forKey) }))
    .sort((a, b) => a.proof.length - b.proof.length);
  return { ...total, reasons: [...reasons], violation: proofs[0] };
}

const proofOf = ({ accesses, initial }: KeyHistory, steps: number): readonly LoggedAccess[] =>
  shortestProof(accesses, initial, { steps }) as readonly LoggedAccess[];

/**
 * Returns why none of a worker's keys can be checked, if so. A write with an unknown key or value could explain any
 * read.
 */
function whyWritesUnknown({ events }: Worker, writes: readonly string[]): string | undefined {
  const { accesses } = events;
  if (accesses === null) {
    return "its event log is from an older version and has no keys";
  }
  let unknown = 0;
  for (let row = 0; row < events.rows; row += 1) {
    const isWrite = writes.includes(events.operations[events.operation[row] ?? -1] ?? "");
    unknown += isWrite && accesses.key[row] === -1 ? 1 : 0;
  }
  return unknown === 0 ? undefined : `the key and value of ${unknown} of its writes are unknown`;
}

/**
 * Returns why some of a worker's reads cannot be checked, if so. A read with an unknown key and value may have been
 * stale. The other reads can still be checked.
 */
function whyReadsUnknown({ events }: Worker, reads: readonly string[]): string | undefined {
  let unknown = 0;
  for (let row = 0; row < events.rows; row += 1) {
    if (events.accesses?.key[row] !== -1 || events.outcomes[events.outcome[row] ?? -1] !== "ok") continue;
    if (reads.includes(events.operations[events.operation[row] ?? -1] ?? "")) unknown += 1;
  }
  return unknown === 0 ? undefined : `the key and value of ${unknown} of its answered reads are unknown`;
}

/** Yields the history of each key, one at a time, so that memory use does not grow with the number of keys. */
function* historiesOf({ events }: Worker): Generator<KeyHistory> {
  const { accesses } = events;
  if (accesses === null) {
    return;
  }
  const rows = rowsByKey(accesses);
  const none = accesses.effects.indexOf("none");
  let from = 0;
  for (const [index, key] of accesses.keys.entries()) {
    const all: LoggedAccess[] = [];
    for (; accesses.key[rows[from] ?? -1] === index; from += 1) all.push(accessOf(events, accesses, rows[from] ?? 0));
    // A write that definitely had no effect cannot explain a read. Its value cannot be the initial value either.
    const effective = none < 0 ? all : all.filter(({ row }) => accesses.effect[row] !== none);
    yield { key, accesses: effective, initial: initialValue(all) };
  }
}

/** Returns the rows that have a key, sorted by key and then in event log order. */
function rowsByKey({ key, keys }: AccessColumns): Int32Array {
  const offsets = new Int32Array(keys.length + 1);
  for (let row = 0; row < key.length; row += 1) {
    const next = (key[row] ?? -1) + 1;
    if (next > 0) offsets[next] = (offsets[next] ?? 0) + 1;
  }
  for (let index = 1; index < offsets.length; index += 1)
    offsets[index] = (offsets[index] ?? 0) + (offsets[index - 1] ?? 0);
  const rows = new Int32Array(offsets.at(-1) ?? 0);
  for (let row = 0; row < key.length; row += 1) {
    const keyIndex = key[row] ?? -1;
    if (keyIndex < 0) continue;
    rows[offsets[keyIndex] ?? 0] = row;
    offsets[keyIndex] = (offsets[keyIndex] ?? 0) + 1;
  }
  return rows;
}

function accessOf(events: Worker["events"], accesses: AccessColumns, row: number): LoggedAccess {
  const effect = effectOf(accesses, row);
  const value = accesses.value[row] ?? Number.NaN;
  const isOpen = effect === "unknown";
  return {
    row,
    kind: effect === undefined ? "read" : "write",
    value: Number.isNaN(value) ? null : value,
    startUs: events.sentUs[row] ?? 0,
    endUs: isOpen ? Number.POSITIVE_INFINITY : (events.completedUs[row] ?? 0),
    repeats: effect === "repeated" || (isOpen && (events.attempts[row] ?? 0) > 1),
  };
}
