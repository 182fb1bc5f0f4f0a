import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import { saveLeaseMs, stoppedImagePrefix } from "../../../schema/saved/api.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { podOf } from "../pod.ts";

/**
 * Restarts the members that `orrery save` has stopped, once that command no longer renews its lease. The lease starts at
 * once, because an earlier conductor may have granted one.
 *
 * @returns the function that renews the lease
 */
export function startStopLease(kubernetes: Pick<Kubernetes, "pods" | "delete">, namespace: string): () => void {
  let timer: NodeJS.Timeout | undefined;
  const renew = (): void => {
    clearTimeout(timer);
    timer = setTimeout(restartMembers, saveLeaseMs).unref();
  };
  const restartMembers = async (): Promise<void> => {
    try {
      for (const pod of (await kubernetes.pods(namespace)).pods) {
        if (!pod.spec.containers.some(({ image }) => image?.startsWith(stoppedImagePrefix))) continue;
        await kubernetes.delete(namespace, podOf(pod), true);
        log("info", "restarted a member that an interrupted save had stopped", { pod: pod.metadata.name });
      }
    } catch (error) {
      log("warn", "cannot look for members that an interrupted save has stopped", { error: messageOf(error) });
      renew();
    }
  };
  renew();
  return renew;
}
