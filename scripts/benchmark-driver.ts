import { type ChildProcess, fork, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, globSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { decodeFromCompressedBase64 } from "hdr-histogram-js";
import { messageOf } from "../schema/errors.ts";
import type { RunSpec } from "../schema/run/spec.ts";
import { ProcessHarness } from "../test/support/process-harness.ts";
import { run } from "../toolchain/exec.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { unpackPackages } from "../toolchain/install/packages.ts";

/**
 * Compares the driver with other load generators, one at a time, against the same stub server on loopback. It measures
 * the CPU time per request, the maximum request rate of one process, and the p99 reported for a server that stalls for
 * 100 ms every second.
 */
const versions = { autocannon: "9.0.0", k6: "v1.8.1" };
const rate = 5_000;
const connections = 50;
/** The time that a load generator gets for JIT compilation and opening connections before it is measured. */
const warmupMs = 3_000;
const measureMs = 5_000;
const seconds = (warmupMs + measureMs) / 1000 + 1;
const trueP99Ms = 90;

/** The load mode: a fixed rate (`rate`), or the maximum throughput over a fixed number of connections (`most`). */
type LoadMode = "rate" | "most";

interface LoadGenerator {
  readonly name: string;
  /** The supported modes. `rate` is missing if the generator cannot send at a fixed rate. */
  readonly paces: readonly LoadMode[];
  start(url: string, pace: LoadMode): Promise<RunningGenerator>;
}

interface RunningGenerator {
  readonly pid: number;
  /** Waits for the process to exit and returns the p99 latency that it reports, in milliseconds. */
  p99Ms(): Promise<number>;
}

/** Benchmarks all load generators and returns a table. A generator that fails is listed with its error. */
export async function compareDrivers(): Promise<string> {
  const home = join(OrreryHome.fromEnvironment().cache, "benchmark");
  await mkdir(home, { recursive: true });
  const stub = fork(fileURLToPath(new URL("benchmark-stub.ts", import.meta.url)));
  const [{ port }] = (await once(stub, "message")) as [{ port: number }];
  const url = `http://127.0.0.1:${port}`;
  const lines = [["", `CPU at ${rate}/s`, "highest rate", "CPU at that", `p99 of ${trueP99Ms} ms`].map(cell).join("")];
  try {
    for (const create of [ourDriver, wrk, autocannon, k6]) {
      try {
        lines.push(await measure(await create(home), stub, url));
      } catch (error) {
        lines.push(`${create.name}: ${messageOf(error).split("\n")[0]}`);
      }
    }
  } finally {
    stub.disconnect();
  }
  return lines.join("\n");
}

const cell = (text: string): string => text.padEnd(18);

async function measure({ name, paces, start }: LoadGenerator, stub: ChildProcess, url: string): Promise<string> {
  const queryRequestCount = async (stalls: boolean): Promise<number> => {
    stub.send({ stalls });
    const [{ requests }] = (await once(stub, "message")) as [{ requests: number }];
    return requests;
  };
  const run = async (pace: LoadMode, stalls: boolean) => {
    const before = await queryRequestCount(stalls);
    const sending = await start(url, pace);
    while ((await queryRequestCount(stalls)) < before + 100) await sleep(10);
    await sleep(warmupMs);
    const cpuMs = await cpuMsOf(sending.pid);
    const requests = await queryRequestCount(stalls);
    const startMs = performance.now();
    await sleep(measureMs);
    const sent = (await queryRequestCount(stalls)) - requests;
    const result = {
      cpu: `${(((await cpuMsOf(sending.pid)) - cpuMs) / sent).toFixed(3)} ms`,
      rate: `${Math.round((1000 * sent) / (performance.now() - startMs))}/s`,
    };
    return { ...result, p99: `${(await sending.p99Ms()).toFixed(1)} ms` };
  };
  const atMaxRate = await run("most", false);
  const steady = paces.includes("rate") ? await run("rate", false) : undefined;
  const stalled = await run(steady === undefined ? "most" : "rate", true);
  return [name, steady?.cpu ?? "has no fixed rate", atMaxRate.rate, atMaxRate.cpu, stalled.p99].map(cell).join("");
}

/** Returns the CPU time that a process has used so far. The kernel counts in ticks of 10 ms. */
async function cpuMsOf(pid: number): Promise<number> {
  const fields = (await readFile(`/proc/${pid}/stat`, "utf8")).split(") ")[1]?.split(" ") ?? [];
  return 10 * (Number(fields[11]) + Number(fields[12]));
}

async function ourDriver(): Promise<LoadGenerator> {
  let runs = 0;
  const start = async (url: string, pace: LoadMode): Promise<RunningGenerator> => {
    const stage = await ProcessHarness.create();
    const conductor = await stage.startConductor();
    runs += 1;
    const arrival: RunSpec["arrival"] =
      pace === "rate"
        ? { kind: "open", ratePerSecond: rate, process: "uniform" }
        : { kind: "closed", users: connections, thinkTimeMs: 0 };
    const spec = stage.publish({
      run: `benchmark-${runs}`,
      operations: { get: 1 },
      arrival,
      endpoints: [{ group: "replica", ordinal: 0, pod: "kv-0", url }],
      phases: { warmupMs, measureMs: 1000 * seconds - warmupMs, cooldownMs: 0 },
    });
    const driver = await stage.startDriver(spec);
    const p99Ms = async (): Promise<number> => {
      try {
        await stage.untilComplete(spec.run, conductor);
        const { operations } = await stage.workerResult(spec.run);
        return decodeFromCompressedBase64(operations.get?.latency ?? "").getValueAtPercentile(99) / 1000;
      } finally {
        await stage.destroy();
      }
    };
    return { pid: driver.pid, p99Ms };
  };
  return { name: "orrery driver", paces: ["rate", "most"], start };
}

/** Starts a load generator. `p99In` extracts the p99 latency from its output. */
function startGenerator(
  program: string,
  args: readonly string[],
  p99In: (output: string) => number,
  env = {},
): RunningGenerator {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "ignore"], env: { ...process.env, ...env } });
  const output = child.stdout.setEncoding("utf8").toArray();
  return { pid: child.pid ?? 0, p99Ms: async () => p99In((await output).join("")) };
}

