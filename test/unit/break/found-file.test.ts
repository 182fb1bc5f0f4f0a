import { expect, test } from "vitest";
import { baseExperiment, reproducerObjectives } from "../../../analysis/fault-search/base-experiment.ts";
import { renderReproducerFile } from "../../../analysis/fault-search/reproducer-file.ts";
import { scheduleSettings } from "../../../analysis/fault-search/schedule.ts";
import { propertiesOf } from "../../../schema/checkers/definition.ts";
import { checkersOf } from "../../../schema/checkers/registry.ts";
import { loadExperiment, parseExperiment } from "../../../schema/load.ts";
import { faultChoices, isValidWithFaults } from "../../../schema/study/fault-choices.ts";
import { systemOf } from "../../../schema/systems/index.ts";

/** Settings of a run in which the first fault that an experiment can take happens once. */
async function withFirstFault(file: string) {
  const { experiment } = await loadExperiment(file);
  const [choice] = faultChoices(experiment, ["kill"]);
  if (choice === undefined) throw new Error("there is no fault");
  const schedule = { faults: [{ choice, gap: "later" as const, atMs: 4_000 }], measureMs: 22_000, load: 0.25 };
  return { experiment, settings: scheduleSettings(schedule, baseExperiment(experiment)) };
}

test("the experiment that shows a finding reads as if somebody had written it", async () => {
  const { experiment, settings } = await withFirstFault("examples/kv.yaml");
  const objectives = reproducerObjectives("lost-writes", experiment);
  const { source } = await loadExperiment("examples/kv.yaml", { ...settings, objectives });
  const finding = { what: "lost-writes", text: "3 were lost", run: "1", faults: "", broke: 7, of: 8 };
  const text = renderReproducerFile(source, finding, "break-kv.yaml");
  expect(text).toMatchInlineSnapshot(`
    "# Lost writes in 7 of 8 runs: 3 were lost.
    # Found by \`orrery study break-kv.yaml\`.
    schema: orrery/v1
    name: kv
    seed: 7
    network:
      system: kv
      replicas: 3
      storage: 1Gi
    workload:
      operations: { put: 1, get: 9 }
      arrival: { rate: 75/s }
      phases: { warmup: 3s, measure: 22s, cooldown: 2s }
      workers: 2
      parameters: { keys: 500, valueSize: 128B }
    faults:
      - { at: 4s, kind: kill, target: { role: leader, count: 1 } }
    objectives:
      - { metric: lost_writes, max: 0 }
    "
  `);
  expect(parseExperiment(text, "found/lost-writes.yaml").warnings).toEqual([]);
});

test.each([
  ["examples/kv.yaml", ["lost_writes", "success_ratio"]],
  ["examples/custom-script.yaml", ["lost_writes", "max(notes_to_copy)", "success_ratio"]],
])("faults are tried in %s with the objectives that they alone may not make it miss", async (file, metrics) => {
  const { settings } = await withFirstFault(file);
  const { experiment } = await loadExperiment(file, settings);
  expect(experiment.objectives.map(({ metric }) => metric)).toEqual(metrics);
});

test("a search can waive a property, and a found file keeps the bound that the user allowed", async () => {
  const { experiment } = await loadExperiment("examples/kv.yaml", { objectives: "[{metric: lost_writes, max: 5}]" });
  expect(reproducerObjectives("lost-writes", experiment)).toBe("- {metric: lost_writes, max: 5}\n");
  const waive = JSON.stringify(
    checkersOf(systemOf(experiment.network)).flatMap((one) => Object.keys(propertiesOf(one))),
  );
  const waiving = await loadExperiment("examples/kv.yaml", { objectives: "[]", waive });
  const inSearch = await loadExperiment("examples/kv.yaml", { ...baseExperiment(waiving.experiment).settings, waive });
  expect(inSearch.experiment.waive).toContain("service");
});

test("the found file of a log objective has that objective", async () => {
  const { experiment } = await loadExperiment("examples/kv.yaml", { objectives: "[{log: panic, max: 0}]" });
  expect(reproducerObjectives("log-panic", experiment)).toBe("- {log: panic, max: 0}\n");
});

test("the number of members can be lower where nothing else in the experiment needs them all", async () => {
  const smaller = async (changes: Record<string, string>) =>
    baseExperiment((await loadExperiment("examples/kv.yaml", changes)).experiment).smaller?.path;
  expect(await smaller({})).toBeUndefined();
  expect(await smaller({ "network.replicas": "5" })).toBe("network.replicas");
  expect(baseExperiment((await loadExperiment("examples/dht.yaml")).experiment).smaller).toBeUndefined();
});

test("members that keep nothing on disk are not all ended at once", async () => {
  const names = async (file: string) =>
    faultChoices((await loadExperiment(file)).experiment, ["kill"]).map(({ name }) => name);
  expect(await names("examples/kv.yaml")).toContain("kill all members");
  expect(await names("examples/custom-script.yaml")).toEqual(["kill member"]);
});

test("a kind of fault that the network cannot take is refused, and so are faults that cannot be proved together", async () => {
  const { experiment } = await loadExperiment("examples/kv.yaml");
  expect(() => faultChoices(experiment, ["rewire"])).toThrow("does not support the fault rewire");
  const kill = (at: string) => ({ at, kind: "kill", target: { ordinals: [0] } });
  expect(isValidWithFaults(experiment, [kill("5s"), kill("20s")])).toBe(true);
  expect(isValidWithFaults(experiment, [kill("5s"), kill("6s")])).toBe(false);
});
