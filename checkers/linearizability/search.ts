/** One operation on a key as its client saw it. */
export interface Access {
  readonly kind: "read" | "write";
  /** A number that stands for the value read or written; null where the key was absent, or deleted. */
  readonly value: number | null;
  /** By one clock for all accesses of a key, µs. It took effect between the two, both included. */
  readonly startUs: number;
  /** Infinity for a write with an unknown outcome, which takes effect at any later time, or never. */
  readonly endUs: number;
  /** It was sent more than once, and may take effect again at any later time. */
  readonly repeats?: boolean;
}

/** Steps that searches may still take; they stop at 0. Steps are counted, not time, so that a run is always judged alike. */
export interface Budget {
  steps: number;
}

/** The value a key had before its first access: one that was read before any write of it began, else none. */
export function initialValue(accesses: readonly Access[]): number | null {
  // Most reads find the write before them in the list; only values of the others are looked for among all writes.
  const writtenUs = new Map<number | null, number>();
  const reads: Access[] = [];
  let last: Access | undefined;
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
  let first: Access | undefined;
  for (const read of reads) {
    const isOlder = read.endUs < (writtenUs.get(read.value) ?? Number.POSITIVE_INFINITY);
    if (isOlder && read.endUs < (first?.endUs ?? Number.POSITIVE_INFINITY)) first = read;
  }
  return first?.value ?? null;
}

/** The value of a key; undefined where the last write is one that no read is left for. */
type Value = number | null | undefined;

interface Settled {
  readonly needed: readonly Access[];
  readonly optional: readonly Access[];
  /** Writes of each value; one that was there before counts, too. */
  readonly writers: ReadonlyMap<Value, number>;
}

/**
 * Divides accesses into those that took effect for certain, by start, and writes that may have. A write that was never read
 * and that may never have taken effect explains nothing, and is left out.
 */
function settled(accesses: readonly Access[], initial: number | null): Settled {
  const writers = new Map<number | null, number>([[initial, 1]]);
  const readByUs = new Map<number | null, number>();
  for (const { kind, value, endUs, repeats } of accesses) {
    if (kind === "write") {
      writers.set(value, (writers.get(value) ?? 0) + (repeats ? 2 : 1));
    } else {
      readByUs.set(value, Math.min(endUs, readByUs.get(value) ?? endUs));
    }
  }
  const needed: Access[] = [];
  const optional: Access[] = [];
  for (const access of accesses) {
    const { kind, value, startUs, endUs, repeats } = access;
    const firstReadUs = readByUs.get(value);
    if (endUs !== Number.POSITIVE_INFINITY) {
      needed.push(access);
    } else if (firstReadUs !== undefined && writers.get(value) === 1) {
      needed.push({ ...access, endUs: Math.max(startUs, firstReadUs) }); // the only one that can explain the read
    }
    const mayComeLater = repeats || (endUs === Number.POSITIVE_INFINITY && writers.get(value) !== 1);
    if (kind === "write" && mayComeLater && firstReadUs !== undefined) {
      optional.push({ ...access, endUs: Number.POSITIVE_INFINITY });
    }
  }
  return { needed: needed.sort((a, b) => a.startUs - b.startUs), optional, writers };
}

/** A place in the search: some accesses have been put in order, the others are left. */
interface Place {
  readonly value: Value;
  /** Needed accesses before `next` that are not in order yet, by start. */
  readonly begun: readonly Access[];
  readonly next: number;
  /** Writes that may still take effect, or never. */
  readonly optional: readonly Access[];
}

/**
 * Looks for an order of all accesses of a key in which each took effect between its start and its end and each read found
 * what the last write before it had left. That is the search of Wing and Gong (1993) with Lowe's memory of the places it
 * has been at (2017), and two rules that hold for a register and save most choices:
 *
 * - A read of the present value can come at once.
 * - A write that no other reads depend on, with all of its own reads, can come at once as soon as the present value
 *   is not needed any more: no later operation can observe the difference.
 *
 * @returns undefined when the budget was used up before there was an answer
 */
