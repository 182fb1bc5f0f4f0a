import { expect, test } from "vitest";
import type { SearchPlan } from "../../../analysis/fault-search/plan.ts";
import { type FaultSchedule, openSpanOf, scheduleKey } from "../../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../../analysis/fault-search/search.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { faultChoices } from "../../../schema/study/fault-choices.ts";
import { SimulatedFaults, type Weakness } from "../../support/results/simulated-faults.ts";

const { experiment } = await loadExperiment("examples/kv.yaml");
const choices = faultChoices(experiment, ["kill", "pause", "partition", "delay"]);
const planFor = (seed: number, minutes: number) => ({
  seed,
  choices,
  atOnce: 2,
  recoverMs: 15_000,
  allows: () => true,
  forMs: minutes * 60_000,
});

function search(network: SimulatedFaults, plan: SearchPlan): FaultSearch {
  const found = new FaultSearch(plan);
  for (let next = found.next; next !== undefined; next = found.next) found.add(network.make(next));
  return found;
}

/** The new leader is killed within two seconds after the former one came back from a kill. */
const secondKill: Weakness = (faults) => {
  const kills = faults.filter(({ name }) => name === "kill leader");
  return kills.find((kill) => kills.some(({ backMs }) => kill.atMs > backMs && kill.atMs < backMs + 2_000))?.atMs;
};

const seeds = Array.from({ length: 10 }, (_, index) => index + 1);

test("a weakness that needs two faults in the right order is found, with these two alone", () => {
  const found = seeds.flatMap((seed) => {
    const network = new SimulatedFaults({ "lost-writes": secondKill }, seed);
    return search(network, planFor(seed, 20)).findings.get("lost-writes") ?? [];
  });
  const short = found.filter(
    ({ schedule: { faults }, counted }) =>
      faults.length <= 2 &&
      faults.every(({ choice }) => choice.name === "kill leader") &&
      counted.broke > counted.of / 2,
  );
  expect(short.length).toBeGreaterThanOrEqual(0.7 * seeds.length);
});

test("each weakness has a search of its own", () => {
  const at =
    (wanted: string): Weakness =>
    (faults) =>
      faults.find(({ name }) => name === wanted)?.atMs;
  const network = new SimulatedFaults({ crash: at("pause leader"), "old-values": at("partition leader") }, 1);
  const { findings } = search(network, planFor(1, 20));
  const faultsOf = (what: string) => findings.get(what)?.schedule.faults.map(({ choice }) => choice.name);
  expect(faultsOf("crash")).toEqual(["pause leader"]);
  expect(faultsOf("old-values")).toEqual(["partition leader"]);
});

test("what needs no more than three members is shown with three, unless its faults name others", () => {
  const at =
    (wanted: string): Weakness =>
    (faults) =>
      faults.find(({ name }) => name === wanted)?.atMs;
  const membersFor = (fault: string) => {
    const plan = { ...planFor(1, 20), choices: choices.filter(({ name }) => name === fault), fewerMembers: 3 };
    return search(new SimulatedFaults({ crash: at(fault) }, 1), plan).findings.get("crash")?.schedule.members;
  };
  expect(membersFor("kill leader")).toBe(3);
  expect(membersFor("kill 2 of 3 members")).toBeUndefined();
});

test("a loss that shows in one run of ten is told as that", () => {
  const seldom: Weakness = (_, random) => (random() < 0.1 ? 10_000 : undefined);
  const told = seeds.flatMap((seed) => {
    const found = search(new SimulatedFaults({ "lost-writes": seldom }, seed), planFor(seed, 40));
    return found.findings.get("lost-writes")?.counted ?? [];
  });
  const broke = told.reduce((sum, one) => sum + one.broke, 0);
  const of = told.reduce((sum, one) => sum + one.of, 0);
  expect(told.length).toBeGreaterThan(seeds.length / 2);
  expect(broke / of).toBeLessThan(0.5);
});

test.each([10, 20])(
  "what a fault breaks three times in four is shown by nearly every run, in %i minutes",
  (minutes) => {
    const mostly: Weakness = (faults, random) => faults.find(({ kind }) => kind === "kill" && random() < 0.75)?.atMs;
    const shown = seeds.flatMap((seed) => {
      const network = new SimulatedFaults({ "lost-writes": mostly }, seed);
      const found = search(network, planFor(seed, minutes)).findings.get("lost-writes");
      return Array.from(
        { length: 20 },
        () => found !== undefined && network.make(found.schedule).seen.broken.length > 0,
      );
    });
    expect(shown.filter(Boolean).length / shown.length).toBeGreaterThan(0.9);
  },
);

