import { messageOf } from "../../../schema/errors.ts";
import { exemptPods, versionName } from "../../../schema/run/spec.ts";
import { addObservation } from "../faults/context.ts";
import { runCrashScript } from "../faults/kill.ts";
import type { Pod } from "../pod.ts";
import type { ActiveUpgrade, UpgradedMember, VersionContext } from "./context.ts";
import type { PodVersion } from "./pod-template.ts";
import { findStartFailure, upgradedContainer } from "./program-stops.ts";
import { done, retry } from "./retry.ts";

const nextVersionOf = ({ versions, planned }: ActiveUpgrade, pod: string): PodVersion => ({
  upgrades: [...new Set([...versions.versionOf(pod).upgrades, planned.index])],
});

/** Returns the pods that belong to the network now. Only a run that changes the membership has others. */
export async function presentPods({ spec, kubernetes }: VersionContext, pods: readonly string[]): Promise<string[]> {
  if (spec.members === undefined) return [...pods];
  const found = await Promise.all(pods.map((pod) => kubernetes.pod(spec.pods.namespace, pod)));
  return found.flatMap((pod) => pod?.name ?? []);
}

/**
 * Returns the pods that an upgrade must replace, in order. Members that join later start with the new version.
 *
 * @throws Error if there is no such pod
 */
export async function outdatedPods(upgrade: ActiveUpgrade): Promise<string[]> {
  const { planned, evidence, versions, over } = upgrade;
  const outdated = await retry("the versions of the members could not be read", over, async () => {
    const present = await presentPods(upgrade, planned.pods);
    for (const pod of planned.pods.filter((one) => !present.includes(one)))
      await versions.assign(pod, nextVersionOf(upgrade, pod));
    const pods: string[] = [];
    for (const pod of present.slice(0, planned.members)) {
      const current = await versions.revisionOf(pod, versions.versionOf(pod));
      const isResumed = evidence.members.some((member) => member.pod === pod);
      if (isResumed || current !== (await versions.revisionOf(pod, nextVersionOf(upgrade, pod)))) pods.push(pod);
    }
    return pods;
  });
  if (outdated.length === 0) throw new Error("every member had this version already");
  return outdated;
}

/** Records that a member is due to switch. After a conductor restart, it returns the earlier record. */
export async function addMember(
  { spec, evidence, now, save, roleOf }: ActiveUpgrade,
  pod: string,
  fields: Partial<UpgradedMember> = {},
): Promise<UpgradedMember> {
  const known = evidence.members.find((member) => member.pod === pod);
  if (known !== undefined) return known;
  const member: UpgradedMember = {
    pod,
    ordinal: spec.endpoints.find((endpoint) => endpoint.pod === pod)?.ordinal ?? 0,
    role: roleOf?.(pod) ?? "unknown",
    uid: "",
    dueAtMs: now(),
    goneAtMs: null,
    replacementUid: null,
    readyAtMs: null,
    ...fields,
  };
  evidence.members.push(member);
  evidence.actedAtMs ??= now();
  await save(evidence);
  return member;
}

/**
 * Replaces the pod of a member, and waits until the new version is ready.
 *
 * @throws Error if the member does not become ready
 */
export async function switchMember(upgrade: ActiveUpgrade, member: UpgradedMember): Promise<void> {
  if (member.readyAtMs !== null) return;
  const { planned, evidence, outgrown, now, save } = upgrade;
  const format = await outgrown.formatOf(member.pod);
  if (member.replacementUid === null) await replacePod(upgrade, member);
  const failure = await awaitStart(upgrade, member);
  if (failure !== undefined) {
    member.startFailure = failure;
    throw new Error(`${member.pod} does not serve with ${versionName(planned)}: ${failure.text}`);
  }
  member.readyAtMs = now();
  addObservation(evidence, upgrade, `${member.pod} serves with ${versionName(planned)}`);
  await save(evidence);
  await outgrown.recordUpgrade(planned, member.pod, format);
}

