import { expect, test } from "vitest";
import { type Random, seededRandom } from "../../../../workloads/core/random.ts";
import { caseCount } from "../../../support/slice.ts";
import {
  type ReceivedWrite,
  runAgainstStore,
  type Store,
  type StoreRun,
} from "../../../support/stubs/simulated-store.ts";

/** Patterns that select the writes that a store loses. Each pattern selects more than a tenth of all writes. */
const lossPatterns: Readonly<Record<string, (random: Random) => (write: ReceivedWrite, number: number) => boolean>> = {
  "the first writes": () => (write) => write.at < 0.13,
  "the last writes": () => (write) => write.at > 0.87,
  "a contiguous range": (random) => {
    const from = random.next() * 0.85;
    return ({ at }) => at > from && at < from + 0.13;
  },
  "random writes": (random) => () => random.next() < 0.13,
  "every eighth write": () => (_, number) => number % 8 === 0,
  "half of the writes to one member": (random) => (write) => write.member === 1 && random.next() < 0.5,
  deletes: (random) => (write) => write.value === null && random.next() < 0.7,
};

/** A store that replicates immediately, and counts the writes that it acknowledges and loses. */
class ForgetfulStore implements Store {
  readonly members = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
  acknowledged = 0;
  forgotten = 0;
  readonly #forgets: (write: ReceivedWrite, number: number) => boolean;
  readonly #isDownAt: NonNullable<Store["isDown"]>;

  constructor(forgets: (write: ReceivedWrite, number: number) => boolean, isDown: NonNullable<Store["isDown"]>) {
    this.#forgets = forgets;
    this.#isDownAt = isDown;
  }

  isDown(member: number, at: number): boolean {
    return this.#isDownAt(member, at);
  }

  write(write: ReceivedWrite): void {
    this.acknowledged += 1;
    if (this.#forgets(write, this.acknowledged)) {
      this.forgotten += 1;
      return;
    }
    for (const copy of this.members) {
      if (write.value === null) copy.delete(write.key);
      else copy.set(write.key, write.value);
    }
  }
}

function randomScenario(seed: number): {
  readonly settings: StoreRun;
  readonly hasFault: boolean;
  readonly kind: string;
} {
  const random = seededRandom(seed, 1);
  const pick = <Item>(...items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const kind = Object.keys(lossPatterns)[seed % Object.keys(lossPatterns).length] ?? "";
  const hasFault = random.next() < 0.4;
  const operations = {
    put: pick(1, 2, 5),
    get: pick(1, 2, 9),
    ...((kind === "deletes" || random.next() < 0.3) && { delete: 1 }),
  };
  return {
    kind,
    hasFault,
    settings: {
      seed,
      operations,
      keys: pick(1, 2, 8, 50, 400, 5_000),
      workers: pick(1, 2, 3),
      // The killed member is ready after 4.7 s. The simulation sends no probes, so the load must outlast that.
      measureMs: hasFault ? 7_000 : 4_000,
      arrival: pick({ ratePerSecond: 40 }, { ratePerSecond: 120 }, { ratePerSecond: 300 }, { users: 6 }),
      killAtMs: hasFault ? 1_500 : null,
      mayBeStale: random.next() < 0.3,
    },
  };
}

/** A loss pattern that selects no writes. */
const losesNothing = () => false;

test("a store that loses 10 % of acknowledged writes never passes, and a correct store passes given enough writes", async () => {
  const verdicts = { forgetful: [] as string[], good: [] as string[] };
  const seeds = caseCount({ full: 50, slice: 13 });
  for (let seed = 0; seed < seeds; seed += 1) {
    const { settings, hasFault, kind } = randomScenario(seed);
    const isDown = (member: number, at: number): boolean => hasFault && member === 0 && at > 0.5 && at < 0.6;
    const store = new ForgetfulStore(lossPatterns[kind]?.(seededRandom(seed, 2)) ?? losesNothing, isDown);
    const { verdict } = await runAgainstStore(store, settings);
    const description = `${kind}: ${store.forgotten} of ${store.acknowledged}, ${JSON.stringify(settings)}`;
    if (store.forgotten >= store.acknowledged / 10) expect(verdict, description).not.toBe("pass");
    verdicts.forgetful.push(verdict);
    if (seed % 4 > 0) continue;
    const good = await runAgainstStore(new ForgetfulStore(losesNothing, isDown), settings);
    expect(good.durability, description).toMatchObject({ lost: 0, missing: 0 });
    const isDetectable = (good.durability?.shown_loss ?? 1) <= 0.1;
    // The objective does not require that sensitivity for updates, so a less sensitive run may pass too.
    expect(isDetectable ? ["pass"] : ["pass", "invalid"], JSON.stringify(good.reasons)).toContain(good.verdict);
    verdicts.good.push(good.verdict);
  }
  expect(verdicts.forgetful.filter((verdict) => verdict === "fail").length).toBeGreaterThan(0.8 * seeds);
  expect(verdicts.good).toContain("pass");
  expect(verdicts.good).toContain("invalid");
}, 300_000);

const small: StoreRun = {
  seed: 3,
  keys: 8,
  workers: 1,
  operations: { put: 1, get: 1 },
  measureMs: 5_000,
  arrival: { ratePerSecond: 100 },
};

test("values left by an earlier run on the same volumes do not hide lost writes and are flagged in the results", async () => {
  const store = new ForgetfulStore(losesNothing, () => false);
  expect((await runAgainstStore(store, { ...small, run: "run-1" })).verdict).toBe("pass");
  const frozen: Store = { members: store.members, write: () => undefined };
  const { verdict, durability, history } = await runAgainstStore(frozen, { ...small, run: "run-2" });
  expect(verdict).toBe("fail");
  expect(durability?.lost).toBe(durability?.keys_checked);
  expect(durability?.examples).toContainEqual(expect.objectContaining({ earlierRun: true }));
  expect(history?.proof?.operations).toContainEqual(expect.objectContaining({ earlier_run: true }));
});

test("the run fails if a member never receives some writes, even if reads may be stale", async () => {
  const withGap = (): Store => {
    const members = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
    const write = ({ member, key, value, at }: ReceivedWrite) => {
      const reached = members.filter((_, ordinal) => ordinal === member || ordinal !== 2 || at < 0.5);
      for (const copy of reached) copy.set(key, value ?? "");
    };
    return { members, write };
  };
  const verdictOf = async (mayBeStale: boolean, metric: string) => {
    const objectives = [{ metric, max: 0 }];
    const { verdict, durability } = await runAgainstStore(withGap(), { ...small, mayBeStale, objectives });
    expect(durability?.lost).toBe(0);
    expect(durability?.members?.map(({ lacks }) => lacks > 0)).toEqual([false, false, true]);
    return verdict;
  };
  expect(await verdictOf(false, "lost_writes")).toBe("fail");
  expect(await verdictOf(true, "lost_writes")).toBe("fail");
  expect(await verdictOf(true, "missing_writes")).toBe("fail");
});
