import { type Access, type Budget, isLinearizable } from "./search.ts";

/**
 * A part of a history that is not linearizable and proves that the whole is not: leave any access out, and it proves
 * nothing any more. By start.
 *
 * @param accesses A history that is not linearizable.
 * @param budget Where it ends early, the part is longer than it had to be.
 */
export function shortestProof(accesses: readonly Access[], initial: number | null, budget: Budget): readonly Access[] {
  const proves = (part: readonly Access[]): boolean =>
    isLinearizable(part, initial, budget) === false && isWhole(part, accesses, budget);
  const beginning = shortestBeginning(accesses, proves);
  let reads = beginning.filter(({ kind }) => kind === "read");
  let writes = beginning.filter(({ kind }) => kind === "write");
  for (let length = Number.POSITIVE_INFINITY; reads.length + writes.length < length && budget.steps > 0; ) {
    length = reads.length + writes.length;
    reads = leastOf(reads, (rest) => proves([...rest, ...writes]));
    writes = leastOf(writes, (rest) => proves([...reads, ...rest]));
  }
  return [...reads, ...writes].sort((a, b) => a.startUs - b.startUs);
}

/** The writes started and the reads completed when the violation first became detectable, or up to twice as many. */
function shortestBeginning(
  accesses: readonly Access[],
  proves: (part: readonly Access[]) => boolean,
): readonly Access[] {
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

/** Leaves out as many items as it can, in ever smaller pieces, while the rest still does. */
function leastOf<T>(items: readonly T[], does: (rest: readonly T[]) => boolean): T[] {
  let rest = [...items];
  for (let piece = Math.ceil(rest.length / 2); piece >= 1; piece = piece === 1 ? 0 : Math.ceil(piece / 2)) {
    for (let from = rest.length - piece; from > -piece; from -= piece) {
      const without = rest.toSpliced(Math.max(0, from), Math.min(piece, piece + from));
      if (does(without)) {
        rest = without;
      }
    }
  }
  return rest;
}

/**
 * True when each value that was read in this part is written in it, and no write that was left out can be the one that a
 * read found: it began after the read had ended, or a write of the part came between the two.
 */
function isWhole(part: readonly Access[], all: readonly Access[], budget: Budget): boolean {
  const kept = new Set(part);
  const writes = part.filter(({ kind }) => kind === "write");
  const written = new Set([null, ...writes.map(({ value }) => value)]);
  const reads = new Map<number | null, Access[]>();
  for (const read of part.filter(({ kind }) => kind === "read")) {
    reads.set(read.value, [...(reads.get(read.value) ?? []), read]);
  }
  const leftOut = all.filter((one) => one.kind === "write" && reads.has(one.value) && !kept.has(one));
  budget.steps -= all.length + leftOut.length * writes.length;
  return leftOut.every(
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
