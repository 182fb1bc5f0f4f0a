import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkDurability, type KeyReader } from "../../../../checkers/durability/read-back.ts";
import { fingerprint, possibleValues, type Write, WriteLog } from "../../../../checkers/durability/write-log.ts";
import { overruled } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { createValueGenerator } from "../../../../workloads/core/values.ts";

const neverUs = Number.POSITIVE_INFINITY;
const acked = (value: string | null, startUs: number, endUs: number): Write => ({
  value,
  startUs,
  acknowledgedUs: endUs,
  settledUs: endUs,
});
const unknown = (value: string | null, startUs: number): Write => ({
  value,
  startUs,
  acknowledgedUs: neverUs,
  settledUs: neverUs,
});

describe("the possible final values of a key", () => {
  test.each<[string, Write[], (string | null)[] | undefined]>([
    ["include only the later of two sequential writes", [acked("a", 0, 1), acked("b", 2, 3)], ["b"]],
    ["include both of two overlapping writes", [acked("a", 0, 5), acked("b", 2, 3)], ["a", "b"]],
    [
      "include both writes if the second starts exactly when the first ends",
      [acked("a", 0, 2), acked("b", 2, 3)],
      ["a", "b"],
    ],
    [
      "include an unacknowledged write even after a later acknowledged write",
      [unknown("a", 0), acked("b", 9, 10)],
      ["a", "b"],
    ],
    [
      "include an overwritten write if one of its attempts may still take effect",
      [{ ...acked("a", 0, 1), settledUs: neverUs }, acked("b", 2, 3)],
      ["a", "b"],
    ],
    ["include only null after a delete", [acked("a", 0, 1), acked(null, 2, 3)], [null]],
    ["are unrestricted if no write was acknowledged", [unknown("a", 0)], undefined],
  ])("%s", (_, writes, expected) => {
    const possible = possibleValues(writes);
    expect(possible === undefined ? undefined : [...possible].sort()).toEqual(expected);
  });
});

test("the write log keeps only the digest of a long value in memory", () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  const usedMiB = (): number => {
    collectGarbage();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const before = usedMiB();
  const log = new WriteLog();
  for (let write = 0; write < 600; write += 1) {
    const value = `${write}${"x".repeat(2 ** 18)}`;
    log.add(`key-${write % 300}`, acked(value, write, write + 0.5));
  }
  expect(usedMiB() - before).toBeLessThan(10); // The 300 values would occupy 75 MiB.
  expect(log.acknowledged).toEqual({ acknowledged: 600, acknowledgedUpdates: 300, acknowledgedDeletes: 0 });
});

interface Step {
  readonly value: string | null;
  readonly startUs: number;
  /** The time at which the write takes effect, or infinity if it never does. */
  readonly effectUs: number;
  readonly acknowledgedUs: number;
  readonly settledUs: number;
}

/** Histories of one linearizable register: each write takes effect between its start and its acknowledgement. */
const history = fc
  .array(
    fc.record({
      startUs: fc.integer({ min: 0, max: 50 }),
      tookUs: fc.integer({ min: 0, max: 20 }),
      effect: fc.double({ min: 0, max: 1, noNaN: true }),
      fate: fc.constantFrom("acknowledged", "acknowledged", "acknowledged", "lost answer", "never applied", "late"),
      deletes: fc.boolean(),
    }),
    { minLength: 1, maxLength: 14 },
  )
  .map((steps) =>
    steps.map(({ startUs, tookUs, effect, fate, deletes }, index): Step => {
      const known = fate === "acknowledged";
      const lateUs = fate === "late" ? 100 * effect : 0;
      return {
        value: deletes && index % 4 === 0 ? null : `v${index}`,
        startUs,
        effectUs: fate === "never applied" ? neverUs : startUs + tookUs * effect + lateUs,
        acknowledgedUs: known ? startUs + tookUs : neverUs,
        settledUs: known ? startUs + tookUs : neverUs,
      };
    }),
  );

const byEnd = (steps: readonly Step[]): Step[] => [...steps].sort((a, b) => a.acknowledgedUs - b.acknowledgedUs);

function finalValue(steps: readonly Step[]): string | null {
  const applied = steps.filter(({ effectUs }) => effectUs < neverUs).sort((a, b) => a.effectUs - b.effectUs);
  return applied.at(-1)?.value ?? null;
}

function expectedOf(steps: readonly Step[]): ReadonlySet<string | null> | undefined {
  const log = new WriteLog();
  for (const step of byEnd(steps)) {
    log.add("k", step);
  }
  return [...log.expected()][0]?.possible;
}

