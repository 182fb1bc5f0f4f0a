import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { byPercentile } from "../../analysis/metrics/histogram.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { type PercentileName, percentileNames } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { TrackedWrite, TrackedWrites } from "./read.ts";
import type { NetworkWriteStats } from "./writes.ts";

/**
 * The distribution of the time from a write's acknowledgment until it is visible on a member. The time is 0 if it was
 * already visible.
 *
 * A write that was not seen within the deadline is censored: it is only known to have taken longer. It remains in the
 * distribution, ranked after all writes that were seen, so a percentile that falls among such writes is null ("over the
 * deadline"). A write that the observer may have missed is conservatively treated as not seen, and is counted in
 * `unknown`.
 */
export interface ReplicationTimes {
  /** The number of acknowledged writes in the measure phase. */
  readonly events: number;
  /** The number of writes that were definitely seen within the deadline. */
  readonly inTime: number;
  /** The number of writes that may or may not have been visible within the deadline. */
  readonly unknown: number;
  /**
   * The nearest-rank percentiles over all writes, in milliseconds. Null if over the deadline or if there were no
   * writes.
   */
  readonly percentiles: Readonly<Record<PercentileName, number | null>>;
  /** The best-case percentiles, assuming that every unknown write was visible immediately. */
  readonly atBest: Readonly<Record<PercentileName, number | null>>;
}

/** The times of a member cover the writes that other members acknowledged, because its own are not replicated to it. */
interface MemberReplication extends ReplicationTimes {
  readonly endpoint: Endpoint;
  /**
   * The number of writes that this member acknowledged. `persisted` counts those that eventually appeared on it, and
   * `persistedUnknown` those that may have.
   */
  readonly accepted: number;
  readonly persisted: number;
  readonly persistedUnknown: number;
}

export interface ReplicationStats {
  readonly deadlineMs: number;
  /** The number of members that form a majority. */
  readonly majoritySize: number;
  /** The time until a write was visible on all members, and on a majority. */
  readonly all: ReplicationTimes;
  readonly majority: ReplicationTimes;
  readonly persisted: number;
  readonly persistedUnknown: number;
  readonly members: readonly MemberReplication[];
  readonly writes: readonly TrackedWrite[];
  /** The maximum measurement error of these times, in milliseconds. See {@link maxErrorMs}. */
  readonly errorMs: number;
}

/** Combines the tracked writes of all workers. */
export function replicationOf(
  { spec, workers, observations }: Pick<AnalyzedRun<TrackedWrites | null>, "spec" | "workers" | "observations">,
  deadlineMs: number,
): ReplicationStats {
  const { endpoints } = spec;
  const majoritySize = Math.floor(endpoints.length / 2) + 1;
  const writes = observations.flatMap((followed) => followed?.writes ?? []);
  const persistence = (accepted: readonly TrackedWrite[]) => ({
    persisted: accepted.filter(({ isPersisted }) => isPersisted).length,
    persistedUnknown: accepted.filter(({ isPersisted }) => isPersisted === undefined).length,
  });
  const members = endpoints.map((endpoint, memberIndex) => {
    const accepted = writes.filter(({ acceptedBy }) => acceptedBy === endpoint.ordinal);
    const ofOthers = writes.filter(({ acceptedBy }) => acceptedBy !== endpoint.ordinal);
    const spread = summarizeTimes(ofOthers.map(({ times }) => times[memberIndex] ?? Number.NaN));
    return { endpoint, ...spread, accepted: accepted.length, ...persistence(accepted) };
  });
  return {
    deadlineMs,
    majoritySize,
    all: timesToAllMembers(writes),
    majority: summarizeTimes(writes.map(({ times }) => timeToReachMembers(times, majoritySize))),
    ...persistence(writes),
    members,
    writes,
    errorMs: maxErrorMs(workers),
  };
}

/** Returns the distribution of the time until these writes were visible on every member. */
export const timesToAllMembers = (writes: readonly TrackedWrite[]): ReplicationTimes =>
  summarizeTimes(writes.map(({ times }) => timeToReachMembers(times, times.length)));

/** Returns the time until `count` members had the write, or NaN if that depends on a member whose state is unknown. */
function timeToReachMembers(row: readonly number[], count: number): number {
  const known = row.filter((time) => !Number.isNaN(time)).sort((a, b) => a - b);
  const atWorst = known[count - 1] ?? Number.POSITIVE_INFINITY;
  const unknown = row.length - known.length;
  const atBest = count > unknown ? (known[count - unknown - 1] ?? Number.POSITIVE_INFINITY) : 0;
  return Number.isFinite(atWorst) || atBest === Number.POSITIVE_INFINITY ? atWorst : Number.NaN;
}

