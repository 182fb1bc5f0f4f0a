import { isLinearizable, type KeyAccess, type SearchBudget } from "./search.ts";

/**
 * Returns a minimal subset of a history that proves it is not linearizable, sorted by start time. Removing any access
 * from the subset would invalidate the proof.
 *
 * @param accesses A history that is not linearizable.
 * @param budget If the budget runs out, the result may not be minimal.
 */
export function shortestProof(
  accesses: readonly KeyAccess[],
  initial: number | null,
  budget: SearchBudget,
): readonly KeyAccess[] {
  const proves = (part: readonly KeyAccess[]): boolean =>
    isLinearizable(part, initial, budget) === false && isSelfContained(part, accesses, budget);
  const prefix = shortestPrefix(accesses, proves);
  let reads = prefix.filter(({ kind }) => kind === "read");
  let writes = prefix.filter(({ kind }) => kind === "write");
  for (let length = Number.POSITIVE_INFINITY; reads.length + writes.length < length && budget.steps > 0;) {
    length = reads.length + writes.length;
    reads = minimize(reads, (rest) => proves([...rest, ...writes]));
    writes = minimize(writes, (rest) => proves([...reads, ...rest]));
  }
  return [...reads, ...writes].sort((a, b) => a.startUs - b.startUs);
}

/**
 * Returns a short prefix of the history that proves the violation: the writes that had started and the reads that had
 * completed by some time. The prefix is at most twice as long as necessary.
 */
function shortestPrefix(
  accesses: readonly KeyAccess[],
  proves: (part: readonly KeyAccess[]) => boolean,
): readonly KeyAccess[] {
  const byStart = [...accesses].sort((a, b) => a.startUs - b.startUs);
  for (let length = 32; length < byStart.length; length *= 2) {
    const untilUs = byStart[length]?.startUs ?? 0;
    const begun = byStart.slice(0, length).filter(({ kind, endUs }) => kind === "write" || endUs < untilUs);
    if (proves(begun)) {
      return begun;
    }
  }
  return byStart;
}

/** Removes as many items as possible, in progressively smaller chunks, while the predicate still holds for the rest. */
function minimize<T>(items: readonly T[], predicate: (rest: readonly T[]) => boolean): T[] {
  let rest = [...items];
  for (let piece = Math.ceil(rest.length / 2); piece >= 1; piece = piece === 1 ? 0 : Math.ceil(piece / 2)) {
    for (let from = rest.length - piece; from > -piece; from -= piece) {
      const without = rest.toSpliced(Math.max(0, from), Math.min(piece, piece + from));
      if (predicate(without)) {
        rest = without;
      }
    }
  }
  return rest;
}

/**
 * Returns true if a subset is sound on its own. It must contain a write for each value that it reads, and no omitted
 * write may be able to explain a read. An omitted write is ruled out if it started after the read ended, or if a write
 * in the subset came between the two.
 */
function isSelfContained(part: readonly KeyAccess[], all: readonly KeyAccess[], budget: SearchBudget): boolean {
  const kept = new Set(part);
  const writes = part.filter(({ kind }) => kind === "write");
  const written = new Set([null, ...writes.map(({ value }) => value)]);
  const reads = new Map<number | null, KeyAccess[]>();
  for (const read of part.filter(({ kind }) => kind === "read")) {
    reads.set(read.value, [...(reads.get(read.value) ?? []), read]);
  }
  const omitted = all.filter((one) => one.kind === "write" && reads.has(one.value) && !kept.has(one));
  budget.steps -= all.length + omitted.length * writes.length;
  return omitted.every(
    ({ value, startUs, endUs, repeats }) =>
      written.has(value) &&
      reads
        .get(value)
        ?.every(
          (read) =>
            startUs > read.endUs ||
            (!repeats && writes.some((between) => endUs < between.startUs && between.endUs < read.startUs)),
        ),
  );
}
