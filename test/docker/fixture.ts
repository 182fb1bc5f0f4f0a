import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { describe, expect, inject, onTestFinished } from "vitest";
import { imagesOf } from "../../components/images.ts";
import { imageReferences } from "../../images/archives.ts";
import { isImageName } from "../../images/table.ts";
import { loadExperiment } from "../../schema/load.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { kubernetesPlugin } from "../../toolchain/pulumi.ts";
import { pulumiTools, resolveTools, type Tools } from "../../toolchain/toolchain.ts";
import { kindNodeImage, type ToolName } from "../../toolchain/versions.ts";
import { type CommandOutcome, execute, orrery } from "../support/cli.ts";
import { isExtended } from "../support/level.ts";
import { linkedProject, openPulumiStack } from "../support/pulumi-project.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";
import { type DockerEngine, dockerEngine } from "./engine.ts";
import { buildNodeImage, nodeImage } from "./node-image.ts";

const docker = inject("docker");

/** The directory in which Orrery keeps its state during the tests. Its tool cache is the user's regular cache. */
export const home = new OrreryHome({ root: docker.home, cache: docker.cache });
const homeVariables = { ORRERY_HOME: home.root, ORRERY_CACHE: home.cache };

/** Declares a group of tests that need Docker. Only `npm run test:all` includes them; the default CI run does not. */
export function describeWithDocker(name: string, tests: () => void): void {
  if (isExtended) describe.runIf(docker.isAvailable)(name, tests);
}

/** The domain of the hosts that the Ingress serves. */
export const domain = "orrery.test";

/** The experiment that runs on kind and minikube. It kills the leader and exposes Prometheus through an Ingress. */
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

/** The settings, tools and images that a test suite needs from the fixture. */
export interface FixtureOptions {
  /** The name of the experiment. */
  readonly name: string;
  /** The tools to install, in addition to Pulumi. */
  readonly tools: readonly ToolName[];
  /** Returns additional environment variables for the commands. */
  readonly variables?: (fixture: Pick<DockerFixture, "engine" | "folder" | "tools">) => NodeJS.ProcessEnv;
  /** Additional images to build. */
  readonly images?: readonly string[];
  /** The paths of additional experiment files. The fixture also builds the images that they need. */
  readonly files?: readonly string[];
}

/** A Docker engine that can run a cluster, with an experiment to run on it. */
export interface DockerFixture {
  readonly engine: DockerEngine;
  /** The path of the experiment. */
  readonly file: string;
  /** A temporary folder. */
  readonly folder: string;
  readonly tools: Tools;
  /** The variables of the commands. */
  readonly env: NodeJS.ProcessEnv;
  /** Runs `orrery`, or another program, in the network namespace in which the engine publishes ports. */
  readonly run: (
    args: readonly string[],
    program?: string,
    onStderr?: (text: string) => void,
  ) => Promise<CommandOutcome>;
  /** Stops the engine and deletes the temporary folder. */
  readonly stop: () => Promise<void>;
}

/** The part of the setup that needs neither Docker nor a compiler: writes the experiment and lists its images. */
async function prepare({ name, images = [] }: FixtureOptions) {
  const folder = await mkdtemp(join(tmpdir(), `orrery-${name}-`));
  const file = join(folder, "experiment.yaml");
  await writeFile(file, experiment(name));
  const loaded = await loadExperiment(file);
  return { folder, file, images: [...imagesOf(loaded.experiment, true), "ingress", ...images] };
}

/** Checks the setup steps that need no Docker, and that the experiment renders with the given target flags. */
export async function expectSetupWithoutDocker(options: FixtureOptions, target: readonly string[]): Promise<void> {
  const { folder, file, images } = await prepare(options);
  onTestFinished(() => rm(folder, { recursive: true }));
  expect([...(await imageReferences(home, images.filter(isImageName))).keys()]).toEqual(expect.arrayContaining(images));
  for (const other of options.files ?? []) await loadExperiment(other);
  const { code, stdout, stderr } = await orrery(["render", file, ...target], homeVariables);
  expect(code, stderr).toBe(0);
  expect(stdout).toContain(`prometheus.${domain}`);
}

/** Installs the tools and builds the images, because a private engine cannot download them. Then starts the engine. */
export async function startFixture(options: FixtureOptions): Promise<DockerFixture> {
  const { folder, file, images } = await prepare(options);
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  const tools = await resolveTools(home, [...options.tools, ...pulumiTools], { progress });
  await kubernetesPlugin(home, { progress });
  const built = await orrery(["images", "build", ...images, ...(options.files ?? [])], homeVariables);
  expect(built.code, built.stderr).toBe(0);
  const loadImages = async (env: NodeJS.ProcessEnv) => {
    await buildNodeImage({ home, folder, env });
    return { [kindNodeImage]: nodeImage };
  };
  const engine = await dockerEngine(folder, { loadImages });
  const env = { ...homeVariables, ...engine.env, ...options.variables?.({ engine, folder, tools }) };
  const run: DockerFixture["run"] = (args, program, listener) => {
    const onStderr = (text: string) => {
      process.stderr.write(text);
      listener?.(text);
    };
    const command = program === undefined ? [process.execPath, resolve("cli/orrery.js")] : [program];
    const [first = "", ...rest] = [...engine.enter, ...command, ...args];
    return execute(first, rest, { env, onStderr });
  };
  const stop = async () => {
    await engine.stop();
    await rm(folder, { recursive: true, force: true });
  };
  return { engine, tools, file, folder, env, run, stop };
}

/** Runs the experiment on a target, and asserts that the leader was killed and that no write was lost. */
export async function expectKilledLeader(
  { run, file, folder }: DockerFixture,
  target: string,
  options: readonly string[],
): Promise<void> {
  const args = ["run", file, ...options, "--results", join(folder, "results"), "--json"];
  const outcome = await measure(async () => parseRun(await run(args)));
  expectVerdict(outcome, "pass");
  const { summary } = outcome;
  expect(summary.environment).toMatchObject({ target });
  expect(summary.durability).toMatchObject({ lost: 0 });
  expect(summary.faults).toMatchObject([{ kind: "kill", applied: true, members: [{ crashed: true }] }]);
}

/** Runs the Pulumi template with the stack file of a target, and asserts that it passes. */
export async function expectTemplatePasses(
  { engine, env, file }: DockerFixture,
  target: string,
  options: Readonly<Record<string, string>>,
): Promise<void> {
  const project = await linkedProject();
  await writeFile(join(project, "chain.yaml"), `extends: ${file}\nobserve: {prometheus: false, ingress: null}\n`);
  const { pulumi, up, outputs } = await openPulumiStack(project, target, env, engine.enter);
  for (const [name, value] of Object.entries(options))
    await pulumi("config", "set", "--path", `orrery:options.${name}`, value);
  await up();
  const { verdict, report } = await outputs();
  expect(verdict).toBe("pass");
  expect(JSON.parse(await readFile(join(dirname(report), "environment.json"), "utf8"))).toMatchObject({ target });
}

/** Requests a host's page from the ingress controller on a node, and returns the HTTP status. */
export async function pageStatus({ run }: DockerFixture, node: string, host: string): Promise<string> {
  const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
  const address = (await run(["inspect", "--format", format, node], "docker")).stdout.trim();
  const request =
    `require("node:http").get("http://${address}/-/ready", {headers: {host: ${JSON.stringify(host)}}}, ` +
    "(response) => { console.log(response.statusCode); response.resume(); })";
  return (await run(["-e", request], process.execPath)).stdout.trim();
}
