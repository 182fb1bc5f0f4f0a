import { cp, mkdir, readdir, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { gzipSync } from "node:zlib";
import { KubeConfig } from "@kubernetes/client-node";
import { z } from "zod";
import { linkOwnProgram } from "../../test/support/own-program.ts";
import { queryPod, requestPod } from "../../test/support/pod-proxy.ts";
import { type PulumiCommand, pulumiCommand } from "../../test/support/pulumi-command.ts";
import { type ExecOptions, run } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";

/** An experiment that a release deploys so that its state and its volumes can be recorded. */
interface Deployment {
  readonly experiment: {
    readonly name: string;
    readonly network: Readonly<Record<string, unknown>>;
    readonly [field: string]: unknown;
  };
  /** Network fields to override in an initial deployment, before the experiment is deployed as written. */
  readonly first?: Readonly<Record<string, unknown>>;
}

const commonFields = { schema: "orrery/v1", seed: 7 };
const arrival = { rate: "50/s" };
const phases = { warmup: "2s", measure: "10s" };

/** Small networks that use only fields that every version supports. Their names must not collide with other stacks. */
const deployments: readonly Deployment[] = [
  {
    experiment: {
      ...commonFields,
      name: "released-kv",
      network: { system: "kv", replicas: 3, storage: "64Mi", cpu: "50m", memory: "64Mi" },
      workload: { operations: { put: 1, get: 3 }, arrival, phases, parameters: { keys: 100 } },
      objectives: [{ metric: "lost_writes", max: 0 }],
    },
  },
  {
    experiment: {
      ...commonFields,
      name: "released-quorum",
      network: { system: "quorum", nodes: 3, storage: "128Mi", cpu: "20m" },
      workload: { operations: { transfer: 1 }, arrival: { rate: "5/s" }, phases },
    },
    first: { nodes: 2 }, // A network that was scaled up has a genesis block that lists fewer validators.
  },
  {
    experiment: {
      ...commonFields,
      name: "released-ceramic",
      network: { system: "ceramic", replicas: 2 },
      workload: { operations: { create: 1 }, arrival: { rate: "2/s" }, phases },
    },
  },
];

/** The name of the example of a user's own Pulumi program, and of its experiment. */
const ownProgram = "own-program";
/** The name of the program with a `Network` and its runs, and of that network. */
const gatedProgram = "gated-program";

/** The version being recorded. */
export interface Release {
  /** The folder with the version's code and installed packages. */
  readonly checkout: string;
  /** The version's ORRERY_HOME. */
  readonly home: string;
  readonly output: string;
}

/** Deploys networks with a version as a user would, and records the files that it leaves on the machine. */
export async function recordDeployments(release: Release): Promise<void> {
  await mkdir(release.home, { recursive: true });
  // This passphrase only decrypts the recorded stack settings.
  await writeFile(join(release.home, "passphrase"), "recorded release\n");
  try {
    await recordOwnProgram(release);
    await recordGatedProgram(release);
    for (const deployment of deployments) await recordDeployment(release, deployment);
    // Stop the cluster so that nothing writes to the volumes while they are copied.
    await orrery(release, "local", "down");
    for (const { experiment } of deployments) await recordVolumes(release, experiment.name);
    for (const name of [ownProgram, gatedProgram]) await recordVolumes(release, name);
  } finally {
    await orrery(release, "local", "reset");
  }
}

/** Reuse the installed tools that take minutes to build. A version builds them again unless it finds them on PATH. */
const { cache, tools } = OrreryHome.fromEnvironment();
const builtTools = (await readdir(tools).catch(() => []))
  .filter((name) => /^(kubernetes|pulumi|kwokctl|coredns)-(build|conda-forge)-/.test(name))
  .map((name) => join(tools, name, "bin"));
const PATH = [...builtTools, process.env.PATH].join(delimiter);

const execOptions = ({ checkout, home }: Release): ExecOptions => ({
  cwd: checkout,
  env: { ...process.env, PATH, ORRERY_HOME: home, ORRERY_CACHE: cache },
  onLine: (line, stream) => stream === "stderr" && process.stderr.write(`${line}\n`),
});

const orrery = async (release: Release, ...args: string[]): Promise<string> =>
  await run(process.execPath, ["cli/orrery.js", ...args], execOptions(release));

async function recordDeployment(release: Release, { experiment, first }: Deployment): Promise<void> {
  const { name, network } = experiment;
  const folder = join(release.output, "stacks", name);
  // The file is inside the project so that the stack settings contain no machine-specific path.
  const file = `${name}.json`;
  const write = async (content: unknown) =>
    await writeFile(join(release.checkout, file), `${JSON.stringify(content, null, 2)}\n`);
  if (first !== undefined) {
    await write({ ...experiment, network: { ...network, ...first } });
    await orrery(release, "up", file);
  }
  await write(experiment);
  await orrery(release, "up", file);
  await orrery(release, "run", file);
  await recordRun(release, name);
  await mkdir(folder, { recursive: true });
  if (network.system === "kv") {
    await writeKeys(release, name);
    await orrery(release, "save", file, join(folder, "network.orrery"));
  }
  if (network.system === "ceramic") {
    await writeFile(join(folder, "documents.json"), JSON.stringify(await writeDocuments(release, name), null, 2));
  }
  const stack = `${name}-local`;
  await recordStack(release, await pulumiOf(release, release.checkout, stack), folder);
  for (const path of [file, `stacks/Pulumi.${stack}.yaml`]) {
    await cp(join(release.checkout, path), join(folder, path.replace("stacks/", "")));
  }
}

/** Records the example of a user's own Pulumi program, which describes its cluster, images and root secret itself. */
async function recordOwnProgram(release: Release): Promise<void> {
  await orrery(release, "local", "up");
  const loaded = await orrery(release, "images", "load", "kv", "driver", "shell", "--json");
  const images = z.array(z.object({ name: z.string(), reference: z.string() })).parse(JSON.parse(loaded));
  await recordProgram(release, ownProgram, join(release.checkout, "examples", ownProgram), [
    ["--secret", "rootSecret", "5a".repeat(32)],
    ...images.map(({ name, reference }) => ["--path", `images.${name}`, reference]),
  ]);
}

/** Records a program whose state has a generated root secret, a pass and a failure. */
async function recordGatedProgram(release: Release): Promise<void> {
  const source = join(import.meta.dirname, gatedProgram);
  const pulumi = await recordProgram(release, gatedProgram, source, [["orrery:target", "local"]]);
  const { verdicts } = JSON.parse(await pulumi("stack", "output", "--json"));
  if (String(verdicts) !== "pass,fail") throw new Error(`the runs of ${gatedProgram} ended with ${verdicts}`);
}

/**
 * Deploys a key-value store with plain `pulumi up`, and records the program and its stack.
 *
 * @param settings The arguments of each `pulumi config set`
 */
async function recordProgram(
  release: Release,
  name: string,
  source: string,
  settings: readonly (readonly string[])[],
): Promise<PulumiCommand> {
  const folder = join(release.output, "stacks", name);
  const program = join(folder, "program");
  const project = join(release.home, name);
  await cp(source, program, { recursive: true, filter: (path) => !path.endsWith(".md") });
  await linkOwnProgram(program, project, release.checkout);
  const pulumi = await pulumiOf(release, project, "dev");
  await pulumi("stack", "init");
  for (const setting of settings) await pulumi("config", "set", ...setting);
  await pulumi("up", "--yes", "--skip-preview");
  await writeKeys(release, name);
  await recordStack(release, pulumi, folder);
  return pulumi;
}

async function pulumiOf(release: Release, cwd: string, stack: string): Promise<PulumiCommand> {
  const variables = await orrery(release, "env", "--json");
  return pulumiCommand(stack, variables, kubeconfigIn(release.home), { ...execOptions(release), cwd });
}

/** Records the state and the configuration of a stack. */
async function recordStack(release: Release, pulumi: PulumiCommand, folder: string): Promise<void> {
  const state = await pulumi("stack", "export", "--show-secrets");
  const settings = await pulumi("config", "--json", "--show-secrets");
  await writeCompressed(join(folder, "state.json.gz"), JSON.parse(withPlaceholderPaths(state, release)));
  await writeCompressed(join(folder, "settings.json.gz"), JSON.parse(settings));
}

/** Copies a run, without its HTML reports, and saves it as a baseline. */
async function recordRun(release: Release, name: string): Promise<void> {
  const results = join(release.output, "results", name);
  await cp(join(release.checkout, "results", name), results, {
    recursive: true,
    filter: (path) => !path.endsWith(".html"),
  });
  const [run] = await readdir(results);
  await orrery(release, "baseline", "set", name, `${name}/${run}`, "--baselines", join(release.output, "baselines"));
}

/** Replaces the machine-specific checkout and home paths in a stack state with fixed placeholders. */
const withPlaceholderPaths = (state: string, { checkout, home }: Release): string =>
  state.replaceAll(checkout, "/orrery").replaceAll(home, "/home/orrery");

/** Writes keys `kept-<n>` with the values `value-<n>`. */
async function writeKeys({ home }: Release, name: string): Promise<void> {
  const config = loadKubeConfig(home);
  for (let index = 0; index < 300; index += 1) {
    const destination = { namespace: `orrery-${name}`, pod: `kv-${index % 3}`, port: 8080 };
    const write = { method: "PUT", body: `value-${index}` } as const;
    const { status, text } = await requestPod(config, destination, `kv/kept-${index}`, write);
    if (status !== 200) throw new Error(`kept-${index} was not written: ${status} ${text}`);
  }
}

/** Creates unsigned documents and returns their tags by stream ID. */
async function writeDocuments({ home }: Release, name: string): Promise<Record<string, string>> {
  const destination = { namespace: `orrery-${name}`, pod: "ceramic-0-0", port: 7007 };
  const written: Record<string, string> = {};
  for (let index = 0; index < 10; index += 1) {
    const tag = `kept-${index}`;
    const genesis = {
      header: { controllers: ["did:key:z6MkgY8hqzv1TCaTaqkz6J87wBM14jPtxqHCaUBL3DMFJVVb"], tags: [tag] },
    };
    const response = await queryPod(loadKubeConfig(home), destination, "api/v0/streams", {
      type: 0,
      genesis,
      opts: { anchor: false },
    });
    written[z.object({ streamId: z.string() }).parse(response).streamId] = tag;
  }
  return written;
}

const kubeconfigIn = (home: string): string => join(home, "clusters/local/kubeconfig");

function loadKubeConfig(home: string): KubeConfig {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfigIn(home));
  return config;
}

/** Archives the volumes of an experiment. Each volume is a folder named `<namespace>_<claim>_<volume>`. */
async function recordVolumes({ home, output }: Release, name: string): Promise<void> {
  const volumes = join(home, "clusters/local/data/volumes");
  const volumeFolders = (await readdir(volumes)).filter((folder) => folder.startsWith(`orrery-${name}_`));
  const archive = join(output, "stacks", name, "volumes.tar.gz");
  await run("tar", ["--create", "--gzip", "--sparse", "--file", archive, "--directory", volumes, ...volumeFolders]);
}

/** Writes a value as gzipped JSON. */
export const writeCompressed = async (file: string, value: unknown): Promise<void> =>
  await writeFile(file, gzipSync(JSON.stringify(value), { level: 9 }));
