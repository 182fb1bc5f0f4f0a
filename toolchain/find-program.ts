import { access, constants, stat } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { type ExecOptions, exec } from "./exec.ts";
import type { ToolSpec, VersionProbe } from "./tool-spec.ts";
import { describeRange, isVersionInRange } from "./version-range.ts";

/** The result of searching PATH for a tool. */
export type ProgramSearchResult =
  | { readonly programs: Readonly<Record<string, string>>; readonly version: string; readonly reason?: undefined }
  | { readonly programs: undefined; readonly reason: string };

/**
 * Searches PATH, the system folders and the tool's extra folders for one folder that contains all of the tool's
 * programs in an accepted version. Programs from different folders are never mixed, because they might be incompatible.
 */
export async function findOnPath(
  spec: Omit<ToolSpec, "version">,
  environment: NodeJS.ProcessEnv,
  options: Pick<ExecOptions, "signal" | "uid" | "gid"> = {},
): Promise<ProgramSearchResult> {
  const probe = spec.probe;
  if (probe === undefined || spec.neverFromPath === true) return { programs: undefined, reason: "not taken from PATH" };
  const reasons: string[] = [];
  const [name, ...args] = probe.command;
  for (const folder of searchPath(spec, environment)) {
    const program = join(folder, name);
    if (!(await isExecutable(program))) continue;
    const missing = await missingPrograms(folder, spec.programs);
    if (missing.length > 0) {
      reasons.push(`${folder} has ${name} but not ${missing.join(", ")}`);
      continue;
    }
    const result = await exec(program, args, { ...options, env: environment, timeoutMs: 10_000 });
    const version = probe.pattern.exec(`${result.stdout}\n${result.stderr}`)?.[1];
    if (version === undefined)
      reasons.push(`${program} does not report its version${formatOutputSuffix(result.stderr)}`);
    else if (!isVersionInRange(version, probe)) {
      reasons.push(`${program} is version ${version}, but ${describeRange(probe)} is required`);
    } else {
      return { programs: Object.fromEntries(spec.programs.map((one) => [one, join(folder, one)])), version };
    }
  }
  return { programs: undefined, reason: reasons.length > 0 ? reasons.join("; ") : `${name} is not on PATH` };
}

/** Like {@link findOnPath}, but for a single program. */
export async function findProgram(
  probe: VersionProbe,
  environment: NodeJS.ProcessEnv,
  options?: Parameters<typeof findOnPath>[2],
): Promise<ProgramSearchResult> {
  return await findOnPath({ programs: [probe.command[0]], probe }, environment, options);
}

const formatOutputSuffix = (stderr: string) => {
  const [first] = stderr.trim().split("\n");
  return first ? `; its output was: ${first}` : "";
};

/** Returns the folders to search for a tool. */
export function searchPath({ folders = [] }: Pick<ToolSpec, "folders">, environment: NodeJS.ProcessEnv): string[] {
  const pathFolders = (environment.PATH ?? "").split(delimiter).filter((folder) => folder !== "");
  // Daemons are installed in these folders, but non-root users seldom have them on PATH.
  const system =
    process.platform === "linux" && pathFolders.length > 0 ? ["/usr/local/sbin", "/usr/sbin", "/sbin"] : [];
  const extra = folders.map((folder) => folder.replace(/^~/, environment.HOME ?? homedir()));
  return [...new Set([...pathFolders, ...system, ...extra])];
}

/** Returns true if the path is a file that this user can execute. */
export async function isExecutable(path: string): Promise<boolean> {
  try {
    await access(path, constants.X_OK);
    return (await stat(path)).isFile();
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ENOENT" || code === "EACCES" || code === "ENOTDIR" || code === "ELOOP") return false;
    throw error;
  }
}

async function missingPrograms(folder: string, programs: readonly string[]): Promise<string[]> {
  const checks = await Promise.all(programs.map((program) => isExecutable(join(folder, program))));
  return programs.filter((_, index) => checks[index] === false);
}
