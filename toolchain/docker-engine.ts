import { createWriteStream } from "node:fs";
import { z } from "zod";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import {
  type ExecOptions,
  type ExecResult,
  exec,
  finalErrorIn,
  missingProgramHandler,
  tail,
  tryParseJson,
} from "./exec.ts";
import { silentProgress, type WorkOptions } from "./progress.ts";

/** The version and resources of a Docker engine. */
export interface DockerEngine {
  readonly version: string;
  readonly cpus: number;
  /** The total memory, in bytes. */
  readonly memory: number;
}

const infoSchema = z.object({
  ServerVersion: z.string().default(""),
  NCPU: z.number().default(0),
  MemTotal: z.number().default(0),
  ServerErrors: z.array(z.string()).nullish(),
});

/**
 * Queries this machine's Docker engine.
 *
 * @throws EnvironmentError if docker is not installed, the engine is not running, or access is denied
 */
export async function dockerEngine(options: ExecOptions = {}): Promise<DockerEngine> {
  const result = await docker(["info", "--format", "{{json .}}"], { timeoutMs: 30_000, ...options });
  const info = infoSchema.safeParse(tryParseJson(result.stdout)).data;
  // If the engine is unreachable, docker prints only client information. Older versions still exit with code 0.
  const problem = info?.ServerErrors?.join(" ") || (info?.ServerVersion ? "" : lastLine(result));
  if (info === undefined || problem !== "") throw dockerEngineError(problem);
  return { version: info.ServerVersion, cpus: info.NCPU, memory: info.MemTotal };
}

/**
 * Runs docker until it exits. A non-zero exit code is returned, not thrown.
 *
 * Pass Orrery's files through the standard input and output, and not by their paths. Docker from Ubuntu's snap cannot
 * open hidden folders such as ~/.orrery.
 *
 * @throws EnvironmentError if docker is not installed
 */
export async function docker(args: readonly string[], options: ExecOptions): Promise<ExecResult> {
  const fix =
    "Install Docker (https://docs.docker.com/get-started/get-docker), or name another target. --target local needs Linux and root.";
  const missing = missingProgramHandler("This target needs Docker; there is no docker on PATH.", fix);
  return await exec("docker", args, options).catch(missing);
}

/** Runs `docker save` with the given arguments, and writes the archive to a file. */
export async function dockerSave(args: readonly string[], archive: string, options: ExecOptions): Promise<ExecResult> {
  const output = createWriteStream(archive);
  try {
    return await docker(["save", ...args], { ...options, output });
  } catch (error) {
    if (error !== output.errored) throw error;
    throw new EnvironmentError(
      `Cannot write the image archive ${archive}: ${messageOf(error)}.`,
      "Check that this folder is writable and that its disk has free space.",
      { cause: error },
    );
  }
}

/** Returns true if the Docker engine has the image. */
export async function hasImage(reference: string, options: ExecOptions = {}): Promise<boolean> {
  return (await imageId(reference, options)) !== undefined;
}

/** Returns the ID of an image, which identifies its content, or undefined if the Docker engine does not have it. */
export async function imageId(reference: string, options: ExecOptions = {}): Promise<string | undefined> {
  const { code, stdout } = await docker(["image", "inspect", "--format", "{{.Id}}", reference], options);
  return code === 0 ? stdout.trim() : undefined;
}

/**
 * Pulls an image unless the Docker engine already has it.
 *
 * @returns the reason if the pull fails, or undefined if the image is available
 */
export async function ensureImage(
  reference: string,
  { progress = silentProgress, signal }: WorkOptions,
): Promise<string | undefined> {
  if (await hasImage(reference, { signal })) return undefined;
  const task = `pull ${reference.split("@")[0]}`;
  progress.start(task);
  const result = await docker(["pull", "--quiet", reference], { signal });
  if (result.code === 0) return void progress.done(task);
  progress.fail(task, lastLine(result));
  return lastLine(result);
}

export function dockerEngineError(message: string): EnvironmentError {
  if (/permission denied/i.test(message)) {
    return new EnvironmentError(
      `Docker denies access to this user: ${message}.`,
      "Add the user to the group docker (usermod -aG docker <user>, then log in again), or run as root.",
    );
  }
  return new EnvironmentError(
    `Docker is not responding: ${message.replace(/[.?]+$/, "") || "docker info printed nothing"}.`,
    "Start Docker (systemctl start docker, or Docker Desktop) and check that `docker info` succeeds.",
  );
}

/** Returns the last error in docker's output as one line, for use in an error message. */
export const lastLine = (result: ExecResult): string =>
  finalErrorIn(tail(result, Number.POSITIVE_INFINITY)).replace(/\.$/, "");
