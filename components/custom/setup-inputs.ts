import { posix } from "node:path";
import { shortHash } from "../kubernetes/short-hash.ts";

type Values = Readonly<Record<string, unknown>>;

/** A command and the files and variables that it can read, with all placeholders expanded. */
interface Setup {
  readonly command: readonly string[];
  readonly files: Values;
  readonly env: Values;
  /** The path of the command in the experiment. */
  readonly field: string;
}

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
 * Lists the fields that the result of a command depends on, each with its value or a hash. A file or variable is included only
 * if the command refers to it, directly or through another included one. Configuration that only the members read can
 * therefore change.
 */
export function setupInputs({ field: commandField, command, files, env }: Setup): Record<string, string> {
  const inputs = new Map<string, string>();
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
  visit(commandField, command.join("\0"));
  return Object.fromEntries(inputs);
}
