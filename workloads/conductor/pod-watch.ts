import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { networkComponent, type PodRecord, type WatchedPods } from "../../schema/network/member-pods.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { PlacedPod } from "./kubernetes-objects.ts";
import { pause } from "./pause.ts";
import { isGated, type Pod, type PodObject, podOf } from "./pod.ts";
import { recordEvent } from "./pod-events.ts";
import { newRecord, updatePodRecord } from "./pod-record.ts";

/** The delay before a failed API request is retried. */
const retryMs = 1_000;
const maxEventRetryMs = 10_000;
/** The number of attempts for the final pod listing. */
const finalListAttempts = 5;
/** Changes are saved together at this interval, because each save writes the records of all pods. */
const saveEveryMs = 250;
/** It is normal for a new pod to have no node for a moment, for example until its volume is bound. */
const schedulingGraceMs = 5_000;

export interface PodWatchDependencies {
  readonly kubernetes: Pick<Kubernetes, "pods" | "podChanges" | "podEvents">;
  /** Returns the current time in ms since the Unix epoch. */
  readonly now: () => number;
  /** Persists the records. Called shortly after each change, so that they survive a conductor restart. */
  readonly save: () => Promise<void>;
}

/** Records the network's pods during a run, including every restart and deletion, whatever its cause. */
export class PodWatch {
  /** The pod records, which are part of the run's persisted state. */
  readonly #records: PodRecord[];
  readonly #members: RunSpec["pods"];
  readonly #dependencies: PodWatchDependencies;
  readonly #over = new AbortController();
  readonly #watching: Promise<void>;
  readonly #byUid: Map<string, PodRecord>;
  /** The latest state of the network's pods that exist, by name. */
  readonly #current = new Map<string, PodObject>();
  /** Resolves after the first attempt to list the pods. */
  readonly #listed = Promise.withResolvers<void>();
  /** Why {@link #current} may be out of date. */
  #failure: unknown;
  #isSaved = true;

  /** @param records The records to update. After a conductor restart, they contain the pods seen before. */
  constructor(members: RunSpec["pods"], records: PodRecord[], dependencies: PodWatchDependencies) {
    this.#members = members;
    this.#records = records;
    this.#dependencies = dependencies;
    this.#byUid = new Map(records.map((record) => [record.uid, record]));
    this.#watching = Promise.all([this.#watch(), this.#watchEvents(), this.#keepSaving()]).then(() => undefined);
  }

