import { plannedRestart } from "./planned-restart.ts";

/** Deletes the members' pods with their own grace periods, as `kubectl delete pod` does. */
export const stopFault = plannedRestart(async ({ kubernetes, spec }, { members }) => {
  const running = members.filter(({ goneAtMs }) => goneAtMs === null);
  await Promise.all(running.map(({ pod: name, uid }) => kubernetes.delete(spec.pods.namespace, { name, uid }, true)));
  return true;
});