describe("write log properties", () => {
  test("never reports the final value of a linearizable store as a lost write", () => {
    fc.assert(
      fc.property(history, (steps) => {
        const possible = possibleValues(steps);
        expect(possible === undefined || possible.has(finalValue(steps))).toBe(true);
      }),
      { numRuns: 2000 },
    );
  });

  test("dropping writes that were certainly overwritten does not change the set of values that a key may have at the end", () => {
    fc.assert(
      fc.property(history, (steps) => {
        expect(expectedOf(steps)).toEqual(possibleValues(steps));
      }),
      { numRuns: 2000 },
    );
  });

  test("detects the loss of an acknowledged write that started after all other writes to its key had finished", () => {
    fc.assert(
      fc.property(history, (steps) => {
        const settled = steps.filter(({ settledUs }) => settledUs < neverUs);
        fc.pre(settled.some(({ value }) => value !== "last"));
        const last: Step = { value: "last", startUs: 1000, effectUs: 1001, acknowledgedUs: 1002, settledUs: 1002 };
        const possible = expectedOf([...settled, last]);
        expect(possible).toEqual(new Set(["last"]));
        expect(possible?.has(finalValue(settled))).toBe(false);
      }),
      { numRuns: 500 },
    );
  });
});

/** Returns read-back options whose time limit expires after ten rounds. */
const tenRounds = () => {
  let rounds = 0;
  return {
    run: "run-2",
    random: seededRandom(7),
    timePassed: () => rounds / 10,
    pause: async () => {
      rounds += 1;
    },
  };
};
/** Returns a reader for a system that is read as a single store, without selecting a member. */
const singleStoreReader = (read: (key: string) => Promise<string | null | typeof overruled>): KeyReader => ({
  members: [null],
  read,
});
/** Returns a reader for members that each have a separate copy of the data. */
const perMemberReader = (...copies: readonly Readonly<Record<string, string>>[]): KeyReader => ({
  members: copies.map((_, ordinal) => ordinal),
  read: async (key, member) => copies[member ?? 0]?.[key] ?? null,
});

describe("checkDurability", () => {
  const log = new WriteLog();
  log.add("a", acked("1", 0, 1));
  log.add("a", acked("2", 2, 3));
  log.add("b", acked("3", 0, 1));
  log.add("c", unknown("4", 0));

  test("reports a key that reverted to an older value as lost, with the expected value", async () => {
    const stored = new Map([
      ["a", "1"],
      ["b", "3"],
    ]);
    const { result } = await checkDurability(
      log,
      singleStoreReader(async (key) => stored.get(key) ?? null),
      tenRounds(),
    );
    expect(result).toEqual({
      acknowledged: 3,
      acknowledgedUpdates: 1,
      acknowledgedDeletes: 0,
      keysChecked: 2,
      keysUnread: 0,
      lost: 1,
      sample: { writes: 1, updates: 0, deletes: 0 },
      examples: [{ key: "a", expected: ["2"], found: "1", members: [], lost: true }],
    });
  });

  test("counts a write as lost if no member has it, and as missing if only some members lack it", async () => {
    const reader = perMemberReader({ a: "2", b: "3" }, { a: "1", b: "3" }, { a: "2", b: "3" });
    const { result } = await checkDurability(log, reader, tenRounds());
    expect(result).toMatchObject({ keysChecked: 2, lost: 0, missing: 1 });
    expect(result.members).toEqual([0, 1, 2].map((ordinal) => ({ ordinal, keys: 2, lacks: ordinal === 1 ? 1 : 0 })));
    expect(result.examples).toEqual([{ key: "a", expected: ["2"], found: "1", members: [1], lost: false }]);
    const lostEverywhere = await checkDurability(log, perMemberReader({ a: "1", b: "3" }, { b: "3" }), tenRounds());
    expect(lostEverywhere.result).toMatchObject({ lost: 1, missing: 0, examples: [{ members: [0, 1], lost: true }] });
  });

  test("waits for a lagging member to catch up", async () => {
    const copies = [{ a: "2", b: "3" }, { b: "3" }];
    const rounds = tenRounds();
    const pause = async (): Promise<void> => {
      await rounds.pause();
      if (rounds.timePassed() === 0.9) copies[1] = { a: "2", b: "3" };
    };
    const { result } = await checkDurability(log, perMemberReader(...copies.map((_, ordinal) => copyOf(ordinal))), {
      ...rounds,
      pause,
    });
    expect(result).toMatchObject({ lost: 0, missing: 0 });
    expect(rounds.timePassed()).toBe(0.9);

    function copyOf(member: number): Record<string, string> {
      return new Proxy({}, { get: (_, key: string) => copies[member]?.[key as "b"] });
    }
  });

  test("does not wait for a member that fails every read, and does not count its keys as missing", async () => {
    const { read } = perMemberReader({ a: "2", b: "3" });
    const reader: KeyReader = {
      members: [0, 1],
      read: async (key, member) => (member === 0 ? read(key, 0) : Promise.reject(new Error("http_503"))),
    };
    const rounds = tenRounds();
    const { result } = await checkDurability(log, reader, rounds);
    expect(result).toMatchObject({ keysChecked: 2, keysUnread: 0, lost: 0, missing: 0 });
    expect(result.members?.map(({ keys }) => keys)).toEqual([2, 0]);
    expect(rounds.timePassed()).toBe(0);
  });

  test("flags a value that was left by an earlier run", async () => {
    const [before, now] = ["run-1", "run-2"].map((run) => createValueGenerator(0, run, 32)(5)) as [string, string];
    const written = new WriteLog();
    written.add("a", acked(now, 0, 1));
    const { result } = await checkDurability(written, perMemberReader({ a: before }), tenRounds());
    expect(result.examples).toMatchObject([{ expected: [now], found: before, earlierRun: true }]);
  });

  test("retries a failed read, and counts a key that is never readable as unread instead of lost", async () => {
    let attempts = 0;
    const read = (key: string): Promise<string | null> => {
      attempts += 1;
      return key === "b" || attempts < 5 ? Promise.reject(new Error("no_leader at member 1")) : Promise.resolve("2");
    };
    const { result, reasons } = await checkDurability(log, singleStoreReader(read), tenRounds());
    expect(result).toMatchObject({ keysChecked: 1, keysUnread: 1, lost: 0 });
    expect(reasons).toEqual(["no_leader at member 1"]);
  });

  test("counts a write that conflict resolution discarded as overruled instead of lost", async () => {
    const { result } = await checkDurability(
      log,
      singleStoreReader(async () => overruled),
      tenRounds(),
    );
    expect(result).toMatchObject({ keysChecked: 2, lost: 0, overruled: 2 });
  });

  test("distinguishes long values by their digest", async () => {
    const long = new WriteLog();
    long.add("k", acked(`${"x".repeat(5000)}1`, 0, 1));
    const check = async (k: string) => (await checkDurability(long, perMemberReader({ k }), tenRounds())).result.lost;
    expect(await check(`${"x".repeat(5000)}1`)).toBe(0);
    expect(await check(`${"x".repeat(5000)}2`)).toBe(1);
    expect(fingerprint("x".repeat(5000))?.length).toBeLessThan(120);
  });
});