test("faults that broke the network in each of eight runs happen once", () => {
  const always: Weakness = (faults) => faults.find(({ kind }) => kind === "kill")?.atMs;
  const found = search(new SimulatedFaults({ crash: always }, 1), planFor(1, 20)).findings.get("crash");
  expect(found?.counted).toMatchObject({ broke: 8, of: 8 });
  expect(found?.schedule.repeat).toBeUndefined();
});

test("nothing is found where nothing breaks, and the time is used", () => {
  const found = search(new SimulatedFaults({}, 1), planFor(1, 20));
  expect(found.findings.size).toBe(0);
  expect(found.pastRuns.spentMs).toBeGreaterThan(17 * 60_000);
  expect(new Set(found.pastRuns.runs.map(({ schedule }) => scheduleKey(schedule))).size).toBe(
    found.pastRuns.runs.length,
  );
});

test("runs of a busy machine say nothing, and their faults are tried again", () => {
  const isBusy = (run: number): boolean => run < 3;
  const cut: Weakness = (faults) => faults.find(({ name }) => name === "partition leader")?.atMs;
  const found = search(new SimulatedFaults({ "no-recovery": cut }, 2, isBusy), planFor(2, 20));
  const { runs } = found.pastRuns;
  expect(runs.slice(0, 3).every(({ seen }) => !seen.conclusive && seen.broken.length === 0)).toBe(true);
  expect(found.findings.get("no-recovery")?.counted.inconclusive).toBe(0);
});

test("the same results lead to the same runs, so that a search goes on wherever it ended", () => {
  const network = new SimulatedFaults({ "lost-writes": secondKill }, 3);
  const whole = search(network, planFor(3, 20));
  const again = new FaultSearch(planFor(3, 20));
  const asked = whole.pastRuns.runs.map((run) => {
    const { next } = again;
    again.add(run);
    return next as FaultSchedule;
  });
  expect(asked.map(scheduleKey)).toEqual(whole.pastRuns.runs.map(({ schedule }) => scheduleKey(schedule)));
  expect(again.next).toBeUndefined();
  expect([...again.findings]).toEqual([...whole.findings]);
});

test("followers get a fair share of the faults, and combinations are not repeated while others are untried", () => {
  const rows = search(new SimulatedFaults({}, 1), planFor(1, 15)).pastRuns.runs.map(({ schedule }) => schedule.faults);
  const hits = (role: string): number => rows.flat().filter(({ choice }) => choice.name.includes(role)).length;
  expect(hits("follower")).toBeGreaterThan(hits("leader") / 3);
  const pairs = rows.flatMap((row) =>
    row.flatMap(({ choice, gap, atMs }, index) =>
      gap === "later"
        ? []
        : `${openSpanOf(row, atMs)?.choice.name}: ${row[index - 1]?.choice.name} ${gap} ${choice.name}`,
    ),
  );
  expect(new Set(pairs).size).toBeGreaterThan(0.85 * pairs.length);
});

test("the run after a finding repeats the last fault before the damage, with the one before it", () => {
  const { runs } = search(new SimulatedFaults({ "lost-writes": secondKill }, 1), planFor(1, 60)).pastRuns;
  const next = runs[runs.findIndex(({ seen }) => seen.broken.length > 0) + 1];
  expect(next?.schedule.faults).toHaveLength(2);
  expect(next?.schedule.faults[1]?.choice.name).toBe("kill leader");
});

test("faults that were not applied are tried again before less promising ones", () => {
  const rankOfSecondRun = (isApplied: boolean) => (seed: number) => {
    const found = new FaultSearch(planFor(seed, 20));
    const made = new SimulatedFaults({}, seed).make(found.next as FaultSchedule);
    const faults = made.seen.faults.map((fault) => (isApplied ? fault : { ...fault, atMs: null }));
    found.add({ ...made, seen: { ...made.seen, faults } });
    return found.next?.faults[0]?.choice.rank ?? Number.NaN;
  };
  const total = (isApplied: boolean) => seeds.map(rankOfSecondRun(isApplied)).reduce((sum, rank) => sum + rank);
  expect(total(false)).toBeLessThan(total(true));
});

test("with a single member, crashes are nested in disk faults but not in pauses or downtimes", async () => {
  const single = await loadExperiment("examples/known-bugs/etcd-14370.yaml");
  const plan = { ...planFor(1, 15), choices: faultChoices(single.experiment, ["power", "pause", "disk"]) };
  const { runs } = search(new SimulatedFaults({}, 1), plan).pastRuns;
  const spanning = runs.flatMap(({ schedule }) => schedule.faults).filter(({ spans }) => spans);
  expect(new Set(spanning.map(({ choice }) => choice.fault.kind))).toEqual(new Set(["disk"]));
});
