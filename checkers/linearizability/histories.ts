import { type AccessColumns, effectOf } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read.ts";
import { type Access, type Budget, initialValue, isLinearizable } from "./search.ts";
import { shortestProof } from "./shortest.ts";

type Worker = Pick<WorkerData, "index" | "events">;

interface KeyedOperations {
  readonly writes: readonly string[];
  readonly reads: readonly string[];
}

/** An operation on a key, and its place in the event log. */
export interface LoggedAccess extends Access {
  readonly row: number;
}

/** All that is known of one key. */
interface History {
  readonly key: string;
  readonly accesses: readonly LoggedAccess[];
  /** The value that an earlier run had left; null for none. */
  readonly initial: number | null;
}

/** Accesses of one key that no order explains. */
export interface Violation {
  readonly worker: Worker;
  readonly key: string;
  /** Each is needed for the proof; by start. */
  readonly proof: readonly LoggedAccess[];
}

/** Result of checking the histories of a run's keys. */
export interface Histories {
  /** Keys that were read; other keys cannot show a violation. */
  readonly keys: number;
  readonly accesses: number;
  /** Reads of keys that had a value at some time: the others would find nothing whatever the network does. */
  readonly compared: number;
  /** Keys whose history is not linearizable. */
  readonly violated: number;
  /** Keys that nothing is known of, and why. */
  readonly unchecked: number;
  readonly reasons: readonly string[];
  /** The shortest one found; undefined where all is well. */
  readonly violation: Violation | undefined;
}

/**
 * A search that takes longer than this is given up: a few seconds for one key, half a minute for a run. Ordinary histories
 * take two or three steps an operation.
 */
const stepsForKey = 50_000_000;
const stepsForRun = 500_000_000;
/** Violated keys of which the shortest proof is looked for, those with the fewest operations first. */
const mostProofs = 5;

/**
 * Checks for every key that its history is linearizable. Keys are checked for each worker by itself: only then are all times
 * of a key by one clock, and systems that ask for this check give every worker keys of its own.
 *
 * @param operations Names of the operations that change state, and of those that must return the latest value.
 */
export function checkHistories(
  workers: readonly Worker[],
  operations: KeyedOperations,
  limits = { forKey: stepsForKey, forRun: stepsForRun },
): Histories {
  const total = { keys: 0, accesses: 0, compared: 0, violated: 0, unchecked: 0 };
  const reasons = new Set<string>();
  const violated: { worker: Worker; history: History }[] = [];
  let left = limits.forRun;
  for (const worker of workers) {
    const problem = whyUnknown(worker, operations.writes);
    const gap = problem ?? whyReadsUnknown(worker, operations.reads);
    if (gap !== undefined) reasons.add(`worker ${worker.index}: ${gap}`);
    for (const history of historiesOf(worker)) {
      const { accesses, initial } = history;
      if (accesses.every(({ kind }) => kind === "write")) continue; // any order explains it
      total.keys += 1;
      total.accesses += accesses.length;
      total.compared += accesses.some(({ value }) => value !== null)
        ? accesses.filter(({ kind }) => kind === "read").length
        : 0;
      const budget: Budget = { steps: Math.min(limits.forKey, left) };
      const given = budget.steps;
      const answer = problem === undefined ? isLinearizable(accesses, initial, budget) : undefined;
      left -= given - budget.steps;
      if (answer === false) {
        total.violated += 1;
        violated.push({ worker, history });
      } else if (answer === undefined) {
        total.unchecked += 1;
        if (problem === undefined) reasons.add("too many concurrent operations for the search to finish");
      }
    }
  }
  const proofs = violated
    .sort((a, b) => a.history.accesses.length - b.history.accesses.length)
    .slice(0, mostProofs)
    .map(({ worker, history }) => ({ worker, key: history.key, proof: proofOf(history, limits.forKey) }))
    .sort((a, b) => a.proof.length - b.proof.length);
  return { ...total, reasons: [...reasons], violation: proofs[0] };
}

const proofOf = ({ accesses, initial }: History, steps: number): readonly LoggedAccess[] =>
  shortestProof(accesses, initial, { steps }) as readonly LoggedAccess[];

/** Why a worker's keys cannot be checked: a write with an unknown key or value could explain any read. */
function whyUnknown({ events }: Worker, writes: readonly string[]): string | undefined {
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

/** A read without its key and value may have been stale. The other reads can still be checked. */
function whyReadsUnknown({ events }: Worker, reads: readonly string[]): string | undefined {
  let unknown = 0;
  for (let row = 0; row < events.rows; row += 1) {
    if (events.accesses?.key[row] !== -1 || events.outcomes[events.outcome[row] ?? -1] !== "ok") continue;
    if (reads.includes(events.operations[events.operation[row] ?? -1] ?? "")) unknown += 1;
  }
  return unknown === 0 ? undefined : `the key and value of ${unknown} of its answered reads are unknown`;
}

/** The history of each key; one is made at a time, so that memory does not grow with their number. */
function* historiesOf({ events }: Worker): Generator<History> {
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
    // A write that surely took no effect explains no read. What it wrote cannot have been there before, either.
    const effective = none < 0 ? all : all.filter(({ row }) => accesses.effect[row] !== none);
    yield { key, accesses: effective, initial: initialValue(all) };
  }
}

/** Rows that have a key, sorted by key and then in event log order. */
function rowsByKey({ key, keys }: AccessColumns): Int32Array {
  const places = new Int32Array(keys.length + 1);
  for (let row = 0; row < key.length; row += 1) {
    const next = (key[row] ?? -1) + 1;
    if (next > 0) places[next] = (places[next] ?? 0) + 1;
  }
  for (let index = 1; index < places.length; index += 1)
    places[index] = (places[index] ?? 0) + (places[index - 1] ?? 0);
  const rows = new Int32Array(places.at(-1) ?? 0);
  for (let row = 0; row < key.length; row += 1) {
    const own = key[row] ?? -1;
    if (own < 0) continue;
    rows[places[own] ?? 0] = row;
    places[own] = (places[own] ?? 0) + 1;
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