describe("the count of writes whose loss is detectable", () => {
  const detectableWrites = (fill: (log: WriteLog) => void) => {
    const log = new WriteLog();
    fill(log);
    return [...log.expected()].map(({ shows }) => shows);
  };

  test.each<[string, (log: WriteLog) => void, { writes: number; deletes: number; updates?: number }]>([
    ["includes a key that is written once", (log) => log.add("k", acked("1", 0, 1)), { writes: 1, deletes: 0 }],
    [
      "excludes an overwritten key, because the loss of the first write cannot be detected",
      (log) => {
        log.add("k", acked("1", 0, 1));
        log.add("k", acked("2", 2, 3));
      },
      { writes: 0, deletes: 0, updates: 0 },
    ],
    [
      "includes a sampled update",
      (log) => {
        log.add("k", acked("1", 0, 1), { sampled: true });
        log.add("k", acked("2", 2, 3), { sampled: true });
      },
      { writes: 1, deletes: 0, updates: 1 },
    ],
    [
      "includes every write of a key whose writes are cumulative",
      (log) => {
        log.add("k", acked("1", 0, 1), { cumulative: true });
        log.add("k", acked("2", 2, 3), { cumulative: true });
      },
      { writes: 2, deletes: 0, updates: 1 },
    ],
    [
      "includes a sampled delete of an existing value",
      (log) => {
        log.add("k", acked("1", 0, 1), { sampled: false });
        log.add("k", acked(null, 2, 3), { sampled: true });
      },
      { writes: 0, deletes: 1 },
    ],
    [
      "excludes a delete of a key that has no value",
      (log) => log.add("k", acked(null, 2, 3), { sampled: true }),
      { writes: 0, deletes: 0 },
    ],
  ])("%s", (_, fill, shows) => expect(detectableWrites(fill)).toEqual([shows]));
});

test("a write still counts as missing on a member if that member first returned an old value and then stopped responding", async () => {
  const log = new WriteLog();
  log.add("k", acked("new", 0, 1));
  let round = 0;
  const read: KeyReader["read"] = async (_, member) => {
    if (member === 1 && round > 0) throw new Error("connection refused");
    return member === 1 ? "old" : "new";
  };
  const options = {
    run: "r",
    random: seededRandom(1, 0),
    timePassed: () => round / 5,
    pause: async () => void round++,
  };
  expect((await checkDurability(log, { members: [0, 1], read }, options)).result).toMatchObject({
    lost: 0,
    missing: 1,
  });
});
