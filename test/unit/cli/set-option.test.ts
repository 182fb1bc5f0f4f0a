import { expect, test } from "vitest";
import { commandGroups, loadCommand } from "../../../cli/command-list.ts";
import { findExperiment } from "../../../cli/pulumi/find-stack.ts";

const takeExperiments = Object.values(commandGroups)
  .flatMap(Object.keys)
  .filter((usage) => /[<[]experiment/.test(usage))
  .map((usage) => usage.split(" ", 1).join())
  .filter((name) => name !== "results"); // takes the name of a results folder

test.each([...takeExperiments, "conformance", "study"])("%s accepts the --set of run", async (name) => {
  expect((await loadCommand(name)).options.map(({ long }) => long)).toContain("--set");
});

test("--set selects the experiment that run deployed with it", async () => {
  const nameWith = async (set: Record<string, string>) => (await findExperiment("examples/kv.yaml", { set })).name;
  expect(await nameWith({ name: "other", "network.replicas": "5" })).toBe("other");
  expect(await nameWith({ "network.replicas": "5" })).toBe((await findExperiment("examples/kv.yaml", {})).name);
});

test("a --set that cannot be applied selects no experiment", async () => {
  await expect(findExperiment("examples/kv.yaml", { set: { nme: "other" } })).rejects.toThrow('unknown key "nme"');
  await expect(findExperiment("kv", { set: { name: "other" } })).rejects.toThrow('"kv" is a name');
});
