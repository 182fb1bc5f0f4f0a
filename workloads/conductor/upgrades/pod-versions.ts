import pLimit from "p-limit";
import { z } from "zod";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import { statefulSetOf } from "../../../schema/network/member-pods.ts";
import { plannedUpgrades, type RunSpec } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { type StatefulSet, statefulSetSchema } from "../kubernetes-objects.ts";
import { pause } from "../pause.ts";
import type { Pod } from "../pod.ts";
import { type PodVersion, podVersionSchema, templateOf, type VersionTemplate } from "./pod-template.ts";
import { done, pollMs, retry } from "./retry.ts";

/** The part of a run's state that lets a restarted conductor keep the versions. */
export const versionStateSchema = z.strictObject({
  /** The StatefulSets that have the gate, as they were before. */
  sets: z.record(z.string(), statefulSetSchema),
  pods: z.record(z.string(), podVersionSchema),
});
export type VersionState = z.output<typeof versionStateSchema>;

/** The time limit for one step of the StatefulSet controller. */
const controllerLimitMs = 15_000;

/**
 * Gives each pod of a StatefulSet its own version, which it keeps when a fault replaces it.
 *
 * A StatefulSet has one template, so its new pods wait at a scheduling gate. A pod with the right version is admitted.
 * Any other pod is deleted before it runs, after the template has been changed for its successor. See
 * docs/decisions/0039-a-scheduling-gate-selects-versions.md.
 */
export class PodVersions {
  readonly #spec: RunSpec;
  readonly #state: VersionState;
  readonly #kubernetes: Kubernetes;
  readonly #save: () => Promise<void>;
  readonly #inOrder = pLimit(1);
  /** The revision in the template of each StatefulSet, if it is known. */
  readonly #written = new Map<string, string>();
  readonly #released = new AbortController();
  #admitting: Promise<void> | undefined;

  constructor(spec: RunSpec, state: VersionState, kubernetes: Kubernetes, save: () => Promise<void>) {
    this.#spec = spec;
    this.#state = state;
    this.#kubernetes = kubernetes;
    this.#save = save;
    if (Object.keys(state.sets).length > 0) this.#admitting = this.#keepAdmitting();
  }

  versionOf(pod: string): PodVersion {
    return this.#state.pods[pod] ?? { upgrades: [] };
  }

  /** Returns the StatefulSet of a pod as it was before the run. */
  async deployedSetOf(pod: string): Promise<StatefulSet> {
    const set = statefulSetOf(pod);
    const deployed = this.#state.sets[set] ?? (await this.#kubernetes.statefulSet(this.#spec.pods.namespace, set));
    this.#state.sets[set] ??= deployed;
    return this.#state.sets[set];
  }