export function isLinearizable(
  accesses: readonly Access[],
  initial: number | null,
  budget: Budget,
): boolean | undefined {
  const { needed, optional, writers } = settled(accesses, initial);
  // Made when first used: most histories have few accesses at a time, and are long.
  let numbers: ReadonlyMap<Access, number> | undefined;
  const numbersOf = (some: readonly Access[]): string => {
    const known = numbers ?? new Map([...needed, ...optional].map((access, number) => [access, number]));
    numbers = known;
    return some.map((access) => known.get(access)).join();
  };
  let waysOn: ReturnType<typeof choices> | undefined;
  const seen = new Set<string>();
  const places: Place[] = [{ value: initial, begun: [], next: 0, optional }];
  budget.steps -= needed.length + optional.length;
  for (let place = places.pop(); place !== undefined; place = places.pop()) {
    const begun = [...place.begun];
    let { value, next } = place;
    if (begun.length === 0 && optional.length === 0) {
      const alone = pastLone(needed, place);
      if (alone === undefined) continue;
      budget.steps -= alone.next - next;
      if (alone.next > next && budget.steps <= 0) return undefined;
      ({ value, next } = alone);
    }
    // Whatever starts after the first end of what is left cannot come next.
    let untilUs = begun.reduce((first, { endUs }) => Math.min(first, endUs), Number.POSITIVE_INFINITY);
    for (let one = needed[next]; one !== undefined && one.startUs <= untilUs; one = needed[next]) {
      begun.push(one);
      untilUs = Math.min(untilUs, one.endUs);
      next += 1;
    }
    if (begun.length === 0) return true;
    budget.steps -= begun.length;
    if (budget.steps <= 0) return undefined;
    waysOn ??= choices(needed, writers);
    const ways = waysOn({ ...place, value, begun, next }, untilUs);
    // A write that repeats leaves no trace, so that a way on may lead in a circle even where there is but one.
    if (ways.length > 1 || optional.length > 0) {
      const name = `${value} ${next} ${numbersOf(begun)} ${numbersOf(place.optional)}`;
      budget.steps -= begun.length;
      if (seen.has(name)) continue;
      seen.add(name);
    }
    places.push(...ways.reverse());
  }
  return false;
}

/**
 * Goes on past accesses during which there was no other: they came in the order in which they were sent. Undefined where one
 * of them did not read what was there.
 */
function pastLone(needed: readonly Access[], { value, next }: Place): Pick<Place, "value" | "next"> | undefined {
  for (let one = needed[next]; one !== undefined; one = needed[next]) {
    const following = needed[next + 1];
    if (following !== undefined && following.startUs <= one.endUs) break;
    if (one.kind === "read" && one.value !== value) return undefined;
    value = one.value;
    next += 1;
  }
  return { value, next };
}

/** Returns a function that lists the next steps from a search state. Accesses that can apply immediately are the only step. */
function choices(needed: readonly Access[], writers: Settled["writers"]) {
  const lastStarts = (wanted: Access["kind"]): ReadonlyMap<Value, number> =>
    new Map(needed.filter(({ kind }) => kind === wanted).map(({ value, startUs }) => [value, startUs]));
  const lastReads = lastStarts("read");
  const lastWrites = lastStarts("write");

  return ({ value, begun, next, optional }: Place, untilUs: number): Place[] => {
    const unread = begun.filter((one) => one.kind === "write" || one.value !== value);
    if (unread.length < begun.length) return [{ value, begun: unread, next, optional }];

    const reads = new Set<Value>(begun.filter(({ kind }) => kind === "read").map((one) => one.value));
    const writes = begun.filter(({ kind }) => kind === "write");
    const isReadLater = (one: Value): boolean => (lastReads.get(one) ?? untilUs) > untilUs;
    const isRead = (one: Value): boolean => reads.has(one) || isReadLater(one);
    // Writes that can come now, with all of their reads, without anybody else's noticing.
    const isFree = (one: Value): boolean => !isRead(one) || (writers.get(one) === 1 && !isReadLater(one));
    const free = new Set<Value>(writes.map((one) => one.value).filter(isFree));
    const rest = free.size === 0 ? begun : begun.filter((one) => !free.has(one.value));
    const present = isRead(value) ? value : undefined;
    if (present === undefined && free.size > 0) return [{ value: present, begun: rest, next, optional }];

    const canComeBack =
      (lastWrites.get(value) ?? untilUs) > untilUs || [...writes, ...optional].some((one) => one.value === value);
    const mayLeave = present === undefined || canComeBack;
    const firstToEnd = new Map<Value, Access>(); // of equal writes
    for (const write of writes.toSorted((a, b) => b.endUs - a.endUs)) firstToEnd.set(write.value, write);
    const ways: Place[] = [];
    for (const [written, write] of firstToEnd) {
      const before = written === present ? begun : rest;
      if (!free.has(written) && (written === present || mayLeave)) {
        ways.push({ value: written, begun: before.filter((one) => one !== write), next, optional });
      }
    }
    const offered = new Set([present]);
    for (const write of mayLeave ? optional : []) {
      if (write.startUs > untilUs || offered.has(write.value) || !isRead(write.value)) continue;
      offered.add(write.value); // of equal writes that need not take effect one is as good as another
      const others = write.repeats ? optional : optional.filter((one) => one !== write);
      ways.push({ value: write.value, begun: rest, next, optional: others });
    }
    if (mayLeave && free.size > 0) ways.push({ value: undefined, begun: rest, next, optional });
    return ways;
  };
}
