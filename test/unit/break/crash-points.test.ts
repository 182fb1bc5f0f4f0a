import { expect, test } from "vitest";
import { baseExperiment } from "../../../analysis/fault-search/base-experiment.ts";
import { scheduleSettings, writtenFault } from "../../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../../analysis/fault-search/search.ts";
import { experimentLoader } from "../../../schema/load.ts";
import { faultChoices } from "../../../schema/study/fault-choices.ts";
import { crashWindows } from "../../support/results/simulated-disk.ts";
import { SimulatedFaults, type Weakness } from "../../support/results/simulated-faults.ts";
import { planFor } from "./support.ts";

const load = await experimentLoader("examples/kv.yaml");
const { experiment } = load({});

function search(crash: Weakness, hasCrashPoints = true): FaultSearch {
  const network = new SimulatedFaults({ crash }, 1);
  const found = new FaultSearch({ ...planFor(experiment, faultChoices(experiment, ["kill"]), 40), hasCrashPoints });
  for (let next = found.next; next !== undefined; next = found.next) found.add(network.make(next));
  return found;
}

test("a search crashes a member between all operations, with valid experiments and only the requested kind", () => {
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

test("a bug during recovery is reduced to one fault, and is not found without crash points", () => {
  const bug: Weakness = (faults) => faults.find(({ window }) => window === "recovery 2")?.atMs;
  const faults = search(bug).findings.get("crash")?.schedule.faults;
  expect(faults?.map((fault) => writtenFault(fault))).toMatchObject([
    { kind: "kill", crashAgain: { file: expect.stringMatching(/^index/) } },
  ]);
  expect(search(bug, false).findings.size).toBe(0);
});