async function replacePod(upgrade: ActiveUpgrade, member: UpgradedMember): Promise<void> {
  const { spec, kubernetes, versions, evidence, now, over, save } = upgrade;
  const noteOldPod = async ({ uid }: Pod): Promise<void> => {
    member.uid = uid;
    member.goneAtMs = now();
    await save(evidence);
  };
  if (member.goneAtMs === null) {
    // A fault can delete the old pod at any time. Its UID attributes the change of version to this upgrade.
    const findPod = async () => (await kubernetes.pod(spec.pods.namespace, member.pod)) ?? "it has no pod";
    await noteOldPod(await retry(`${member.pod} could not be replaced`, over, findPod));
  }
  const { uid } = await versions.replace(member.pod, nextVersionOf(upgrade, member.pod), over, async (old) => {
    await noteOldPod(old);
    if (upgrade.planned.kills) await prepareKill(upgrade, old);
  });
  const height = upgrade.heightOf?.(member.pod);
  if (height !== undefined) member.switchHeight = height;
  member.replacementUid = uid;
  await Promise.all([upgrade.crash?.(member), save(evidence)]);
}

/**
 * Stops the processes of the old version, so that they are killed when their pod is deleted. A program that has exited
 * by itself needs no kill.
 *
 * @throws Error if the processes could not be stopped
 */
async function prepareKill(upgrade: ActiveUpgrade, pod: Pod): Promise<void> {
  const { planned, evidence } = upgrade;
  if (!upgradedContainer(planned, pod)?.isRunning) return;
  const dead = Promise.withResolvers<void>();
  await upgrade.lasting?.get(pod.uid)?.(pod, dead.promise);
  const stopped = Promise.withResolvers<undefined>();
  const script = runCrashScript(upgrade, pod, planned.pods.length, () => stopped.resolve(undefined)).finally(
    dead.resolve,
  );
  const failed = await Promise.race([stopped.promise, script]);
  if (failed !== undefined) throw new Error(`the old version could not be killed: ${failed}`);
  addObservation(evidence, upgrade, `the old version of ${pod.name} is being killed`);
}

/** Waits until a member is ready. Returns the reason if it cannot start. */
async function awaitStart(upgrade: ActiveUpgrade, member: UpgradedMember): Promise<UpgradedMember["startFailure"]> {
  const { spec, kubernetes, planned, over } = upgrade;
  const what = `${member.pod} did not serve with ${versionName(planned)} in time`;
  const fromMs = upgrade.now();
  const { failure } = await retry(what, over, async () => {
    const height = upgrade.heightOf?.(member.pod, fromMs);
    if (height !== undefined) member.resumeHeight ??= height;
    const pod = await kubernetes.pod(spec.pods.namespace, member.pod);
    if (pod === undefined || pod.uid === member.secondCrash?.uid) return "it was not replaced";
    member.replacementUid = pod.uid;
    const failure = await findStartFailure(upgrade, pod);
    return pod.ready || failure !== undefined ? { failure } : "it was replaced and not ready";
  });
  return failure;
}

/**
 * Runs a step for all pods concurrently. A twin may stall, so its failure is only recorded.
 *
 * @throws Error of the first pod that failed, after all steps have ended
 */
export async function forEachPod(
  upgrade: ActiveUpgrade,
  pods: readonly string[],
  step: (pod: string) => Promise<void>,
) {
  const errors: unknown[] = [];
  const run = (pod: string) =>
    step(pod).catch((error: unknown) => {
      addObservation(upgrade.evidence, upgrade, messageOf(error));
      if (!exemptPods(upgrade.spec).includes(pod)) errors.push(error);
    });
  await Promise.all(pods.map(run));
  if (errors.length > 0) throw errors[0];
}

/** Records when each member has a block above the upgrade's height. A ready member can still be halted. */
export async function awaitNewBlocks(upgrade: ActiveUpgrade, height: number): Promise<void> {
  const { spec, evidence, heightOf, now, over, save } = upgrade;
  await save(evidence);
  const judged = evidence.members.filter(({ pod }) => !exemptPods(spec).includes(pod));
  await retry(`the new version did not pass height ${height}`, over, async () => {
    for (const member of judged) {
      if ((heightOf?.(member.pod, member.readyAtMs ?? Infinity) ?? -1) > height) member.passedAtMs ??= now();
    }
    const behind = judged.find(({ passedAtMs }) => passedAtMs === undefined);
    return behind === undefined ? done : `${behind.pod} was at ${heightOf?.(behind.pod) ?? "an unknown height"}`;
  }).catch((error: unknown) => addObservation(evidence, upgrade, messageOf(error)));
}
