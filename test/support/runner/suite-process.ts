import { spawn } from "node:child_process";
import { once } from "node:events";
import { sendSignal } from "../../../local/cluster/processes.ts";
import { addToTally, readTally, tallyVariable } from "./tally.ts";

interface SuiteProcess {
  readonly name: string;
  /** Arguments of `vitest run`. */
  readonly args: readonly string[];
  /** The file that collects the results. */
  readonly tally: string;
  /** Interrupts the suite. */
  readonly interrupt: AbortSignal;
  readonly stdio?: "inherit" | "ignore";
}

/**
 * Runs a suite in its own vitest process, and adds its time to the tally. A suite that does not finish, or that contains no
 * test, is added as a failure.
 */
export async function runSuite({ name, args, tally, interrupt, stdio = "inherit" }: SuiteProcess): Promise<void> {
  if (interrupt.aborted) {
    addToTally(tally, { failures: [`suite ${name} was not started, because the run was interrupted.`] });
    return;
  }
  const before = readTally(tally);
  const startMs = performance.now();
  const child = spawn(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...args], {
    stdio: ["ignore", stdio, stdio],
    env: { ...process.env, [tallyVariable]: tally },
    detached: true,
  });
  const stop = () => child.kill("SIGINT");
  interrupt.addEventListener("abort", stop);
  const [code, killedBy] = (await once(child, "exit")) as [number | null, string | null];
  interrupt.removeEventListener("abort", stop);
  sendSignal(-(child.pid as number), "SIGKILL"); // An interrupted test leaves processes in the group.

  const after = readTally(tally);
  const failures: string[] = [];
  if (after.failures.length === before.failures.length) {
    if (code !== 0) {
      failures.push(`suite ${name} did not finish: vitest ended with ${killedBy ?? `exit code ${code}`}.`);
    } else if (after.passed + after.skips.length === before.passed + before.skips.length) {
      failures.push(`suite ${name} ran no test.`);
    }
  }
  addToTally(tally, { failures, suites: [{ name, ms: performance.now() - startMs }] });
}
