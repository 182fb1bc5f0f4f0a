import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import { upgradedLabels } from "../../../schema/network/member-pods.ts";
import type { FaultEvidence, PlannedUpgrade } from "../../../schema/run/spec.ts";
import type { IncompatibleVersions } from "../incompatible-versions.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { Pod } from "../pod.ts";
import {
  addObservation,
  createLeaderTracker,
  type FaultContext,
  type FaultTimes,
  type MutableEvidence,
} from "./context.ts";
import { runAndRecordEvidence } from "./execute-fault.ts";
import type { RoleWatch } from "./role-watch.ts";

const pollMs = 200;

export interface UpgradeContext extends Omit<FaultContext, "kubernetes"> {
  readonly kubernetes: FaultContext["kubernetes"] & Pick<Kubernetes, "statefulSet" | "changeStatefulSet">;
  readonly outgrown: IncompatibleVersions;
}

/** A member's pod, its StatefulSet and its index in that StatefulSet. */
interface PodPosition {
  readonly pod: string;
  readonly set: string;
  readonly index: number;
}

/**
 * Performs a rolling upgrade of the members, like `kubectl rollout`. Each member is replaced when all others are ready,
 * and must be ready before the next one is replaced. If a member fails to start, the upgrade stops and the rest keep
 * their version.
 *
 * The StatefulSet gets the new template at the start. Its partition determines which pods use it, even if a fault kills
 * them.
 *
 * @param earlier The evidence saved before a conductor restart. Members that were already upgraded are skipped.
 */
export async function executeUpgrade(
  fault: PlannedUpgrade,
  times: FaultTimes,
  context: UpgradeContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  await runAndRecordEvidence(fault, times, context, earlier, async (evidence, watch) => {
    const places = await findPodPositions(fault, context);
    const upgrade = new Rollout(fault, times, context, evidence, watch);
    await upgrade.updateTemplates(places);
    for (const place of places.slice(0, fault.members)) await upgrade.replace(place, places);
    if (evidence.members.length === 0) throw new Error("every member had this version already");
    evidence.applied = true;
  });
}

/** Returns the StatefulSet position of each planned pod that exists, last member first. */
async function findPodPositions(
  { pods }: PlannedUpgrade,
  { kubernetes, spec }: UpgradeContext,
): Promise<PodPosition[]> {
  const found = await Promise.all(pods.map((pod) => kubernetes.pod(spec.pods.namespace, pod)));
  return found.flatMap((pod) => {
    const index = Number(/\d+$/.exec(pod?.name ?? "")?.[0]);
    return pod?.set == null ? [] : [{ pod: pod.name, set: pod.set, index }];
  });
}

class Rollout {
  readonly #fault: PlannedUpgrade;
  /** The deadline for starting to replace a member. After it, the load has ended. */
  readonly #latestAtMs: number;
  readonly #context: UpgradeContext;
  readonly #evidence: MutableEvidence;
  readonly #watch: RoleWatch;
  #noteLeader = async (): Promise<void> => undefined;

  constructor(
    fault: PlannedUpgrade,
    { latestAtMs }: FaultTimes,
    context: UpgradeContext,
    evidence: MutableEvidence,
    watch: RoleWatch,
  ) {
    this.#fault = fault;
    this.#latestAtMs = latestAtMs;
    this.#context = context;
    this.#evidence = evidence;
    this.#watch = watch;
    if (evidence.actedAtMs !== null) this.#noteLeader = createLeaderTracker(evidence, context, watch);
  }

