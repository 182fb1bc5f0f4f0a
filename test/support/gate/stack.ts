/** Runs the real `pulumi` command on a stack in a temporary backend, with the program served from this process. */

import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { serveProgram } from "../../../pulumi-internals/language-server.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { pulumiTools, resolveTools } from "../../../toolchain/toolchain.ts";
import type { Json } from "./managed-object.ts";
import { checkOut } from "./project.ts";
import { StubProvider } from "./provider.ts";
import { initialSettings, type Step, selections } from "./steps.ts";
import { cluster, folder } from "./world.ts";

/** An update takes a few seconds, so only one that hangs reaches this limit. */
const hangLimitMs = Number(process.env.ORRERY_GATE_HANG_MS ?? 180_000);

const home = new OrreryHome({ root: join(folder, "home"), cache: OrreryHome.fromEnvironment().cache });
await home.prepare();
const executable = (await resolveTools(home, pulumiTools)).path("pulumi");
// The empty archives of the simulated builds must stay out of the real cache.
Object.assign(process.env, { ORRERY_HOME: home.root, ORRERY_CACHE: join(folder, "cache") });

export const provider = new StubProvider(cluster);
const backend = join(folder, "backend");
const env = {
  PATH: process.env.PATH,
  HOME: folder,
  PULUMI_HOME: home.pulumi,
  PULUMI_BACKEND_URL: `file://${backend}`,
  PULUMI_CONFIG_PASSPHRASE: "",
  PULUMI_DEBUG_PROVIDERS: `kubernetes:${await provider.listen()}`,
  PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
  PULUMI_DIY_BACKEND_DISABLE_CHECKPOINT_BACKUPS: "true",
  PULUMI_SKIP_UPDATE_CHECK: "true",
  GOGC: "400",
};
const stackOptions = [
  "--stack",
  "test",
  "--config-file",
  join(folder, "Pulumi.test.yaml"),
  "--non-interactive",
  "--suppress-outputs",
];

const cwd = checkOut(initialSettings);
cpSync(home.root, backend, { recursive: true });
execFileSync(executable, ["stack", "init", "test"], { cwd, env, stdio: "pipe" });
execFileSync(executable, ["config", "set", "orrery:target", "local"], { cwd, env });
cpSync(join(cwd, "Pulumi.test.yaml"), join(folder, "Pulumi.test.yaml"));
cpSync(backend, `${backend}-empty`, { recursive: true });

export function resetStack(): void {
  rmSync(backend, { recursive: true });
  cpSync(`${backend}-empty`, backend, { recursive: true });
}

function argumentsOf({ command, select, refresh, continueOnError }: Step): string[] {
  if (command === "preview") return [command];
  return [
    command ?? "up",
    ...["--yes", "--skip-preview"],
    ...(command === undefined ? [] : ["--run-program"]),
    ...(select === undefined ? [] : selections[select]),
    ...(refresh ? ["--refresh"] : []),
    ...(continueOnError ? ["--continue-on-error"] : []),
  ];
}

/** @param onStart Receives the process, so that a step can interrupt it */
export async function runPulumi(step: Step, program: () => Json, onStart: (child: ChildProcess) => void) {
  const server = await serveProgram(async () => program());
  const client = [`--client=${server.address}`, "--exec-kind", "auto.inline"];
  const child = spawn(executable, [...argumentsOf(step), ...stackOptions, ...client], {
    env: { ...env, ...(step.skipCheckpoints && { PULUMI_SKIP_CHECKPOINTS: "true" }) },
    stdio: ["ignore", "pipe", "pipe"],
    timeout: hangLimitMs,
    killSignal: "SIGQUIT",
  });
  onStart(child);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  const startedAtMs = performance.now();
  const [code] = await once(child, "close");
  server.close();
  assert(performance.now() - startedAtMs < hangLimitMs, `the update hangs:\n${output.split("SIGQUIT")[0]}`);
  // This is what `pulumi cancel` does after a kill.
  rmSync(join(backend, ".pulumi/locks"), { recursive: true, force: true });
  // Pulumi damages its own state if it creates a resource whose new dependency is excluded.
  const wasRepaired = output.includes("snapshot integrity failure");
  if (wasRepaired) {
    assert(step.select?.startsWith("exclude"), `the update has damaged the state:\n${output}`);
    execFileSync(executable, ["state", "repair", "--yes", "--stack", "test"], { cwd, env, stdio: "pipe" });
  }
  return { hasSucceeded: code === 0, wasRepaired, output };
}

/** Returns the outputs that a StackReference would read. */
export function stackOutputs(): Json {
  const { checkpoint } = JSON.parse(readFileSync(join(backend, ".pulumi/stacks/shop/test.json"), "utf8"));
  return checkpoint.latest?.resources?.find(({ type }: Json) => type === "pulumi:pulumi:Stack")?.outputs ?? {};
}
