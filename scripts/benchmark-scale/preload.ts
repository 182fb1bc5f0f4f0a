/** Loaded into each measured process. It reports the process's use of resources, and resolves the name of the simulated agents. */
import dns from "node:dns/promises";
import { readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const agents = process.env.BENCHMARK_AGENTS?.split(",").map((address) => ({ address, family: 4 }));
if (agents !== undefined) {
  Object.assign(dns, { lookup: async () => agents });
  syncBuiltinESMExports();
}

const cpuSeconds = (): number => {
  // The fields 14 to 17 are the user and system time of the process and of its children, in hundredths of a second.
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /, "")
    .split(" ")
    .slice(11, 15);
  return fields.reduce((sum, ticks) => sum + Number(ticks), 0) / 100;
};

let [before, peakCores] = [0, 0];
setInterval(() => {
  const now = cpuSeconds();
  peakCores = Math.max(peakCores, (now - before) / 2);
  before = now;
}, 2_000).unref();

process.on("exit", () => {
  const mebibytes = process.resourceUsage().maxRSS / 1_024;
  console.error("took", JSON.stringify({ cpuSeconds: cpuSeconds(), peakCores, mebibytes }));
});