function summarizeTimes(times: readonly number[]): ReplicationTimes {
  const seen = Float64Array.from(times.filter(Number.isFinite)).sort();
  const unknown = times.filter(Number.isNaN).length;
  const ranked = (before: number): ReplicationTimes["percentiles"] =>
    byPercentile((name) => {
      const rank = Math.max(1, Math.ceil(times.length * quantiles[name])) - before;
      return times.length === 0 ? null : rank < 1 ? 0 : (seen[rank - 1] ?? null);
    });
  return { events: times.length, inTime: seen.length, unknown, percentiles: ranked(0), atBest: ranked(unknown) };
}

/**
 * Returns the maximum measurement error of a replication time. The worker's clock timestamps both the acknowledgment
 * and the feed event, so there is no clock skew. Each timestamp can be late by the one-way network delay, which is less
 * than the shortest round trip to the member, plus queuing delay (the p99 of the feed's lag). A late feed event
 * lengthens the result and a late acknowledgment shortens it, so the bound applies in both directions.
 */
function maxErrorMs(workers: readonly WorkerData[]): number {
  const bounds = workers.flatMap((worker) =>
    (worker.result.replication?.members ?? []).map(
      ({ ordinal, roundTripMs, lagMs }) =>
        Math.min(roundTripMs ?? Number.POSITIVE_INFINITY, minRoundTripMs(worker, ordinal)) +
        (lagMs?.p99 ?? worker.result.health.eventLoopDelayMs.p99),
    ),
  );
  return Math.max(0, ...bounds.filter(Number.isFinite));
}

/**
 * Returns the shortest round trip to a member among the operations that needed only one attempt, or infinity if there
 * was none.
 */
function minRoundTripMs(worker: WorkerData, ordinal: number): number {
  let shortestUs = Number.POSITIVE_INFINITY;
  forEachOperation([worker], ({ endpoint, attempts, sentUs, completedUs }) => {
    if (endpoint === ordinal && attempts === 1) {
      shortestUs = Math.min(shortestUs, completedUs - sentUs);
    }
  });
  return shortestUs / 1000;
}

const share = (part: number, total: number): number | null => (total === 0 ? null : part / total);

/** Returns the `replication` field of the run summary. */
export function replicationSummary(replication: ReplicationStats): NonNullable<Summary["replication"]> {
  const { all, majority, persisted } = replication;
  return {
    deadline_ms: replication.deadlineMs,
    events: all.events,
    unknown: all.unknown,
    persisted_ratio: share(persisted, all.events),
    replicated_ratio: share(all.inTime, all.events),
    all_ms: { ...all.percentiles },
    majority_ms: { ...majority.percentiles },
    majority: replication.majoritySize,
    error_ms: replication.errorMs,
  };
}

/** Returns the `nodes` field of the run summary. */
export function nodeSummaries(
  { members }: ReplicationStats,
  writes: NetworkWriteStats | null,
): NonNullable<Summary["nodes"]> {
  return members.map(({ endpoint, accepted, persisted, events, inTime, unknown, percentiles }, memberIndex) => {
    const memberWrites = writes?.members[memberIndex];
    return {
      group: endpoint.group,
      ordinal: endpoint.ordinal,
      pod: endpoint.pod,
      accepted,
      persisted_ratio: share(persisted, accepted),
      replicated_ratio: share(inTime, events),
      unknown,
      replication_ms: { ...percentiles },
      ...(memberWrites && { writes: memberWrites.answers }),
    };
  });
}

/**
 * Returns the replication metrics. A percentile over the deadline is infinite.
 *
 * @param writes If given, `writes.persisted_ratio` is added, in which an unacknowledged write counts as not persisted.
 * @param atBest Counts writes with an unknown state as seen.
 */
export function replicationMetrics(
  replication: ReplicationStats,
  writes: NetworkWriteStats | null,
  atBest = false,
): Record<string, number> {
  const { all, majority, members } = replication;
  const kept = ({ persisted, persistedUnknown }: Pick<ReplicationStats, "persisted" | "persistedUnknown">): number =>
    persisted + (atBest ? persistedUnknown : 0);
  const shares: [name: string, part: number, whole: number | undefined][] = [
    ["persisted_ratio", kept(replication), all.events],
    ["replicated_ratio", all.inTime + (atBest ? all.unknown : 0), all.events],
    ["writes.persisted_ratio", kept(replication), writes?.count],
  ];
  const spreads: [name: string, spread: ReplicationTimes][] = [
    ["replication", all],
    ["replication.majority", majority],
  ];
  for (const [memberIndex, member] of members.entries()) {
    const { ordinal } = member.endpoint;
    shares.push([`writes.${ordinal}.persisted_ratio`, kept(member), writes?.members[memberIndex]?.count]);
    spreads.push([`replication.${ordinal}`, member]);
  }
  const percentiles = spreads.flatMap(([name, { events, atBest: best, percentiles: worst }]) =>
    events === 0
      ? []
      : percentileNames.map((one) => [`${name}.${one}`, (atBest ? best : worst)[one] ?? Number.POSITIVE_INFINITY]),
  );
  return Object.fromEntries([
    ...shares.flatMap(([name, part, total = 0]) => (total === 0 ? [] : [[name, part / total]])),
    ...percentiles,
  ]);
}
