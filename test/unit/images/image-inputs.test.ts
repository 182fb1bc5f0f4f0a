import { access, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { imageReferences } from "../../../images/archives.ts";
import { packageNames, packagesImportedBy } from "../../../images/npm-packages.ts";
import { hashTree } from "../../../images/parts.ts";
import { type ImageSpec, images, pulledImages } from "../../../images/table.ts";
import { compilerImages } from "../../../toolchain/compilers.ts";
import { temporaryHome } from "../../support/toolchain.ts";

const root = join(import.meta.dirname, "../../..");

test("packageNames lists imported packages and skips relative, built-in and type-only imports", () => {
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

test("lists the installed packages that the driver imports, including transitive dependencies", async () => {
  const packages = await packagesImportedBy(root, ["workloads", "schema"]);
  const names = packages.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["zod", "hdr-histogram-js", "pako", "base64-js"]));
  expect(names).not.toContain("@pulumi/pulumi");
  for (const { folder } of packages) await access(join(folder, "package.json"));
});

test("if Orrery is installed in node_modules, finds hoisted packages and the dependency version that each package requires", async () => {
  const projectRoot = await mkdtemp(join(tmpdir(), "orrery-packages-"));
  const install = async (folder: string, version: string, dependencies: object = {}) => {
    await mkdir(join(projectRoot, folder), { recursive: true });
    const manifest = { name: folder.split("node_modules/").at(-1), version, dependencies };
    await writeFile(join(projectRoot, folder, "package.json"), JSON.stringify(manifest));
  };
  try {
    const orrery = "node_modules/orrery";
    await mkdir(join(projectRoot, orrery, "workloads"), { recursive: true });
    await writeFile(join(projectRoot, orrery, "workloads/driver.ts"), 'import "a";\nimport "b";\n');
    await install("node_modules/a", "1.0.0", { b: "1" });
    await install("node_modules/b", "1.0.0"); // The user's version of `b`, which package `a` also uses.
    await install(`${orrery}/node_modules/b`, "2.0.0", { a: "1" });
    const packages = await packagesImportedBy(join(projectRoot, orrery), ["workloads"]);
    expect(packages.map(({ place, version }) => `${place} ${version}`)).toEqual([
      "a 1.0.0",
      "a/node_modules/b 1.0.0",
      "b 2.0.0",
    ]);
  } finally {
    await rm(projectRoot, { recursive: true, force: true });
  }
});

test("computes an image's reference without downloading anything", async () => {
  const home = await temporaryHome();
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await imageReferences(home, ["kv"])).get("kv")).toMatch(/^orrery\.dev\/kv:[0-9a-f]{12}$/);
  await expect(access(home.root)).rejects.toThrow(/ENOENT/);
});

test("the build file, base image and source files of every image exist", async () => {
  for (const spec of Object.values<ImageSpec>(images)) {
    await access(join(root, "images", spec.buildFile));
    if (spec.base !== undefined) expect(Object.keys(images)).toContain(spec.base);
    for (const part of spec.parts) if (part.kind === "files") await access(join(root, part.from));
  }
});

test("no pulled image uses the latest tag, and Renovate's pattern matches every pulled image", async () => {
  const { customManagers } = JSON.parse(await readFile(join(root, ".github/renovate.json"), "utf8"));
  const pattern = new RegExp(customManagers[0].matchStrings[0], "g");
  const files: string[] = customManagers[0].managerFilePatterns;
  const texts = await Promise.all(files.map((file) => readFile(join(root, file), "utf8")));
  const found = [...texts.join("\n").matchAll(pattern)];
  const upstream = Object.values<ImageSpec>(images).map((spec) => spec.upstream ?? "");
  const pulled = [...upstream, ...Object.values({ ...pulledImages, ...compilerImages })].filter((reference) =>
    /^[\w-]+\.[\w.]+\//.test(reference),
  );
  expect(found.map(([quoted]) => JSON.parse(quoted)).sort()).toEqual(pulled.sort());
  expect(found.map(({ groups }) => groups?.currentValue)).not.toContain("latest");
});

test('hashTree is stable for one directory, differs between directories, and returns "none" for a missing one', async () => {
  const originalHash = await hashTree(join(root, "images/base"));
  expect(await hashTree(join(root, "images/base"))).toBe(originalHash);
  expect(await hashTree(join(root, "images/base/etc"))).not.toBe(originalHash);
  expect(await hashTree(join(root, "images/nothing-here"))).toBe("none");
});

test("hashTree ignores Markdown and test files, which images do not contain", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-tree-"));
  try {
    await writeFile(join(folder, "program.ts"), "run();");
    const originalHash = await hashTree(folder);
    await writeFile(join(folder, "README.md"), "# What it does");
    await writeFile(join(folder, "program.test.ts"), "test();");
    expect(await hashTree(folder)).toBe(originalHash);
    await writeFile(join(folder, "other.ts"), "run();");
    expect(await hashTree(folder)).not.toBe(originalHash);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
