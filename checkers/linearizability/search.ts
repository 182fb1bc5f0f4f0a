/** One operation on a key, as observed by the client. */
export interface KeyAccess {
  readonly kind: "read" | "write";
  /** A numeric ID of the value that was read or written, or null if the key was absent or deleted. */
  readonly value: number | null;
  /**
   * The start time, in microseconds on a clock shared by all accesses to the key. The operation took effect between
   * `startUs` and `endUs`, inclusive.
   */
  readonly startUs: number;
  /**
   * The end time. It is infinity for a write with an unknown outcome, which may take effect at any later time or never.
   */
  readonly endUs: number;
  /** True if the write was sent more than once, and may therefore take effect again at any later time. */
  readonly repeats?: boolean;
}

/**
 * The remaining search steps. Searches stop at 0. The limit is in steps rather than time so that the verdict is
 * deterministic.
 */
export interface SearchBudget {
  steps: number;
}

/**
 * Returns the value that a key had before its first access: a value that was read before any write of it started, or
 * null if there is none.
 */
export function initialValue(accesses: readonly KeyAccess[]): number | null {
  // Most reads return the value of the preceding write in the list. Only the values of the other reads are looked up
  // among all writes.
  const writtenUs = new Map<number | null, number>();
  const reads: KeyAccess[] = [];
  let last: KeyAccess | undefined;
  for (const access of accesses) {
    if (access.kind === "write") last = access;
    else if (access.value !== null && !(last?.value === access.value && last.startUs <= access.endUs)) {
      reads.push(access);
      writtenUs.set(access.value, Number.POSITIVE_INFINITY);
    }
  }
  if (reads.length === 0) return null;
  for (const { kind, value, startUs } of accesses) {
    const earliestUs = kind === "write" ? writtenUs.get(value) : undefined;
    if (earliestUs !== undefined && startUs < earliestUs) writtenUs.set(value, startUs);
  }
  let first: KeyAccess | undefined;
  for (const read of reads) {
    const isOlder = read.endUs < (writtenUs.get(read.value) ?? Number.POSITIVE_INFINITY);
    if (isOlder && read.endUs < (first?.endUs ?? Number.POSITIVE_INFINITY)) first = read;
  }
  return first?.value ?? null;
}

/** The value of a key. Undefined represents any value that no remaining read returns. */
type Value = number | null | undefined;

interface ClassifiedAccesses {
  readonly needed: readonly KeyAccess[];
  readonly optional: readonly KeyAccess[];
  /** The number of writes of each value. The initial value counts as one write. */
  readonly writers: ReadonlyMap<Value, number>;
}

/**
 * Splits accesses into those that definitely took effect (`needed`, sorted by start time) and writes that may have
 * (`optional`). A write with an unknown outcome whose value was never read is irrelevant and is dropped.
 */
function classifyAccesses(accesses: readonly KeyAccess[], initial: number | null): ClassifiedAccesses {
  const writers = new Map<number | null, number>([[initial, 1]]);
  const readByUs = new Map<number | null, number>();
  for (const { kind, value, endUs, repeats } of accesses) {
    if (kind === "write") {
      writers.set(value, (writers.get(value) ?? 0) + (repeats ? 2 : 1));
    } else {
      readByUs.set(value, Math.min(endUs, readByUs.get(value) ?? endUs));
    }
  }
  const needed: KeyAccess[] = [];
  const optional: KeyAccess[] = [];
  for (const access of accesses) {
    const { kind, value, startUs, endUs, repeats } = access;
    const firstReadUs = readByUs.get(value);
    if (endUs !== Number.POSITIVE_INFINITY) {
      needed.push(access);
    } else if (firstReadUs !== undefined && writers.get(value) === 1) {
      // This is the only write that can explain the read.
      needed.push({ ...access, endUs: Math.max(startUs, firstReadUs) });
    }
    const mayComeLater = repeats || (endUs === Number.POSITIVE_INFINITY && writers.get(value) !== 1);
    if (kind === "write" && mayComeLater && firstReadUs !== undefined) {
      optional.push({ ...access, endUs: Number.POSITIVE_INFINITY });
    }
  }
  return { needed: needed.sort((a, b) => a.startUs - b.startUs), optional, writers };
}

/** A state of the search, in which some accesses have been linearized and the others remain. */
interface SearchState {
  readonly value: Value;
  /** The needed accesses before index `next` that are not linearized yet, sorted by start time. */
  readonly begun: readonly KeyAccess[];
  readonly next: number;
  /** The writes that may or may not still take effect. */
  readonly optional: readonly KeyAccess[];
}

/**
 * Searches for an order of a key's accesses in which each takes effect between its start and its end, and each read
 * returns the value of the preceding write. This is the algorithm of Wing and Gong (1993) with Lowe's memoization of
 * visited states (2017). Two rules that hold for registers eliminate most branching:
 *
 * - A read of the current value can be linearized immediately.
 * - Once the current value is no longer needed, a write can be linearized immediately together with all of its reads,
 * provided that no other read depends on it. No later operation can observe the difference.
 *
 * @returns undefined if the budget ran out before the search finished
 */
