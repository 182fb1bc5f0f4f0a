import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { changeSettings, SettingsFile } from "../../../../cli/eks/settings-file.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

test("--set parses each value by the type of its setting, and an empty value removes one", () => {
  const changes = {
    zones: "[a, c]",
    apiAccess: "203.0.113.7/32",
    nodes: "5",
    kubernetes: "1.40",
    owner: "42",
    disk: "",
  };
  expect(changeSettings({ disk: 80, ttl: "8h" }, changes)).toEqual({
    zones: ["a", "c"],
    apiAccess: ["203.0.113.7/32"],
    nodes: 5,
    kubernetes: "1.40",
    owner: "42",
    ttl: "8h",
  });
});

test("writing the settings keeps the other keys and the comments of the file", async () => {
  const folder = await temporaryFolder();
  const path = join(folder, "Pulumi.team.yaml");
  const text =
    "encryptionsalt: v1:salt\nconfig:\n  orrery-eks:cluster:\n    nodes: 5 # for the large runs\n    ttl: 8h\n";
  await writeFile(path, text);
  await new SettingsFile(folder, "team").write({ nodes: 5, kubernetes: "1.40" });
  expect(await readFile(path, "utf8")).toBe(text.replace("ttl: 8h", 'kubernetes: "1.40"'));
});

test("removing the settings of a new file removes the file", async () => {
  const folder = await temporaryFolder();
  const file = new SettingsFile(folder, "team");
  await file.write({ nodes: 5 });
  expect(await file.read()).toEqual({ nodes: 5 });
  await file.write(undefined);
  expect(await readdir(folder)).toEqual([]);
});