async function wrk(): Promise<LoadGenerator> {
  const folder = await unpackPackages(OrreryHome.fromEnvironment(), ["wrk", "libluajit-5.1-2"]);
  const libraries = globSync("usr/lib/*", { cwd: folder }).map((found) => join(folder, found));
  const args = ["--threads", "1", "--connections", String(connections), "--duration", `${seconds}s`, "--latency"];
  const p99In = (output: string): number => {
    const [, value, unit] = /99%\s+([\d.]+)(us|ms|s)/.exec(output) ?? [];
    return Number(value) * (unit === "us" ? 0.001 : unit === "s" ? 1000 : 1);
  };
  const start = async (url: string) =>
    startGenerator(join(folder, "usr/bin/wrk"), [...args, url], p99In, { LD_LIBRARY_PATH: libraries.join(delimiter) });
  return { name: "wrk", paces: ["most"], start };
}

async function autocannon(home: string): Promise<LoadGenerator> {
  const folder = join(home, `autocannon-${versions.autocannon}`);
  const program = join(folder, "node_modules", "autocannon", "autocannon.js");
  if (!existsSync(program)) await run("npm", ["install", "--prefix", folder, `autocannon@${versions.autocannon}`]);
  const args = [program, "--json", "--connections", String(connections), "--duration", String(seconds)];
  const start = async (url: string, pace: LoadMode) =>
    startGenerator(
      process.execPath,
      [...args, ...(pace === "rate" ? ["--overallRate", String(rate)] : []), url],
      (output) => JSON.parse(output).latency.p99,
    );
  return { name: "autocannon", paces: ["rate", "most"], start };
}

async function k6(home: string): Promise<LoadGenerator> {
  const program = join(home, "k6");
  if (!existsSync(program)) {
    await run("go", ["install", `go.k6.io/k6@${versions.k6}`], { cwd: home, env: { ...process.env, GOBIN: home } });
  }
  const start = async (url: string, pace: LoadMode) => {
    const scenario =
      pace === "rate"
        ? { executor: "constant-arrival-rate", rate, timeUnit: "1s", preAllocatedVUs: 1000 }
        : { executor: "constant-vus", vus: connections };
    const options = { scenarios: { load: { ...scenario, duration: `${seconds}s` } } };
    const script = join(home, "k6.js");
    await writeFile(
      script,
      `import http from "k6/http";
export const options = ${JSON.stringify({ ...options, summaryTrendStats: ["p(99)"] })};
export default () => { http.get("${url}/"); };
export const handleSummary = ({ metrics }) => ({ stdout: String(metrics.http_req_duration.values["p(99)"]) });
`,
    );
    return startGenerator(program, ["run", "--quiet", "--no-usage-report", script], Number);
  };
  return { name: "k6", paces: ["rate", "most"], start };
}
