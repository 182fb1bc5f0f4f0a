import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { EnvironmentError } from "../schema/errors.ts";

/** Options for starting a program. */
export interface ExecOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Run it as another user; for root. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Kill the program after this many milliseconds. */
  readonly timeoutMs?: number;
  /** To stop the program, send SIGTERM first and SIGKILL after this many milliseconds. */
  readonly graceMs?: number;
  /** Called with each line of output as it appears. */
  readonly onLine?: (line: string, stream: "stdout" | "stderr") => void;
}

/** Output and exit code of a program. */
export interface ExecResult {
  /** Exit code; `null` when a signal ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a program to its end, in a process group of its own so that an abort takes its children along.
 * A non-zero exit is a result, not an error.
 *
 * @throws the signal's reason when aborted, and the system's error when the program cannot be started
 */
export async function exec(file: string, args: readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
  options.signal?.throwIfAborted();
  const child = spawn(file, args, {
    cwd: options.cwd,
    env: options.env ?? process.env,
    ...(options.uid === undefined ? {} : { uid: options.uid, gid: options.gid }),
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  let graceTimer: NodeJS.Timeout | undefined;
  const kill = () => {
    if (options.graceMs === undefined) return killGroup(child.pid, "SIGKILL");
    killGroup(child.pid, "SIGTERM");
    graceTimer ??= setTimeout(killGroup, options.graceMs, child.pid, "SIGKILL");
  };
  options.signal?.addEventListener("abort", kill, { once: true });
  const timer = options.timeoutMs === undefined ? undefined : setTimeout(kill, options.timeoutMs);
  const output = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].setEncoding("utf8");
    if (options.onLine === undefined) {
      child[stream].on("data", (text: string) => {
        output[stream] += text;
      });
    } else {
      const onLine = options.onLine;
      createInterface({ input: child[stream] }).on("line", (line) => {
        output[stream] += `${line}\n`;
        onLine(line, stream);
      });
    }
  }
  try {
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once("error", reject);
      child.once("close", resolve);
    });
    options.signal?.throwIfAborted();
    return { code, ...output };
  } finally {
    clearTimeout(timer);
    clearTimeout(graceTimer);
    options.signal?.removeEventListener("abort", kill);
  }
}

/**
 * Runs a program that is expected to succeed and returns what it printed on standard output.
 *
 * @throws Error with the command line, the exit code and the last lines of its output
 */
export async function run(file: string, args: readonly string[], options: ExecOptions = {}): Promise<string> {
  const result = await exec(file, args, options);
  if (result.code === 0) return result.stdout;
  const tail = `${result.stdout}\n${result.stderr}`.trim().split("\n").slice(-12).join("\n");
  const how = result.code === null ? "was killed" : `exited with ${result.code}`;
  throw new Error(`${file} ${args.join(" ")} ${how}:\n${tail}`);
}

/**
 * Handles the failure of a program that users install themselves.
 *
 * @throws EnvironmentError when it is not there, and any other error as it is
 */
export const explainMissing =
  (what: string, fix: string) =>
  (error: NodeJS.ErrnoException): never => {
    throw error.code === "ENOENT" ? new EnvironmentError(what, fix, { cause: error }) : error;
  };

/** The last lines a program printed, for an error; of its standard error unless that is silent. */
export function tail(result: ExecResult, lines = 4): string {
  const text = result.stderr.trim() === "" ? result.stdout : result.stderr;
  return text.trim().split("\n").slice(-lines).join("\n") || `it exited with ${result.code} and no output`;
}

/** Parses the output of a program; undefined when it is no JSON, such as an error in plain text. */
export function readJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function killGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch (error) {
    // The group has ended by itself between the decision and the signal.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
