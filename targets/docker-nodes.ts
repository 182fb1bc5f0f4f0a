/** A cluster whose nodes are Docker containers that run containerd, as in kind and minikube. */
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { KubeConfig } from "@kubernetes/client-node";
import type { ImageArchive } from "../images/archive.ts";
import { parseReference } from "../images/reference.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { dockerIdIn, isPinned } from "../schema/images/pinned-reference.ts";
import { docker, dockerSave, ensureImage, hasImage, lastLine } from "../toolchain/docker-engine.ts";
import type { ExecResult } from "../toolchain/exec.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { buildImagesLocally, type PulledImage } from "./images.ts";
import { removeKindnetLimits } from "./kindnet.ts";
import { coreApi, withClusterErrors } from "./kube-client.ts";
import type { PrepareContext } from "./module.ts";

export interface DockerCluster {
  readonly config: KubeConfig;
  readonly home: OrreryHome;
  /** Loads an archive into every node. */
  readonly load: (image: ImageArchive) => Promise<void>;
}

interface ImageTransferContext extends DockerCluster, PrepareContext {
  readonly architecture: string;
  /** The image names that each node has, by the name of the node's container. */
  readonly nodes: ReadonlyMap<string, readonly string[]>;
}

/**
 * Prepares the network plugin, and loads Orrery's published images and the images named in the experiment into the
 * nodes.
 */
export async function prepareDockerNodes(
  cluster: DockerCluster,
  { pull, references = [] }: { pull: readonly PulledImage[]; references?: readonly string[] | undefined },
  preparing: PrepareContext,
): Promise<void> {
  await removeKindnetLimits(cluster.config, preparing);
  await loadPulledImages(cluster, [...pull, ...references.map((reference) => ({ reference }))], preparing);
}

/**
 * Pulls images with Docker's logins and mirrors, unless Docker has them, and loads them into the nodes. If Docker cannot provide
 * an image, its substitute is built. The nodes pull an image without a substitute themselves, as they may have their own mirror.
 */
async function loadPulledImages(
  cluster: DockerCluster,
  images: readonly PulledImage[],
  preparing: PrepareContext,
): Promise<void> {
  const transfer = images.length === 0 ? undefined : await inspectNodes(cluster, preparing);
  if (transfer === undefined) return;
  for (const { reference, otherwise } of images) {
    const problem = await transferImage(reference, transfer);
    if (problem === undefined) continue;
    if (otherwise === undefined) {
      preparing.progress.note(`the nodes have to pull ${reference} themselves: ${problem}`);
      continue;
    }
    preparing.progress.note(`the image ${otherwise} is built here instead of ${reference}: ${problem}`);
    const built = await buildImagesLocally([otherwise], preparing, cluster.home).catch((error: unknown) => {
      if (!(error instanceof EnvironmentError)) throw error;
      throw new EnvironmentError(
        `The image ${reference} is unavailable (${problem}), and its substitute cannot be built: ${error.what}`,
        `Check that \`docker pull ${reference}\` works; \`docker login\` raises Docker Hub's rate limit. ${error.fix}`,
        { cause: error },
      );
    });
    for (const image of built.images) await cluster.load(image);
  }
}

/** Returns undefined if a node has another container runtime, as older minikube profiles do. */
async function inspectNodes(
  cluster: DockerCluster,
  preparing: PrepareContext,
): Promise<ImageTransferContext | undefined> {
  const { items } = await withClusterErrors(cluster.config, () => coreApi(cluster.config).listNode());
  const nodes = new Map<string, string[]>();
  for (const { metadata: { name = "" } = {}, status } of items) {
    if (!status?.nodeInfo?.containerRuntimeVersion.startsWith("containerd:")) return undefined;
    nodes.set(name, (await runDockerOrThrow([...imagesCommand(name), "list", "--quiet"], preparing)).split("\n"));
  }
  return { ...cluster, ...preparing, nodes, architecture: items[0]?.status?.nodeInfo?.architecture ?? "" };
}

/**
 * Pulls an image with Docker if necessary, and loads it into the nodes.
 *
 * @returns the reason why Docker cannot provide the image, or undefined if it can or if the nodes already have the
 * image
 */
