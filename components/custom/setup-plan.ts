import { posix } from "node:path";
import { podVariables } from "../../schema/systems/custom-pods.ts";
import { shortHash } from "../kubernetes/short-hash.ts";

type Values = Readonly<Record<string, unknown>>;

/** The setup command and what it can read, with all placeholders replaced. */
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

const contains = (text: string, before: string, word: string, after: string): boolean =>
  new RegExp(`(?<!${before})${word.replaceAll(/\W/g, "\\$&")}(?!${after})`).test(text);

/** True if a text names a file by its path or its folder. A file also names those in its own folder without a path, as imports do. */
function namesFile(text: string, path: string, textFolder: string | undefined): boolean {
  const { dir, name } = posix.parse(path);
  if (contains(text, "[\\w.-]", path, "\\.?[\\w-]")) return true;
  for (let folder = dir; folder !== "/"; folder = posix.dirname(folder)) {
    if (contains(text, "[\\w.-]", folder, "/?\\.?[\\w-]")) return true;
  }
  return dir !== "/" && dir === textFolder && contains(text, "\\w", name, "\\w");
}

/**
 * Lists the fields that the result of setup depends on, each with its value or a hash. Files and variables count only if the
 * command names them, directly or through another one that counts. The members' own configuration can therefore change.
 */
export function setupInputs({ command, files, env, replicas }: Setup): Record<string, string> {
  const inputs = new Map([["network.replicas", String(replicas)]]);
  const visit = (field: string, value: unknown, folder?: string): void => {
    if (inputs.has(field)) return;
    inputs.set(field, `sha256:${shortHash(value, 16)}`);
    if (typeof value !== "string") return;
    for (const [path, content] of Object.entries(files)) {
      if (namesFile(value, path, folder)) visit(`network.files.${path}`, content, posix.dirname(path));
    }
    for (const [name, one] of Object.entries(env)) {
      if (contains(value, "\\w", name, "\\w")) visit(`network.env.${name}`, one);
    }
  };
  visit("network.setup.command", command.join("\0"));
  return Object.fromEntries([...inputs].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
