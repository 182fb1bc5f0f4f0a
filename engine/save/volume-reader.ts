/** Reads the volume of a pod through an ephemeral container, which also works while the pod's own containers cannot start. */

import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { PatchStrategy, setHeaderOptions, type V1Pod } from "@kubernetes/client-node";
import { podShell } from "../../schema/run/spec.ts";
import { volumeFolderOf } from "../../schema/saved/manifest.ts";
import type { VolumeSet } from "../../schema/saved/network-layout.ts";
import { type Chunks, chunkBytes, inLargeChunks, scanArchive } from "../../stacks/restore/tar-streams.ts";
import type { VolumeEntries } from "../../stacks/restore/volume-entries.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { type PodPlace, runInPod, shellScript, waitForPod } from "../../targets/pod-script.ts";
import { isMemberContainer } from "../../workloads/conductor/pod.ts";

/** A pod with a volume to save. */
export interface SavedPod extends PodPlace {
  /** The pod as it was before the save. */
  readonly object: V1Pod;
  readonly set: VolumeSet;
  readonly ordinal: number;
  /** True if its StatefulSet would replace it with a pod of another version. */
  readonly isOutdated: boolean;
}

export interface VolumeReader extends SavedPod {
  readonly container: string;
}

export const strategicMerge = setHeaderOptions("Content-Type", PatchStrategy.StrategicMergePatch);

/** Returns the containers that run the user's programs. */
export const programsOf = ({ object }: SavedPod) => object.spec?.containers.filter(isMemberContainer) ?? [];

export async function startReader(pod: SavedPod, signal: AbortSignal): Promise<VolumeReader> {
  const { config, namespace, pod: name, object } = pod;
  const { image, imagePullPolicy, command, securityContext } =
    object.spec?.containers.find((one) => one.name === podShell.container) ?? {};
  const volume = object.spec?.volumes?.find(({ persistentVolumeClaim }) => persistentVolumeClaim !== undefined);
  const container = `orrery-save-${randomBytes(3).toString("hex")}`;
  const volumeMounts = [{ name: volume?.name, mountPath: `/${volumeFolderOf(name)}`, readOnly: true }];
  const body = {
    spec: {
      ephemeralContainers: [{ name: container, image, imagePullPolicy, command, securityContext, volumeMounts }],
    },
  };
  await coreApi(config).patchNamespacedPodEphemeralcontainers({ namespace, name, body }, strategicMerge);
  const isMet = (now: V1Pod | undefined) =>
    now?.status?.ephemeralContainerStatuses?.some((one) => one.name === container && one.state?.running) === true;
  await waitForPod(pod, { goal: "started the container that reads its volume", isMet, limitMs: 120_000, signal });
  return { ...pod, container };
}

/** Returns the volume as a tar archive. The stream fails if `tar` does, even after its last byte. */
export async function* readVolume(reader: VolumeReader, entries: VolumeEntries, signal: AbortSignal): Chunks {
  const stdin = new PassThrough();
  const stdout = new PassThrough({ highWaterMark: 4 * chunkBytes });
  const abandoned = new AbortController();
  // Kubernetes can drop the output that is still in transit when a command exits, so the script waits for the reader.
  const text = `tar -c --numeric-owner -C / ${volumeFolderOf(reader.pod)} && read -r _`;
  const script = runInPod(reader, shellScript(text, reader.container), {
    stdin,
    stdout,
    signal: AbortSignal.any([signal, abandoned.signal]),
  });
  script.catch((error: Error) => stdout.destroy(error));
  try {
    yield* inLargeChunks(scanArchive(stdout, entries, () => stdin.end("\n")));
    await script;
  } finally {
    abandoned.abort();
  }
}
