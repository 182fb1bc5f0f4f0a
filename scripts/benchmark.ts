import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { glob, mkdtemp } from "node:fs/promises";
import { cpus, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { readRun } from "../analysis/results/read-run.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { resolveTools } from "../toolchain/toolchain.ts";
import { compareConnector } from "./benchmark-connector.ts";
import { compareDrivers } from "./benchmark-driver.ts";
import { benchmarkLongRun } from "./benchmark-report.ts";
import { benchmarkVerdicts } from "./benchmark-verdicts.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

/**
 * Times the steps that a user waits for, on the local cluster of this ORRERY_HOME, and prints each time next to its
 * target. It asserts nothing, because the results depend on the machine and its load. Tools and images must already be
 * installed.
 *
 * Three benchmarks need no cluster: `npm run benchmark -- kv` compares kv members with etcd, `npm run benchmark --
 * driver` compares the driver with other load generators, and `npm run benchmark -- report` analyzes a one-hour run.
 * `npm run benchmark -- verdicts` measures error rates instead of times, and runs only on request.
 */
const project = fileURLToPath(new URL("..", import.meta.url));
const cli = join(project, "cli", "orrery.js");
const experiment = join(project, "examples", "kv.yaml");
const results = await mkdtemp(join(tmpdir(), "orrery-benchmark-"));

interface StepTiming {
  readonly step: string;
  readonly seconds: number;
  readonly target: string;
}
const timings: StepTiming[] = [];

function timeStep(
  step: string,
  target: string,
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): { readonly stdout: string; readonly stderr: string } {
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: project,
    env: { ...process.env, ...env, CI: "true" },
    encoding: "utf8",
  });
  timings.push({ step, seconds: (performance.now() - startMs) / 1000, target });
  if (status !== 0) {
    throw new Error(`${step}: exit code ${status}\n${stderr}`);
  }
  return { stdout, stderr };
}

/** Describes the drivers' CPU time per operation during the measure phase. */
async function driverCpu(): Promise<string> {
  let seconds = 0;
  let operations = 0;
  for await (const conductor of glob(join(results, "*", "*", "conductor.json"))) {
    for (const { result } of (await readRun(dirname(conductor))).workers) {
      seconds += result.health.cpu?.usedSeconds ?? Number.NaN;
      operations += Object.values(result.operations).reduce((sum, { sent }) => sum + sent, 0);
    }
  }
  return `${((1000 * seconds) / operations).toFixed(2)} ms of CPU for each of ${operations} operations`;
}

const orrery = (step: string, target: string, ...args: string[]) =>
  timeStep(step, target, process.execPath, [cli, ...args]);

/** Benchmarks three kv members and then three etcd members on loopback, and returns a table. */
async function benchmarkKv(): Promise<string> {
  const home = OrreryHome.fromEnvironment();
  const etcd = (await resolveTools(home, ["etcd"])).path("etcd");
  const target = process.env.CARGO_TARGET_DIR ?? join(home.cache, "cargo", "kv");
  const manifest = join(project, "nodes", "kv", "Cargo.toml");
  const parts = ["--release", "--locked", "--manifest-path", manifest, "--bin", "orrery-kv", "--example", "bench"];
  timeStep("kv members and their load, compiled", "–", "cargo", ["build", ...parts], { CARGO_TARGET_DIR: target });
  const bench = join(target, "release", "examples", "bench");
  const programs = [join(target, "release", "orrery-kv"), etcd];
  return timeStep("kv members and etcd on loopback, loaded", "–", bench, programs).stdout;
}

/** Times the startup of the local cluster and a complete run on it. */
async function timeSteps(): Promise<void> {
  orrery("local down", "–", "local", "down");
  orrery("local up, data there", "20 s", "local", "up");
  const run = orrery(
    "run: command to verdict, 37 s of it load",
    "90 s",
    "run",
    experiment,
    "--results",
    resolve(results),
  );
  const deployed = /have joined \(\d+\), (.+) after/.exec(run.stderr)?.[1] ?? "?";
  const env = JSON.parse(orrery("orrery env", "–", "env", "--json").stdout) as NodeJS.ProcessEnv;
  timeStep(
    "pulumi preview, no change",
    "3 s",
    "pulumi",
    ["preview", "--stack", "kv-local", "--expect-no-changes"],
    env,
  );
  orrery("destroy", "15 s", "destroy", experiment);
  console.log(
    `${cpus().length} cores, ${cpus()[0]?.model ?? "unknown CPU"}; deployed ${deployed} after the deployment started (target 20 s)`,
  );
  console.log(`drivers took ${await driverCpu()}`);
}

const parts: Readonly<Record<string, () => Promise<string>>> = {
  kv: benchmarkKv,
  driver: compareDrivers,
  connector: compareConnector,
  report: benchmarkLongRun,
};

async function runTimedParts(part: string | undefined): Promise<void> {
  const chosen = part === undefined ? Object.values(parts) : [parts[part]];
  if (part === undefined) await timeSteps();
  for (const compare of chosen) {
    if (compare === undefined)
      throw new Error(
        `there is no benchmark ${part}; leave it out, or write ${Object.keys(parts).join(", ")} or verdicts`,
      );
    console.log(`\n${await compare()}`);
  }
  for (const { step, seconds, target } of timings) {
    console.log(`${step.padEnd(44)} ${seconds.toFixed(1).padStart(6)} s   target ${target}`);
  }
}

const [part, ...args] = process.argv.slice(2);
process.once("exit", () => rmSync(results, { recursive: true, force: true }));
await (part === "verdicts" ? benchmarkVerdicts(args) : runTimedParts(part));
