import { expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { addChecker } from "../../../../schema/checkers/registry.ts";
import { parseExperiment } from "../../../../schema/load.ts";

function parsed(waive: readonly string[], objectives: readonly object[] = []) {
  const workload = { operations: { put: 1, get: 1 }, arrival: { rate: "100/s" }, phases: { measure: "30s" } };
  const experiment = { schema: "orrery/v1", name: "kv", network: { system: "kv" }, workload, waive, objectives };
  return parseExperiment(stringify(experiment), "kv.yaml").experiment;
}

test("the properties of the system's checkers can be waived", () => {
  const waive = ["durability", "convergence", "linearizability"];
  expect(parsed(waive).waive).toEqual(waive);
});

test.each([
  ["a misspelled name", "durabilty"],
  ["a property of another system", "agreement"],
  ["a checker that has no property", "replication"],
])("rejects %s and lists the valid property names", (_, name) => {
  expect(() => parsed([name])).toThrow(new RegExp(`waive\\[0\\].*no property "${name}".*durability, convergence`, "s"));
});

test("rejects waiving a property, such as durability, only if an objective uses a metric that counts its violations", () => {
  const objectives = [{ metric: "lost_writes", max: 0 }];
  expect(() => parsed(["durability"], objectives)).toThrow(/objective on lost_writes needs the property durability/);
  expect(parsed(["convergence"], objectives).waive).toEqual(["convergence"]);
});

test("if a custom checker declares no `properties`, `waive` accepts the checker's name instead", () => {
  onTestFinished(addChecker({ name: "forks", title: "Forks", metrics: {}, judge: () => undefined }));
  expect(parsed(["forks"]).waive).toEqual(["forks"]);
});
