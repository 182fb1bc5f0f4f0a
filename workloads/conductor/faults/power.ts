import { z } from "zod";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { FaultContext, FaultHandler } from "./context.ts";
import { type CrashMethod, createKillAction, killFault, killProcesses } from "./kill.ts";

const powerEffectsSchema = z.object({ volumes: z.array(z.strictObject({ name: z.string(), isCut: z.boolean() })) });

export const cutPower: CrashMethod = async (context, member, pod, onStopped) => {
  const hit = await context.byAgent(pod, "power");
  try {
    // The agent kills the processes only after the deletion, which is too late to prevent a hook.
    if (pod.hasStopHook) await killProcesses(context, member, pod, onStopped);
    else onStopped();
  } finally {
    member.volumes = (await hit.release(powerEffectsSchema)).volumes;
  }
  const volumeResults = member.volumes.map(
    ({ name, isCut }) => `${name} ${isCut ? "was" : "was not"} shut down and remounted`,
  );
  return `killed; ${volumeResults.join(", ")}`;
};

/**
 * Simulates a power loss. The node's agent stops the member's processes and shuts down its volumes so that nothing more
 * is written, then kills the processes and remounts the volumes. The fault is verified like a kill, and by the agent's
 * report on each volume.
 */
export const powerFault: FaultHandler = {
  prepare: syncAllVolumes,
  act: createKillAction(cutPower),
  follow: killFault.follow,
  hit: (member) =>
    killFault.hit(member) && member.volumes?.length !== 0 && member.volumes?.every(({ isCut }) => isCut) === true,
  unverifiedReason: "the volumes were not seen shut down and remounted, and the pods replaced",
};

/**
 * The number of sync attempts. On a busy disk, the agent reports after a few seconds that the sync has not finished.
 */
const syncTries = 6;

/**
 * Syncs the volumes of all members to disk. Nodes flush writes within about a minute, so a long-running network loses
 * only its latest writes. Without this sync, a newly deployed network would also lose its initial files and never start
 * again.
 */
async function syncAllVolumes({
  byAgent,
  kubernetes,
  spec,
}: Pick<FaultContext, "spec" | "kubernetes" | "byAgent">): Promise<void> {
  await Promise.all(
    spec.endpoints.map(async ({ pod: name }) => {
      for (let left = syncTries; left > 0; left -= 1) {
        try {
          const pod = await kubernetes.pod(spec.pods.namespace, name);
          const hit = pod && (await byAgent(pod, "sync"));
          await hit?.release(z.null());
          return;
        } catch (error) {
          log("warn", "a volume was not synced before the load", { pod: name, reason: messageOf(error) });
        }
      }
    }),
  );
}
