import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkDurability, type KeyReader } from "../../../checkers/durability/read-back.ts";
import { fingerprint, possibleValues, type Write, WriteLog } from "../../../checkers/durability/write-log.ts";
import { overruled } from "../../../workloads/core/connector.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { createValueGenerator } from "../../../workloads/core/values.ts";

const never = Number.POSITIVE_INFINITY;
const acked = (value: string | null, startUs: number, endUs: number): Write => ({
  value,
  startUs,
  acknowledgedUs: endUs,
  settledUs: endUs,
});
const unknown = (value: string | null, startUs: number): Write => ({
  value,
  startUs,
  acknowledgedUs: never,
  settledUs: never,
});

describe("which values a key may have in the end", () => {
  test.each<[string, Write[], (string | null)[] | undefined]>([
    ["the later of two in sequence", [acked("a", 0, 1), acked("b", 2, 3)], ["b"]],
    ["either of two that overlap", [acked("a", 0, 5), acked("b", 2, 3)], ["a", "b"]],
    ["either of two that touch", [acked("a", 0, 2), acked("b", 2, 3)], ["a", "b"]],
    ["one that was never acknowledged, for ever", [unknown("a", 0), acked("b", 9, 10)], ["a", "b"]],
    [
      "an acknowledged one of which an attempt lingers",
      [{ ...acked("a", 0, 1), settledUs: never }, acked("b", 2, 3)],
      ["a", "b"],
    ],
    ["absent after a delete", [acked("a", 0, 1), acked(null, 2, 3)], [null]],
    ["anything, when nothing was acknowledged", [unknown("a", 0)], undefined],
  ])("%s", (_, writes, expected) => {
    const possible = possibleValues(writes);
    expect(possible === undefined ? undefined : [...possible].sort()).toEqual(expected);
  });
});

test("of a long value only its digest stays in memory", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const usedMiB = (): number => {
    collect();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const before = usedMiB();
  const log = new WriteLog();
  for (let write = 0; write < 600; write += 1) {
    const value = `${write}${"x".repeat(2 ** 18)}`;
    log.add(`key-${write % 300}`, acked(value, write, write + 0.5));
  }
  expect(usedMiB() - before).toBeLessThan(10); // 300 values are 75 MiB
  expect(log.acknowledged).toEqual({ acknowledged: 600, acknowledgedDeletes: 0 });
});

interface Step {
  readonly value: string | null;
  readonly startUs: number;
  /** When it takes effect; infinity when it never does. */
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
        effectUs: fate === "never applied" ? never : startUs + tookUs * effect + lateUs,
        acknowledgedUs: known ? startUs + tookUs : never,
        settledUs: known ? startUs + tookUs : never,
      };
    }),
  );

const byEnd = (steps: readonly Step[]): Step[] => [...steps].sort((a, b) => a.acknowledgedUs - b.acknowledgedUs);

function finalValue(steps: readonly Step[]): string | null {
  const applied = steps.filter(({ effectUs }) => effectUs < never).sort((a, b) => a.effectUs - b.effectUs);
  return applied.at(-1)?.value ?? null;
}

function expectedOf(steps: readonly Step[]): ReadonlySet<string | null> | undefined {
  const log = new WriteLog();
  for (const step of byEnd(steps)) {
    log.add("k", step);
  }
  return [...log.expected()][0]?.possible;
}

