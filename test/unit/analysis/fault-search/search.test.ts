import { expect, test } from "vitest";
import { Attempts, PatternCounts } from "../../../../analysis/fault-search/attempts.ts";
import type { SearchRun } from "../../../../analysis/fault-search/history.ts";
import type { SearchPlan } from "../../../../analysis/fault-search/plan.ts";
import { decodeProposal, encodeProposal, type Proposal } from "../../../../analysis/fault-search/proposal.ts";
import { scheduleKey } from "../../../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../../../analysis/fault-search/search.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { uniformRandom } from "../../../support/random.ts";
import { SimulatedFaults, type Weakness } from "../../../support/results/simulated-faults.ts";
import { completeSearch, type SlotRun } from "../../../support/results/simulated-slots.ts";
import { planFor } from "../../../support/search-plan.ts";

const { experiment } = await loadExperiment("examples/kv.yaml");
const choices = faultChoices(experiment, ["kill", "pause"]).filter(({ rank }) => rank < 1);
const planOf = (minutes: number, changes: Partial<SearchPlan> = {}): SearchPlan => ({
  ...planFor(experiment, choices, minutes),
  allows: () => true,
  ...changes,
});

/** Returns a bug that needs all of the named faults, and that the control does not have. */
const bugAt =
  (...names: readonly string[]): Weakness =>
  (faults, _, variant) => {
    const times = names.map((wanted) => faults.find(({ name }) => name === wanted)?.atMs ?? Infinity);
    return variant?.isControl || times.includes(Infinity) ? undefined : Math.max(...times);
  };

const faultsOf = (search: FaultSearch, what: string) =>
  search.findings.get(what)?.schedule.faults.map(({ choice }) => choice.name);
const runsAt = (runs: readonly SlotRun[], ms: number) =>
  runs.filter(({ startMs, endMs }) => startMs <= ms && ms < endMs);
const mostAtOnce = (runs: readonly SlotRun[]) => Math.max(...runs.map(({ startMs }) => runsAt(runs, startMs).length));

function start(search: FaultSearch): Proposal {
  const proposal = search.propose(4) ?? expect.fail("no run was proposed");
  search.started(proposal);
  return proposal;
}

test("all slots run distinct schedules, and the time limit applies to the elapsed time", () => {
  const { search, runs } = completeSearch(new SimulatedFaults({}, 1), planOf(10), { slots: 8 });
  expect(new Set(runs.map(({ proposal }) => scheduleKey(proposal.schedule))).size).toBe(runs.length);
  for (const minute of [0, 3, 6, 8]) expect(runsAt(runs, minute * 60_000)).toHaveLength(8);
  expect(search.pastRuns.spentMs).toBe(runs.at(-1)?.endMs);
  expect(search.pastRuns.spentMs).toBeLessThanOrEqual(10 * 60_000);
});

test("concurrent runs deploy different settings", () => {
  const search = new FaultSearch(planOf(10, { vary: { size: ["1", "2", "3", "4"] } }));
  const sizes = Array.from({ length: 4 }, () => start(search).schedule.settings?.size);
  expect(sizes.sort()).toEqual(["1", "2", "3", "4"]);
});

test("a running fault lowers its chance in other schedules, even after a thousand attempts", () => {
  const [choice = expect.fail("no choice")] = choices;
  const fault = { choice, gap: "later" as const, atMs: 3_000 };
  const chanceWith = (count: number) => {
    const running = Array(count).fill({ faults: [fault], measureMs: 20_000, load: 1 });
    return new Attempts({ patterns: new PatternCounts(), running }, {}, choices).chanceOf(fault, [], undefined);
  };
  for (const count of [0, 50, 1_000]) expect(chanceWith(count + 1)).toBeLessThan(chanceWith(count));
});

test("the steps, repetitions and controls of a finding run concurrently, while other slots explore", () => {
  const network = new SimulatedFaults({ crash: bugAt("pause leader") }, 1);
  const { search, runs } = completeSearch(network, planOf(12, { hasControl: true }), { slots: 12 });
  const finding = search.findings.get("crash") ?? expect.fail("nothing was found");
  expect(finding).toMatchObject({ counted: { broke: 8, of: 8 }, control: { broke: 0, of: 3 } });
  const own = runs.filter(({ proposal }) => !proposal.explores);
  const bySchedule = Map.groupBy(own, ({ proposal }) => scheduleKey(proposal.schedule));
  expect(mostAtOnce([...bySchedule.values()].flatMap((same) => same.slice(0, 1)))).toBeGreaterThan(2);
  expect(mostAtOnce(bySchedule.get(scheduleKey(finding.schedule)) ?? [])).toBeGreaterThan(2);
  expect(mostAtOnce(own.filter(({ proposal }) => proposal.schedule.isControl))).toBeGreaterThan(1);
  for (const { startMs } of own) expect(runsAt(runs, startMs)).toHaveLength(12);
});

