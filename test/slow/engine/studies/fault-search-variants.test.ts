import { expect, test } from "vitest";
import { renderFaultSearch } from "../../../../analysis/fault-search/text.ts";
import type { Changes } from "../../../../schema/load.ts";
import { type Experiment, kills, type Outcome, searchStudy, studyOf } from "../../../support/results/searched-study.ts";

/** Runs a simulated search in which every run without faults passes. */
const search = (fields: object, outcomeOf: Outcome, control?: Changes) =>
  searchStudy(fields, (experiment) => experiment.faults.length > 0 && outcomeOf(experiment), control);

const vary = { "network.replicas": [3, 5], "workload.parameters.keys": [7, 8, 9], "workload.timeout": ["7s", "8s"] };

test("a search varies settings and load between deployments, and the report lists each value", async () => {
  const { record, steps } = await search({ vary }, () => false);
  expect(renderFaultSearch(record).match(/: survived [1-9]/g)).toHaveLength(7);
  expect(new Set(steps.map(({ settings }) => settings["workload.arrival.rate"])).size).toBe(3);
  expect(steps[1]?.needsNewNetwork).toBe(true);
  expect(steps.map(({ settings }) => settings.faults).join()).toContain("[0, 1, 2, 3, 4]");
});

test("a reproducer keeps only the varied setting that is needed to trigger the failure", async () => {
  const { record, found } = await search(
    { vary: { ...vary, "network.replicas": undefined } },
    ({ workload }) => workload.parameters.keys === 8 && "lost-writes",
  );
  expect(record.found?.[0]?.faults).toMatch(/; with workload.parameters.keys 8$/);
  expect((await found()).workload.parameters).toMatchObject({ keys: 8 });
});

test("a reproducer keeps a setting that its fault depends on, and resets the other settings", async () => {
  const { record } = await search(
    { vary },
    ({ faults }) => JSON.stringify(faults).includes("[0,1,2,3,4]") && "lost-writes",
  );
  expect(record.found?.[0]?.faults).toBe("kill all members at 3s; with network.replicas 5");
});

test("every second search run includes the experiment's actions, and a reproducer keeps the actions if the failure needs them", async () => {
  const set = { actions: [{ at: "20s", request: { target: { role: "leader" }, post: "/compact" } }], faults: [] };
  const { steps, found } = await search({ set }, ({ actions }) => actions.length > 0 && "lost-writes");
  expect(steps.slice(0, 2).map(({ loaded }) => loaded.experiment.actions.length)).toEqual([0, 1]);
  expect(await found()).toMatchObject({ actions: [{ at: 20_000 }], faults: [{ kind: "kill" }] });
});

test.each([
  [false, 3, "(the control passed 3 runs)"],
  ["lost-writes", 1, "(unconfirmed: the control failed too)"],
  ["crash", 1, "(unconfirmed: the control failed too)"],
  ["inconclusive", 3, "(unconfirmed: the control has no conclusive run)"],
] as const)(
  "if the control (the reproducer on an image with the bug fix) has the outcome %s, the control is run %i times",
  async (outcome, runs, text) => {
    const outcomeOf = ({ network }: Experiment) => (network.image === "fixed:1" ? outcome : "lost-writes");
    const { record, steps, found } = await search({}, outcomeOf, { "network.image": "fixed:1" });
    expect(record.found?.map(({ what }) => what)).toEqual(["lost-writes"]);
    expect(renderFaultSearch(record)).toContain(`Lost writes in 8 of 8 runs ${text}`);
    const controls = steps.filter((_, index) => record.runs[index]?.isControl);
    const { faults, network } = await found();
    expect(controls.map(({ loaded }) => loaded.experiment.faults)).toEqual(Array(runs).fill(faults));
    expect(steps[record.runs.findLastIndex(({ isControl }) => isControl) + 1]?.needsNewNetwork).toBe(true);
    expect(network).not.toHaveProperty("image");
  },
);

test.each([
  [{ vary: { "workload.phases.measure": ["40s"] } }, /sets workload.phases.measure itself/],
  [{ vary: { "network.replicas": [3, "many"] } }, /network.replicas/],
  [{ break: { ...kills, control: { "network.replicas": 3 } } }, /control must change/],
  [{ break: { ...kills, control: { "network.imag": "fixed:1" } } }, /unknown key "imag"/],
])("rejects the study %j", async (fields, message) => {
  await expect(studyOf(fields)).rejects.toThrow(message);
});

test("an excluded fault is never injected, and the report lists the exclusion", async () => {
  const without = ["kill leader", "kill 3 of 5 members"];
  const { record, steps } = await search({ vary, break: { ...kills, without } }, () => false);
  const faults = steps.map(({ settings }) => settings.faults).join();
  expect(faults).toContain("follower");
  expect(faults).not.toContain("leader");
  expect(renderFaultSearch(record)).toContain("Excluded: kill leader, kill 3 of 5 members.");
});

test.each([
  [["kill leadr"], /break\.yaml:1.*without\[0\].*did you mean "kill leader".*kill follower/s],
  [["pause leader"], /no fault "pause leader".*break\.with: kill/s],
  [["kill leader", "kill follower", "kill 2 of 3 members", "kill all members"], /every fault is excluded/],
])("rejects the exclusion of %j", async (without, problem) => {
  await expect(studyOf({ break: { ...kills, without } })).rejects.toThrow(problem);
});
