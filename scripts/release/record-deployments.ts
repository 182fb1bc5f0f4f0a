import { cp, mkdir, readdir, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { gzipSync } from "node:zlib";
import { KubeConfig } from "@kubernetes/client-node";
import { z } from "zod";
import { askPod, requestPod } from "../../test/support/pod-proxy.ts";
import { type ExecOptions, run } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";

/** An experiment that a release deploys so that its state and its volumes can be recorded. */
interface Deployment {
  readonly experiment: {
    readonly name: string;
    readonly network: Readonly<Record<string, unknown>>;
    readonly [field: string]: unknown;
  };
  /** Fields of the network that differ when it is first deployed. */
  readonly first?: Readonly<Record<string, unknown>>;
}

const small = { schema: "orrery/v1", seed: 7 };
const arrival = { rate: "50/s" };
const phases = { warmup: "2s", measure: "10s" };

/** Small networks, written with fields that every version knows. Their names are those of no other stack. */
const deployments: readonly Deployment[] = [
  {
    experiment: {
      ...small,
      name: "released-kv",
      network: { system: "kv", replicas: 3, storage: "64Mi", cpu: "50m", memory: "64Mi" },
      workload: { operations: { put: 1, get: 3 }, arrival, phases, parameters: { keys: 100 } },
      objectives: [{ metric: "lost_writes", max: 0 }],
    },
  },
  {
    experiment: {
      ...small,
      name: "released-quorum",
      network: { system: "quorum", nodes: 3, storage: "128Mi", cpu: "20m" },
      workload: { operations: { transfer: 1 }, arrival: { rate: "5/s" }, phases },
    },
    first: { nodes: 2 }, // what grew since has a first block that lists fewer validators
  },
  {
    experiment: {
      ...small,
      name: "released-ceramic",
      network: { system: "ceramic", replicas: 2 },
      workload: { operations: { create: 1 }, arrival: { rate: "2/s" }, phases },
    },
  },
];

/** A version whose users' files are recorded. */
export interface Release {
  /** Its code, with its packages. */
  readonly checkout: string;
  /** Its ORRERY_HOME. */
  readonly home: string;
  readonly output: string;
}

/** Deploys networks with a version as its users would, and records what it leaves on their machines. */
export async function recordDeployments(release: Release): Promise<void> {
  await mkdir(release.home, { recursive: true });
  await writeFile(join(release.home, "passphrase"), "recorded release\n"); // opens the recorded settings and nothing else
  try {
    for (const deployment of deployments) await recordDeployment(release, deployment);
    await orrery(release, "local", "down"); // its files are copied while nobody writes to them
    for (const { experiment } of deployments) await recordVolumes(release, experiment.name);
  } finally {
    await orrery(release, "local", "reset");
  }
}

/** Tools that take minutes to build. A version builds its own unless it finds them on PATH. */
const { cache, tools } = OrreryHome.fromEnvironment();
const builtTools = (await readdir(tools).catch(() => []))
  .filter((name) => /^(kubernetes|pulumi|kwokctl|coredns)-(build|conda-forge)-/.test(name))
  .map((name) => join(tools, name, "bin"));
const PATH = [...builtTools, process.env.PATH].join(delimiter);

const options = ({ checkout, home }: Release): ExecOptions => ({
  cwd: checkout,
  env: { ...process.env, PATH, ORRERY_HOME: home, ORRERY_CACHE: cache },
  onLine: (line, stream) => stream === "stderr" && process.stderr.write(`${line}\n`),
});

const orrery = async (release: Release, ...args: string[]): Promise<string> =>
  await run(process.execPath, ["cli/orrery.js", ...args], options(release));

async function recordDeployment(release: Release, { experiment, first }: Deployment): Promise<void> {
  const { name, network } = experiment;
  const folder = join(release.output, "stacks", name);
  const file = `${name}.json`; // in the project, so that the stack's settings name no folder of this machine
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
  if (network.system === "kv") await writeKeys(release, name);
  if (network.system === "ceramic") {
    await writeFile(join(folder, "documents.json"), JSON.stringify(await writeDocuments(release, name), null, 2));
  }
  const stack = `${name}-local`;
  const pulumi = async (command: string): Promise<unknown> => {
    const script = `eval "$('${process.execPath}' cli/orrery.js env)" && pulumi ${command} --stack ${stack}`;
    return JSON.parse(await run("bash", ["-c", script], options(release)));
  };
  const state = JSON.stringify(await pulumi("stack export --show-secrets"));
  await writeCompressed(join(folder, "state.json.gz"), JSON.parse(withoutPlaces(state, release)));
  await writeCompressed(join(folder, "settings.json.gz"), await pulumi("config --json --show-secrets"));
  for (const path of [file, `stacks/Pulumi.${stack}.yaml`]) {
    await cp(join(release.checkout, path), join(folder, path.replace("stacks/", "")));
  }
}

/** Copies a run without its pages, and makes a baseline of it. */
async function recordRun(release: Release, name: string): Promise<void> {
  const results = join(release.output, "results", name);
  await cp(join(release.checkout, "results", name), results, {
    recursive: true,
    filter: (path) => !path.endsWith(".html"),
  });
  const [run] = await readdir(results);
  await orrery(release, "baseline", "set", name, `${name}/${run}`, "--baselines", join(release.output, "baselines"));
}

/** A state as if checkout and home were where no machine has them. */
const withoutPlaces = (state: string, { checkout, home }: Release): string =>
  state.replaceAll(checkout, "/orrery").replaceAll(home, "/home/orrery");

/** Writes keys `kept-<n>` with the values `value-<n>`. */
async function writeKeys({ home }: Release, name: string): Promise<void> {
  const config = clusterOf(home);
  for (let index = 0; index < 300; index += 1) {
    const place = { namespace: `orrery-${name}`, pod: `kv-${index % 3}`, port: 8080 };
    const write = { method: "PUT", body: `value-${index}` } as const;
    const { status, text } = await requestPod(config, place, `kv/kept-${index}`, write);
    if (status !== 200) throw new Error(`kept-${index} was not written: ${status} ${text}`);
  }
}

/** Writes documents that need no signature, and returns their tags by stream. */
async function writeDocuments({ home }: Release, name: string): Promise<Record<string, string>> {
  const place = { namespace: `orrery-${name}`, pod: "ceramic-0-0", port: 7007 };
  const written: Record<string, string> = {};
  for (let index = 0; index < 10; index += 1) {
    const tag = `kept-${index}`;
    const genesis = {
      header: { controllers: ["did:key:z6MkgY8hqzv1TCaTaqkz6J87wBM14jPtxqHCaUBL3DMFJVVb"], tags: [tag] },
    };
    const answer = await askPod(clusterOf(home), place, "api/v0/streams", {
      type: 0,
      genesis,
      opts: { anchor: false },
    });
    written[z.object({ streamId: z.string() }).parse(answer).streamId] = tag;
  }
  return written;
}

function clusterOf(home: string): KubeConfig {
  const config = new KubeConfig();
  config.loadFromFile(join(home, "clusters/local/kubeconfig"));
  return config;
}

/** Packs the volumes of an experiment, each in a folder `<namespace>_<claim>_<volume>`. */
async function recordVolumes({ home, output }: Release, name: string): Promise<void> {
  const volumes = join(home, "clusters/local/data/volumes");
  const own = (await readdir(volumes)).filter((folder) => folder.startsWith(`orrery-${name}_`));
  const archive = join(output, "stacks", name, "volumes.tar.gz");
  await run("tar", ["--create", "--gzip", "--sparse", "--file", archive, "--directory", volumes, ...own]);
}

/** Writes JSON, compressed. */
export const writeCompressed = async (file: string, value: unknown): Promise<void> =>
  await writeFile(file, gzipSync(JSON.stringify(value), { level: 9 }));
