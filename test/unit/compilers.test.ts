/** Checks the files that cannot import toolchain/compilers.ts against it. */
import { globSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { compilerImages, compilerVersions, oldestGo } from "../../toolchain/compilers.ts";
import { isVersionInRange } from "../../toolchain/version-range.ts";

/** Returns the first group of every match in some files. At least one match must exist. */
function statedIn(files: string, pattern: RegExp): { file: string; version: string }[] {
  const found = globSync(files).flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(pattern)].map(([, version = ""]) => ({ file, version })),
  );
  expect(found).not.toEqual([]);
  return found;
}

const pages = "{*.md,docs/**/*.md,{images,local,test,toolchain,nodes/*}/README.md}";
const workflows = ".github/workflows/*.yml";

test.each([
  ["Rust in the manual", pages, /\bRust(?:\]\S+)? ([\d.]+) or later/g, compilerVersions.rust],
  ["Go in the manual", pages, /\bGo(?:\]\S+)? ([\d.]+) or later/g, oldestGo],
  ["Rust in the workflows", workflows, /\brust:(\S+)/g, compilerImages.RUST.replace(/^.*rust:/, "")],
  ["Go in the workflows", workflows, /go-version(?:-file)?: (\S+)/g, "toolchain/go.mod"],
  ["Node.js in the workflows", workflows, /node-version: (\d+)/g, compilerVersions.node.split(".")[0]],
  ["Node.js in package.json", "package.json", /"node-linux-\w+": "(.+)"/g, compilerVersions.node],
])("%s has the pinned version", (_, files, pattern, pinned) => {
  expect(statedIn(files, pattern).filter(({ version }) => version !== pinned)).toEqual([]);
});

test.each([
  ["crate", "nodes/*/Cargo.toml", /^rust-version = "(.+)"/gm, compilerVersions.rust],
  ["Go module", "{nodes/*,toolchain}/{,*/}go.mod", /^go (.+)/gm, compilerVersions.go],
])("no %s asks for a newer compiler than the pinned one", (_, files, pattern, pinned) => {
  expect(statedIn(files, pattern).filter(({ version }) => !isVersionInRange(pinned, { min: version }))).toEqual([]);
});
