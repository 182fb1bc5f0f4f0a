/** An installed package builds its images and tools from its own files, so it must contain all their inputs. */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { z } from "zod";
import { isCopiedToImage, sourcesOf } from "../../images/parts.ts";
import { type ImagePart, type ImageSpec, images } from "../../images/table.ts";
import { projectSourceFolders, type ToolSpec } from "../../toolchain/tool-spec.ts";
import { tools } from "../../toolchain/versions.ts";
import { execute } from "../support/cli.ts";

const pack = await execute("npm", ["pack", "--dry-run", "--json", "--ignore-scripts"]);
const packSchema = z.array(z.object({ files: z.array(z.object({ path: z.string() })) }));
// npm 12 prints an object by package name, and older versions print an array.
const archives = packSchema.parse(Object.values(JSON.parse(pack.stdout)));
const packed = new Set(archives.flatMap(({ files }) => files.map(({ path }) => path)));
const tracked = (await execute("git", ["ls-files"])).stdout.split("\n");
const manifest = JSON.parse(await readFile("package.json", "utf8"));

const recipes = Object.values<ImageSpec>(images);
const parts = recipes.flatMap((recipe) => recipe.parts);
const filesBelow = (path: string) => tracked.filter((file) => file === path || file.startsWith(`${path}/`));
const missing = (files: readonly string[]) => [...new Set(files)].filter((file) => !packed.has(file));

function inputsOf(part: ImagePart): readonly string[] {
  if (part.kind === "cargo" || part.kind === "tool") return sourcesOf(part);
  if (part.kind === "files") return [part.from];
  if (part.kind === "npm") return part.importedBy;
  return part.kind === "npm-project" ? [part.project] : [];
}

test("the package has the build files and the inputs of every image", () => {
  const inputs = [...recipes.map(({ buildFile }) => `images/${buildFile}`), ...parts.flatMap(inputsOf)];
  const files = inputs.flatMap(filesBelow).filter(isCopiedToImage);
  expect(files).toContain("nodes/mesh/Cargo.lock");
  expect(missing(files)).toEqual([]);
});

test("the package has every Go module that builds a tool, with its embedded files", () => {
  const builds = Object.values<ToolSpec>(tools).flatMap(({ build = [] }) => build);
  const files = builds.flatMap((build) => [build.module, ...projectSourceFolders(build)]).flatMap(filesBelow);
  expect(files).toContain("nodes/dht/schema.sql");
  expect(missing(files.filter(isCopiedToImage))).toEqual([]);
});

test("the package has every target that a Cargo.toml declares, without which Cargo refuses the manifest", async () => {
  const targets: string[] = [];
  const folders = { bin: "src/bin", test: "tests", bench: "benches", example: "examples" };
  for (const crate of parts.flatMap((part) => (part.kind === "cargo" ? [part.crate] : []))) {
    const text = await readFile(join(crate, "Cargo.toml"), "utf8");
    for (const [, kind, table = ""] of text.matchAll(/^\[\[(bin|test|bench|example)\]\]\n((?:.+\n)+)/gm)) {
      const field = (name: string) => new RegExp(`^${name} = "(.+)"`, "m").exec(table)?.[1];
      const stem = `${Object(folders)[String(kind)]}/${field("name")}`;
      const candidates = [field("path") ?? `${stem}.rs`, `${stem}/main.rs`, "src/main.rs"];
      targets.push(candidates.map((path) => join(crate, path)).find((path) => existsSync(path)) ?? stem);
    }
  }
  expect(targets).toContain("nodes/mesh/tests/traffic.rs");
  expect(missing(targets)).toEqual([]);
});

test("the package has every file that its Rust sources include", async () => {
  const included: string[] = [];
  for (const file of [...packed].filter((path) => path.endsWith(".rs"))) {
    const text = await readFile(file, "utf8");
    for (const [, path = ""] of text.matchAll(/include(?:_str|_bytes)?!\("([^"]+)"\)/g))
      included.push(join(dirname(file), path));
  }
  expect(missing(included)).toEqual([]);
});

test("installing the package makes Pulumi download no plugin but that of Kubernetes", async () => {
  const { packages } = JSON.parse(await readFile("package-lock.json", "utf8"));
  const plugins: string[] = [];
  for (const folder of Object.keys(packages).filter((name) => !packages[name].dev && existsSync(name))) {
    const { pulumi } = JSON.parse(await readFile(join(folder, "package.json"), "utf8"));
    if (pulumi?.resource) plugins.push(folder);
  }
  expect(plugins).toEqual(["node_modules/@pulumi/kubernetes"]);
});

test("every entry point has types for projects that do not read `exports`", () => {
  const { ".": main, ...others } = manifest.exports;
  const entries = Object.entries(others).filter(([, target]) => typeof target !== "string");
  const expected = entries.map(([name, target]) => [name.slice("./".length), [Object(target).types]]);
  expect(manifest.types).toBe(main.types);
  expect(manifest.typesVersions["*"]).toEqual(Object.fromEntries(expected));
});

test("the package has every page that its code or its examples name", async () => {
  const isShipped = (file: string) => /\.(ts|ya?ml|go|py|rs)$/.test(file) && !/^(test|scripts|\.github)\//.test(file);
  const named: string[] = [];
  for (const file of tracked.filter(isShipped)) {
    const text = await readFile(file, "utf8");
    // The comments of the TypeScript source are for readers of the repository.
    const messages = file.endsWith(".ts") ? text.replaceAll(/\/\*.*?\*\/|(?<!:)\/\/ .*?$/gms, "") : text;
    named.push(...(messages.match(/(?<![\w./-])(docs\/[\w/-]+|[a-z][\w/-]*\/README)\.md/g) ?? []));
  }
  expect(named).toContain("docs/reference/results-reference.md");
  expect(missing(named)).toEqual([]);
});
