import { access, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { imageReferences } from "../../../images/archives.ts";
import { requireRust } from "../../../images/cargo.ts";
import { packageNames, packagesImportedBy } from "../../../images/npm-packages.ts";
import { hashTree } from "../../../images/parts.ts";
import { compilerImages, type ImageSpec, images, pulledImages } from "../../../images/table.ts";
import { temporaryHome } from "../toolchain/support.ts";

const root = join(import.meta.dirname, "../../..");

test("packages are read from imports; own files, Node's modules and types are none", () => {
  const text = [
    'import { Hono } from "hono";',
    'import { serve } from "@hono/node-server/conninfo";',
    'import type { Thing } from "only-types";',
    'import { readFile } from "node:fs/promises";',
    'import { own } from "./own.ts";',
    'import {\n  many,\n  lines,\n} from "spread";',
    'const late = await import("late");',
    'import "for-effect";',
  ].join("\n");
  expect(packageNames(text)).toEqual(["hono", "@hono/node-server", "spread", "late", "for-effect"]);
});

test("the driver's packages are installed ones, with what they depend on", async () => {
  const packages = await packagesImportedBy(root, ["workloads", "schema"]);
  const names = packages.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["zod", "hdr-histogram-js", "pako", "base64-js"]));
  expect(names).not.toContain("@pulumi/pulumi");
  for (const { folder } of packages) await access(join(folder, "package.json"));
});

test("packages of an installed Orrery are found above it, each with the versions that it needs itself", async () => {
  const top = await mkdtemp(join(tmpdir(), "orrery-packages-"));
  const installed = async (folder: string, version: string, dependencies: object = {}) => {
    await mkdir(join(top, folder), { recursive: true });
    const manifest = { name: folder.split("node_modules/").at(-1), version, dependencies };
    await writeFile(join(top, folder, "package.json"), JSON.stringify(manifest));
  };
  try {
    const orrery = "node_modules/orrery";
    await mkdir(join(top, orrery, "workloads"), { recursive: true });
    await writeFile(join(top, orrery, "workloads/driver.ts"), 'import "a";\nimport "b";\n');
    await installed("node_modules/a", "1.0.0", { b: "1" });
    await installed("node_modules/b", "1.0.0"); // the user's own, which `a` takes
    await installed(`${orrery}/node_modules/b`, "2.0.0", { a: "1" });
    const packages = await packagesImportedBy(join(top, orrery), ["workloads"]);
    expect(packages.map(({ place, version }) => `${place} ${version}`)).toEqual([
      "a 1.0.0",
      "a/node_modules/b 1.0.0",
      "b 2.0.0",
    ]);
  } finally {
    await rm(top, { recursive: true, force: true });
  }
});

test("an image's reference is known before anything of it is downloaded", async () => {
  const home = await temporaryHome();
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await imageReferences(home, ["kv"])).get("kv")).toMatch(/^orrery\.dev\/kv:[0-9a-f]{12}$/);
  await expect(access(home.root)).rejects.toThrow(/ENOENT/);
});

test("every image's build file, base and files exist", async () => {
  for (const spec of Object.values<ImageSpec>(images)) {
    await access(join(root, "images", spec.buildFile));
    if (spec.base !== undefined) expect(Object.keys(images)).toContain(spec.base);
    for (const part of spec.parts) if (part.kind === "files") await access(join(root, part.from));
  }
});

test("images that are pulled have a tag of their own, and Renovate finds them all", async () => {
  const { customManagers } = JSON.parse(await readFile(join(root, ".github/renovate.json"), "utf8"));
  const pattern = new RegExp(customManagers[0].matchStrings[0], "g");
  const found = [...(await readFile(join(root, "images/table.ts"), "utf8")).matchAll(pattern)];
  const upstream = Object.values<ImageSpec>(images).map((spec) => spec.upstream ?? "");
  const pulled = [...upstream, ...Object.values({ ...pulledImages, ...compilerImages })].filter((reference) =>
    /^[\w-]+\.[\w.]+\//.test(reference),
  );
  expect(found.map(([quoted]) => JSON.parse(quoted)).sort()).toEqual(pulled.sort());
  expect(found.map(({ groups }) => groups?.currentValue)).not.toContain("latest");
});

test("a tree's hash depends on names and contents, not on when it was made", async () => {
  const once = await hashTree(join(root, "images/base"));
  expect(await hashTree(join(root, "images/base"))).toBe(once);
  expect(await hashTree(join(root, "images/base/etc"))).not.toBe(once);
  expect(await hashTree(join(root, "images/nothing-here"))).toBe("none");
});

test("a tree's hash is not about texts and tests, which no image holds", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-tree-"));
  try {
    await writeFile(join(folder, "program.ts"), "run();");
    const once = await hashTree(folder);
    await writeFile(join(folder, "README.md"), "# What it does");
    await writeFile(join(folder, "program.test.ts"), "test();");
    expect(await hashTree(folder)).toBe(once);
    await writeFile(join(folder, "other.ts"), "run();");
    expect(await hashTree(folder)).not.toBe(once);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});

test("a Rust compiler that is missing, too old or not set up is named with what it says", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-cargo-"));
  const ask = (script?: string) => async () => {
    if (script !== undefined) await writeFile(join(folder, "cargo"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    await requireRust("nodes/kv", { PATH: folder });
  };
  await expect(ask()).rejects.toThrow("nodes/kv needs a Rust compiler, version 1.90 or later: cargo is not on PATH");
  await expect(ask("echo cargo 1.63.0")).rejects.toThrow("is version 1.63.0");
  await expect(ask("echo no default is configured >&2; exit 1")).rejects.toThrow(
    "its output was: no default is configured",
  );
  await expect(ask("echo cargo 1.95.0 and more")()).resolves.toBeUndefined();
  await rm(folder, { recursive: true });
});
