import { spawnSync } from "node:child_process";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { WorkerResult } from "../schema/results/run-files.ts";
import { uniformRandom } from "../test/support/random.ts";
import { startAtMs } from "../test/support/results/operation-results.ts";
import { makeRunFolder } from "../test/support/results/results.ts";
import { EventLog } from "../workloads/core/event-log.ts";
import { OperationStats } from "../workloads/core/operation-stats.ts";

/**
 * The simulated run lasts one hour at 5,000/s from four workers: 18 million operations, half of them writes. The leader
 * is killed every minute.
 */
const run = "20260115-120000";
const workers = 4;
const ratePerSecond = 5_000;
const keys = 1_000;
const warmupMs = 5_000;
const measureMs = 3_600_000;
const kills = Array.from({ length: measureMs / 60_000 }, (_, minute) => minute * 60_000 + 30_000);
/** Returns the length of the outage after a kill. The last outage is long enough to count as a halt. */
const outageMs = (killAtMs: number): number => (killAtMs === kills.at(-1) ? 6_000 : 1_000);
const query = "SELECT operation, count(*), quantile_cont(latency_us, 0.99) FROM events GROUP BY 1";

/** Times `orrery report` and `orrery sql` on the simulated one-hour run, and returns a table. */
export async function benchmarkLongRun(): Promise<string> {
  const results = await mkdtemp(join(tmpdir(), "orrery-benchmark-"));
  const folder = join(results, "kv", run);
  const events = (worker: number): string => join(results, `${worker}.parquet`);
  try {
    const recorded: WorkerResult["operations"][] = [];
    for (let worker = 0; worker < workers; worker += 1) recorded.push(await recordWorker(worker, events(worker)));
    await makeRunFolder(folder, {
      run,
      workers,
      warmupMs,
      measureMs,
      killAtMs: kills,
      ratePerSecond: 1,
      editSpec: (spec) => ({ ...spec, arrival: { ...spec.arrival, ratePerSecond } }),
      editExperiment: ({ workload, ...others }) => {
        return { ...others, workload: { ...workload, arrival: { rate: `${ratePerSecond}/s` } } };
      },
      editWorker: (result) => ({ ...result, operations: recorded[result.worker] }),
    });
    for (let worker = 0; worker < workers; worker += 1) {
      await rename(events(worker), join(folder, `workers/${worker}/events.parquet`));
    }
    return [
      "| of 18 million operations | seconds | CPU seconds | memory, MiB |",
      "| --- | ---: | ---: | ---: |",
      measureCommand("report", ["report", `kv/${run}`, "--results", results]),
      measureCommand("sql", ["sql", `kv/${run}`, query, "--results", results]),
    ].join("\n");
  } finally {
    await rm(results, { recursive: true, force: true });
  }
}

/** Records the simulated operations of one worker with the driver's real recorder. */
async function recordWorker(worker: number, file: string): Promise<WorkerResult["operations"]> {
  const startUs = startAtMs * 1_000;
  const log = new EventLog(worker, run);
  const recorder = new OperationStats(["put", "get"], startUs, startUs + warmupMs * 1_000, log);
  const gapUs = (1e6 * workers) / ratePerSecond;
  const random = uniformRandom(worker + 1);
  const values = new Map<string, string>();
  for (let index = 0; index * gapUs < (warmupMs + measureMs) * 1_000; index += 1) {
    const operation = index % 2 === 0 ? "put" : "get";
    const intendedUs = Math.round(startUs + index * gapUs);
    const sentUs = intendedUs + (index % 7) * 10;
    const completedUs = Math.max(sentUs, servedFromUs(sentUs)) + 1_500 + (index % 11) * 50;
    // Sampled writes use a dedicated key, as they do in the driver to detect lost writes.
    const isSampled = index % 2_000 === 0;
    const key = `w${worker}-${isSampled ? `own-${index}` : Math.floor(random() * keys)}`;
    if (operation === "put") values.set(key, `${run}/${worker}/${index}`);
    const value = values.get(key) ?? null;
    recorder.offered(operation, intendedUs);
    recorder.sent(operation, intendedUs);
    const access = operation === "put" ? { write: { key, value, lingering: false } } : { read: { key, value } };
    const outcome = { ok: true, endpoint: index % 3, attempts: 1, ...access };
    recorder.completed({ operation, intendedUs, sentUs, completedUs, outcome });
  }
  await log.write(file);
  return recorder.finish(startUs + (warmupMs + measureMs) * 1_000);
}

/** Returns the end of the last outage that started before `atUs`. */
function servedFromUs(atUs: number): number {
  const measureFromMs = startAtMs + warmupMs;
  const killAtMs = kills[Math.floor((atUs / 1_000 - measureFromMs - 30_000) / 60_000)];
  return killAtMs === undefined ? 0 : (measureFromMs + killAtMs + outageMs(killAtMs)) * 1_000;
}

/** Runs an `orrery` command and returns a table row with its duration and resource usage. */
function measureCommand(name: string, args: readonly string[]): string {
  const usageHook = "process.on('exit', () => console.error('took', JSON.stringify(process.resourceUsage())))";
  const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(usageHook)}` };
  const startMs = performance.now();
  const cli = fileURLToPath(new URL("../cli/orrery.js", import.meta.url));
  const { status, stdout, stderr } = spawnSync(process.execPath, [cli, ...args], { env, encoding: "utf8" });
  const seconds = (performance.now() - startMs) / 1_000;
  const usageJson = /^took (.*)$/m.exec(stderr)?.[1];
  // An invalid run may be analyzed faster, which would distort the result.
  const isJudged = name !== "report" || stdout.startsWith("PASS");
  if (status !== 0 || usageJson === undefined || !isJudged) {
    throw new Error(`orrery ${name} ended with ${status}\n${stdout}${stderr}`);
  }
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(usageJson) as NodeJS.ResourceUsage;
  const cells = [`orrery ${name}`, seconds, (userCPUTime + systemCPUTime) / 1e6, maxRSS / 1_024];
  return `| ${cells.map((cell) => (typeof cell === "number" ? cell.toFixed(0) : cell)).join(" | ")} |`;
}
