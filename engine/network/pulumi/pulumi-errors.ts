import { messageOf } from "../../../schema/errors.ts";
import { fileError } from "../../../toolchain/file-errors.ts";
import { PulumiFailure } from "./pulumi-command.ts";
import { foreignStackFileError } from "./stack-file.ts";

/** Converts the error of a stack command, replacing Pulumi's message if it is misleading. */
export function translatePulumiError(name: string, error: unknown): Error {
  const text = messageOf(error);
  if (text.includes("incorrect passphrase") || text.includes("decrypt")) {
    return foreignStackFileError(name, error);
  }
  return parseFileError(text) ?? (error instanceof Error ? error : new Error(text));
}

/** Maps Go's file system error messages to errno codes. */
const errnoCodes: Readonly<Record<string, string>> = {
  "permission denied": "EACCES",
  "read-only file system": "EROFS",
  "no space left on device": "ENOSPC",
  "disk quota exceeded": "EDQUOT",
  "is a directory": "EISDIR",
  "not a directory": "ENOTDIR",
};
const fileErrorPattern = new RegExp(`\\b(open|mkdir|write|rename) (\\S+): (${Object.keys(errnoCodes).join("|")})`);

function parseFileError(text: string): Error | undefined {
  const [found, syscall, path, reason = ""] = fileErrorPattern.exec(text) ?? [];
  return fileError(Object.assign(new Error(found), { code: errnoCodes[reason], syscall, path }));
}

/** Pulumi warns about a plugin on PATH, assuming a development build. Orrery always provides the plugin that way. */
const pluginWarning = /^.*warning: using pulumi-resource-\S+ from \$PATH.*\n/gm;

/**
 * Extracts the relevant part of pulumi's output after a failure: the diagnostics, the errors below a preview's plan, or
 * else the entire output.
 */
export function pulumiFailureText(error: unknown): string {
  const output = (error instanceof PulumiFailure ? error.output : "").replace(pluginWarning, "");
  const diagnostics = output.search(/^(Diagnostics:|error: )/m);
  const text = diagnostics >= 0 ? output.slice(diagnostics) : output;
  const outputs = text.search(/^(Outputs|Resources):/m);
  const relevant = (outputs > 0 ? text.slice(0, outputs) : text).trim();
  if (/Apply failed with \d+ conflict/.test(relevant))
    return `${relevant}\nThese fields were changed in the cluster. \`orrery up --drift restore\` overwrites them and keeps the data.`;
  return relevant === "" ? messageOf(error) : relevant;
}
