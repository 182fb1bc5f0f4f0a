import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { ImageArchive } from "../images/archive.ts";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { ensureImage } from "../toolchain/docker-engine.ts";
import { type ExecOptions, exec } from "../toolchain/exec.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { type Progress, runTask } from "../toolchain/progress.ts";
import { clusterConfig } from "./config.ts";
import { nodeImages, nodeStates, toDockerError } from "./docker.ts";
import type { KindOptions } from "./options.ts";
import { kindConfig, kindKubeconfig } from "./paths.ts";

/** The dependencies of operations on a kind cluster. */
export interface KindContext {
  readonly home: OrreryHome;
  /** The absolute path of the kind executable. */
  readonly kind: string;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
}

/** The state of a kind cluster. */
export type KindState =
  | { readonly state: "absent" }
  | { readonly state: "running"; readonly nodes: readonly string[] }
  /** At least one node is not running. `detail` lists every node with its state. */
  | { readonly state: "broken"; readonly detail: string };

/** Returns the current state of the cluster's Docker containers. */
export async function kindState(cluster: string, options: ExecOptions = {}): Promise<KindState> {
  const states = await nodeStates(cluster, options);
  if (states.size === 0) return { state: "absent" };
  if ([...states.values()].every((state) => state === "running"))
    return { state: "running", nodes: [...states.keys()] };
  return { state: "broken", detail: [...states].map(([name, state]) => `${name} is ${state}`).join(", ") };
}

/**
 * Creates the cluster. A failed or interrupted attempt is cleaned up.
 *
 * @throws EnvironmentError with kind's error message and a suggested fix
 */
export async function createCluster(context: KindContext, options: KindOptions): Promise<void> {
  const { cluster, nodes } = options;
  await pullNodeImage(context, options["node-image"]);
  const kubeconfig = kindKubeconfig(context.home, cluster);
  await mkdir(dirname(kubeconfig), { recursive: true });
  const config = kindConfig(context.home, cluster);
  await writeFile(config, `${JSON.stringify(clusterConfig(options), undefined, 2)}\n`);
  const task = `kind cluster ${cluster}`;
  const args = ["create", "cluster", "--config", config, "--kubeconfig", kubeconfig, "--wait", "180s"];
  let done = 0;
  const onLine = (line: string) => context.progress.update(task, { done: ++done, detail: line.trim() });
  const detail = () => `${nodes} node${nodes === 1 ? "" : "s"}`;
  const create = () => runKind(context, args, `The kind cluster ${cluster} could not be created`, { onLine });
  await runTask(context.progress, task, create, { detail }).catch(async (error: Error) => {
    if (alreadyExists.test(error.message)) await rm(config);
    else await cleanUp(context, cluster);
    throw error;
  });
}

/** Pulls the node image in advance, because kind would pull it without reporting progress. */
async function pullNodeImage(context: KindContext, reference: string): Promise<void> {
  const problem = await ensureImage(reference, context);
  if (problem === undefined) return;
  throw new EnvironmentError(`The node image ${reference} cannot be pulled: ${problem}.`, nodeImagePullFix);
}

const nodeImagePullFix =
  "Let Docker reach the registry, name another image (--target-option node-image=<reference>), or use --target local.";

/**
 * Matches kind's error for a cluster that already exists. kind has then created nothing, so the cluster must not be
 * cleaned up.
 */
const alreadyExists = /node\(s\) already exist/;

/**
 * Deletes a partially created cluster. A cleanup failure is only logged, so that it does not hide the original error.
 */
async function cleanUp(context: KindContext, cluster: string): Promise<void> {
  await deleteCluster({ ...context, signal: undefined }, cluster).catch((error: unknown) => {
    context.progress.note(
      `${messageOf(error)}\n  Remove what is left with \`npx orrery kind down --name ${cluster}\`.`,
    );
  });
}

/** Deletes the cluster and its kubeconfig. Does nothing if the cluster does not exist. */
export async function deleteCluster(context: KindContext, cluster: string): Promise<void> {
  const kubeconfig = kindKubeconfig(context.home, cluster);
  const args = ["delete", "cluster", "--name", cluster, "--kubeconfig", kubeconfig];
  await runKind(context, args, `The kind cluster ${cluster} could not be deleted`);
  await rm(dirname(kubeconfig), { recursive: true, force: true });
}

