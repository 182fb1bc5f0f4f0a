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
 * Returns the path of the effective kubeconfig. As in kubectl, it combines all files in `KUBECONFIG` and defaults to
 * `~/.kube/config`.
 *
 * Pulumi's provider accepts only one file and does not resolve relative paths in it. If there are several files or
 * relative paths, the result is therefore a merged copy in the Orrery home. Stacks store that path, so they can still
 * be destroyed after `KUBECONFIG` changes.
 *
 * @throws EnvironmentError if a file cannot be read or is not a kubeconfig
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
  return writeMergedKubeconfig(OrreryHome.fromEnvironment(env), paths, mergeKubeconfigs(absolute));
}

/**
 * Returns true if the value is inline kubeconfig content rather than a path. The state of an EKS stack stores it that
 * way.
 */
export const isKubeconfigText = (kubeconfig: string): boolean => kubeconfig.includes("\n");

/** Reads a kubeconfig file. Like kubectl, skips a file that does not exist. */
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

/**
 * Merges kubeconfigs. The first file that sets a value wins, and later entries with a duplicate name are dropped
 * entirely.
 */
function mergeKubeconfigs(files: readonly Kubeconfig[]): Kubeconfig {
  const merged: Kubeconfig = {};
  for (const file of files) {
    for (const [key, value] of Object.entries(file)) {
      if (!merged[key]) merged[key] = value; // An empty current-context also counts as unset.
    }
  }
  for (const key of ["clusters", "contexts", "users"] as const) {
    const entries = files.flatMap((file) => file[key] ?? []);
    merged[key] = entries.filter(({ name }, index) => entries.findIndex((other) => other.name === name) === index);
  }
  return merged;
}

const pathKeys = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/**
 * Resolves the paths in a kubeconfig relative to its folder. A command without a slash is left unchanged, because it is
 * looked up on PATH.
 */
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

/** Writes the merged kubeconfig and returns its path. It may contain credentials, so only its owner can read it. */
function writeMergedKubeconfig(home: OrreryHome, paths: readonly string[], config: Kubeconfig): string {
  const folder = join(home.root, "kubeconfigs");
  const name = createHash("sha256").update(paths.join(delimiter)).digest("hex").slice(0, 12);
  const path = join(folder, `merged-${name}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const temporary = `${path}.${process.pid}`;
  writeFileSync(
    temporary,
    `# Merged from ${paths.join(", ")}; written again whenever it is used.\n${stringify(config)}`,
    {
      mode: 0o600,
    },
  );
  renameSync(temporary, path); // The rename is atomic, so other processes never read a partial file.
  return path;
}
