import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { networkComponent, type PodRecord, type WatchedPods } from "../../schema/member-pods.ts";
import type { RunSpec } from "../../schema/run.ts";
import type { Kubernetes } from "./kubernetes.ts";
import { isMember, isReady, lastingContainers, lastingStatuses, type PodObject, revisionOf } from "./pod.ts";

/** Pause before the API server is asked again. */
const retryMs = 1_000;
/** The last look at the pods is tried this often. */
const lastLooks = 5;

export interface PodWatchDependencies {
  readonly kubernetes: Pick<Kubernetes, "pods" | "podChanges">;
  /** ms since 1970. */
  readonly now: () => number;
  /** Called after each change that a conductor after this one has to know. */
  readonly save: () => Promise<void>;
}

/** Records which pods a network has while a run lasts, and what becomes of them, whoever is the reason. */
export class PodWatch {
  /** Kept with the state of the run. */
  readonly #records: PodRecord[];
  readonly #members: RunSpec["pods"];
  readonly #dependencies: PodWatchDependencies;
  readonly #over = new AbortController();
  readonly #watching: Promise<void>;

  /** @param records Those of a conductor before this one, which it goes on with */
  constructor(members: RunSpec["pods"], records: PodRecord[], dependencies: PodWatchDependencies) {
    this.#members = members;
    this.#records = records;
    this.#dependencies = dependencies;
    this.#watching = this.#watch();
  }

  /** Looks once more and ends the watch. */
  async end(): Promise<WatchedPods> {
    this.#over.abort();
    await this.#watching;
    let problem = "";
    for (let look = 0; look < lastLooks; look += 1) {
      try {
        await this.#lookAtAll();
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
        const version = await this.#lookAtAll();
        const changes = this.#dependencies.kubernetes.podChanges(this.#members.namespace, version, signal);
        for await (const { pod, isDeleted } of changes) await this.#note([pod], isDeleted);
      } catch (error) {
        if (signal.aborted) return;
        log("warn", "restarting the watch on the network's pods", { reason: messageOf(error) });
        await sleep(retryMs, undefined, { signal }).catch(() => undefined); // only the end of the run rejects it
      }
    }
  }

  /** @returns the version of what it saw */
  async #lookAtAll(): Promise<string> {
    const { pods, version } = await this.#dependencies.kubernetes.pods(this.#members.namespace);
    const uids = new Set(pods.map(({ metadata }) => metadata.uid));
    const nowMs = this.#dependencies.now();
    for (const record of this.#records) {
      if (!uids.has(record.uid)) record.goneAtMs ??= nowMs;
    }
    await this.#note(pods, false);
    return version;
  }

  async #note(pods: readonly PodObject[], isDeleted: boolean): Promise<void> {
    const before = JSON.stringify(this.#records);
    const isFirst = this.#records.length === 0;
    for (const pod of pods) {
      if (isOfNetwork(pod, this.#members))
        notePod(this.#records, pod, { isFirst, isDeleted, nowMs: this.#dependencies.now() });
    }
    if (JSON.stringify(this.#records) !== before) await this.#dependencies.save();
  }
}

/** Pods of Jobs end when their work is done, and are no members. */
const isOfNetwork = (
  { metadata: { labels = {}, ownerReferences = [] } }: PodObject,
  { selector }: RunSpec["pods"],
): boolean =>
  (labels["app.kubernetes.io/component"] === networkComponent ||
    Object.entries(selector).every(([name, value]) => labels[name] === value)) &&
  !ownerReferences.some(({ kind }) => kind === "Job");

interface Sight {
  /** It is among the pods that were there when the watch began. */
  readonly isFirst: boolean;
  readonly isDeleted: boolean;
  readonly nowMs: number;
}

/** Brings the record of a pod up to date. */
function notePod(records: PodRecord[], pod: PodObject, { isFirst, isDeleted, nowMs }: Sight): void {
  const { metadata, spec, status = {} } = pod;
  const statuses = lastingStatuses(pod).filter(isMember);
  let record = records.find(({ uid }) => uid === metadata.uid);
  if (record === undefined) {
    const restarts = new Map(statuses.map(({ name, restartCount = 0 }) => [name, restartCount]));
    record = {
      ...{ pod: metadata.name, uid: metadata.uid, node: null, revision: revisionOf(pod) },
      containers: lastingContainers(spec)
        .filter(isMember)
        .map(({ name, image = "" }) => {
          return { name, image, digest: null, endedBefore: isFirst ? (restarts.get(name) ?? 0) : 0 };
        }),
      ...{ seenAtMs: nowMs, readyAtMs: null, goneAtMs: null, goneBecause: null, ends: [] },
    };
    records.push(record);
  }
  record.node ??= spec.nodeName ?? null;
  if (isReady(pod)) record.readyAtMs ??= nowMs;
  if (isDeleted || metadata.deletionTimestamp !== undefined || status.phase === "Failed") {
    record.goneAtMs ??= nowMs;
    record.goneBecause ??= whyGone(pod);
    return; // its containers end with it
  }
  for (const { name, imageID = "", restartCount = 0, state, lastState } of statuses) {
    const container = record.containers.find((one) => one.name === name);
    if (container === undefined) continue;
    container.digest ??= /sha256:[0-9a-f]{64}/.exec(imageID)?.[0] ?? null;
    const end = state?.terminated ?? lastState?.terminated;
    const isDown = end !== undefined && state?.running === undefined;
    const known = container.endedBefore + record.ends.filter((one) => one.container === name).length;
    const { exitCode = -1, reason = "Unknown" } = end ?? {};
    for (let missed = restartCount + (isDown ? 1 : 0) - known; missed > 0; missed -= 1) {
      record.ends.push({ container: name, atMs: nowMs, exitCode, reason });
    }
  }
}

/** Evictions, drained nodes and the like are told in a condition, those by a kubelet in the status itself as well. */
function whyGone({ status }: PodObject): string | null {
  const disruption = status?.conditions?.find(({ type }) => type === "DisruptionTarget");
  const words = [status?.reason ?? disruption?.reason, status?.message ?? disruption?.message];
  return words.filter((word) => word !== undefined && word !== "").join(": ") || null;
}
