import { expect, test } from "vitest";
import { type Random, seededRandom } from "../../../workloads/core/random.ts";
import { type ArrivedWrite, runOn, type Store, type StoreRun } from "./support/simulated-store.ts";

/** Ways to choose the writes that a store forgets; each is true for more than a tenth of all. */
const forgets: Readonly<Record<string, (random: Random) => (write: ArrivedWrite, number: number) => boolean>> = {
  "the first ones": () => (write) => write.at < 0.13,
  "the last ones": () => (write) => write.at > 0.87,
  "a stretch": (random) => {
    const from = random.next() * 0.85;
    return ({ at }) => at > from && at < from + 0.13;
  },
  "random ones": (random) => () => random.next() < 0.13,
  "every eighth": () => (_, number) => number % 8 === 0,
  "those of one member, half of them": (random) => (write) => write.member === 1 && random.next() < 0.5,
  deletes: (random) => (write) => write.value === null && random.next() < 0.7,
};

/** Members that copy at once; counts what was acknowledged and what was forgotten. */
class ForgetfulStore implements Store {
  readonly members = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
  acknowledged = 0;
  forgotten = 0;
  readonly #forgets: (write: ArrivedWrite, number: number) => boolean;
  readonly #isAway: NonNullable<Store["isAway"]>;

  constructor(forgets: (write: ArrivedWrite, number: number) => boolean, isAway: NonNullable<Store["isAway"]>) {
    this.#forgets = forgets;
    this.#isAway = isAway;
  }

  isAway(member: number, at: number): boolean {
    return this.#isAway(member, at);
  }

  write(write: ArrivedWrite): void {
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

function drawn(seed: number): { readonly settings: StoreRun; readonly hasFault: boolean; readonly kind: string } {
  const random = seededRandom(seed, 1);
  const one = <Item>(...items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const kind = Object.keys(forgets)[seed % Object.keys(forgets).length] ?? "";
  const hasFault = random.next() < 0.4;
  const operations = {
    put: one(1, 2, 5),
    get: one(1, 2, 9),
    ...((kind === "deletes" || random.next() < 0.3) && { delete: 1 }),
  };
  return {
    kind,
    hasFault,
    settings: {
      seed,
      operations,
      keys: one(1, 2, 8, 50, 400, 5_000),
      workers: one(1, 2, 3),
      measureMs: 4_000,
      arrival: one({ ratePerSecond: 40 }, { ratePerSecond: 120 }, { ratePerSecond: 300 }, { users: 6 }),
      killAtMs: hasFault ? 1_500 : null,
      mayBeStale: random.next() < 0.3,
    },
  };
}

/** Nothing is forgotten. */
const remembers = () => false;

test("a store that forgets a tenth of its acknowledged writes never passes, and a good one does if enough was written", async () => {
  const verdicts = { forgetful: [] as string[], good: [] as string[] };
  for (let seed = 0; seed < 50; seed += 1) {
    const { settings, hasFault, kind } = drawn(seed);
    const isAway = (member: number, at: number): boolean => hasFault && member === 0 && at > 0.5 && at < 0.6;
    const store = new ForgetfulStore(forgets[kind]?.(seededRandom(seed, 2)) ?? remembers, isAway);
    const { verdict } = await runOn(store, settings);
    const told = `${kind}: ${store.forgotten} of ${store.acknowledged}, ${JSON.stringify(settings)}`;
    if (store.forgotten >= store.acknowledged / 10) expect(verdict, told).not.toBe("pass");
    verdicts.forgetful.push(verdict);
    if (seed % 4 > 0) continue;
    const good = await runOn(new ForgetfulStore(remembers, isAway), settings);
    expect(good.durability, told).toMatchObject({ lost: 0, missing: 0 });
    const shows = (good.durability?.shown_loss ?? 1) <= 0.1;
    expect(good.verdict, JSON.stringify(good.reasons)).toBe(shows ? "pass" : "invalid");
    verdicts.good.push(good.verdict);
  }
  expect(verdicts.forgetful.filter((verdict) => verdict === "fail").length).toBeGreaterThan(40);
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

test("what an earlier run has left on the same volumes hides no loss, and is told as that", async () => {
  const store = new ForgetfulStore(remembers, () => false);
  expect((await runOn(store, { ...small, run: "run-1" })).verdict).toBe("pass");
  const frozen: Store = { members: store.members, write: () => undefined };
  const { verdict, durability, history } = await runOn(frozen, { ...small, run: "run-2" });
  expect(verdict).toBe("fail");
  expect(durability?.lost).toBe(durability?.keys_checked);
  expect(durability?.examples).toContainEqual(expect.objectContaining({ earlierRun: true }));
  expect(history?.proof?.operations).toContainEqual(expect.objectContaining({ earlier_run: true }));
});

test("a member that never gets some writes fails the run, even if all reads may be stale", async () => {
  const withGap = (): Store => {
    const members = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
    const write = ({ member, key, value, at }: ArrivedWrite) => {
      const reached = members.filter((_, one) => one === member || one !== 2 || at < 0.5);
      for (const copy of reached) copy.set(key, value ?? "");
    };
    return { members, write };
  };
  const judged = async (mayBeStale: boolean, metric: string) => {
    const objectives = [{ metric, max: 0 }];
    const { verdict, durability } = await runOn(withGap(), { ...small, mayBeStale, objectives });
    expect(durability?.lost).toBe(0);
    expect(durability?.members?.map(({ lacks }) => lacks > 0)).toEqual([false, false, true]);
    return verdict;
  };
  expect(await judged(false, "lost_writes")).toBe("fail");
  expect(await judged(true, "lost_writes")).toBe("fail");
  expect(await judged(true, "missing_writes")).toBe("fail");
});
