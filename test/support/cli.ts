import { spawn } from "node:child_process";
import { resolve } from "node:path";

export interface CommandOutcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface ExecuteOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** The text to write to the program's standard input. */
  readonly input?: string;
  readonly onStderr?: (text: string) => void;
  /** Terminates the program when aborted. Pass the test's signal to enforce its timeout. */
  readonly signal?: AbortSignal;
}

/** Runs a program to completion. A nonzero exit code is returned, not thrown. */
export function execute(
  program: string,
  args: readonly string[],
  options: ExecuteOptions = {},
): Promise<CommandOutcome> {
  return new Promise((done, reject) => {
    const child = spawn(program, args, {
      cwd: options.cwd ?? resolve("."),
      env: { ...process.env, ...options.env },
      stdio: [options.input === undefined ? "ignore" : "pipe", "pipe", "pipe"],
      signal: options.signal,
    });
    child.stdin?.end(options.input);
    const output = { stdout: "", stderr: "" };
    child.stdout?.on("data", (chunk: Buffer) => {
      output.stdout += chunk.toString();
    });
    child.stderr?.on("data", (chunk: Buffer) => {
      output.stderr += chunk.toString();
      options.onStderr?.(chunk.toString());
    });
    child.on("error", reject);
    child.on("close", (code) => done({ code: code ?? -1, ...output }));
  });
}

/** Runs the `orrery` command. */
export function orrery(args: readonly string[], env: NodeJS.ProcessEnv = {}, input?: string): Promise<CommandOutcome> {
  return execute(process.execPath, [resolve("cli/orrery.js"), ...args], {
    env,
    ...(input === undefined ? {} : { input }),
  });
}

/** Destroys a test's stack. Throws on failure, because leftover pods would take CPU time from later tests. */
export async function removeStack(file: string, env: NodeJS.ProcessEnv, ...options: string[]): Promise<void> {
  const { code, stderr } = await orrery(["destroy", file, "--remove", ...options], env);
  if (code === 0 || stderr.includes("there is no stack")) return;
  throw new Error(`the stack of ${file} still exists: ${stderr}`);
}
