import { existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { type ExecOptions, run } from "../exec.ts";

/** Folders of the stand-ins, and of the modules that get them. */
export interface StandInFolders {
  /** Holds a folder for each import path that is replaced. */
  readonly from: string;
  /** Is emptied first. */
  readonly to: string;
}

/**
 * Helpers of tests that upstream compiles into its programs, with a test client of one package for each version of each
 * API group.
 */
const testHelpers = [
  "k8s.io/apiserver/pkg/admission/plugin/policy/generic/policy_test_context.go",
  "k8s.io/kubernetes/pkg/scheduler/backend/queue/testing.go",
];

/**
 * Leaves the heaviest packages out of a build. Go can replace modules, not packages: so each module is copied from Go's
 * cache, where it has been checked against go.sum, and gets our small package wherever we have one of that import path.
 *
 * @param options Environment of the Go command, and the folder of the module that is built
 * @returns the flag that makes Go build with the copies
 */
export async function placeStandIns(
  modules: readonly string[],
  { from, to }: StandInFolders,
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
    await run("cp", ["-R", source, copy]); // thousands of files: Node.js takes seconds
    await run("chmod", ["-R", "u+w", copy]); // Go may keep its cache read-only
    await run("find", [copy, "-name", "*_test.go", "-delete"]); // Go would read them
    if (existsSync(join(from, module))) await replacePackages(join(from, module), copy);
    replaced.push(`-replace=${module}=${copy}`);
  }
  for (const path of testHelpers) await rm(join(to, path), { force: true });
  if (modules.includes(kubernetesClient)) await leaveOutGroups(join(to, kubernetesClient));
  const goMod = join(to, "go.mod");
  await cp(join(options.cwd, "go.mod"), goMod);
  await cp(join(options.cwd, "go.sum"), join(to, "go.sum"));
  await run("go", ["mod", "edit", ...replaced, goMod], options);
  return `-modfile=${goMod}`;
}

/** The module of Kubernetes' clients. */
export const kubernetesClient = "k8s.io/client-go";

/** API groups that our programs and the Kubernetes plugin ask for; the compiler says when one is missing. */
const watched = ["coordination", "core", "networking", "storage"];
const groupsIn = {
  "kubernetes/clientset.go": [...watched, "apiserverinternal", "apps", "batch", "discovery"],
  "informers/factory.go": watched,
};

/**
 * Upstream's client has all API groups, and everything that belongs to them is compiled. Its files are generated, with lines for
 * each group: those of groups that nobody asks for are left out.
 */
export async function leaveOutGroups(client: string): Promise<void> {
  for (const [file, groups] of Object.entries(groupsIn)) {
    let text = await readFile(join(client, file), "utf8");
    const imports = /^\t(\w+) "k8s\.io\/client-go\/(?:kubernetes\/typed|informers)\/(\w+).*\n/gm;
    for (const [line, name, group = ""] of text.matchAll(imports)) {
      if (groups.includes(group) || group === "internalinterfaces") continue;
      text = text
        .replace(line, "")
        .replace(new RegExp(`^func .*\\b${name}\\..*\\n.*\\n}\\n`, "m"), "")
        .replace(new RegExp(`^.*\\b${name}\\.NewForConfig.*\\n(.*\\n){3}`, "m"), "") // with its check for an error
        .replaceAll(new RegExp(`^.*\\b${name}\\..*\\n`, "gm"), "");
    }
    await writeFile(join(client, file), text);
  }
  // Finds the informer of any resource by its name, which nobody does.
  const generic = join(client, "informers/generic.go");
  const text = await readFile(generic, "utf8");
  await writeFile(generic, text.replaceAll(/^\tcase .*\n.*\n|^\t\w+ "k8s\.io\/api\/.*\n/gm, ""));
}

/** Puts each of our packages in the place of the module's own. */
async function replacePackages(from: string, copy: string): Promise<void> {
  for (const entry of await readdir(from, { recursive: true, withFileTypes: true })) {
    const folder = join(copy, relative(from, entry.parentPath));
    if (entry.isFile()) await run("find", [folder, "-maxdepth", "1", "-name", "*.go", "-delete"]);
  }
  await cp(from, copy, { recursive: true });
}