/** Writes the kubeconfig of a running cluster. */
export async function exportKubeconfig(context: KindContext, cluster: string): Promise<void> {
  const kubeconfig = kindKubeconfig(context.home, cluster);
  await mkdir(dirname(kubeconfig), { recursive: true });
  const args = ["export", "kubeconfig", "--name", cluster, "--kubeconfig", kubeconfig];
  await runKind(context, args, `The kubeconfig of the kind cluster ${cluster} cannot be read`);
}

/**
 * Loads the images that are missing from at least one node.
 *
 * @throws EnvironmentError naming the archive that could not be loaded
 */
export async function loadImages(
  context: KindContext,
  cluster: string,
  nodes: readonly string[],
  images: readonly ImageArchive[],
): Promise<void> {
  const present = await Promise.all(nodes.map((node) => nodeImages(node, context)));
  for (const { reference, archive } of images) {
    const lacking = nodes.filter((_, index) => !present[index]?.has(reference));
    if (lacking.length === 0) continue;
    const failure = `The image ${reference} (${archive}) could not be loaded into the kind cluster`;
    // kind hands its open file to `docker exec`. Docker from Ubuntu's snap may read a pipe, but no file in ~/.orrery.
    const args = ["load", "image-archive", "/dev/stdin", "--name", cluster, "--nodes"];
    const loadInto = (node: string) => runKind(context, [...args, node], failure, { inputFile: archive });
    await runTask(context.progress, `load ${reference}`, () => Promise.all(lacking.map(loadInto)));
  }
}

/**
 * Runs kind and throws if it fails.
 *
 * @param failure The text that precedes kind's message in the error
 */
async function runKind(
  context: KindContext,
  args: readonly string[],
  failure: string,
  { inputFile, ...options }: Pick<ExecOptions, "onLine"> & { readonly inputFile?: string } = {},
): Promise<void> {
  const env = { ...process.env, KIND_EXPERIMENTAL_PROVIDER: "docker" };
  // A shell creates the pipe, because Node.js would pass a socket, which cannot be opened as /dev/stdin.
  const pipe = inputFile === undefined ? [] : ["sh", "-c", 'cat "$0" | "$@"', inputFile];
  const [program = "", ...rest] = [...pipe, context.kind, ...args];
  const result = await exec(program, rest, { ...options, env, signal: context.signal });
  if (result.code !== 0) throw toKindError(failure, extractKindError(`${result.stdout}\n${result.stderr}`));
}

/**
 * Extracts the error message from kind's output. A quoted subcommand is replaced with the last line of that
 * subcommand's output.
 */
function extractKindError(output: string): string {
  const [errorLine = ""] = /(?<=^ERROR: ).*/m.exec(output) ?? output.trim().split("\n").slice(-1);
  const printed = /^Command Output: ([\s\S]*?)(?:\n\nStack Trace:|$(?![\s\S]))/m
    .exec(output)?.[1]
    ?.trim()
    .split("\n")
    .at(-1);
  const summary = errorLine.replace(/:? ?command ".*" failed with error: .*$/, "");
  return [summary, printed ?? ""]
    .filter((text) => text !== "")
    .join(": ")
    .replace(/\.$/, "");
}

function toKindError(what: string, message: string): EnvironmentError {
  if (/no space left on device|already in use|already allocated/i.test(message)) return toDockerError(what, message);
  if (/could not find a log line/.test(message)) {
    const fix =
      "kind waits 30 seconds for a node. Try again when the machine is less busy, or with another node-image.";
    return new EnvironmentError(`${what}: a node did not start in time (${message}).`, fix);
  }
  if (alreadyExists.test(message)) {
    const fix = "Remove it with `npx orrery kind down`, or name another: --target-option cluster=<name>.";
    return new EnvironmentError(`${what}: ${message}.`, fix);
  }
  return new EnvironmentError(`${what}: ${message}.`, "The attempt was cleaned up; check `docker info` and try again.");
}
