import { posix } from "node:path";
import { podVariables } from "../../schema/systems/custom-pods.ts";
import { shortHash } from "../kubernetes/short-hash.ts";

type Values = Readonly<Record<string, unknown>>;

/** The setup command and the files and variables that it can read, with all placeholders expanded. */
interface Setup {
  readonly command: readonly string[];
  readonly files: Values;
  readonly env: Values;
  readonly replicas: number;
}

/** Returns the variables that have the same value in every member. */
export const commonVariables = <Value>(env: Readonly<Record<string, Value>>): Record<string, Value> =>
  Object.fromEntries(
    Object.entries(env).filter(
      ([, value]) => !Object.values(podVariables).some((name) => `${value}`.includes(`$(${name})`)),
    ),
  );

const escapeRegExp = (word: string): string => word.replaceAll(/\W/g, "\\$&");

/**
 * Returns a pattern that matches references to a file: its path, its bare name, one of its parent folders, or an import
 * of it as a module.
 */
function fileReferencePattern(path: string): RegExp {
  const { dir, base, name } = posix.parse(path);
  const folders = dir.split("/").map((_, index, all) => all.slice(0, index + 1).join("/"));
  const paths = [path, base, ...folders.filter((folder) => folder.length > 1)].map(escapeRegExp).join("|");
  return new RegExp(`(?<![\\w-]/?)(${paths})(?!/?\\.?[\\w-])|(import|from|require|-m)\\W+${escapeRegExp(name)}\\b`);
}

/**
 * Lists the fields that the setup result depends on, each with its value or a hash. A file or variable is included only
 * if the command refers to it, directly or through another included one. Configuration that only the members read can
 * therefore change.
 */
export function setupInputs({ command, files, env, replicas }: Setup): Record<string, string> {
  const inputs = new Map([["network.replicas", String(replicas)]]);
  const visit = (field: string, value: unknown): void => {
    if (inputs.has(field)) return;
    inputs.set(field, `sha256:${shortHash(value, 16)}`);
    if (typeof value !== "string") return;
    for (const [path, content] of Object.entries(files)) {
      if (fileReferencePattern(path).test(value)) visit(`network.files.${path}`, content);
    }
    for (const [name, one] of Object.entries(env)) {
      if (new RegExp(`\\b${name}\\b`).test(value)) visit(`network.env.${name}`, one);
    }
  };
  visit("network.setup.command", command.join("\0"));
  return Object.fromEntries([...inputs].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
