import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect } from "vitest";
import { imagesOf } from "../../components/images.ts";
import { loadExperiment } from "../../schema/load.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { kubernetesPlugin } from "../../toolchain/pulumi.ts";
import { pulumiTools, resolveTools, type Tools } from "../../toolchain/toolchain.ts";
import { kindNodeImage, type ToolName } from "../../toolchain/versions.ts";
import { type CommandOutcome, execute, orrery } from "../support/cli.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";
import { type DockerEngine, dockerEngine } from "./engine.ts";
import { makeNodeImage, nodeImage } from "./node-image.ts";

/** An engine that can run a cluster, an experiment for it, and the command beside it. */
export interface Workplace {
  readonly engine: DockerEngine;
  /** The experiment. */
  readonly file: string;
  /** Deleted in the end. */
  readonly folder: string;
  readonly tools: Tools;
  /** Runs `orrery`, or another program, where the ports of the engine are. */
  readonly inside: (
    args: readonly string[],
    program?: string,
    onStderr?: (text: string) => void,
  ) => Promise<CommandOutcome>;
  /** Ends the engine and removes all files. */
  readonly leave: () => Promise<void>;
}

/** Host names of the pages end with it. */
export const domain = "orrery.test";

/** The experiment of the suites: a leader is killed, and Prometheus has a page. */
const experiment = (name: string): string => `schema: orrery/v1
name: ${name}
seed: 5
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload:
  operations: {put: 1, get: 1}
  arrival: {rate: 20/s}
  phases: {warmup: 3s, measure: 20s, cooldown: 2s}
faults:
  - {at: 5s, kind: kill, target: {role: leader}}
observe: {prometheus: true, ingress: ${domain}}
objectives:
  - {metric: lost_writes, max: 0}
`;

interface Additions {
  /** Environment of the commands. */
  readonly variables?: (made: Pick<Workplace, "engine" | "folder" | "tools">) => NodeJS.ProcessEnv;
  /** Further images to build, by name and by the experiments that need them. */
  readonly images?: readonly string[];
  readonly files?: readonly string[];
}

/**
 * Starts an engine and makes, outside, what cannot be fetched beside it: tools and images.
 *
 * @param wanted Tools that the command takes from the cache, besides Pulumi
 */
export async function makeWorkplace(
  name: string,
  wanted: readonly ToolName[],
  { variables = () => ({}), images: named = [], files = [] }: Additions = {},
): Promise<Workplace> {
  const folder = await mkdtemp(join(tmpdir(), `orrery-${name}-`));
  const file = join(folder, "experiment.yaml");
  await writeFile(file, experiment(name));
  const home = OrreryHome.fromEnvironment();
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  const tools = await resolveTools(home, [...wanted, ...pulumiTools], { progress });
  await kubernetesPlugin(home, { progress });
  const images = [...imagesOf((await loadExperiment(file)).experiment, true), "ingress", ...named];
  const built = await orrery(["images", "build", ...images, ...files]);
  expect(built.code, built.stderr).toBe(0);
  const fill = async (env: NodeJS.ProcessEnv) => {
    await makeNodeImage({ home, folder, env });
    return { [kindNodeImage]: nodeImage };
  };
  const engine = await dockerEngine(folder, { fill });
  const env = { ORRERY_HOME: home.root, ...engine.env, ...variables({ engine, folder, tools }) };
  const inside: Workplace["inside"] = (args, program, listen) => {
    const onStderr = (text: string) => {
      process.stderr.write(text);
      listen?.(text);
    };
    const command = program === undefined ? [process.execPath, resolve("cli/orrery.js")] : [program];
    const [first = "", ...rest] = [...engine.enter, ...command, ...args];
    return execute(first, rest, { env, onStderr });
  };
  const leave = async () => {
    await engine.stop();
    await rm(folder, { recursive: true, force: true });
  };
  return { engine, tools, file, folder, inside, leave };
}

/** Runs the experiment on a target: its leader is killed, and no write is lost. */
export async function expectKilledLeader(
  { inside, file, folder }: Workplace,
  target: string,
  options: readonly string[],
): Promise<void> {
  const args = ["run", file, ...options, "--results", join(folder, "results"), "--json"];
  const run = await measure(async () => parseRun(await inside(args)));
  expectVerdict(run, "pass");
  const { summary } = run;
  expect(summary.environment).toMatchObject({ target });
  expect(summary.durability).toMatchObject({ lost: 0 });
  expect(summary.faults).toMatchObject([{ kind: "kill", applied: true, members: [{ crashed: true }] }]);
}

/** Asks a node for the page of a host name. */
export async function pageStatus({ inside }: Workplace, node: string, host: string): Promise<string> {
  const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
  const address = (await inside(["inspect", "--format", format, node], "docker")).stdout.trim();
  const request =
    `require("node:http").get("http://${address}/-/ready", {headers: {host: ${JSON.stringify(host)}}}, ` +
    "(answer) => { console.log(answer.statusCode); answer.resume(); })";
  return (await inside(["-e", request], process.execPath)).stdout.trim();
}
