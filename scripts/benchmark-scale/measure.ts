import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

export interface ProcessUsage {
  readonly seconds: number;
  /** Includes child processes. */
  readonly cpuSeconds: number;
  /** The CPU usage in the busiest two-second interval, excluding the first interval. */
  readonly peakCores: number;
  /** The peak resident memory of the process itself. */
  readonly mebibytes: number;
}

/**
 * Starts a Node.js process. `usage` resolves when the process exits, or rejects with the process's output if it fails.
 */
export function spawnMeasured(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const startMs = performance.now();
  const child = spawn(process.execPath, ["--import", join(import.meta.dirname, "preload.ts"), ...args], {
    env: { ...process.env, CI: "true", ...env },
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (part: Buffer) => {
      output += part.toString();
    });
  }
  const usage = once(child, "close").then(([code]): ProcessUsage => {
    const usageJson = /^took (.*)$/m.exec(output)?.[1];
    if (code !== 0 || usageJson === undefined)
      throw new Error(`${args.join(" ")} exited with ${code}\n${output.slice(-6_000)}`);
    return { seconds: (performance.now() - startMs) / 1_000, ...JSON.parse(usageJson) };
  });
  return { usage, stop: () => void child.kill() };
}
