import { expect, test } from "vitest";
import { anchorSchedule } from "../../../../analysis/fault-search/anchors.ts";
import { baseExperiment } from "../../../../analysis/fault-search/base-experiment.ts";
import { scheduleSettings, writtenFault } from "../../../../analysis/fault-search/schedule.ts";
import type { FaultSearch } from "../../../../analysis/fault-search/search.ts";
import type { WrittenFaultKind } from "../../../../schema/faults/faults.ts";
import { experimentLoader } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { SimulatedFaults, type Weakness } from "../../../support/results/simulated-faults.ts";
import { completeSearch } from "../../../support/results/simulated-slots.ts";
import { planFor } from "../../../support/search-plan.ts";

const load = await experimentLoader("examples/kv.yaml");
const { experiment } = load({});

function search(network: SimulatedFaults, kinds: readonly WrittenFaultKind[], minutes: number): FaultSearch {
  return completeSearch(network, planFor(experiment, faultChoices(experiment, kinds), minutes)).search;
}

/** A bug that occurs if the leader restarts and is then paused while a follower is isolated. */
const threeEvents: Weakness = (faults) => {
  const named = (wanted: string) => faults.filter(({ name }) => name === wanted);
  return named("pause leader").find(({ atMs }) =>
    named("partition follower").some(
      (cut) => cut.backMs > atMs && named("kill leader").some((kill) => kill.atMs > cut.atMs && kill.backMs < atMs),
    ),
  )?.atMs;
};

test("a search finds a bug that needs three ordered events, and the schedule reproduces it on a slower machine", () => {
  const { findings } = search(new SimulatedFaults({ crash: threeEvents }, 1), ["kill", "pause", "partition"], 90);
  const schedule = findings.get("crash")?.schedule ?? expect.fail("nothing was found");
  expect(schedule.faults.map((fault) => writtenFault(fault))).toMatchObject([
    { kind: "partition", until: { after: "fault-3", event: "ended" } },
    { kind: "kill", at: { after: "fault-1", event: "started" } },
    { kind: "pause", at: { after: "fault-2", event: "ended" } },
  ]);
  const slower = Object.assign(new SimulatedFaults({ crash: threeEvents }, 2), { restartMs: 10_000 });
  expect(slower.execute(schedule).seen.broken).toHaveLength(1);
  const timed = schedule.faults.map(({ anchors: _, ...fault }) => fault);
  expect(slower.execute({ ...schedule, faults: timed }).seen.broken).toEqual([]);
});

test("every generated schedule is a valid experiment, whether faults start at fixed times or after events", () => {
  const { pastRuns } = search(new SimulatedFaults({}, 1), ["kill", "pause", "partition", "power", "disk", "start"], 30);
  for (const { schedule } of pastRuns.runs) {
    for (const one of [schedule, anchorSchedule(schedule, pastRuns)])
      expect(load(scheduleSettings(one, baseExperiment(experiment))).experiment.faults).toHaveLength(one.faults.length);
  }
});

test("a search delays the restart of killed key-value store members, and uses longer delays if members restart slowly", () => {
  const longestDowntime = (restartMs: number): number => {
    const { runs } = search(Object.assign(new SimulatedFaults({}, 1), { restartMs }), ["kill"], 60).pastRuns;
    return Math.max(...runs.flatMap(({ schedule }) => schedule.faults.map(({ forMs = 0 }) => forMs)));
  };
  expect(longestDowntime(3_000)).toBe(50_000);
  expect(longestDowntime(30_000)).toBeGreaterThan(100_000);
});

test("a search does not wipe a member's data while another member may still be recovering lost or missed writes", () => {
  const { pastRuns } = search(new SimulatedFaults({}, 1), ["wipe", "power", "partition"], 60);
  const gaps = pastRuns.runs.flatMap(({ schedule: { faults } }) =>
    faults.flatMap((earlier, index) =>
      faults
        .slice(index + 1)
        .filter((later) => earlier.choice.forgets || later.choice.forgets)
        .map((later) => later.atMs - pastRuns.endOf(earlier)),
    ),
  );
  expect(gaps.length).toBeGreaterThan(10);
  expect(Math.min(...gaps)).toBeGreaterThan(5_000);
});

test("the only member of a network is not wiped", async () => {
  const single = (await experimentLoader("examples/known-bugs/etcd-14370.yaml"))({}).experiment;
  expect(faultChoices(single, "all").filter(({ forgets }) => forgets)).toEqual([]);
});
