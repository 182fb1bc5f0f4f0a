/**
 * Measures the fault search on simulated networks: the time until the first finding, and until an experiment with at most two faults,
 * or three if the bug needs them, reproduces it. Times are simulated, so the results do not depend on the machine.
 *
 * Usage: node scripts/benchmark-search.ts [seeds] [slots] [part of the name of a row]
 */

import type { SearchPlan } from "../analysis/fault-search/plan.ts";
import { FaultSearch } from "../analysis/fault-search/search.ts";
import { median } from "../analysis/metrics/numbers.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { loadExperiment } from "../schema/load.ts";
import { faultChoices } from "../schema/study/fault-choices.ts";
import { crashWindows } from "../test/support/results/simulated-disk.ts";
import { type ExecutedFault, SimulatedFaults, type Weakness } from "../test/support/results/simulated-faults.ts";
import { simulateSlots } from "../test/support/results/simulated-slots.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

const limitMs = 60 * 60_000;
/** The time to deploy the first network of each slot, and to replace a damaged or different one. */
const deployMs = 25_000;
/** The probability that triggering a simulated bug causes a violation. */
const hitRate = 0.8;
const seeds = Number(process.argv[2] ?? 20);
const slots = Number(process.argv[3] ?? 1);
const rowFilter = process.argv[4] ?? "";
const { experiment } = await loadExperiment("examples/kv.yaml");
const choices = faultChoices(experiment, ["kill", "pause", "partition", "delay"]);

const events = ["kill", "pause", "partition"].flatMap((kind) => [`${kind} leader`, `${kind} follower`]);
const orders: readonly ((first: ExecutedFault, second: ExecutedFault) => boolean)[] = [
  (first, second) => second.atMs > first.atMs && second.atMs < first.backMs,
  (first, second) => second.atMs > first.backMs && second.atMs < first.backMs + 3_000,
];
const simulatedBug =
  (name: string, isArmed: (fault: ExecutedFault, all: readonly ExecutedFault[]) => boolean): Weakness =>
  (faults, random) =>
    faults.find((fault) => fault.name === name && isArmed(fault, faults) && random() < hitRate)?.atMs;
const twoEvents = events.flatMap((first) =>
  events.flatMap((second) =>
    orders.map((follows) =>
      simulatedBug(second, (fault, all) => all.some((one) => one.name === first && follows(one, fault))),
    ),
  ),
);
/** One fault must be active from before a second fault starts until a third one starts, after the second has ended. */
const threeEvents = events.flatMap((outer) =>
  events.flatMap((first) =>
    events.map((second) =>
      simulatedBug(second, (fault, all) =>
        all
          .filter(({ name, backMs }) => name === outer && backMs > fault.atMs)
          .some((span) =>
            all.some(({ name, atMs, backMs }) => name === first && atMs > span.atMs && backMs < fault.atMs),
          ),
      ),
    ),
  ),
);
const oneEvent = [...events, "kill all members", "partition halves"].map((name) => simulatedBug(name, () => true));
const values = ["1", "2", "3", "4"];
const vary = { snapshots: values, pruning: values, timeout: values };
const withSettings = (...paths: readonly string[]): Weakness[] =>
  oneEvent.map(
    (weakness) =>
      (faults, random, { settings } = {}) =>
        paths.every((path) => settings?.[path] === "3") ? weakness(faults, random) : undefined,
  );

/** A crash must fall between two disk operations. It can also take a certain role, or the loss of unsynced data. */
const betweenOperations = crashWindows.flatMap((window) =>
  [/./, /^power/, /leader/, /follower/].map(
    (needed): Weakness =>
      (faults, random) =>
        faults.find((fault) => fault.window === window && needed.test(fault.name) && random() < hitRate)?.atMs,
  ),
);

interface Family {
  readonly weaknesses: readonly Weakness[];
  readonly faults?: number;
  readonly plan?: Partial<SearchPlan>;
}

const families: Readonly<Record<string, Family>> = {
  "one event": { weaknesses: oneEvent },
  "two events": { weaknesses: twoEvents },
  "two events, time of the damage unknown": {
    weaknesses: twoEvents.map((weakness) => (faults, random) => weakness(faults, random) && null),
  },
  // Every fifth of the 216 combinations has each event in each position about equally often.
  "three ordered events": { weaknesses: threeEvents.filter((_, index) => index % 5 === 0), faults: 3 },
  "one event and one setting": { weaknesses: withSettings("snapshots"), plan: { vary } },
  "one event and two settings": { weaknesses: withSettings("snapshots", "pruning"), plan: { vary } },
  "a crash between two disk operations": {
    weaknesses: betweenOperations,
    plan: { hasCrashPoints: true, choices: [...choices, ...faultChoices(experiment, ["power"])] },
  },
};

function measure(weakness: Weakness, { faults = 2, plan: own }: Family, seed: number) {
  const network = new SimulatedFaults({ "lost-writes": weakness }, seed);
  const plan = { seed, choices, atOnce: 2, recoverMs: 15_000, forMs: limitMs, allows: () => true };
  const search = new FaultSearch({ ...plan, ...own });
  const times = { foundMs: limitMs, shortMs: limitMs };
  for (const { endMs } of simulateSlots(search, network, { slots, deployMs })) {
    const finding = search.findings.get("lost-writes");
    if (finding === undefined) continue;
    times.foundMs = Math.min(times.foundMs, endMs);
    if (finding.schedule.faults.length <= faults && finding.counted.broke > 0) return { ...times, shortMs: endMs };
  }
  return times;
}

const minutes = (times: readonly number[]): number => Number((median(times) / 60_000).toFixed(1));
const percentWithin = (goalMinutes: number, times: readonly number[]): number =>
  Number(((100 * times.filter((ms) => ms <= goalMinutes * 60_000).length) / times.length).toFixed(1));
const rows = Object.entries(families).filter(([bugs]) => bugs.includes(rowFilter));
console.table(
  rows.map(([bugs, family]) => {
    console.error(`searching for bugs with ${bugs}`);
    const all = family.weaknesses.flatMap((one, index) =>
      Array.from({ length: seeds }, (_, seed) => measure(one, family, 1_000 * (index + 1) + seed)),
    );
    const found = all.map(({ foundMs }) => foundMs);
    const minimized = all.map(({ shortMs }) => shortMs);
    return {
      bugs,
      searches: all.length,
      "found, min": minutes(found),
      "found in 5 min, %": percentWithin(5, found),
      "found in 15 min, %": percentWithin(15, found),
      "minimized, min": minutes(minimized),
      "minimized in 15 min, %": percentWithin(15, minimized),
    };
  }),
);
