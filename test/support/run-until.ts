import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { cluster } from "./cluster.ts";

/** Starts a command, and returns once it has printed a line. The result ends it, by default with SIGKILL. */
export async function runUntil(
  args: readonly string[],
  line: RegExp,
  signal: NodeJS.Signals = "SIGKILL",
): Promise<() => Promise<unknown>> {
  const env = { ...process.env, ...cluster.environment() };
  const child = spawn(process.execPath, ["cli/orrery.js", ...args], { env, stdio: ["ignore", "ignore", "pipe"] });
  const exited = once(child, "exit");
  const kill = async () => void (child.kill(signal) && (await exited));
  onTestFinished(kill);
  const lines: string[] = [];
  for await (const text of createInterface(child.stderr)) {
    if (line.test(text)) return kill;
    lines.push(text);
  }
  throw new Error(`the command ended before it printed ${line}:\n${lines.join("\n")}`);
}