async function transferImage(reference: string, transfer: ImageTransferContext): Promise<string | undefined> {
  const { nodes, architecture, progress, signal } = transfer;
  const { name } = parseReference(reference);
  const isOnNodes = [...nodes.values()].every((names) => names.includes(name));
  if (isOnNodes && isPinned(name)) return undefined;
  // The tag may have moved again since it was pinned, so such an image is taken by its ID.
  const source = dockerIdIn(reference) ?? reference;
  const isInDocker = await hasImage(source, { signal });
  if (!isInDocker && source !== reference) return "Docker no longer has the image with this ID";
  if (name.endsWith(":latest") && (isInDocker || isOnNodes)) {
    // A pull could overwrite the user's own build, which Docker does not reliably distinguish from a pulled image.
    progress.note(
      `the copy of ${reference} on this machine is used; \`docker pull ${reference}\` gets the registry's current one`,
    );
  }
  if (isOnNodes && !isInDocker) return undefined;
  const pullProblem = isInDocker ? undefined : await ensureImage(reference, transfer);
  if (pullProblem !== undefined) return pullProblem;
  const format = "{{.Id}} {{.Architecture}}";
  const [id = "", found] = (await runDockerOrThrow(["image", "inspect", "--format", format, source], transfer)).split(
    " ",
  );

  // An archive cannot carry a digest, and a tag can move. The alias identifies both the name and the content.
  const prefix = `orrery.dev/pulled-${createHash("sha256").update(name).digest("hex").slice(0, 12)}:`;
  const alias = `${prefix}${id.replace("sha256:", "").slice(0, 12)}`;
  const loadedBefore = [...nodes.values()].flat().filter((held) => held.startsWith(prefix));
  const older = new Set(loadedBefore.filter((held) => held !== alias));
  if (found !== architecture) {
    const mismatch = `Docker has it for ${found}, and the nodes are ${architecture}`;
    if (older.size > 0) throw outdatedImageError(reference, `${mismatch}.`);
    return isOnNodes ? undefined : mismatch;
  }
  try {
    if ([...nodes.values()].some((names) => !names.includes(alias))) await loadAs(alias, source, transfer);
    for (const node of nodes.keys()) {
      await runDockerOrThrow([...imagesCommand(node), "tag", "--force", alias, name], transfer);
      if (older.size > 0) await runDockerOrThrow([...imagesCommand(node), "remove", ...older], transfer);
    }
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    if (older.size > 0) throw outdatedImageError(reference, error.what);
    // Docker before version 28 cannot export one platform of a multi-platform image from its containerd store.
    progress.note(`the nodes have to pull ${reference} themselves: ${error.what}`);
    return undefined;
  }
  if (older.size > 0) {
    progress.note(`${reference} has changed; a deployed network keeps the previous image until its members restart`);
  }
  return undefined;
}

async function loadAs(alias: string, reference: string, transfer: ImageTransferContext): Promise<void> {
  const { home, architecture, signal } = transfer;
  await mkdir(home.images, { recursive: true });
  const folder = await mkdtemp(join(home.images, "pulled-"));
  const archive = join(folder, "image.tar");
  try {
    await runDockerOrThrow(["tag", reference, alias], transfer);
    // Without --platform, the archive lists platforms whose layers were never pulled, and kind cannot load it.
    const saved = await dockerSave(["--platform", `linux/${architecture}`, alias], archive, { signal });
    if (saved.code !== 0) outputOrThrow(["save", alias], await dockerSave([alias], archive, { signal }));
    await transfer.load({ reference: alias, archive });
  } finally {
    await docker(["rmi", "--no-prune", alias], {});
    await rm(folder, { recursive: true, force: true });
  }
}

const outdatedImageError = (reference: string, reason: string): EnvironmentError =>
  new EnvironmentError(
    `The nodes have an outdated version of ${reference}, and the current one cannot be loaded: ${reason}`,
    "Correct this, or delete the cluster, and run the command again.",
  );

const imagesCommand = (node: string): string[] => [
  "exec",
  "--privileged",
  node,
  "ctr",
  "--namespace",
  "k8s.io",
  "images",
];

async function runDockerOrThrow(args: readonly string[], { signal }: PrepareContext): Promise<string> {
  return outputOrThrow(args, await docker(args, { signal }));
}

function outputOrThrow(args: readonly string[], result: ExecResult): string {
  if (result.code === 0) return result.stdout.trim();
  const fix = "Check `docker info` and `docker ps --all`.";
  throw new EnvironmentError(`docker ${args.join(" ")} failed: ${lastLine(result)}.`, fix);
}