test.each([1, 6])("with %i slots, two kinds of failure with one cause are minimized once", (slots) => {
  const bug = bugAt("pause leader");
  const searchFor = (bugs: Record<string, Weakness>) =>
    completeSearch(new SimulatedFaults(bugs, 1), planOf(20), { slots });
  const { search, runs } = searchFor({ crash: bug, "no-recovery": bug });
  expect(search.findings.get("no-recovery")).toMatchObject({ sameScheduleAs: "crash", counted: { broke: 8, of: 8 } });
  expect(runs.map(({ proposal }) => proposal)).toEqual(searchFor({ crash: bug }).runs.map(({ proposal }) => proposal));
});

test.each([[["pause leader"]], [["pause leader", "kill leader"]]])(
  "a failure that needs %j stays separate from one that needs only a kill",
  (names) => {
    const network = new SimulatedFaults({ crash: bugAt(...names), "lost-writes": bugAt("kill leader") }, 1);
    const { search } = completeSearch(network, planOf(25), { slots: 4 });
    expect(faultsOf(search, "crash")?.sort()).toEqual(names.toSorted());
    expect(faultsOf(search, "lost-writes")).toEqual(["kill leader"]);
    expect([...search.findings.values()].filter(({ sameScheduleAs }) => sameScheduleAs)).toEqual([]);
  },
);

test("a lost run is repeated, and a run on a busy machine is repeated twice at most", () => {
  const search = new FaultSearch(planOf(60));
  const busy = new SimulatedFaults({}, 1, () => true);
  const lost = start(search);
  start(search);
  search.ended(lost, undefined);
  const areRepeated = Array.from({ length: 4 }, () => {
    const proposal = start(search);
    search.ended(proposal, busy.execute(proposal.schedule));
    return scheduleKey(proposal.schedule) === scheduleKey(lost.schedule);
  });
  expect(areRepeated).toEqual([true, true, true, false]);
});

test("a finding is minimized and confirmed although every second run has a busy machine", () => {
  const network = new SimulatedFaults({ crash: bugAt("pause leader") }, 1, (run) => run % 2 === 0);
  const { search } = completeSearch(network, planOf(25, { hasControl: true }), { slots: 4 });
  expect(faultsOf(search, "crash")).toEqual(["pause leader"]);
  expect(search.findings.get("crash")).toMatchObject({ counted: { broke: 8, of: 8 }, control: { of: 3 } });
});

test.each([1, 2, 3, 4])("survives random completion orders, slot counts, kills and lost runs (seed %i)", (seed) => {
  const random = uniformRandom(seed);
  const plan = planOf(60, { seed, hasControl: true });
  const network = new SimulatedFaults({ crash: bugAt("pause leader"), "lost-writes": bugAt("kill follower") }, seed);
  const finished: { stored: string; result: SearchRun }[] = [];
  const running: string[] = [];
  let search = new FaultSearch(plan);
  const endAny = (lossRate: number): void => {
    const [stored = ""] = running.splice(Math.floor(random() * running.length), 1);
    const result = random() < lossRate ? undefined : network.execute(decodeProposal(stored).schedule);
    search.ended(decodeProposal(stored), result);
    if (result !== undefined) finished.push({ stored, result });
  };
  const resume = (): void => {
    const resumed = new FaultSearch(plan);
    for (const { stored, result } of finished) resumed.ended(decodeProposal(stored), result);
    expect(resumed.findings).toEqual(search.findings);
    expect(resumed.pastRuns.spentMs).toBe(search.pastRuns.spentMs);
    search = resumed;
    while (running.length > 0) endAny(0.5);
  };
  while (running.length > 0 || search.propose() !== undefined) {
    const slots = 1 + Math.floor(8 * random());
    while (running.length < slots) {
      const proposal = search.propose(slots);
      if (proposal === undefined) break;
      search.started(proposal);
      running.push(encodeProposal(proposal));
    }
    if (random() < 0.05) resume();
    else endAny(0.05);
  }
  resume();
  expect(search.propose()).toBeUndefined();
  expect(faultsOf(search, "crash")).toEqual(["pause leader"]);
  expect(faultsOf(search, "lost-writes")).toEqual(["kill follower"]);
  for (const finding of search.findings.values())
    expect(finding).toMatchObject({ counted: { broke: 8, of: 8 }, control: { broke: 0, of: 3 } });
});
