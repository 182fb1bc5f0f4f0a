import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { stringify } from "yaml";
import { z } from "zod";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { yamlValue } from "../schema/files/parse-yaml.ts";
import { OrreryHome } from "../toolchain/home.ts";

const entry = z.looseObject({ name: z.string() });
const kubeconfigSchema = z.looseObject({
  clusters: z.array(entry).nullish(),
  contexts: z.array(entry).nullish(),
  users: z.array(entry).nullish(),
});
type Kubeconfig = z.output<typeof kubeconfigSchema>;

/**
 * Path of the kubeconfig in use. As with kubectl it is made of all files of `KUBECONFIG`, else it is `~/.kube/config`.
 *
 * Pulumi's provider takes one file and resolves no relative paths in it. Where there are several files, or relative paths,
 * the answer is therefore a merged copy in Orrery's home. Stacks remember that path, and can be destroyed when
 * `KUBECONFIG` has changed.
 *
 * @throws EnvironmentError when one of several files cannot be read or is no kubeconfig
 */
export function defaultKubeconfig(env: NodeJS.ProcessEnv = process.env): string {
  const listed = (env.KUBECONFIG ?? "").split(delimiter).filter((path) => path !== "");
  const paths =
    listed.length === 0 ? [join(homedir(), ".kube", "config")] : [...new Set(listed.map((path) => resolve(path)))];
  const files = paths.flatMap(readIfPresent);
  const [first, ...others] = files;
  if (first === undefined) return paths[0] ?? "";
  const absolute = files.map(({ path, content }) => withAbsolutePaths(content, dirname(path)));
  if (others.length === 0 && isDeepStrictEqual([first.content], absolute)) return first.path;
  return keepMerged(OrreryHome.fromEnvironment(env), paths, mergeKubeconfigs(absolute));
}

/** True for a kubeconfig that is no path but the text itself, as the state of a stack on EKS has it. */
export const isKubeconfigText = (kubeconfig: string): boolean => kubeconfig.includes("\n");

/** Files that do not exist are skipped, as kubectl does. */
function readIfPresent(path: string): { readonly path: string; readonly content: Kubeconfig }[] {
  try {
    return [{ path, content: kubeconfigSchema.parse(yamlValue(readFileSync(path, "utf8"), path) ?? {}) }];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw new EnvironmentError(
      `The kubeconfig ${path} cannot be read: ${messageOf(error)}.`,
      "Fix the file, or remove it from KUBECONFIG.",
      { cause: error },
    );
  }
}

/** The first file that has a value wins; of two entries with one name the later is dropped as a whole. */
function mergeKubeconfigs(files: readonly Kubeconfig[]): Kubeconfig {
  const merged: Kubeconfig = {};
  for (const file of files) {
    for (const [key, value] of Object.entries(file)) {
      if (!merged[key]) merged[key] = value; // also an empty current-context
    }
  }
  for (const key of ["clusters", "contexts", "users"] as const) {
    const entries = files.flatMap((file) => file[key] ?? []);
    merged[key] = entries.filter(({ name }, index) => entries.findIndex((other) => other.name === name) === index);
  }
  return merged;
}

const pathKeys = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/** Paths in a kubeconfig are relative to its folder; a command without a slash is looked for on PATH. */
function withAbsolutePaths(config: Kubeconfig, folder: string): Kubeconfig {
  const resolved = structuredClone(config);
  const settings = [
    ...(resolved.clusters ?? []).map(({ cluster }) => cluster),
    ...(resolved.users ?? []).map(({ user }) => user),
  ].filter(isRecord);
  for (const one of settings) {
    for (const key of pathKeys) {
      const path = one[key];
      if (typeof path === "string" && path !== "") one[key] = resolve(folder, path);
    }
    const { exec } = one;
    if (isRecord(exec) && typeof exec.command === "string" && exec.command.includes("/")) {
      exec.command = resolve(folder, exec.command);
    }
  }
  return resolved;
}

const isRecord = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

/** The copy may hold credentials: only its owner can read it. */
function keepMerged(home: OrreryHome, paths: readonly string[], config: Kubeconfig): string {
  const folder = join(home.root, "kubeconfigs");
  const name = createHash("sha256").update(paths.join(delimiter)).digest("hex").slice(0, 12);
  const path = join(folder, `merged-${name}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const own = `${path}.${process.pid}`;
  writeFileSync(own, `# Merged from ${paths.join(", ")}; written again whenever it is used.\n${stringify(config)}`, {
    mode: 0o600,
  });
  renameSync(own, path); // others never read half a file
  return path;
}
