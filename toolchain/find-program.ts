import { access, constants, stat } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { type ExecOptions, exec } from "./exec.ts";
import type { ToolSpec, VersionProbe } from "./tool-spec.ts";
import { describeRange, isAccepted } from "./version-range.ts";

/** Result of looking for a tool on PATH. */
export type Found =
  | { readonly programs: Readonly<Record<string, string>>; readonly version: string; readonly reason?: undefined }
  | { readonly programs: undefined; readonly reason: string };

/**
 * Looks through PATH, the system's own folders and those the table names for one folder that holds all programs of a
 * tool in an accepted version. Programs of different folders are never mixed: they might not fit together.
 */
export async function findOnPath(
  spec: Omit<ToolSpec, "version">,
  environment: NodeJS.ProcessEnv,
  options: Pick<ExecOptions, "signal" | "uid" | "gid"> = {},
): Promise<Found> {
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
    if (version === undefined) reasons.push(`${program} does not report its version${said(result.stderr)}`);
    else if (!isAccepted(version, probe)) {
      reasons.push(`${program} is version ${version}, but ${describeRange(probe)} is required`);
    } else {
      return { programs: Object.fromEntries(spec.programs.map((one) => [one, join(folder, one)])), version };
    }
  }
  return { programs: undefined, reason: reasons.length > 0 ? reasons.join("; ") : `${name} is not on PATH` };
}

/** {@link findOnPath} for a single program. */
export async function findProgram(
  probe: VersionProbe,
  environment: NodeJS.ProcessEnv,
  options?: Parameters<typeof findOnPath>[2],
): Promise<Found> {
  return await findOnPath({ programs: [probe.command[0]], probe }, environment, options);
}

const said = (stderr: string) => {
  const [first] = stderr.trim().split("\n");
  return first ? `; its output was: ${first}` : "";
};

/** The folders a tool is looked for in. */
export function searchPath({ folders = [] }: Pick<ToolSpec, "folders">, environment: NodeJS.ProcessEnv): string[] {
  const own = (environment.PATH ?? "").split(delimiter).filter((folder) => folder !== "");
  // Users who are not root seldom have these on PATH, though servers live there.
  const system = process.platform === "linux" && own.length > 0 ? ["/usr/local/sbin", "/usr/sbin", "/sbin"] : [];
  const extra = folders.map((folder) => folder.replace(/^~/, environment.HOME ?? homedir()));
  return [...new Set([...own, ...system, ...extra])];
}

/** True for a file that this user may execute. */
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
