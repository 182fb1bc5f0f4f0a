import { resolve } from "node:path";
import { expect, test } from "vitest";
import { FaultSearch } from "../../../../analysis/fault-search/search.ts";
import { renderFaultSearch } from "../../../../analysis/fault-search/text.ts";
import { type FaultStudy, searchPlanOf } from "../../../../engine/studies/search-plan.ts";
import { type Experiment, searchStudy, studyOf } from "../../../support/results/searched-study.ts";
import { SimulatedFaults } from "../../../support/results/simulated-faults.ts";

const studyWith = (at: unknown, upgrade: object, range: object = {}) => ({
  experiment: resolve("examples/cometbft.yaml"),
  set: { "network.image": "node:1", actions: [{ at, upgrade: { image: "node:2", ...upgrade } }] },
  break: { with: ["kill", "partition"], crashPoints: true, for: "20m", ...range },
});
const rolling = studyWith("10s", {});
const coordinated = studyWith({ height: 30 }, { switch: "exit" }, { for: "1h" });
const upgradeOf = ({ actions }: Experiment) => actions[0]?.upgrade;

test.each([
  ["rolling", rolling, ["crash", "weight", "rollback", "order", "timing"]],
  ["one-way", studyWith("10s", { oneWay: true }), ["crash", "weight", "order", "timing"]],
  ["coordinated", studyWith({ height: 30 }, { switch: "exit" }), ["crash", "late", "weight"]],
  ["forking", studyWith("10s", { activatesAt: 60 }), ["order"]],
  ["preceding", studyWith("start", { members: 1 }), ["weight"]],
  ["restricted", studyWith("10s", {}, { upgrade: ["timing"] }), ["timing"]],
])("a %s upgrade runs as written, and then with each variation that it allows", async (_, study, names) => {
  const { record, steps } = await searchStudy(study, () => false);
  expect(steps[0]?.loaded.experiment.faults).toEqual([]);
  const varied = record.runs.map(({ upgradeVariations }) => upgradeVariations);
  expect(varied.slice(0, names.length + 1)).toEqual([[], ...names.map((name) => [name])]);
  expect(new Set(varied.flat())).toEqual(new Set(names));
});

test("with several slots, the upgrade as it is written runs alone, and then each slot gets another variation", async () => {
  const search = new FaultSearch(searchPlanOf((await studyOf(coordinated)).study as FaultStudy));
  const start = () => {
    const proposal = search.propose(3) ?? expect.fail("no run was proposed");
    search.started(proposal);
    return proposal;
  };
  const first = start();
  expect(search.propose(3)).toBeUndefined();
  search.ended(first, new SimulatedFaults({}, 1).execute(first.schedule));
  const variations = Array.from({ length: 3 }, () => Object.keys(start().schedule.upgrade ?? {}));
  expect(variations).toEqual([["crash"], ["late"], ["weight"]]);
});

test("a search that runs out of time names the variations that it did not try", async () => {
  const { record } = await searchStudy(studyWith({ height: 30 }, { switch: "exit" }, { for: "4m" }), () => false);
  expect(renderFaultSearch(record)).toContain("Variations of the upgrade without a complete run: late, weight.");
});

test("a reproducer keeps only the crash that it needs, and each version passes alone", async () => {
  const { record, steps, found } = await searchStudy(
    coordinated,
    (experiment) => upgradeOf(experiment)?.crashes?.some(({ nth }) => nth === 5) === true && "stalled-chain",
  );
  expect(upgradeOf((await found()) as Experiment)?.crashes).toMatchObject([{ nth: 5 }]);
  expect(renderFaultSearch(record)).toContain(
    "(it needs the upgrade: the old version alone passed 1 run, and the new version alone passed 1 run)",
  );
  const controls = steps.filter((_, index) => record.runs[index]?.isControl).map(({ loaded }) => loaded.experiment);
  expect(controls).toMatchObject(["node:1", "node:2"].map((image) => ({ network: { image }, actions: [] })));
});

test("faults start at the block of a coordinated upgrade, and the controls have the same faults", async () => {
  const { record, steps, found } = await searchStudy(
    coordinated,
    ({ actions, faults }) => actions.length > 0 && faults.some(({ kind }) => kind === "kill") && "stalled-chain",
  );
  const { faults } = await found();
  expect(faults).toMatchObject([{ kind: "kill", when: { height: 28 } }]);
  const controls = steps.filter((_, index) => record.runs[index]?.isControl);
  expect(controls.map(({ loaded }) => loaded.experiment.faults)).toEqual([faults, faults]);
});

test.each([
  ["both versions", () => true, "(it does not need the upgrade)"],
  ["the new version", (text: string) => text.includes("node:2"), "passed 1 run, and the new version alone failed"],
])("a failure of %s is not attributed to the upgrade", async (_, fails, text) => {
  const { record } = await searchStudy(rolling, (experiment) => fails(JSON.stringify(experiment)) && "stalled-chain");
  expect(renderFaultSearch(record)).toContain(text);
  expect(renderFaultSearch(record)).not.toContain("it needs the upgrade");
});

test("rejects a variation that the upgrade does not allow", async () => {
  await expect(studyOf(studyWith("10s", {}, { upgrade: ["late"] }))).rejects.toThrow(
    /vary by late.*Choose among crash/s,
  );
});