  /** Returns the revision that a pod has if it runs a version. */
  async revisionOf(pod: string, version: PodVersion): Promise<string> {
    return (await this.#templateOf(pod, version)).revision;
  }

  /** Sets the version of all future pods with this name. The current pod keeps running. */
  async assign(pod: string, version: PodVersion): Promise<void> {
    const template = await this.#templateOf(pod, version);
    this.#state.pods[pod] = version;
    await this.#save();
    this.#admitting ??= this.#keepAdmitting();
    await this.#inOrder(() => this.#write(statefulSetOf(pod), template));
  }

  /**
   * Assigns a version and shuts down a pod that has another one.
   *
   * @param onOutdated Called with such a pod before it is deleted
   * @returns the new pod, which may not have started yet
   */
  async replace(name: string, version: PodVersion, over: AbortSignal, onOutdated?: (pod: Pod) => Promise<void>) {
    const { namespace } = this.#spec.pods;
    const what = `${name} could not be replaced`;
    await retry(what, over, () => this.assign(name, version).then(() => done));
    const revision = await this.revisionOf(name, version);
    let deletedUid: string | undefined;
    return await retry(what, over, async () => {
      const pod = await this.#kubernetes.pod(namespace, name);
      if (pod === undefined) return "Kubernetes did not create a new pod";
      if (pod.revision === revision) return pod;
      if (pod.uid !== deletedUid) {
        await onOutdated?.(pod);
        await this.#kubernetes.delete(namespace, pod, true);
        deletedUid = pod.uid;
      }
      return "the old pod did not terminate";
    });
  }

  /** Removes the gates. Running pods keep their versions, and each template gets the version of its latest upgrade. */
  async release(over: AbortSignal): Promise<void> {
    this.#released.abort();
    await this.#admitting;
    const { namespace } = this.#spec.pods;
    const latestOf = (pod: string): number =>
      plannedUpgrades(this.#spec).findIndex(({ index }) => index === this.versionOf(pod).upgrades.at(-1));
    for (const [set, pods] of Map.groupBy(Object.keys(this.#state.pods), statefulSetOf)) {
      const pod = pods.reduce((one, other) => (latestOf(other) > latestOf(one) ? other : one));
      await retry(`the scheduling gate of ${set} could not be removed`, over, async () => {
        await this.#admitAll();
        await this.#write(set, await this.#templateOf(pod, { upgrades: this.versionOf(pod).upgrades }));
        await this.#patch(set, [{ spec: { template: { spec: { schedulingGates: null } } } }]);
        const gated = (await this.#kubernetes.gatedPods(namespace)).filter((one) => one.set === set);
        return gated.length === 0 ? done : `${gated[0]?.name} still waits at it`;
      });
    }
    Object.assign(this.#state, { sets: {}, pods: {} });
  }

  async #templateOf(pod: string, version = this.versionOf(pod)): Promise<VersionTemplate> {
    return templateOf(await this.deployedSetOf(pod), version, plannedUpgrades(this.#spec));
  }

  async #keepAdmitting(): Promise<void> {
    const { signal } = this.#released;
    for (; !signal.aborted; await pause(pollMs, signal)) {
      await this.#inOrder(() => this.#admitAll()).catch((error: unknown) =>
        log("warn", "a new pod is not admitted yet", { reason: messageOf(error) }),
      );
    }
  }

  async #admitAll(): Promise<void> {
    const { namespace } = this.#spec.pods;
    for (const pod of await this.#kubernetes.gatedPods(namespace)) {
      const template = await this.#templateOf(pod.name);
      const current = pod.revision === template.revision ? pod : await this.#recreate(pod, template);
      if (current.revision === template.revision) await this.#kubernetes.admit(namespace, current);
    }
  }

  /** Waits for the new pod, because the template must not change again until that pod exists. */
  async #recreate(pod: Pod, template: VersionTemplate): Promise<Pod> {
    const { namespace } = this.#spec.pods;
    await this.#write(statefulSetOf(pod.name), template);
    if (!(await this.#kubernetes.delete(namespace, pod))) return pod;
    return await retry(`${pod.name} was not created again`, AbortSignal.timeout(controllerLimitMs), async () => {
      const gated = await this.#kubernetes.gatedPods(namespace);
      return gated.find(({ name, uid }) => name === pod.name && uid !== pod.uid) ?? "it does not exist";
    });
  }

  async #write(set: string, { revision, patches }: VersionTemplate): Promise<void> {
    if (this.#written.get(set) === revision) return;
    await this.#patch(set, patches);
    this.#written.set(set, revision);
  }

  async #patch(set: string, patches: readonly object[]): Promise<void> {
    const { namespace } = this.#spec.pods;
    this.#written.delete(set);
    for (const patch of patches) await this.#kubernetes.changeStatefulSet(namespace, set, patch);
    await retry(`${set} could not be changed`, AbortSignal.timeout(controllerLimitMs), async () => {
      const { metadata, status } = await this.#kubernetes.statefulSet(namespace, set);
      return status.observedGeneration >= metadata.generation ? done : "its controller has not seen the change";
    });
  }
}
