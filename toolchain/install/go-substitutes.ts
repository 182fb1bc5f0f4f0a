import { existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { type ExecOptions, run } from "../exec.ts";
import type { GoBuild } from "../tool-spec.ts";

/** The folders for the substitute packages and the patched module copies. */
export interface SubstituteFolders {
  /** The source folder, which has a subfolder for each replaced import path. */
  readonly from: string;
  /** The destination folder for the module copies. It is emptied first. */
  readonly to: string;
}

/**
 * Test helpers that upstream compiles into its programs. They import a fake client that has one package for each
 * version of each API group.
 */
const testHelpers = [
  "k8s.io/apiserver/pkg/admission/plugin/policy/generic/policy_test_context.go",
  "k8s.io/kubernetes/pkg/scheduler/backend/queue/testing.go",
];

/**
 * Excludes the heaviest packages from a build. Go can replace only entire modules, so each module is copied from Go's
 * cache, where it was verified against go.sum. Packages in the copy are then overwritten with Orrery's small
 * substitutes.
 *
 * @param options The environment of the go command, and the folder of the module to build
 * @returns the flag that makes Go build with the copies
 */
export async function applySubstitutes(
  modules: readonly string[],
  { from, to }: SubstituteFolders,
  options: ExecOptions & { readonly cwd: string },
): Promise<string> {
  await rm(to, { recursive: true, force: true });
  await mkdir(to, { recursive: true });
  await run("go", ["mod", "download", ...modules], options);
  const listed = await run("go", ["list", "-m", "-f", "{{.Path}}\t{{.Dir}}", ...modules], options);
  const replaced: string[] = [];
  for (const line of listed.trim().split("\n")) {
    const [module = "", source = ""] = line.split("\t");
    const copy = join(to, module);
    await mkdir(dirname(copy), { recursive: true });
    await run("cp", ["-R", source, copy]); // Node.js would take seconds to copy these thousands of files.
    await run("chmod", ["-R", "u+w", copy]); // Go's module cache may be read-only.
    await run("find", [copy, "-name", "*_test.go", "-delete"]); // Go would otherwise parse the test files.
    if (existsSync(join(from, module))) await replacePackages(join(from, module), copy);
    replaced.push(`-replace=${module}=${copy}`);
  }
  for (const path of testHelpers) await rm(join(to, path), { force: true });
  if (modules.includes(kubernetesClient)) await removeUnusedApiGroups(join(to, kubernetesClient));
  const goMod = join(to, "go.mod");
  await cp(join(options.cwd, "go.mod"), goMod);
  await cp(join(options.cwd, "go.sum"), join(to, "go.sum"));
  await run("go", ["mod", "edit", ...replaced, goMod], options);
  return `-modfile=${goMod}`;
}

/** Replaces text in the module copies that {@link applySubstitutes} has made. */
export async function applyEdits(edits: NonNullable<GoBuild["edits"]>, copies: string): Promise<void> {
  for (const { file, from, to } of edits) {
    const text = await readFile(join(copies, file), "utf8");
    if (!text.includes(from)) throw new Error(`${file} cannot be patched, because it does not contain ${from}`);
    await writeFile(join(copies, file), text.replace(from, to));
  }
}

/** The module path of the Kubernetes Go client. */
export const kubernetesClient = "k8s.io/client-go";

/** The API groups that Orrery's programs and the Kubernetes plugin use. A missing group causes a compile error. */
const watchedApiGroups = ["coordination", "core", "networking", "storage"];
const apiGroupsByFile = {
  "kubernetes/clientset.go": [...watchedApiGroups, "apiserverinternal", "apps", "batch", "discovery"],
  "informers/factory.go": watchedApiGroups,
};

/**
 * Removes the unused API groups from a copy of client-go, so that they are not compiled. The affected files are
 * generated and have predictable lines for each group.
 */
export async function removeUnusedApiGroups(client: string): Promise<void> {
  for (const [file, groups] of Object.entries(apiGroupsByFile)) {
    let text = await readFile(join(client, file), "utf8");
    const imports = /^\t(\w+) "k8s\.io\/client-go\/(?:kubernetes\/typed|informers)\/(\w+).*\n/gm;
    for (const [line, name, group = ""] of text.matchAll(imports)) {
      if (groups.includes(group) || group === "internalinterfaces") continue;
      text = text
        .replace(line, "")
        .replace(new RegExp(`^func .*\\b${name}\\..*\\n.*\\n}\\n`, "m"), "")
        // This also removes the error check that follows the call.
        .replace(new RegExp(`^.*\\b${name}\\.NewForConfig.*\\n(.*\\n){3}`, "m"), "")
        .replaceAll(new RegExp(`^.*\\b${name}\\..*\\n`, "gm"), "");
    }
    await writeFile(join(client, file), text);
  }
  // This file looks up informers by resource name, which none of the programs need.
  const generic = join(client, "informers/generic.go");
  const text = await readFile(generic, "utf8");
  await writeFile(generic, text.replaceAll(/^\tcase .*\n.*\n|^\t\w+ "k8s\.io\/api\/.*\n/gm, ""));
}

/** Replaces packages in a module copy with Orrery's substitutes. */
async function replacePackages(from: string, copy: string): Promise<void> {
  for (const entry of await readdir(from, { recursive: true, withFileTypes: true })) {
    const folder = join(copy, relative(from, entry.parentPath));
    if (entry.isFile()) await run("find", [folder, "-maxdepth", "1", "-name", "*.go", "-delete"]);
  }
  await cp(from, copy, { recursive: true });
}
