import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { initialValue, isLinearizable, type KeyAccess } from "../../../../checkers/linearizability/search.ts";

const never = Number.POSITIVE_INFINITY;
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

describe("histories with a known answer", () => {
  test.each<[string, KeyAccess[]]>([
    ["nothing happened", []],
    ["one after the other", [get(null, 0, 1), put(1, 2, 3), get(1, 4, 5), put(null, 6, 7), get(null, 8, 9)]],
    ["reads beside a write see the old value and the new", [put(1, 0, 1), put(2, 2, 9), get(1, 3, 4), get(2, 5, 6)]],
    [
      "two writes at a time, seen in the order of neither start nor end",
      [put(1, 0, 9), put(2, 1, 8), get(2, 2, 3), get(1, 10, 11)],
    ],
    ["a value from before", [get(7, 0, 1), put(1, 2, 3), get(1, 4, 5)]],
    ["a value from before that is written again", [get(7, 0, 1), put(1, 2, 3), put(7, 4, 5), get(7, 6, 7)]],
    ["a write without an answer, seen much later", [put(1, 0, 1), put(2, 2, never), get(1, 3, 4), get(2, 50, 51)]],
    ["a write without an answer, never seen", [put(1, 0, 1), put(2, 2, never), get(1, 3, 4), get(1, 50, 51)]],
    [
      "a delete without an answer between two reads",
      [put(1, 0, 1), put(null, 2, never), get(1, 3, 4), get(null, 5, 6)],
    ],
    ["a write that was sent twice and came twice", [put(1, 0, 1, true), put(2, 2, 3), get(2, 4, 5), get(1, 6, 7)]],
    ["ends and starts at the same instant", [put(1, 0, 5), get(null, 5, 6)]],
  ])("%s: linearizable", (_, accesses) => {
    expect(judge(accesses)).toBe(true);
  });

  test.each<[string, KeyAccess[]]>([
    ["a stale read", [put(1, 0, 1), put(2, 2, 3), get(1, 4, 5)]],
    ["a write that is gone", [put(1, 0, 1), get(null, 2, 3)]],
    ["the new value, then the old one, beside the write", [put(1, 0, 1), put(2, 2, 9), get(2, 3, 4), get(1, 5, 6)]],
    [
      "two readers that see two writes in different orders",
      [put(1, 0, 9), put(2, 0, 9), get(1, 1, 2), get(2, 3, 4), get(1, 5, 6)],
    ],
    ["a value that nobody wrote", [put(1, 0, 1), get(1, 2, 3), get(9, 4, 5), get(1, 6, 7)]],
    ["a deleted value", [put(1, 0, 1), put(null, 2, 3), get(1, 4, 5)]],
    [
      "a delete without an answer that came twice",
      [put(null, 0, never), put(1, 1, 2), get(null, 3, 4), put(2, 5, 6), get(null, 7, 8)],
    ],
    [
      "a write that repeats cannot come before it was sent",
      [put(2, 0, 1), get(1, 2, 3), put(1, 4, 5, true), get(2, 6, 7)],
    ],
  ])("%s: not linearizable", (_, accesses) => {
    expect(judge(accesses)).toBe(false);
  });
});

/** Tries every order: the definition, word by word. Places that led nowhere are not tried again, or some would take hours. */
function byDefinition(accesses: readonly KeyAccess[], initial: number | null): boolean {
  const repeating = accesses.filter(({ repeats }) => repeats);
  const hopeless = new Set<string>();
  const leadsOn = (left: readonly KeyAccess[], value: number | null, repeated: number): boolean => {
    const place = JSON.stringify([left, value, repeated]);
    if (left.every(({ endUs }) => endUs === never)) return true;
    if (hopeless.has(place)) return false;
    const untilUs = Math.min(...left.map(({ endUs }) => endUs));
    const again =
      repeated < 2 ? repeating.filter(({ startUs, value: own }) => startUs <= untilUs && own !== value) : [];
    const found =
      left.some(
        (access, index) =>
          access.startUs <= untilUs &&
          (access.kind === "write" || access.value === value) &&
          leadsOn(left.toSpliced(index, 1), access.value, 0),
      ) || again.some((access) => leadsOn(left, access.value, repeated + 1));
    if (!found) hopeless.add(place);
    return found;
  };
  return leadsOn(accesses, initial, 0);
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
    .map(({ kind, value, startUs, forUs, fate }): KeyAccess => {
      const isOpen = kind === "write" && fate.startsWith("open");
      const repeats = kind === "write" && fate.endsWith("repeats");
      return { kind, value, startUs, endUs: isOpen ? never : startUs + forUs, repeats };
    });

test("any short history is judged as by trying every order", () => {
  const seen = { true: 0, false: 0 };
  fc.assert(
    fc.property(fc.array(accessOf(3), { minLength: 2, maxLength: 7 }), (accesses) => {
      const initial = initialValue(accesses);
      const expected = byDefinition(accesses, initial);
      seen[`${expected}`] += 1;
      expect(isLinearizable(accesses, initial, { steps: 1e6 })).toBe(expected);
    }),
    { numRuns: 3_000 },
  );
  expect(Math.min(seen.true, seen.false)).toBeGreaterThan(200);
});
