import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { EnvironmentError } from "../schema/errors.ts";

/** Options for starting a program. */
export interface ExecOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** The user ID to run the program as. Setting it requires root. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Kill the program after this many milliseconds. */
  readonly timeoutMs?: number;
  /** To stop the program, send SIGTERM first and SIGKILL after this many milliseconds. */
  readonly graceMs?: number;
  /** Called with each line of output as it appears. */
  readonly onLine?: (line: string, stream: "stdout" | "stderr") => void;
  /** The data for the standard input. */
  readonly input?: AsyncIterable<Uint8Array> | undefined;
  /** Receives the standard output, which is then not part of the result. */
  readonly output?: Writable;
}

/** The output and exit code of a program. */
export interface ExecResult {
  /** The exit code, or `null` if a signal terminated the program. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The errors of writing to a program that has exited. Its exit code says whether that is a failure. */
const closedPipeCodes = new Set(["EPIPE", "ECONNRESET", "ERR_STREAM_PREMATURE_CLOSE", "ERR_STREAM_DESTROYED"]);

/**
 * Runs a program until it exits. It gets a separate process group, so that an abort also kills its children. A non-zero
 * exit code is returned, not thrown.
 *
 * @throws the signal's reason if aborted, or the system error if the program cannot be started
 */
export async function exec(file: string, args: readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
  options.signal?.throwIfAborted();
  const child = spawn(file, args, {
    cwd: options.cwd,
    env: options.env ?? process.env,
    ...(options.uid === undefined ? {} : { uid: options.uid, gid: options.gid }),
    stdio: [options.input === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    detached: true,
  }) as ChildProcessByStdio<Writable | null, Readable, Readable>;
  const transfers = Promise.allSettled([
    options.input && child.stdin && pipeline(options.input, child.stdin),
    options.output && pipeline(child.stdout, options.output),
  ]);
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
    if (stream === "stdout" && options.output !== undefined) continue;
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
    const [sent, received] = await transfers;
    if (sent.status === "rejected" && !closedPipeCodes.has(sent.reason?.code)) throw sent.reason;
    if (received.status === "rejected") throw received.reason;
    return { code, ...output };
  } finally {
    clearTimeout(timer);
    clearTimeout(graceTimer);
    options.signal?.removeEventListener("abort", kill);
  }
}

/**
 * Runs a program that is expected to succeed, and returns its standard output.
 *
 * @throws Error with the command line, the exit code and the last lines of output
 */
export async function run(file: string, args: readonly string[], options: ExecOptions = {}): Promise<string> {
  const result = await exec(file, args, options);
  if (result.code === 0) return result.stdout;
  const tail = `${result.stdout}\n${result.stderr}`.trim().split("\n").slice(-12).join("\n");
  const how = result.code === null ? "was killed" : `exited with ${result.code}`;
  throw new Error(`${file} ${args.join(" ")} ${how}:\n${tail}`);
}

/**
 * Returns an error handler for running a program that users must install. The handler converts ENOENT to an
 * EnvironmentError, and rethrows any other error.
 */
export const missingProgramHandler =
  (what: string, fix: string) =>
  (error: NodeJS.ErrnoException): never => {
    throw error.code === "ENOENT" ? new EnvironmentError(what, fix, { cause: error }) : error;
  };

/** Returns the last lines of a program's stderr, or of its stdout if stderr is empty, for use in an error message. */
export function tail(result: ExecResult, lines = 4): string {
  const text = result.stderr.trim() === "" ? result.stdout : result.stderr;
  return text.trim().split("\n").slice(-lines).join("\n") || `it exited with ${result.code} and no output`;
}

const maxErrorLength = 600;

/**
 * Returns the last error in the output of buildah or Docker as one line. Earlier lines only report progress and retries. The error
 * has several lines if it quotes a response, such as the HTML page of a proxy.
 */
export function finalErrorIn(output: string): string {
  const lines = output.trim().split("\n");
  const start = lines.findLastIndex((line) => /^(Error: |Error response from daemon: )/.test(line));
  const text = lines
    .slice(start) // Without such a line, this is the last line.
    .join(" ")
    .replace(
      /<(style|script)\b.*?<\/\1>|<(!doctype|\/?(html|head|title|meta|link|body|center|div|span|h[1-6r]|br|p|a))\b[^<>]*>/gi,
      " ",
    )
    .replace(/\s+/g, " ")
    .trim();
  return text.length > maxErrorLength ? `${text.slice(0, maxErrorLength)}…` : text;
}

/** Parses a program's output as JSON. Returns undefined for other output, such as a plain-text error. */
export function tryParseJson(text: string): unknown {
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
    // ESRCH means that the process group has already exited.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
