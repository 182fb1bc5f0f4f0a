import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { type ExecOptions, type ExecResult, exec, explainMissing, readJson, tail } from "./exec.ts";
import { silentProgress, type WorkOptions } from "./progress.ts";

/** Resources of a Docker engine. */
export interface DockerEngine {
  readonly version: string;
  readonly cpus: number;
  /** Bytes. */
  readonly memory: number;
}

const infoSchema = z.object({
  ServerVersion: z.string().default(""),
  NCPU: z.number().default(0),
  MemTotal: z.number().default(0),
  ServerErrors: z.array(z.string()).nullish(),
});

/**
 * The Docker engine of this machine.
 *
 * @throws EnvironmentError when there is no docker command, no engine behind it, or no right to talk to it
 */
export async function dockerEngine(options: ExecOptions = {}): Promise<DockerEngine> {
  const result = await docker(["info", "--format", "{{json .}}"], { timeoutMs: 30_000, ...options });
  const info = infoSchema.safeParse(readJson(result.stdout)).data;
  // With no engine behind it, docker tells what it knows of the client; older versions end with 0 even so.
  const problem = info?.ServerErrors?.join(" ") || (info?.ServerVersion ? "" : lastLine(result));
  if (info === undefined || problem !== "") throw engineProblem(problem);
  return { version: info.ServerVersion, cpus: info.NCPU, memory: info.MemTotal };
}

/**
 * Runs docker to its end. A non-zero exit is a result.
 *
 * @throws EnvironmentError when there is no docker command
 */
export async function docker(args: readonly string[], options: ExecOptions): Promise<ExecResult> {
  const fix =
    "Install Docker (https://docs.docker.com/get-started/get-docker), or name another target. --target local needs Linux and root.";
  const missing = explainMissing("This target needs Docker; there is no docker on PATH.", fix);
  return await exec("docker", args, options).catch(missing);
}

/** True when the engine has the image. */
export async function hasImage(reference: string, options: ExecOptions = {}): Promise<boolean> {
  return (await docker(["image", "inspect", "--format", "{{.Id}}", reference], options)).code === 0;
}

/**
 * Pulls an image that the engine lacks.
 *
 * @returns why it cannot be pulled, undefined when it is there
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

export function engineProblem(message: string): EnvironmentError {
  if (/permission denied/i.test(message)) {
    return new EnvironmentError(
      `Docker denies access to this user: ${message}.`,
      "Add the user to the group docker (usermod -aG docker <user>, then log in again), or run as root.",
    );
  }
  return new EnvironmentError(
    `Docker is not responding: ${message || "docker info printed nothing"}.`,
    "Start Docker (systemctl start docker, or Docker Desktop) and check that `docker info` succeeds.",
  );
}

/** The last line that docker printed, for an error. */
export const lastLine = (result: ExecResult): string => tail(result, 1).replace(/\.$/, "");