export function isLinearizable(
  accesses: readonly KeyAccess[],
  initial: number | null,
  budget: SearchBudget,
): boolean | undefined {
  const { needed, optional, writers } = classifyAccesses(accesses, initial);
  // These are created lazily, because most histories are long and have little concurrency.
  let numbers: ReadonlyMap<KeyAccess, number> | undefined;
  const numbersOf = (some: readonly KeyAccess[]): string => {
    const known = numbers ?? new Map([...needed, ...optional].map((access, number) => [access, number]));
    numbers = known;
    return some.map((access) => known.get(access)).join();
  };
  let successorsOf: ReturnType<typeof createSuccessorFunction> | undefined;
  const seen = new Set<string>();
  const stack: SearchState[] = [{ value: initial, begun: [], next: 0, optional }];
  budget.steps -= needed.length + optional.length;
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    const begun = [...state.begun];
    let { value, next } = state;
    if (begun.length === 0 && optional.length === 0) {
      const skipped = skipSequential(needed, state);
      if (skipped === undefined) continue;
      budget.steps -= skipped.next - next;
      if (skipped.next > next && budget.steps <= 0) return undefined;
      ({ value, next } = skipped);
    }
    // An access cannot be next if it starts after the earliest end of the remaining accesses.
    let untilUs = begun.reduce((first, { endUs }) => Math.min(first, endUs), Number.POSITIVE_INFINITY);
    for (let one = needed[next]; one !== undefined && one.startUs <= untilUs; one = needed[next]) {
      begun.push(one);
      untilUs = Math.min(untilUs, one.endUs);
      next += 1;
    }
    if (begun.length === 0) return true;
    budget.steps -= begun.length;
    if (budget.steps <= 0) return undefined;
    successorsOf ??= createSuccessorFunction(needed, writers);
    const successors = successorsOf({ ...state, value, begun, next }, untilUs);
    // A repeatable write does not change the remaining accesses, so even a single successor can lead to a cycle.
    if (successors.length > 1 || optional.length > 0) {
      const name = `${value} ${next} ${numbersOf(begun)} ${numbersOf(state.optional)}`;
      budget.steps -= begun.length;
      if (seen.has(name)) continue;
      seen.add(name);
    }
    stack.push(...successors.reverse());
  }
  return false;
}

/**
 * Advances past accesses that overlap no other access, because their order is fixed. Returns undefined if one of them
 * is a read that returned the wrong value.
 */
function skipSequential(
  needed: readonly KeyAccess[],
  state: SearchState,
): Pick<SearchState, "value" | "next"> | undefined {
  let { value, next } = state;
  for (let one = needed[next]; one !== undefined; one = needed[next]) {
    const following = needed[next + 1];
    if (following !== undefined && following.startUs <= one.endUs) break;
    if (one.kind === "read" && one.value !== value) return undefined;
    value = one.value;
    next += 1;
  }
  return { value, next };
}

/**
 * Returns a function that lists the successors of a search state. If some accesses can be linearized immediately, that
 * is the only successor.
 */
function createSuccessorFunction(needed: readonly KeyAccess[], writers: ClassifiedAccesses["writers"]) {
  const lastStarts = (wanted: KeyAccess["kind"]): ReadonlyMap<Value, number> =>
    new Map(needed.filter(({ kind }) => kind === wanted).map(({ value, startUs }) => [value, startUs]));
  const lastReads = lastStarts("read");
  const lastWrites = lastStarts("write");

  return ({ value, begun, next, optional }: SearchState, untilUs: number): SearchState[] => {
    const unread = begun.filter((one) => one.kind === "write" || one.value !== value);
    if (unread.length < begun.length) return [{ value, begun: unread, next, optional }];

    const reads = new Set<Value>(begun.filter(({ kind }) => kind === "read").map((one) => one.value));
    const writes = begun.filter(({ kind }) => kind === "write");
    const isReadLater = (one: Value): boolean => (lastReads.get(one) ?? untilUs) > untilUs;
    const isRead = (one: Value): boolean => reads.has(one) || isReadLater(one);
    // A write is free if it can be linearized now, together with all of its reads, without affecting any other read.
    const isFree = (one: Value): boolean => !isRead(one) || (writers.get(one) === 1 && !isReadLater(one));
    const free = new Set<Value>(writes.map((one) => one.value).filter(isFree));
    const rest = free.size === 0 ? begun : begun.filter((one) => !free.has(one.value));
    const present = isRead(value) ? value : undefined;
    if (present === undefined && free.size > 0) return [{ value: present, begun: rest, next, optional }];

    const canBeRewritten =
      (lastWrites.get(value) ?? untilUs) > untilUs || [...writes, ...optional].some((one) => one.value === value);
    const mayOverwrite = present === undefined || canBeRewritten;
    // Among writes of the same value, only the one that ends first is tried.
    const firstToEnd = new Map<Value, KeyAccess>();
    for (const write of writes.toSorted((a, b) => b.endUs - a.endUs)) firstToEnd.set(write.value, write);
    const successors: SearchState[] = [];
    for (const [written, write] of firstToEnd) {
      const before = written === present ? begun : rest;
      if (!free.has(written) && (written === present || mayOverwrite)) {
        successors.push({ value: written, begun: before.filter((one) => one !== write), next, optional });
      }
    }
    const offered = new Set([present]);
    for (const write of mayOverwrite ? optional : []) {
      if (write.startUs > untilUs || offered.has(write.value) || !isRead(write.value)) continue;
      offered.add(write.value); // Optional writes of the same value are interchangeable.
      const others = write.repeats ? optional : optional.filter((one) => one !== write);
      successors.push({ value: write.value, begun: rest, next, optional: others });
    }
    if (mayOverwrite && free.size > 0) successors.push({ value: undefined, begun: rest, next, optional });
    return successors;
  };
}
