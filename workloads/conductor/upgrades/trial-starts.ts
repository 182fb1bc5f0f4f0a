/** Starts a new version once more after the load, to learn what the upgrade itself does not show. */
import { messageOf } from "../../../schema/errors.ts";
import type { ExecutedUpgrade } from "../../../schema/results/upgrades.ts";
import { exemptPods } from "../../../schema/run/spec.ts";
import type { Pod } from "../pod.ts";
import type { UpgradedMember, VersionContext } from "./context.ts";
import { statefulSetOf } from "./pod-versions.ts";
import { findStartFailure } from "./program-stops.ts";
import { retry } from "./retry.ts";

/** A ready program has started if it runs for this long. */
const provingMs = 5_000;
/** The same for a program on an empty volume that is not ready. It may never be, for example without a quorum. */
const unreadyProvingMs = 20_000;

/**
 * Restarts a pod with empty directories in place of its volumes, and returns whether its program starts there.
 *
 * @throws Error if that is still unclear when the context's signal aborts
 */
export async function startsOnEmptyVolume(context: VersionContext, name: string, upgrades: number[]): Promise<boolean> {
  await context.versions.replace(name, { upgrades, scratch: "directory" }, context.over);
  const hasStarted = ({ ready }: Pod, runningMs: number) => runningMs >= (ready ? provingMs : unreadyProvingMs);
  return (await observeStart(context, name, hasStarted)) === undefined;
}

/**
 * Restarts one upgraded pod of each StatefulSet on its data, and records the result in its evidence. A version can
 * migrate the data at its first start, and then be unable to open it again.
 */
export async function restartUpgradedPods(
  context: VersionContext,
  upgrades: readonly ExecutedUpgrade[],
): Promise<void> {
  const exempt = exemptPods(context.spec);
  const switches = upgrades.flatMap(({ evidence }) => evidence.members).filter(({ pod }) => !exempt.includes(pod));
  const latest = switches.filter((member) => member === switches.findLast(({ pod }) => pod === member.pod));
  const sets = Map.groupBy(latest, ({ pod }) => statefulSetOf(pod));
  await Promise.all([...sets.values()].map((members) => restartOneOf(context, members.toReversed())));
}

/** Pods without volumes have no data, and the property `readiness` judges those that are not ready. */
async function restartOneOf(context: VersionContext, members: readonly UpgradedMember[]): Promise<void> {
  const { spec, kubernetes } = context;
  for (const member of members) {
    try {
      const old = await kubernetes.pod(spec.pods.namespace, member.pod);
      if (!old?.ready || old.claims.length === 0) continue;
      await kubernetes.delete(spec.pods.namespace, old, true);
      const hasStarted = ({ ready }: Pod, runningMs: number) => ready && runningMs >= provingMs;
      const failure = await observeStart(context, member.pod, hasStarted, old.uid);
      if (failure === undefined) member.secondStart = { outcome: "ready" };
      else member.secondStart = { outcome: failure.hasRun ? "exited" : "unobserved", detail: failure.text };
    } catch (error) {
      member.secondStart = { outcome: "unobserved", detail: messageOf(error) };
    }
    return;
  }
}

/**
 * Follows a pod until it has started. Returns the reason if it cannot start.
 *
 * @param oldUid A pod that is still shutting down
 */
async function observeStart(
  context: VersionContext,
  name: string,
  hasStarted: (pod: Pod, runningMs: number) => boolean,
  oldUid?: string,
): Promise<UpgradedMember["startFailure"]> {
  const { spec, kubernetes, now, over } = context;
  let running = { sinceMs: now(), uid: "", restarts: 0 };
  const { failure } = await retry(`${name} did not start in time`, over, async () => {
    const pod = await kubernetes.pod(spec.pods.namespace, name);
    if (pod === undefined || pod.uid === oldUid) return "it has no new pod";
    const { uid, restarts, containers = [] } = pod;
    const isRunning = containers.length > 0 && containers.every((container) => container.isRunning);
    if (!isRunning || uid !== running.uid || restarts !== running.restarts) running = { sinceMs: now(), uid, restarts };
    const failure = await findStartFailure(context, pod);
    return failure !== undefined || hasStarted(pod, now() - running.sinceMs) ? { failure } : "it was not ready";
  });
  return failure;
}
