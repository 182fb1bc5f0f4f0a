/**
 * Measures the fault search on simulated networks: the time until the first finding, and until an experiment of at most two faults
 * reproduces it. Times are simulated, so the results do not depend on the machine.
 *
 * Usage: node scripts/benchmark-search.ts [seeds]
 */

import { FaultSearch } from "../analysis/fault-search/search.ts";
import { median } from "../analysis/metrics/numbers.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { loadExperiment } from "../schema/load.ts";
import { faultChoices } from "../schema/study/fault-choices.ts";
import { type Happened, SimulatedFaults, type Weakness } from "../test/support/results/simulated-faults.ts";

registerBuiltInCheckers();

const limitMs = 60 * 60_000;
/** The probability that triggering a simulated bug causes a violation. */
const hitRate = 0.8;
const seeds = Number(process.argv[2] ?? 10);
const { experiment } = await loadExperiment("examples/kv.yaml");
const choices = faultChoices(experiment, ["kill", "pause", "partition", "delay"]);

const events = ["kill", "pause", "partition"].flatMap((kind) => [`${kind} leader`, `${kind} follower`]);
const orders: readonly ((first: Happened, second: Happened) => boolean)[] = [
  (first, second) => second.atMs > first.atMs && second.atMs < first.backMs,
  (first, second) => second.atMs > first.backMs && second.atMs < first.backMs + 3_000,
];
const simulatedBug =
  (name: string, isArmed: (fault: Happened, all: readonly Happened[]) => boolean): Weakness =>
  (faults, random) =>
    faults.find((fault) => fault.name === name && isArmed(fault, faults) && random() < hitRate)?.atMs;
const twoEvents = events.flatMap((first) =>
  events.flatMap((second) =>
    orders.map((follows) =>
      simulatedBug(second, (fault, all) => all.some((one) => one.name === first && follows(one, fault))),
    ),
  ),
);
const families = {
  "one event": [...events, "kill all members", "partition halves"].map((name) => simulatedBug(name, () => true)),
  "two events": twoEvents,
  "two events, time of the damage unknown": twoEvents.map(
    (weakness): Weakness =>
      (faults, random) =>
        weakness(faults, random) && null,
  ),
};

function measure(weakness: Weakness, seed: number) {
  const network = new SimulatedFaults({ "lost-writes": weakness }, seed);
  network.redeployMs = 25_000;
  const search = new FaultSearch({ seed, choices, atOnce: 2, recoverMs: 15_000, forMs: limitMs, allows: () => true });
  const times = { foundMs: limitMs, shortMs: limitMs };
  for (let next = search.next; next !== undefined && times.shortMs === limitMs; next = search.next) {
    search.add(network.make(next));
    const finding = search.findings.get("lost-writes");
    if (finding === undefined) continue;
    times.foundMs = Math.min(times.foundMs, search.pastRuns.spentMs);
    if (finding.schedule.faults.length <= 2 && finding.counted.broke > 0) times.shortMs = search.pastRuns.spentMs;
  }
  return times;
}

const minutes = (values: readonly number[]): number => Number((median(values) / 60_000).toFixed(1));
console.table(
  Object.entries(families).map(([bugs, weaknesses]) => {
    const all = weaknesses.flatMap((one, index) =>
      Array.from({ length: seeds }, (_, seed) => measure(one, 1_000 * (index + 1) + seed)),
    );
    return {
      bugs,
      searches: all.length,
      "first finding, min": minutes(all.map(({ foundMs }) => foundMs)),
      "two faults, min": minutes(all.map(({ shortMs }) => shortMs)),
      "within 15 min, %": Math.round((100 * all.filter(({ shortMs }) => shortMs <= 900_000).length) / all.length),
    };
  }),
);