  /**
   * Returns the pods that have an IP address, without a request to the API server.
   *
   * @throws Error if the watch is currently failing
   */
  async placedPods(): Promise<PlacedPod[]> {
    return [...(await this.#upToDate()).values()].flatMap(
      ({ metadata: { name, uid, deletionTimestamp }, spec, status }) => {
        const node = spec.nodeName;
        const address = status?.podIP;
        if (node === undefined || address === undefined) return [];
        const { seenAtMs, readyAtMs = null } = this.#byUid.get(uid) ?? {};
        const start = readyAtMs !== seenAtMs && { startedAtMs: readyAtMs };
        return { name, uid, node, address, ...start, isLeaving: deletionTimestamp !== undefined };
      },
    );
  }

  /** Returns a pod without a request to the API server, or undefined if it does not exist. */
  async pod(name: string): Promise<Pod | undefined> {
    const pod = (await this.#upToDate()).get(name);
    return pod && podOf(pod);
  }

  async #upToDate(): Promise<ReadonlyMap<string, PodObject>> {
    await this.#listed.promise;
    if (this.#failure !== undefined) throw this.#failure;
    return this.#current;
  }

  /** Adds the pods that exist now to the records. If the request fails, a later watch adds them. */
  static async recordOnce(...parameters: ConstructorParameters<typeof PodWatch>): Promise<void> {
    const watch = new PodWatch(...parameters);
    await watch.#listed.promise;
    await watch.#stop();
  }

  async #stop(): Promise<void> {
    this.#over.abort();
    await this.#watching;
  }

  /** Stops the watch, lists the pods one last time and returns the records. */
  async end(): Promise<WatchedPods> {
    await this.#stop();
    let problem = "";
    for (let attempt = 0; attempt < finalListAttempts; attempt += 1) {
      try {
        await this.#listAll();
        this.#recordUnschedulable();
        return { pods: this.#records };
      } catch (error) {
        problem = messageOf(error);
        await sleep(retryMs);
      }
    }
    return { pods: this.#records, problem };
  }

  async #watch(): Promise<void> {
    const { signal } = this.#over;
    while (!signal.aborted) {
      try {
        const version = await this.#listAll();
        const changes = this.#dependencies.kubernetes.podChanges(this.#members.namespace, version, signal);
        for await (const { pod, isDeleted } of changes) this.#record([pod], isDeleted);
      } catch (error) {
        this.#listed.resolve();
        if (signal.aborted) return;
        this.#failure = error;
        log("warn", "restarting the watch on the network's pods", { reason: messageOf(error) });
        await pause(retryMs, signal);
      }
    }
  }

  /** Events only explain what the pods' states show, so a failure of this watch does not invalidate the records. */
  async #watchEvents(): Promise<void> {
    const { signal } = this.#over;
    const { kubernetes, now } = this.#dependencies;
    await this.#listed.promise;
    for (let delayMs = retryMs; !signal.aborted; await pause(delayMs, signal)) {
      try {
        for await (const event of kubernetes.podEvents(this.#members.namespace, signal)) {
          const record = this.#byUid.get(event.involvedObject.uid ?? "");
          if (record !== undefined && recordEvent(record, event, now())) this.#isSaved = false;
          delayMs = retryMs;
        }
      } catch (error) {
        if (signal.aborted) return;
        log("warn", "restarting the watch on the events of the network's pods", { reason: messageOf(error) });
        delayMs = Math.min(2 * delayMs, maxEventRetryMs);
      }
    }
  }

  /** Lists all pods and updates the records. Returns the resource version of the list. */
  async #listAll(): Promise<string> {
    const { pods, version } = await this.#dependencies.kubernetes.pods(this.#members.namespace);
    const uids = new Set(pods.map(({ metadata }) => metadata.uid));
    const nowMs = this.#dependencies.now();
    for (const record of this.#records) {
      if (!uids.has(record.uid)) record.goneAtMs ??= nowMs;
    }
    this.#current.clear();
    this.#record(pods, false);
    this.#isSaved = false;
    this.#failure = undefined;
    this.#listed.resolve();
    return version;
  }

  #record(pods: readonly PodObject[], isDeleted: boolean): void {
    const isFirst = this.#records.length === 0;
    const nowMs = this.#dependencies.now();
    for (const pod of pods.filter((one) => isNetworkPod(one, this.#members) && !isGated(one))) {
      const { name, uid } = pod.metadata;
      const known = this.#byUid.get(uid);
      const before = JSON.stringify(known);
      const record = known ?? newRecord(pod, isFirst, nowMs);
      if (known === undefined) this.#records.push(record);
      this.#byUid.set(uid, record);
      if (isDeleted) this.#current.delete(name);
      else this.#current.set(name, pod);
      updatePodRecord(record, pod, isDeleted, nowMs);
      this.#isSaved &&= JSON.stringify(record) === before;
    }
  }

  /**
   * Records the pods that have been unschedulable for too long. It is called periodically, because no event marks that
   * moment.
   */
  #recordUnschedulable(): void {
    for (const { metadata, status } of this.#current.values()) {
      const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
      const record = this.#byUid.get(metadata.uid);
      if (record === undefined || scheduled?.status !== "False") continue;
      if (this.#dependencies.now() - record.seenAtMs < schedulingGraceMs) continue;
      this.#isSaved &&= record.unschedulable !== undefined;
      const reason = (scheduled.message ?? scheduled.reason ?? "no reason").replace(/\.? preemption: .*|\.$/, "");
      record.unschedulable = { reason, untilMs: null };
    }
  }

  async #keepSaving(): Promise<void> {
    const { signal } = this.#over;
    while (!signal.aborted) {
      await pause(saveEveryMs, signal);
      this.#recordUnschedulable();
      if (this.#isSaved) continue;
      this.#isSaved = true;
      await this.#dependencies.save().catch((error: unknown) => {
        this.#isSaved = false;
        log("warn", "the state of the pods could not be saved", { reason: messageOf(error) });
      });
    }
  }
}

/** Returns whether a pod belongs to the network. Job pods are excluded, because they exit when their work is done. */
const isNetworkPod = (
  { metadata: { labels = {}, ownerReferences = [] } }: PodObject,
  { selector }: RunSpec["pods"],
): boolean =>
  (labels["app.kubernetes.io/component"] === networkComponent ||
    Object.entries(selector).every(([name, value]) => labels[name] === value)) &&
  !ownerReferences.some(({ kind }) => kind === "Job");
