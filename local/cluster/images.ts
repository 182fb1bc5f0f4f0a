import type { ImageArchive } from "../../images/archive.ts";
import { EnvironmentError } from "../../schema/errors.ts";
import { exec, run } from "../../toolchain/exec.ts";
import { inClusterPaths } from "./paths.ts";
import { hangTimeoutMs, waitUntil } from "./processes.ts";

/** The label that prevents the kubelet from deleting an image. The cluster has no registry to pull it from again. */
const pinnedLabel = "io.cri-containerd.pinned=pinned";

/** The settings for running containerd's client, `ctr`, inside a cluster. */
export interface ContainerdClient {
  /** The command prefix that runs a program in the cluster's namespaces. */
  readonly enter: readonly string[];
  /** The PATH of the cluster's processes, which contains `ctr`. */
  readonly path: string;
}

function ctrCommand(client: ContainerdClient, args: readonly string[]): [string, string[]] {
  const [program = "", ...before] = client.enter;
  return [program, [...before, "ctr", "--address", inClusterPaths.containerdSocket, "--namespace", "k8s.io", ...args]];
}

/**
 * Returns true if containerd responds. `ctr version` is not used, because it fails permanently if a power failure left
 * containerd's UUID file empty.
 */
export async function isContainerdResponding(client: ContainerdClient): Promise<boolean> {
  const [program, args] = ctrCommand(client, ["namespaces", "list", "-q"]);
  return (await exec(program, args, { env: { PATH: client.path }, timeoutMs: 3_000 })).code === 0;
}

/**
 * Returns the references of the images in the cluster. If containerd has crashed, waits for the supervisor to restart
 * it.
 */
export async function listImages(client: ContainerdClient, signal?: AbortSignal): Promise<Set<string>> {
  const [program, args] = ctrCommand(client, ["images", "list", "-q"]);
  const list = () => run(program, args, { env: { PATH: client.path } });
  const text = await list().catch(async () => {
    await waitUntil(() => isContainerdResponding(client), hangTimeoutMs, { signal });
    return await list();
  });
  return new Set(text.split("\n").filter((line) => line !== ""));
}

/**
 * Imports and pins the images that the cluster does not have yet.
 *
 * @returns the references of the newly imported images
 */
export async function importArchives(
  client: ContainerdClient,
  images: readonly ImageArchive[],
  signal?: AbortSignal,
): Promise<string[]> {
  const present = await listImages(client, signal);
  const missing = images.filter((image) => !present.has(image.reference));
  for (const image of missing) {
    const options = { env: { PATH: client.path, TMPDIR: "/tmp" }, signal };
    const [program, args] = ctrCommand(client, ["images", "import", image.archive]);
    await run(program, args, options).catch((error: Error) => {
      signal?.throwIfAborted();
      throw imageLoadError(image, error);
    });
    if (image.archived !== undefined) {
      await run(...ctrCommand(client, ["images", "tag", "--force", image.archived, image.reference]), options);
      await run(...ctrCommand(client, ["images", "remove", image.archived]), options);
    }
    if (!(await listImages(client)).has(image.reference)) {
      throw new EnvironmentError(
        `The archive ${image.archive} does not contain the image ${image.reference}.`,
        "Remove the archive, so that the image is built again.",
      );
    }
    const [labeller, labelArgs] = ctrCommand(client, ["images", "label", image.reference, pinnedLabel]);
    await run(labeller, labelArgs, options);
  }
  return missing.map((image) => image.reference);
}

function imageLoadError({ reference, archive }: ImageArchive, error: Error): EnvironmentError {
  const why = error.message.trim().split("\n").at(-1) ?? "";
  const fix = /no space left on device/i.test(why)
    ? "Free some space, or move the cluster to another disk: `npx orrery local reset`, then set ORRERY_HOME."
    : `Remove the archive, so that the image is built again: rm ${archive}`;
  return new EnvironmentError(
    `The image ${reference} (${archive}) could not be loaded into the local cluster: ${why}.`,
    fix,
    { cause: error },
  );
}
