import { messageOf } from "../../schema/errors.ts";
import { fileError } from "../../toolchain/file-errors.ts";
import { PulumiFailure } from "./pulumi-command.ts";
import { foreignStackFile } from "./stack-file.ts";

/** The error of a command on a stack, in our words where those of Pulumi mislead. */
export function explain(name: string, error: unknown): Error {
  const text = messageOf(error);
  if (text.includes("incorrect passphrase") || text.includes("decrypt")) {
    return foreignStackFile(name, error);
  }
  return refusedFile(text) ?? (error instanceof Error ? error : new Error(text));
}

/** How Go says errors of the file system. */
const codes: Readonly<Record<string, string>> = {
  "permission denied": "EACCES",
  "read-only file system": "EROFS",
  "no space left on device": "ENOSPC",
  "disk quota exceeded": "EDQUOT",
  "is a directory": "EISDIR",
  "not a directory": "ENOTDIR",
};
const fileErrors = new RegExp(`\\b(open|mkdir|write|rename) (\\S+): (${Object.keys(codes).join("|")})`);

function refusedFile(text: string): Error | undefined {
  const [found, syscall, path, reason = ""] = fileErrors.exec(text) ?? [];
  return fileError(Object.assign(new Error(found), { code: codes[reason], syscall, path }));
}

/** Pulumi takes a plugin on PATH for a developer's; here it is always there. */
const pluginWarning = /^.*warning: using pulumi-resource-kubernetes from \$PATH.*\n/gm;

/** The part of what pulumi printed that says what went wrong: its diagnostics, the errors below a preview's plan, or all of it. */
export function failureText(error: unknown): string {
  const output = (error instanceof PulumiFailure ? error.output : "").replace(pluginWarning, "");
  const diagnostics = output.search(/^(Diagnostics:|error: )/m);
  const text = diagnostics >= 0 ? output.slice(diagnostics) : output;
  const outputs = text.search(/^(Outputs|Resources):/m);
  const relevant = (outputs > 0 ? text.slice(0, outputs) : text).trim();
  return relevant === "" ? messageOf(error) : relevant;
}
