import { expect, test } from "vitest";
import { commandGroups, loadCommand } from "../../../cli/command-list.ts";
import { findExperiment } from "../../../engine/network/pulumi/find-stack.ts";

const commandsWithExperiment = Object.values(commandGroups)
  .flatMap(Object.keys)
  .filter((usage) => /[<[]experiment/.test(usage))
  .map((usage) => usage.split(" ", 1).join())
  .filter((name) => name !== "results"); // `orrery results` accepts a results folder, not an experiment file.

test.each([...commandsWithExperiment, "conformance", "study"])(
  "`orrery %s` accepts --set, like `orrery run`",
  async (name) => {
    expect((await loadCommand(name)).options.map(({ long }) => long)).toContain("--set");
  },
);

test("findExperiment applies --set before it determines the experiment's name, as `orrery run` does", async () => {
  const nameWith = async (set: Record<string, string>) => (await findExperiment("examples/kv.yaml", { set })).name;
  expect(await nameWith({ name: "other", "network.replicas": "5" })).toBe("other");
  expect(await nameWith({ "network.replicas": "5" })).toBe((await findExperiment("examples/kv.yaml", {})).name);
});

test("findExperiment rejects --set if the key is unknown, or if the experiment is given by name instead of as a file", async () => {
  await expect(findExperiment("examples/kv.yaml", { set: { nme: "other" } })).rejects.toThrow('unknown key "nme"');
  await expect(findExperiment("kv", { set: { name: "other" } })).rejects.toThrow('"kv" is a name');
});
