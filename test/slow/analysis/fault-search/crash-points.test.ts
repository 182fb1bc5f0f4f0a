import { assert, expect, test } from "vitest";
import { baseExperiment } from "../../../../analysis/fault-search/base-experiment.ts";
import { crashPointChoices } from "../../../../analysis/fault-search/crash-point-choices.ts";
import { SearchHistory } from "../../../../analysis/fault-search/history.ts";
import { scheduleSettings, writtenFault } from "../../../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../../../analysis/fault-search/search.ts";
import { experimentLoader } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { crashWindows } from "../../../support/results/simulated-disk.ts";
import { SimulatedFaults, type Weakness } from "../../../support/results/simulated-faults.ts";
import { completeSearch } from "../../../support/results/simulated-slots.ts";
import { planFor } from "../../../support/search-plan.ts";

const load = await experimentLoader("examples/kv.yaml");
const { experiment } = load({});

function search(crash: Weakness, hasCrashPoints = true): FaultSearch {
  const network = new SimulatedFaults({ crash }, 1);
  const plan = planFor(experiment, faultChoices(experiment, ["kill"]), 40);
  return completeSearch(network, { ...plan, hasCrashPoints }).search;
}

test("a search crashes a member at every crash point, using valid experiments with only kill and disk faults", () => {
  const reached = new Set<unknown>();
  const { runs } = search((faults) => {
    for (const { window } of faults) reached.add(window);
    return undefined;
  }).pastRuns;
  expect([...reached]).toEqual(expect.arrayContaining(crashWindows));
  const faults = runs.flatMap(
    ({ schedule }) => load(scheduleSettings(schedule, baseExperiment(experiment))).experiment.faults,
  );
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(["kill", "disk"]));
});

test("a search reduces a bug in crash recovery to one fault, and does not find the bug if crash points are disabled", () => {
  const bug: Weakness = (faults) => faults.find(({ window }) => window === "recovery 2")?.atMs;
  const faults = search(bug).findings.get("crash")?.schedule.faults;
  expect(faults?.map((fault) => writtenFault(fault))).toMatchObject([
    { kind: "kill", crashAgain: { file: expect.stringMatching(/^index/) } },
  ]);
  expect(search(bug, false).findings.size).toBe(0);
});

test("a failure first seen at a crash point is reduced to a plain kill if any kill reproduces it", () => {
  let isExposed = false;
  const bug: Weakness = (faults) => {
    isExposed ||= faults.some(({ window }) => window);
    return isExposed ? faults.find(({ kind }) => kind === "kill")?.atMs : undefined;
  };
  const faults = search(bug).findings.get("crash")?.schedule.faults;
  expect(faults?.map((fault) => writtenFault(fault))).toEqual([{ at: "3s", kind: "kill", target: expect.anything() }]);
});

test("a search creates no crash points for operations on an unlinked file", () => {
  const choices = faultChoices(experiment, ["kill"]);
  const schedule = new FaultSearch(planFor(experiment, choices, 40)).propose()?.schedule;
  assert(schedule);
  const run = new SimulatedFaults({}, 1).execute(schedule);
  const operations = ["db", "db (deleted)"].map((file) => ({ call: "sync" as const, file, count: 10 }));
  const diskActivity = { tracedMs: 1_000, isRecovery: false, operations };
  const faults = run.seen.faults.map((fault) => ({ ...fault, diskActivity }));
  const history = new SearchHistory();
  history.add(schedule, { ...run, seen: { ...run.seen, faults } });

  const names = crashPointChoices(choices, history).map(({ name }) => name);
  expect(names).toContain("kill leader before a sync of db");
  expect(names.join()).not.toContain("deleted");
});
