/**
 * This module is preloaded into each measured process. It reports the process's resource usage, and stubs DNS lookups
 * to return the simulated agents.
 */
import dns from "node:dns/promises";
import { readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const agents = process.env.BENCHMARK_AGENTS?.split(",").map((address) => ({ address, family: 4 }));
if (agents !== undefined) {
  Object.assign(dns, { lookup: async () => agents });
  syncBuiltinESMExports();
}

const cpuSeconds = (): number => {
  // Fields 14 to 17 are the user and system times of the process and its children, in hundredths of a second.
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /, "")
    .split(" ")
    .slice(11, 15);
  return fields.reduce((sum, ticks) => sum + Number(ticks), 0) / 100;
};

// The first interval is skipped because Node.js loads the program on several threads during it.
let before: { readonly atMs: number; readonly cpuSeconds: number } | undefined;
let peakCores = 0;
setInterval(() => {
  const now = { atMs: performance.now(), cpuSeconds: cpuSeconds() };
  if (before !== undefined)
    peakCores = Math.max(peakCores, (now.cpuSeconds - before.cpuSeconds) / ((now.atMs - before.atMs) / 1_000));
  before = now;
}, 2_000).unref();

process.on("exit", () => {
  const mebibytes = process.resourceUsage().maxRSS / 1_024;
  console.error("took", JSON.stringify({ cpuSeconds: cpuSeconds(), peakCores, mebibytes }));
});
