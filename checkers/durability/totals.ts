import type { WorkerData } from "../../analysis/results/read-run.ts";
import { isGroupPod } from "../../schema/network/groups.ts";
import type { Comparison } from "../../schema/results/read-back.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { detectableLoss } from "../../schema/workload/key-sample.ts";

type DurabilitySummary = NonNullable<Summary["durability"]>;

/** Sums the read-back results of all workers. Returns null if no worker read its writes back. */
export function durabilityOf(
  workers: readonly Pick<WorkerData, "result">[],
  endpoints: readonly Endpoint[] = [],
): Summary["durability"] {
  const results = workers.flatMap((worker) => worker.result.durability ?? []);
  if (results.length === 0) {
    return null;
  }
  const total = (pick: (result: (typeof results)[number]) => number): number =>
    results.reduce((sum, result) => sum + pick(result), 0);
  const acknowledged = total((result) => result.acknowledged);
  const examples = results.flatMap((result) => result.examples);
  const samples = results.flatMap(({ membersPerKey }) => membersPerKey ?? []);
  const comparisons = results.flatMap(({ comparison }) => comparison ?? []);
  const keys = total((result) => result.keysChecked);
  const writes = total(({ sample }) => (sample?.writes ?? 0) + (sample?.deletes ?? 0));
  return {
    acknowledged,
    keys_checked: keys,
    ...(writes > keys && { writes_checked: writes }),
    keys_unread: total((result) => result.keysUnread),
    lost: total((result) => result.lost),
    ...(results.some(({ earlier }) => earlier !== undefined) && {
      earlier: {
        keys: total(({ earlier }) => earlier?.keys ?? 0),
        lost: total(({ earlier }) => earlier?.lost ?? 0),
        missing: total(({ earlier }) => earlier?.missing ?? 0),
      },
    }),
    ...(results.every(({ missing }) => missing !== undefined) && {
      missing: total((result) => result.missing ?? 0),
      members: sumByMember(
        results.flatMap(({ members = [] }) => members),
        endpoints,
      ),
    }),
    ...(results.every(({ sample }) => sample !== undefined) && {
      shown_loss: minDetectableLoss(Object.values(samplesByKind(workers))),
    }),
    ...(samples.length > 0 && { members_per_key: Math.min(...samples) }),
    ...(examples.length > 0 && { examples }),
    ...(comparisons.length > 0 && { comparison: comparisons.reduce(addComparisons) }),
  };
}

const addComparisons = (one: Comparison, other: Comparison): Comparison => ({
  samples: one.samples.map(({ keys, compared }, index) => ({
    keys: keys + (other.samples[index]?.keys ?? 0),
    compared: compared + (other.samples[index]?.compared ?? 0),
  })),
  unacknowledged: one.unacknowledged + other.unacknowledged,
  differing: one.differing + other.differing,
  unsettled: one.unsettled + other.unsettled,
  outliers: [...new Set([...one.outliers, ...other.outliers])],
  examples: [...one.examples, ...other.examples],
});

/** Returns the number of acknowledged writes of each kind, and how many of them the sample has. */
export function samplesByKind(workers: readonly Pick<WorkerData, "result">[]) {
  const [inserts, updates, deletes] = [emptySample(), emptySample(), emptySample()];
  for (const result of workers.flatMap((worker) => worker.result.durability ?? [])) {
    const { acknowledged, acknowledgedUpdates = 0, acknowledgedDeletes = 0, sample } = result;
    inserts.acknowledged += acknowledged - acknowledgedUpdates - acknowledgedDeletes;
    inserts.readBack += (sample?.writes ?? 0) - (sample?.updates ?? 0);
    updates.acknowledged += acknowledgedUpdates;
    updates.readBack += sample?.updates ?? 0;
    deletes.acknowledged += acknowledgedDeletes;
    deletes.readBack += sample?.deletes ?? 0;
  }
  return { inserts, updates, deletes };
}

const emptySample = () => ({ acknowledged: 0, readBack: 0 });

function sumByMember(
  all: readonly NonNullable<DurabilitySummary["members"]>[number][],
  endpoints: readonly Endpoint[],
): NonNullable<DurabilitySummary["members"]> {
  return [...Map.groupBy(all, ({ ordinal }) => ordinal)]
    .sort(([a], [b]) => a - b)
    .map(([ordinal, entries]) => {
      const sum = (of: "keys" | "lacks"): number => entries.reduce((total, member) => total + member[of], 0);
      const pod = endpoints.find((endpoint) => endpoint.ordinal === ordinal && isGroupPod(endpoint))?.pod;
      return { ordinal, ...(pod !== undefined && { pod }), keys: sum("keys"), lacks: sum("lacks") };
    });
}

/**
 * Returns the smallest fraction of acknowledged writes whose loss would have been detected, regardless of which writes
 * were lost. Returns 1 if no loss is certain to be detected.
 *
 * For each kind of write, such as deletes, a random fraction `s` was read back. The probability that n lost writes of
 * that kind all fall outside the sample is at most (1 - s)^n. In the worst case, the least sampled kind is lost first.
 */
export function minDetectableLoss(
  kinds: readonly { readonly acknowledged: number; readonly readBack: number }[],
): number {
  const all = kinds.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const written = kinds
    .filter(({ acknowledged }) => acknowledged > 0)
    .map(({ acknowledged, readBack }) => ({ acknowledged, unseen: 1 - Math.min(1, readBack / acknowledged) }))
    .sort((a, b) => b.unseen - a.unseen);
  let lost = 0;
  let needed = Math.log(detectableLoss.unseenProbability);
  for (const { acknowledged, unseen } of written) {
    const each = Math.log(unseen); // This is 0 if nothing was read back, and minus infinity if everything was.
    const count = each === 0 ? Number.POSITIVE_INFINITY : Math.max(1, Math.ceil(needed / each));
    if (count <= acknowledged) return (lost + count) / all;
    lost += acknowledged;
    needed -= each * acknowledged;
  }
  return 1;
}
