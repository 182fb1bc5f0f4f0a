import type { WorkerData } from "../../analysis/results/read.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { lossToShow } from "../../schema/workload/key-sample.ts";

type Found = NonNullable<Summary["durability"]>;

/** Sums the read-back results of all workers; null if no worker read its writes back. */
export function durabilityOf(workers: readonly Pick<WorkerData, "result">[]): Summary["durability"] {
  const results = workers.flatMap((worker) => worker.result.durability ?? []);
  if (results.length === 0) {
    return null;
  }
  const total = (pick: (result: (typeof results)[number]) => number): number =>
    results.reduce((sum, result) => sum + pick(result), 0);
  const deletes = total((result) => result.acknowledgedDeletes ?? 0);
  const acknowledged = total((result) => result.acknowledged);
  const examples = results.flatMap((result) => result.examples);
  const samples = results.flatMap(({ membersPerKey }) => membersPerKey ?? []);
  return {
    acknowledged,
    keys_checked: total((result) => result.keysChecked),
    keys_unread: total((result) => result.keysUnread),
    lost: total((result) => result.lost),
    ...(results.every(({ missing }) => missing !== undefined) && {
      missing: total((result) => result.missing ?? 0),
      members: membersOf(results.flatMap(({ members = [] }) => members)),
    }),
    ...(results.every(({ sample }) => sample !== undefined) && {
      shown_loss: shownLoss([
        { acknowledged: acknowledged - deletes, readBack: total(({ sample }) => sample?.writes ?? 0) },
        { acknowledged: deletes, readBack: total(({ sample }) => sample?.deletes ?? 0) },
      ]),
    }),
    ...(samples.length > 0 && { members_per_key: Math.min(...samples) }),
    ...(examples.length > 0 && { examples }),
  };
}

function membersOf(all: readonly NonNullable<Found["members"]>[number][]): NonNullable<Found["members"]> {
  return [...Map.groupBy(all, ({ ordinal }) => ordinal)]
    .sort(([a], [b]) => a - b)
    .map(([ordinal, own]) => {
      const sum = (of: "keys" | "lacks"): number => own.reduce((total, member) => total + member[of], 0);
      return { ordinal, keys: sum("keys"), lacks: sum("lacks") };
    });
}

/**
 * The smallest share of acknowledged writes whose loss would have shown, whichever they were; 1 where none would.
 *
 * Of one kind, such as deletes, a random sample was read back: the share `s`. Then n lost writes of it are all outside the
 * sample with a probability of at most (1 - s)^n. The worst case is that the kind of which least was read back is lost first.
 */
export function shownLoss(kinds: readonly { readonly acknowledged: number; readonly readBack: number }[]): number {
  const all = kinds.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const written = kinds
    .filter(({ acknowledged }) => acknowledged > 0)
    .map(({ acknowledged, readBack }) => ({ acknowledged, unseen: 1 - Math.min(1, readBack / acknowledged) }))
    .sort((a, b) => b.unseen - a.unseen);
  let lost = 0;
  let needed = Math.log(lossToShow.unseenProbability);
  for (const { acknowledged, unseen } of written) {
    const each = Math.log(unseen); // 0 where nothing was read back, minus infinity where everything was
    const count = each === 0 ? Number.POSITIVE_INFINITY : Math.max(1, Math.ceil(needed / each));
    if (count <= acknowledged) return (lost + count) / all;
    lost += acknowledged;
    needed -= each * acknowledged;
  }
  return 1;
}
