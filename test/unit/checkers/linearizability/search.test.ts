import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { initialValue, isLinearizable, type KeyAccess } from "../../../../checkers/linearizability/search.ts";

const noResponse = Number.POSITIVE_INFINITY;
const put = (value: number | null, startUs: number, endUs: number, repeats = false): KeyAccess => ({
  kind: "write",
  value,
  startUs,
  endUs,
  repeats,
});
const get = (value: number | null, startUs: number, endUs: number): KeyAccess => ({
  kind: "read",
  value,
  startUs,
  endUs,
});
const judge = (accesses: readonly KeyAccess[], steps = 1e6) =>
  isLinearizable(accesses, initialValue(accesses), { steps });

describe("histories with a known result", () => {
  test.each<[string, KeyAccess[]]>([
    ["an empty history", []],
    ["sequential reads and writes", [get(null, 0, 1), put(1, 2, 3), get(1, 4, 5), put(null, 6, 7), get(null, 8, 9)]],
    [
      "reads concurrent with a write return the old value and then the new value",
      [put(1, 0, 1), put(2, 2, 9), get(1, 3, 4), get(2, 5, 6)],
    ],
    [
      "two concurrent writes take effect in the opposite order of their start",
      [put(1, 0, 9), put(2, 1, 8), get(2, 2, 3), get(1, 10, 11)],
    ],
    ["a read of a pre-existing value", [get(7, 0, 1), put(1, 2, 3), get(1, 4, 5)]],
    ["a pre-existing value that is written again", [get(7, 0, 1), put(1, 2, 3), put(7, 4, 5), get(7, 6, 7)]],
    [
      "an unacknowledged write that becomes visible much later",
      [put(1, 0, 1), put(2, 2, noResponse), get(1, 3, 4), get(2, 50, 51)],
    ],
    [
      "an unacknowledged write that never becomes visible",
      [put(1, 0, 1), put(2, 2, noResponse), get(1, 3, 4), get(1, 50, 51)],
    ],
    [
      "an unacknowledged delete that takes effect between two reads",
      [put(1, 0, 1), put(null, 2, noResponse), get(1, 3, 4), get(null, 5, 6)],
    ],
    ["a retried write that takes effect twice", [put(1, 0, 1, true), put(2, 2, 3), get(2, 4, 5), get(1, 6, 7)]],
    ["a read that starts at the instant a write ends", [put(1, 0, 5), get(null, 5, 6)]],
  ])("%s: linearizable", (_, accesses) => {
    expect(judge(accesses)).toBe(true);
  });

  test.each<[string, KeyAccess[]]>([
    ["a stale read", [put(1, 0, 1), put(2, 2, 3), get(1, 4, 5)]],
    ["a lost write", [put(1, 0, 1), get(null, 2, 3)]],
    [
      "reads concurrent with a write return the new value and then the old value",
      [put(1, 0, 1), put(2, 2, 9), get(2, 3, 4), get(1, 5, 6)],
    ],
    [
      "reads that observe two writes in different orders",
      [put(1, 0, 9), put(2, 0, 9), get(1, 1, 2), get(2, 3, 4), get(1, 5, 6)],
    ],
    ["a read of a value that was never written", [put(1, 0, 1), get(1, 2, 3), get(9, 4, 5), get(1, 6, 7)]],
    ["a read of a deleted value", [put(1, 0, 1), put(null, 2, 3), get(1, 4, 5)]],
    [
      "an unacknowledged delete that takes effect twice without a retry",
      [put(null, 0, noResponse), put(1, 1, 2), get(null, 3, 4), put(2, 5, 6), get(null, 7, 8)],
    ],
    [
      "a retried write that is visible before it was sent",
      [put(2, 0, 1), get(1, 2, 3), put(1, 4, 5, true), get(2, 6, 7)],
    ],
  ])("%s: not linearizable", (_, accesses) => {
    expect(judge(accesses)).toBe(false);
  });
});

/** Checks linearizability by trying every order. Failed states are memoized, because some cases would take hours. */
function bruteForce(accesses: readonly KeyAccess[], initial: number | null): boolean {
  const repeating = accesses.filter(({ repeats }) => repeats);
  const failedStates = new Set<string>();
  const canComplete = (remaining: readonly KeyAccess[], value: number | null, repeated: number): boolean => {
    const state = JSON.stringify([remaining, value, repeated]);
    if (remaining.every(({ endUs }) => endUs === noResponse)) return true;
    if (failedStates.has(state)) return false;
    const untilUs = Math.min(...remaining.map(({ endUs }) => endUs));
    const retries =
      repeated < 2
        ? repeating.filter(({ startUs, value: writtenValue }) => startUs <= untilUs && writtenValue !== value)
        : [];
    const found =
      remaining.some(
        (access, index) =>
          access.startUs <= untilUs &&
          (access.kind === "write" || access.value === value) &&
          canComplete(remaining.toSpliced(index, 1), access.value, 0),
      ) || retries.some((access) => canComplete(remaining, access.value, repeated + 1));
    if (!found) failedStates.add(state);
    return found;
  };
  return canComplete(accesses, initial, 0);
}

const accessOf = (values: number) =>
  fc
    .record({
      kind: fc.constantFrom("read" as const, "read" as const, "write" as const),
      value: fc.option(fc.integer({ min: 1, max: values }), { freq: 4 }),
      startUs: fc.integer({ min: 0, max: 12 }),
      forUs: fc.integer({ min: 0, max: 6 }),
      fate: fc.constantFrom("known", "known", "known", "known", "open", "repeats", "open and repeats"),
    })
    .map(({ kind, value, startUs, forUs, fate: outcome }): KeyAccess => {
      const isOpen = kind === "write" && outcome.startsWith("open");
      const repeats = kind === "write" && outcome.endsWith("repeats");
      return { kind, value, startUs, endUs: isOpen ? noResponse : startUs + forUs, repeats };
    });

test("isLinearizable agrees with a brute-force search on random short histories", () => {
  const counts = { true: 0, false: 0 };
  fc.assert(
    fc.property(fc.array(accessOf(3), { minLength: 2, maxLength: 7 }), (accesses) => {
      const initial = initialValue(accesses);
      const expected = bruteForce(accesses, initial);
      counts[`${expected}`] += 1;
      expect(isLinearizable(accesses, initial, { steps: 1e6 })).toBe(expected);
    }),
    { numRuns: 3_000 },
  );
  expect(Math.min(counts.true, counts.false)).toBeGreaterThan(200);
});