describe("properties", () => {
  test("the final value of a linearizable store is never called lost", () => {
    fc.assert(
      fc.property(history, (steps) => {
        const possible = possibleValues(steps);
        expect(possible === undefined || possible.has(finalValue(steps))).toBe(true);
      }),
      { numRuns: 2000 },
    );
  });

  test("forgetting what can no longer be final changes nothing", () => {
    fc.assert(
      fc.property(history, (steps) => {
        expect(expectedOf(steps)).toEqual(possibleValues(steps));
      }),
      { numRuns: 2000 },
    );
  });

  test("a planted loss is seen: the last acknowledged write, begun after all others had settled, is undone", () => {
    fc.assert(
      fc.property(history, (steps) => {
        const settled = steps.filter(({ settledUs }) => settledUs < never);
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

/** Time passes with each round: there are ten. */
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
/** A system that answers by itself, whichever member that is. */
const asWhole = (read: (key: string) => Promise<string | null | typeof overruled>): KeyReader => ({
  members: [null],
  read,
});
/** Members with copies of their own. */
const asMembers = (...copies: readonly Readonly<Record<string, string>>[]): KeyReader => ({
  members: copies.map((_, ordinal) => ordinal),
  read: async (key, member) => copies[member ?? 0]?.[key] ?? null,
});

describe("reading back", () => {
  const log = new WriteLog();
  log.add("a", acked("1", 0, 1));
  log.add("a", acked("2", 2, 3));
  log.add("b", acked("3", 0, 1));
  log.add("c", unknown("4", 0));

  test("a key that went back to an older value is lost, with what was expected", async () => {
    const stored = new Map([
      ["a", "1"],
      ["b", "3"],
    ]);
    const { result } = await checkDurability(
      log,
      asWhole(async (key) => stored.get(key) ?? null),
      tenRounds(),
    );
    expect(result).toEqual({
      acknowledged: 3,
      acknowledgedDeletes: 0,
      keysChecked: 2,
      keysUnread: 0,
      lost: 1,
      sample: { writes: 1, deletes: 0 },
      examples: [{ key: "a", expected: ["2"], found: "1", members: [], lost: true }],
    });
  });

  test("a write that no member has is lost, one that some lack is missing there", async () => {
    const reader = asMembers({ a: "2", b: "3" }, { a: "1", b: "3" }, { a: "2", b: "3" });
    const { result } = await checkDurability(log, reader, tenRounds());
    expect(result).toMatchObject({ keysChecked: 2, lost: 0, missing: 1 });
    expect(result.members).toEqual([0, 1, 2].map((ordinal) => ({ ordinal, keys: 2, lacks: ordinal === 1 ? 1 : 0 })));
    expect(result.examples).toEqual([{ key: "a", expected: ["2"], found: "1", members: [1], lost: false }]);
    const gone = await checkDurability(log, asMembers({ a: "1", b: "3" }, { b: "3" }), tenRounds());
    expect(gone.result).toMatchObject({ lost: 1, missing: 0, examples: [{ members: [0, 1], lost: true }] });
  });

  test("a member that is catching up is given the time for it", async () => {
    const copies = [{ a: "2", b: "3" }, { b: "3" }];
    const rounds = tenRounds();
    const pause = async (): Promise<void> => {
      await rounds.pause();
      if (rounds.timePassed() === 0.9) copies[1] = { a: "2", b: "3" };
    };
    const { result } = await checkDurability(log, asMembers(...copies.map((_, one) => copyOf(one))), {
      ...rounds,
      pause,
    });
    expect(result).toMatchObject({ lost: 0, missing: 0 });
    expect(rounds.timePassed()).toBe(0.9);

    function copyOf(member: number): Record<string, string> {
      return new Proxy({}, { get: (_, key: string) => copies[member]?.[key as "b"] });
    }
  });

  test("members that do not tell hold nobody up and lack nothing", async () => {
    const { read } = asMembers({ a: "2", b: "3" });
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

  test("a value that an earlier run has left is told as that", async () => {
    const [before, now] = ["run-1", "run-2"].map((run) => createValueGenerator(0, run, 32)(5)) as [string, string];
    const written = new WriteLog();
    written.add("a", acked(now, 0, 1));
    const { result } = await checkDurability(written, asMembers({ a: before }), tenRounds());
    expect(result.examples).toMatchObject([{ expected: [now], found: before, earlierRun: true }]);
  });

  test("a key is read again until it can be; one that never can proves nothing", async () => {
    let attempts = 0;
    const read = (key: string): Promise<string | null> => {
      attempts += 1;
      return key === "b" || attempts < 5 ? Promise.reject(new Error("no_leader at member 1")) : Promise.resolve("2");
    };
    const { result, reasons } = await checkDurability(log, asWhole(read), tenRounds());
    expect(result).toMatchObject({ keysChecked: 1, keysUnread: 1, lost: 0 });
    expect(reasons).toEqual(["no_leader at member 1"]);
  });

  test("a key whose last write the system set aside is counted apart from lost ones", async () => {
    const { result } = await checkDurability(
      log,
      asWhole(async () => overruled),
      tenRounds(),
    );
    expect(result).toMatchObject({ keysChecked: 2, lost: 0, overruled: 2 });
  });

  test("long values are told apart by their digest", async () => {
    const long = new WriteLog();
    long.add("k", acked(`${"x".repeat(5000)}1`, 0, 1));
    const check = async (k: string) => (await checkDurability(long, asMembers({ k }), tenRounds())).result.lost;
    expect(await check(`${"x".repeat(5000)}1`)).toBe(0);
    expect(await check(`${"x".repeat(5000)}2`)).toBe(1);
    expect(fingerprint("x".repeat(5000))?.length).toBeLessThan(120);
  });
});

describe("writes whose loss would show", () => {
  const shownBy = (fill: (log: WriteLog) => void) => {
    const log = new WriteLog();
    fill(log);
    return [...log.expected()].map(({ shows }) => shows);
  };

  test.each<[string, (log: WriteLog) => void, { writes: number; deletes: number }]>([
    ["a key that is written once", (log) => log.add("k", acked("1", 0, 1)), { writes: 1, deletes: 0 }],
    [
      "not one that is written again: nobody can tell the first write's fate",
      (log) => {
        log.add("k", acked("1", 0, 1));
        log.add("k", acked("2", 2, 3));
      },
      { writes: 0, deletes: 0 },
    ],
    [
      "all writes of a key where each holds the ones before",
      (log) => {
        log.add("k", acked("1", 0, 1), { cumulative: true });
        log.add("k", acked("2", 2, 3), { cumulative: true });
      },
      { writes: 2, deletes: 0 },
    ],
    [
      "a sampled delete of a value",
      (log) => {
        log.add("k", acked("1", 0, 1), { sampled: false });
        log.add("k", acked(null, 2, 3), { sampled: true });
      },
      { writes: 0, deletes: 1 },
    ],
    ["not a delete of nothing", (log) => log.add("k", acked(null, 2, 3), { sampled: true }), { writes: 0, deletes: 0 }],
  ])("%s", (_, fill, shows) => expect(shownBy(fill)).toEqual([shows]));
});

test("a member that lacked a write and then stops answering still lacks it", async () => {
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
