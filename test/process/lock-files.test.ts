import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { expect, test } from "vitest";
import { execute } from "../support/cli.ts";

/** Users who install or build the project must be able to choose their package registry. */
test("no lock file or configuration file pins a package registry or mirror", async () => {
  const { stdout } = await execute("git", ["ls-files", "-z"]);
  const files = stdout.split("\0");
  const filesNamed = (...names: string[]) => files.filter((file) => names.includes(basename(file)));
  expect(filesNamed(".npmrc", ".yarnrc", ".yarnrc.yml", "go.env")).toEqual([]);
  expect(files.filter((file) => file.includes(".cargo/"))).toEqual([]);

  const npm = await Promise.all(filesNamed("package-lock.json").map((file) => readFile(file, "utf8")));
  expect(npm.length).toBeGreaterThan(1);
  expect(npm.flatMap((text) => text.match(/"resolved": .*/g) ?? [])).toEqual([]);
  const cargo = await Promise.all(filesNamed("Cargo.lock").map((file) => readFile(file, "utf8")));
  const sources = cargo.flatMap((text) => text.match(/(?<=^source = ").*(?="$)/gm) ?? []);
  expect([...new Set(sources)]).toEqual(["registry+https://github.com/rust-lang/crates.io-index"]); // Cargo's default.
});
