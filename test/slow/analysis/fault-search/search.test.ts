import { expect, test } from "vitest";
import type { SearchPlan } from "../../../../analysis/fault-search/plan.ts";
import { openSpanOf, scheduleKey } from "../../../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../../../analysis/fault-search/search.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { SimulatedFaults, type Weakness } from "../../../support/results/simulated-faults.ts";
import { completeSearch } from "../../../support/results/simulated-slots.ts";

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

const search = (network: SimulatedFaults, plan: SearchPlan): FaultSearch => completeSearch(network, plan).search;

/** A bug that occurs if the new leader is killed within two seconds after the previous leader restarts. */
const secondKill: Weakness = (faults) => {
  const kills = faults.filter(({ name }) => name === "kill leader");
  return kills.find((kill) => kills.some(({ backMs }) => kill.atMs > backMs && kill.atMs < backMs + 2_000))?.atMs;
};

const seeds = Array.from({ length: 10 }, (_, index) => index + 1);

test("finds a bug that needs two ordered faults, and minimizes the schedule to those faults", () => {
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

test("minimizes each kind of failure separately", () => {
  const at =
    (wanted: string): Weakness =>
    (faults) =>
      faults.find(({ name }) => name === wanted)?.atMs;
  const network = new SimulatedFaults({ crash: at("pause leader"), "old-values": at("partition leader") }, 1);
  const { findings } = search(network, planFor(1, 20));
  const faultsOf = (failureKind: string) => findings.get(failureKind)?.schedule.faults.map(({ choice }) => choice.name);
  expect(faultsOf("crash")).toEqual(["pause leader"]);
  expect(faultsOf("old-values")).toEqual(["partition leader"]);
});

test("reduces a reproducer to three members, unless its faults depend on the number of members", () => {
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

test("reports a low reproduction rate for a write loss that occurs in one of ten runs", () => {
  const rareBug: Weakness = (_, random) => (random() < 0.1 ? 10_000 : undefined);
  const counts = seeds.flatMap((seed) => {
    const faultSearch = search(new SimulatedFaults({ "lost-writes": rareBug }, seed), planFor(seed, 40));
    return faultSearch.findings.get("lost-writes")?.counted ?? [];
  });
  const broke = counts.reduce((sum, one) => sum + one.broke, 0);
  const of = counts.reduce((sum, one) => sum + one.of, 0);
  expect(counts.length).toBeGreaterThan(seeds.length / 2);
  expect(broke / of).toBeLessThan(0.5);
});

test.each([10, 20])(
  "for a bug that a kill triggers 75 % of the time, a search of %i minutes finds a schedule that nearly always reproduces it",
  (minutes) => {
    const frequentBug: Weakness = (faults, random) =>
      faults.find(({ kind }) => kind === "kill" && random() < 0.75)?.atMs;
    const reproduced = seeds.flatMap((seed) => {
      const network = new SimulatedFaults({ "lost-writes": frequentBug }, seed);
      const found = search(network, planFor(seed, minutes)).findings.get("lost-writes");
      return Array.from(
        { length: 20 },
        () => found !== undefined && network.execute(found.schedule).seen.broken.length > 0,
      );
    });
    expect(reproduced.filter(Boolean).length / reproduced.length).toBeGreaterThan(0.9);
  },
);

test("does not add repetitions to a schedule that already reproduced the failure in all eight runs", () => {
  const deterministicBug: Weakness = (faults) => faults.find(({ kind }) => kind === "kill")?.atMs;
  const found = search(new SimulatedFaults({ crash: deterministicBug }, 1), planFor(1, 20)).findings.get("crash");
  expect(found?.counted).toMatchObject({ broke: 8, of: 8 });
  expect(found?.schedule.repeat).toBeUndefined();
});

test("finds nothing in a correct network, and spends its time budget on distinct schedules", () => {
  const faultSearch = search(new SimulatedFaults({}, 1), planFor(1, 20));
  expect(faultSearch.findings.size).toBe(0);
  expect(faultSearch.pastRuns.spentMs).toBeGreaterThan(17 * 60_000);
  expect(new Set(faultSearch.pastRuns.runs.map(({ schedule }) => scheduleKey(schedule))).size).toBe(
    faultSearch.pastRuns.runs.length,
  );
});

test("treats runs on a busy machine as inconclusive, and retries their faults", () => {
  const isBusy = (run: number): boolean => run < 3;
  const cut: Weakness = (faults) => faults.find(({ name }) => name === "partition leader")?.atMs;
  const faultSearch = search(new SimulatedFaults({ "no-recovery": cut }, 2, isBusy), planFor(2, 20));
  const { runs } = faultSearch.pastRuns;
  expect(runs.slice(0, 3).every(({ seen }) => !seen.conclusive && seen.broken.length === 0)).toBe(true);
  expect(faultSearch.findings.get("no-recovery")?.counted.inconclusive).toBe(0);
});

test("chooses the same schedules given the same results, so an interrupted search can resume", () => {
  const network = new SimulatedFaults({ "lost-writes": secondKill }, 3);
  const original = search(network, planFor(3, 20));
  const replayed = new FaultSearch(planFor(3, 20));
  const replayedSchedules = original.pastRuns.runs.map((run) => {
    const next = replayed.propose() ?? expect.fail("the search ended early");
    replayed.ended(next, run);
    return next.schedule;
  });
  expect(replayedSchedules.map(scheduleKey)).toEqual(
    original.pastRuns.runs.map(({ schedule }) => scheduleKey(schedule)),
  );
  expect(replayed.propose()).toBeUndefined();
  expect([...replayed.findings]).toEqual([...original.findings]);
});

test("targets followers as well as leaders, and rarely repeats a combination of faults", () => {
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

test("after a run finds a failure, the next run injects only the two faults that preceded the failure", () => {
  const { runs } = search(new SimulatedFaults({ "lost-writes": secondKill }, 1), planFor(1, 60)).pastRuns;
  const next = runs[runs.findIndex(({ seen }) => seen.broken.length > 0) + 1];
  expect(next?.schedule.faults).toHaveLength(2);
  expect(next?.schedule.faults[1]?.choice.name).toBe("kill leader");
});

test("retries faults that were not applied before it tries less promising faults", () => {
  const rankOfSecondRun = (isApplied: boolean) => (seed: number) => {
    const faultSearch = new FaultSearch(planFor(seed, 20));
    const first = faultSearch.propose() ?? expect.fail("no first run");
    const firstRun = new SimulatedFaults({}, seed).execute(first.schedule);
    const faults = firstRun.seen.faults.map((fault) => (isApplied ? fault : { ...fault, atMs: null }));
    faultSearch.ended(first, { ...firstRun, seen: { ...firstRun.seen, faults } });
    return faultSearch.propose()?.schedule.faults[0]?.choice.rank ?? Number.NaN;
  };
  const total = (isApplied: boolean) => seeds.map(rankOfSecondRun(isApplied)).reduce((sum, rank) => sum + rank);
  expect(total(false)).toBeLessThan(total(true));
});

test("in a network of one member, injects crashes during disk faults, but not while the member is paused or down", async () => {
  const single = await loadExperiment("examples/known-bugs/etcd-14370.yaml");
  const plan = { ...planFor(1, 15), choices: faultChoices(single.experiment, ["power", "pause", "disk"]) };
  const { runs } = search(new SimulatedFaults({}, 1), plan).pastRuns;
  const spanning = runs.flatMap(({ schedule }) => schedule.faults).filter(({ spans }) => spans);
  expect(new Set(spanning.map(({ choice }) => choice.fault.kind))).toEqual(new Set(["disk"]));
});
