/** Saving restarts the members, which must neither erase nor migrate their data. */

import { EnvironmentError, formatNameList } from "../../schema/errors.ts";
import { runInPod, shellScript } from "../../targets/pod-script.ts";
import { isReady } from "../network/cluster/pods.ts";
import type { SavedPod } from "./volume-reader.ts";

export const offVolumeFix = "Make the program keep all its data in the folders of network.volume.";

/** @throws EnvironmentError if a restart could harm the network. Nothing has been changed at that point. */
export async function requireSafeRestart(name: string, pods: readonly SavedPod[], signal: AbortSignal): Promise<void> {
  const namesOf = (some: readonly SavedPod[]) => formatNameList(some.map(({ pod }) => pod));
  const unready = pods.filter(({ object }) => !isReady(object));
  if (unready.length > 0)
    throw new EnvironmentError(
      `${name} cannot be stopped cleanly; not ready: ${namesOf(unready)}.`,
      "Wait for these pods, or add --as-is to save a damaged network.",
    );
  const asIs = "--as-is saves the volumes without a restart.";
  const outdated = pods.filter(({ isOutdated }) => isOutdated);
  if (outdated.length > 0)
    throw new EnvironmentError(
      `${name} was not saved, because a restart would change the version of ${namesOf(outdated)}.`,
      `Give all members the same version first. ${asIs}`,
    );
  const members = pods.filter(({ set }) => set === pods[0]?.set);
  for (const member of members) if (await holdsData(member, signal)) return;
  throw new EnvironmentError(
    `${name} was not saved, because the volumes of ${namesOf(members)} hold no data. A restart would erase any data that is elsewhere.`,
    `${offVolumeFix} ${asIs}`,
  );
}

/** A folder that the shell may not read prints an error, and so counts as data. */
async function holdsData(pod: SavedPod, signal: AbortSignal): Promise<boolean> {
  const { container, command } = shellScript(
    'find "$@" -name lost+found -prune -o -type f -size +0 -print 2>&1 | head -n 1',
  );
  return (await runInPod(pod, { container, command: [...command, "sh", ...pod.set.mountPaths] }, { signal })) !== "";
}