  /** Sets the new template on the StatefulSets, with a partition that does not update any pod yet. */
  async updateTemplates(places: readonly PodPosition[]): Promise<void> {
    const { kubernetes, spec } = this.#context;
    const { namespace } = spec.pods;
    for (const set of new Set(places.map((place) => place.set))) {
      await this.#retry(`${set} could not be given the new version`, async () => {
        const { spec: now } = await kubernetes.statefulSet(namespace, set);
        const { initContainers, ...program } = this.#fault.program;
        const containers = [{ name: now.template.spec.containers[0]?.name, ...program }];
        await kubernetes.changeStatefulSet(namespace, set, {
          metadata: { labels: upgradedLabels },
          spec: { ...partitionStrategy(now.replicas), template: { spec: { containers, initContainers } } },
        });
        return done;
      });
    }
  }

  /**
   * Upgrades one member and waits until it is ready.
   *
   * @throws Error if the member does not become ready with the new version
   */
  async replace({ pod: name, set, index }: PodPosition, all: readonly PodPosition[]): Promise<void> {
    const { kubernetes, spec, outgrown } = this.#context;
    const { namespace } = spec.pods;
    const { image } = this.#fault.program;
    const others = all.filter(({ pod }) => pod !== name);
    const known = this.#evidence.members.find(({ pod }) => pod === name);
    const checkPreconditions = async () => {
      const pods = await Promise.all(others.map(({ pod }) => kubernetes.pod(namespace, pod)));
      const missing = others.filter((_, place) => pods[place]?.ready !== true).map(({ pod }) => pod);
      if (missing.length > 0) return `${missing.join(" and ")} had to be ready before`;
      const { metadata, status } = await kubernetes.statefulSet(namespace, set);
      if (status.observedGeneration < metadata.generation) return `Kubernetes had not seen the change of ${set}`;
      const before = await kubernetes.pod(namespace, name);
      const revision = status.updateRevision;
      const isComingBack = known === undefined && before?.revision === revision && !before?.ready;
      return isComingBack ? `${name} has it already and had to be ready` : { before, revision };
    };
    const what = `${name} could not be replaced while there was load`;
    const { before, revision } = await this.#retry(what, checkPreconditions, this.#latestAtMs);
    const isUpgraded = before !== undefined && before.revision === revision && before.ready;
    if (known?.readyAtMs != null || (known === undefined && isUpgraded)) return;
    const member = known ?? (await this.#addMember(name, before));
    const format = await outgrown.formatOf(name);
    await this.#retry(`${name} could not be replaced`, async () => {
      await kubernetes.changeStatefulSet(namespace, set, { spec: partitionStrategy(index) });
      // Kubernetes may wait for an unready pod before replacing it, and a pod with a broken version never becomes
      // ready.
      if (before?.ready === false && before.revision !== revision) await kubernetes.delete(namespace, before);
      return done;
    });
    await this.#retry(`${name} did not serve with ${image} before the run ended`, async () => {
      const pod = await kubernetes.pod(namespace, name);
      const isOld = pod?.uid === member.uid;
      if (!isOld || !pod.ready) member.goneAtMs ??= this.#context.now();
      if (pod === undefined || isOld || pod.revision !== revision) return "it was not replaced";
      member.replacementUid = pod.uid;
      if (pod.startFailure !== null)
        throw new MemberStartError(`${name} does not serve with ${image}: ${pod.startFailure}`);
      return pod.ready ? done : "it was replaced and not ready";
    });
    member.readyAtMs = this.#context.now();
    addObservation(this.#evidence, this.#context, `${name} serves with ${image}`);
    await this.#context.save(this.#evidence);
    await outgrown.recordUpgrade(this.#fault, name, format);
  }

  async #addMember(name: string, pod: Pod | undefined): Promise<MutableEvidence["members"][number]> {
    const { now, spec, save } = this.#context;
    const role = this.#watch.members().find((member) => member.pod === name)?.role ?? "unknown";
    const ordinal = spec.endpoints.find((endpoint) => endpoint.pod === name)?.ordinal ?? 0;
    const times = { goneAtMs: null, replacementUid: null, readyAtMs: null };
    const member = { pod: name, ordinal, role, uid: pod?.uid ?? "", ...times };
    this.#evidence.members.push(member);
    if (this.#evidence.actedAtMs === null) {
      this.#evidence.actedAtMs = now();
      this.#evidence.leaderBefore = this.#watch.leader() ?? null;
      this.#noteLeader = createLeaderTracker(this.#evidence, this.#context, this.#watch);
    }
    await save(this.#evidence);
    return member;
  }

  /**
   * Retries an operation until it succeeds.
   *
   * @param attempt Returns the result, or a string with the reason to retry
   * @throws Error with the last reason if the deadline passes or the run ends
   */
  async #retry<Found extends object>(
    what: string,
    attempt: () => Promise<Found | string>,
    limitMs = Number.POSITIVE_INFINITY,
  ): Promise<Found> {
    const { over, now } = this.#context;
    let reason = "there was no time";
    while (!over.aborted && now() < limitMs) {
      const found = await attempt().catch((error: unknown) => {
        if (error instanceof MemberStartError) throw error;
        return messageOf(error); // Retry after an API server error.
      });
      await this.#noteLeader();
      if (typeof found !== "string") return found;
      reason = found;
      await sleep(pollMs);
    }
    throw new Error(`${what}: ${reason}`);
  }
}

const done = {};

/** A member cannot start with its new version, so waiting longer is pointless. */
class MemberStartError extends Error {}

/** Returns the update strategy that gives the new version to pods at or above this index. */
const partitionStrategy = (index: number) => ({
  updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: index } },
});
