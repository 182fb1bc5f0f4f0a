import type { Comparison, DifferingKey } from "../../schema/results/read-back.ts";
import { type Random, shuffled } from "../../workloads/core/random.ts";
import { type ExpectedKey, fingerprint, type UncertainKey } from "./write-log.ts";

/** The largest number of uncertain keys to read, of those that were written during a fault and of the others. */
const maxKeys = { duringFaults: 1_000, others: 500 };
/** A difference is permanent if it lasts for this share of the time limit, during which no other difference ends. */
const quietShare = 1 / 3;
const maxExamples = 10;

/** The latest answers of the members for one key. */
export interface KeyAnswers {
  readonly expected: ExpectedKey;
  readonly found: ReadonlyMap<number | null, unknown>;
  /** The members that answered the latest query. The values of the others are older. */
  readonly answered: ReadonlySet<number | null>;
  /** The time of that query, as a share of the time limit. */
  readonly readAt: number;
}

const differ = (values: Iterable<unknown>): boolean => new Set(values).size > 1;

/**
 * Compares the members with each other. A write that failed, timed out or overlapped another one may or may not
 * determine its key's value, but all members must come to the same result.
 */
export class MemberComparison {
  /** Random samples of the uncertain keys, each with the number of keys that it was drawn from. */
  readonly #samples: readonly { readonly keys: number; readonly sample: readonly ExpectedKey[] }[];
  /** The first and the last time at which the members' fresh answers for a key differed. */
  readonly #differences = new Map<string, { readonly from: number; readonly to: number }>();
  #lastAgreementAt = 0;

  constructor(uncertain: Iterable<UncertainKey>, random: Random) {
    const groups = Map.groupBy(uncertain, ({ isDuringFault }) => (isDuringFault ? "duringFaults" : "others"));
    this.#samples = (["duringFaults", "others"] as const).map((name) => {
      const keys = groups.get(name) ?? [];
      return { keys: keys.length, sample: shuffled(keys, random).slice(0, maxKeys[name]) };
    });
  }

  /** The keys to read in addition to the sample of acknowledged writes, in the order of their priority. */
  get keys(): ExpectedKey[] {
    return this.#samples.flatMap(({ sample }) => sample);
  }

  /** Records the latest answers for a key, and returns true if they differ. */
  observe({ expected: { key }, found, answered, readAt }: KeyAnswers): boolean {
    if (!differ(found.values())) {
      if (this.#differences.delete(key)) this.#lastAgreementAt = Math.max(this.#lastAgreementAt, readAt);
      return false;
    }
    const known = this.#differences.get(key) ?? { from: readAt, to: readAt };
    const isConfirmed = differ([...found].flatMap(([member, value]) => (answered.has(member) ? [value] : [])));
    this.#differences.set(key, isConfirmed ? { ...known, to: readAt } : known);
    return true;
  }

  /**
   * @param allowed The keys for which each member returned an allowed value
   * @param compared The keys that every responding member answered for
   * @returns undefined if there was nothing to compare
   */
  result(allowed: readonly KeyAnswers[], compared: ReadonlySet<string>): Comparison | undefined {
    const different = allowed.filter(({ found }) => differ(found.values()));
    const permanent = different.filter(({ expected }) => {
      const { from = 0, to = 0 } = this.#differences.get(expected.key) ?? {};
      return to - Math.max(from, this.#lastAgreementAt) >= quietShare;
    });
    const samples = this.#samples.map(({ keys, sample }) => ({
      keys,
      compared: sample.filter(({ key }) => compared.has(key)).length,
    }));
    if (samples.every(({ keys }) => keys === 0)) return undefined;
    const differing = permanent.map(differingKeyOf);
    return {
      samples,
      unacknowledged: this.keys.filter(({ key, isUnacknowledged }) => isUnacknowledged && compared.has(key)).length,
      differing: differing.length,
      unsettled: different.length - differing.length,
      outliers: [...new Set(differing.flatMap(outliersOf))],
      examples: differing.slice(0, maxExamples),
    };
  }
}

/** Groups the members by their value, the largest group first. */
function differingKeyOf({ expected: { key }, found }: KeyAnswers): DifferingKey {
  const groups = [...Map.groupBy(found, ([, value]) => fingerprint(value as string | null))].map(
    ([value, answers]) => ({
      value,
      members: answers.flatMap(([member]) => member ?? []).sort((one, other) => one - other),
    }),
  );
  return { key, values: groups.sort((one, other) => other.members.length - one.members.length) };
}

/** Returns the members outside the largest group. Without a single largest group, no member can be blamed. */
function outliersOf({ values: [largest, ...others] }: DifferingKey): number[] {
  return largest?.members.length === others[0]?.members.length ? [] : others.flatMap(({ members }) => members);
}
