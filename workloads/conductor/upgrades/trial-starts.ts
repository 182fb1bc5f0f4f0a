/** Starts a new version once more after the load, to learn what the upgrade itself does not show. */
import { messageOf } from "../../../schema/errors.ts";
import { statefulSetOf } from "../../../schema/network/member-pods.ts";
import type { ExecutedUpgrade } from "../../../schema/results/upgrades.ts";
import { exemptPods } from "../../../schema/run/spec.ts";
import type { Pod } from "../pod.ts";
import type { UpgradedMember, VersionContext } from "./context.ts";
import { findStartFailure } from "./program-stops.ts";
import { done, retry } from "./retry.ts";

/** A ready program has started if it runs for this long. */
const provingMs = 5_000;
/** The same for a program on an empty volume that is not ready. It may never be, for example without a quorum. */
const unreadyProvingMs = 20_000;
/** Before its second start, a pod has this time to pass on the last transactions and writes of the load. */
const drainMs = 5_000;

interface RestartContext extends VersionContext {
  /** Saves the evidence. */
  readonly save: () => Promise<void>;
}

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
 * migrate the data at its first start, and then be unable to open it again. A further call only
 * completes the restarts that have no outcome yet.
 */
export async function restartUpgradedPods(
  context: RestartContext,
  upgrades: readonly ExecutedUpgrade[],
): Promise<void> {
  const exempt = exemptPods(context.spec);
  const switches = upgrades.flatMap(({ evidence }) => evidence.members).filter(({ pod }) => !exempt.includes(pod));
  const latest = switches.filter((member) => member === switches.findLast(({ pod }) => pod === member.pod));
  const sets = Map.groupBy(latest, ({ pod }) => statefulSetOf(pod));
  await Promise.all([...sets.values()].map((members) => restartOneOf(context, members.toReversed())));
}

/** Pods without volumes have no data, and the property `readiness` judges those that are not ready. */
async function restartOneOf(context: RestartContext, members: readonly UpgradedMember[]): Promise<void> {
  const { spec, kubernetes, now } = context;
  const earlier = members.find(({ secondStart }) => secondStart !== undefined);
  if (earlier !== undefined && earlier.secondStart?.restart?.toMs !== null) return;
  for (const member of earlier === undefined ? members : [earlier]) {
    let result: SecondStart;
    try {
      const pod = await kubernetes.pod(spec.pods.namespace, member.pod);
      if (member.secondStart === undefined) {
        if (!pod?.ready || pod.claims.length === 0) continue;
        await prepareRestart(context, member, pod);
      }
      result = await restartPod(context, member, pod);
    } catch (error) {
      result = { outcome: "unobserved", detail: messageOf(error) };
    }
    const restart = member.secondStart?.restart;
    member.secondStart = { ...result, ...(restart && { restart: { ...restart, toMs: now() } }) };
    return;
  }
}

type SecondStart = NonNullable<UpgradedMember["secondStart"]>;

/** Saves the pod's UID before the deletion, so that a restarted conductor does not take it for outside interference. */
async function prepareRestart({ now, over, save }: RestartContext, member: UpgradedMember, { uid }: Pod) {
  const drainedAtMs = now() + drainMs;
  await retry(`${member.pod} was not restarted`, over, async () => (now() >= drainedAtMs ? done : "the run ended"));
  member.secondStart = { outcome: "unobserved", detail: "the run ended", restart: { uid, fromMs: now(), toMs: null } };
  await save();
}

async function restartPod(context: VersionContext, member: UpgradedMember, pod: Pod | undefined): Promise<SecondStart> {
  const oldUid = member.secondStart?.restart?.uid;
  if (pod !== undefined && pod.uid === oldUid) await context.kubernetes.delete(context.spec.pods.namespace, pod, true);
  const hasStarted = ({ ready }: Pod, runningMs: number) => ready && runningMs >= provingMs;
  const failure = await observeStart(context, member.pod, hasStarted, oldUid);
  if (failure === undefined) return { outcome: "ready" };
  return { outcome: failure.hasRun ? "exited" : "unobserved", detail: failure.text };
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
