import { expect, test } from "vitest";
import { commandGroups, loadCommand } from "../../../cli/command-list.ts";
import { findExperiment } from "../../../cli/pulumi/find-stack.ts";

const commandsWithExperiment = Object.values(commandGroups)
  .flatMap(Object.keys)
  .filter((usage) => /[<[]experiment/.test(usage))
  .map((usage) => usage.split(" ", 1).join())
  .filter((name) => name !== "results"); // This command accepts the name of a results folder instead.

test.each([...commandsWithExperiment, "conformance", "study"])(
  "`orrery %s` accepts --set, like `orrery run`",
  async (name) => {
    expect((await loadCommand(name)).options.map(({ long }) => long)).toContain("--set");
  },
);

test("--set selects the same experiment name as `orrery run` does with that option", async () => {
  const nameWith = async (set: Record<string, string>) => (await findExperiment("examples/kv.yaml", { set })).name;
  expect(await nameWith({ name: "other", "network.replicas": "5" })).toBe("other");
  expect(await nameWith({ "network.replicas": "5" })).toBe((await findExperiment("examples/kv.yaml", {})).name);
});

test("findExperiment rejects --set with an unknown key, or with a name instead of a file", async () => {
  await expect(findExperiment("examples/kv.yaml", { set: { nme: "other" } })).rejects.toThrow('unknown key "nme"');
  await expect(findExperiment("kv", { set: { name: "other" } })).rejects.toThrow('"kv" is a name');
});
