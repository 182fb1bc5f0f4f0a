/** The time of an outage of DNS or of the API server, and its effect on the members and their faults. */
import type { DrawnClusterOutage } from "../cluster-outages.ts";
import {
  endLater,
  exitAtMs,
  isPlanned,
  loadFromMs,
  type Outage,
  podStartMs,
  restarts,
  type Timeline,
} from "../timeline.ts";

/** The drivers wait for the recovery and read the data back in about this time after the load. */
const afterLoadMs = 10_000;
/** The conductor's time limit for a request to the API server. */
const apiTimeoutMs = 10_000;
/** The time after which the resolver of a member, and with it a reconnecting peer, tries again. */
const resolverRetryMs = { hang: 5_000, fail: 1_000 };
/** The kubelet restarts a container at once, and from then on doubles this delay. */
const firstBackOffMs = 10_000;
/** A container that has failed is running again after this time. */
const containerStartMs = 1_000;

export interface ClusterOutage extends DrawnClusterOutage {
  readonly fromMs: number;
  readonly toMs: number;
}

/** @param timeline The timeline as the experiment plans it */
export function placeClusterOutage({ clusterOutage, outages, loadToMs }: Timeline): ClusterOutage | null {
  if (clusterOutage === null) return null;
  const { onset, start, forMs } = clusterOutage;
  const duringLoadMs = loadFromMs + start * (loadToMs - loadFromMs);
  const last = outages.at(-1);
  const onsetMs = {
    "during the load": duringLoadMs,
    "around the last fault": last === undefined ? duringLoadMs : last.readyAtMs - start * forMs,
    "around the end of the load": loadToMs - start * forMs,
    "after the load": loadToMs + start ** 2 * afterLoadMs,
  }[onset];
  const fromMs = Math.round(Math.max(loadFromMs, onsetMs));
  return { ...clusterOutage, fromMs, toMs: fromMs + forMs };
}

/** Returns the first time from `atMs` on at which a service works. */
export function availableAtMs(outage: ClusterOutage | null, service: ClusterOutage["service"], atMs: number): number {
  return outage?.service === service && outage.fromMs <= atMs && atMs < outage.toMs ? outage.toMs : atMs;
}

/** Returns the timeline as it happens during an outage. A fault that the conductor gives up has no members. */
export function delayFaults(timeline: Timeline, outage: ClusterOutage | null): Timeline {
  if (outage === null) return timeline;
  const actual = new Map<Outage, Outage>();
  for (const planned of timeline.outages.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const begun = beginFault(planned, [...actual.values()], outage);
    actual.set(planned, restarts(begun) && begun.members.length > 0 ? delayRestart(begun, timeline, outage) : begun);
  }
  return { ...timeline, outages: timeline.outages.map((planned) => actual.get(planned) ?? planned) };
}

/** The fault agents need no API server. An upgrade retries its requests. Each further step waits for the previous one. */
function beginFault(planned: Outage, earlier: readonly Outage[], outage: ClusterOutage): Outage {
  const { kind, members, fromMs } = planned;
  if (kind === "partition") return planned;
  const steps = earlier.filter((one) => kind === "upgrade" || (isPlanned(one) && one.operation === planned.operation));
  if (steps.some((one) => one.members.length === 0)) return { ...planned, members: [] };
  const dueMs = Math.max(fromMs, ...steps.map(({ readyAtMs }) => readyAtMs));
  const lateMs = availableAtMs(outage, "api-server", dueMs) - fromMs;
  const isDown = earlier.some(
    (one) => restarts(one) && one.runsAtMs > fromMs + lateMs && one.members.some((member) => members.includes(member)),
  );
  const hasFailed = lateMs > (outage.requests === "hang" ? apiTimeoutMs : 0);
  if (kind !== "upgrade" && steps.length === 0 && (isDown || hasFailed)) return { ...planned, members: [] };
  return { ...endLater(planned, lateMs), fromMs: fromMs + lateMs };
}

function delayRestart(fault: Outage, { design, conditions }: Timeline, outage: ClusterOutage): Outage {
  const { runsAtMs, readyAtMs, syncedAtMs } = fault;
  if (outage.service === "api-server") {
    // A pod is deleted, created, scheduled and marked as ready through the API server.
    const replacedAtMs = availableAtMs(outage, "api-server", exitAtMs(fault) + podStartMs / 4);
    // The downtime of a stop starts when the API server has reported the exit.
    const heldUntilMs = isPlanned(fault) ? availableAtMs(outage, "api-server", exitAtMs(fault)) + fault.forMs : 0;
    const releasedAtMs = Math.max(replacedAtMs - podStartMs / 4, runsAtMs - podStartMs, heldUntilMs);
    const started = endLater(fault, availableAtMs(outage, "api-server", releasedAtMs) + podStartMs - runsAtMs);
    return { ...started, readyAtMs: availableAtMs(outage, "api-server", started.readyAtMs) };
  }
  if (availableAtMs(outage, "dns", runsAtMs) === runsAtMs) return fault;
  if (conditions.exitsUntilResolved) {
    const exitsAtMs = [runsAtMs - containerStartMs];
    let startMs = runsAtMs;
    for (let backOffMs = firstBackOffMs; startMs < outage.toMs; backOffMs *= 2) {
      exitsAtMs.push(startMs);
      startMs += backOffMs;
    }
    return { ...endLater(fault, startMs - runsAtMs), exitsAtMs };
  }
  // The member runs, but cannot sync until it has found its peers.
  const lateMs = reconnectedAtMs(outage) - runsAtMs;
  const isUnready = design.whileSyncing === "unready";
  return { ...fault, readyAtMs: readyAtMs + (isUnready ? lateMs : 0), syncedAtMs: syncedAtMs + lateMs };
}

const reconnectedAtMs = ({ toMs, requests }: ClusterOutage): number => toMs + resolverRetryMs[requests];

/** Returns the partition that separates all members while they cannot look each other up, if there is one. */
export function isolationsOf({ members }: Timeline, outage: ClusterOutage | null): Outage[] {
  if (outage?.service !== "dns" || !outage.peersReconnect) return [];
  const { fromMs } = outage;
  const toMs = reconnectedAtMs(outage);
  return [
    { kind: "partition", members, fromMs, forMs: toMs - fromMs, runsAtMs: toMs, readyAtMs: toMs, syncedAtMs: toMs },
  ];
}
