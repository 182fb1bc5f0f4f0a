import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { byPercentile } from "../../analysis/metrics/histogram.ts";
import { eachOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read.ts";
import { type PercentileName, percentileNames } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { FollowedWrite, FollowedWrites } from "./read.ts";
import type { Writes } from "./writes.ts";

/**
 * Time from a write's acknowledgement until it shows at another member: 0 when it showed there already.
 *
 * An event that was not seen within the deadline is censored: all that is known is that it took longer. It stays in
 * every distribution, behind all that were seen, so a percentile beyond the share that was seen is no number (null) but
 * "over the deadline". One that may have been missed is taken for not seen, the worse of the two, and counted.
 */
export interface Spread {
  /** Acknowledged writes of the measure phase. */
  readonly events: number;
  /** Surely seen within the deadline. */
  readonly inTime: number;
  /** May have been seen within the deadline, or not. */
  readonly unknown: number;
  /** Nearest rank over all events, ms; null over the deadline, or without events. */
  readonly percentiles: Readonly<Record<PercentileName, number | null>>;
  /** The same if every unknown one was seen at once: the better of the two. */
  readonly atBest: Readonly<Record<PercentileName, number | null>>;
}

interface MemberReplication extends Spread {
  readonly endpoint: Endpoint;
  /** Writes it acknowledged, and of these the ones that surely, or perhaps, showed at it in the end. */
  readonly accepted: number;
  readonly persisted: number;
  readonly persistedUnknown: number;
}

export interface Replication {
  readonly deadlineMs: number;
  /** Members that make a majority. */
  readonly majoritySize: number;
  /** Until an event showed at every member, and at a majority. */
  readonly all: Spread;
  readonly majority: Spread;
  readonly persisted: number;
  readonly persistedUnknown: number;
  readonly members: readonly MemberReplication[];
  readonly writes: readonly FollowedWrite[];
  /** Greatest error of any of these times, ms; see {@link errorOf}. */
  readonly errorMs: number;
}

/** Combines the followed writes of all workers. */
export function replicationOf(
  { spec, workers, observations }: Pick<AnalyzedRun<FollowedWrites | null>, "spec" | "workers" | "observations">,
  deadlineMs: number,
): Replication {
  const { endpoints } = spec;
  const majoritySize = Math.floor(endpoints.length / 2) + 1;
  const writes = observations.flatMap((followed) => followed?.writes ?? []);
  const persistence = (accepted: readonly FollowedWrite[]) => ({
    persisted: accepted.filter(({ isPersisted }) => isPersisted).length,
    persistedUnknown: accepted.filter(({ isPersisted }) => isPersisted === undefined).length,
  });
  const members = endpoints.map((endpoint, place) => {
    const accepted = writes.filter(({ acceptedBy }) => acceptedBy === endpoint.ordinal);
    const spread = spreadOf(writes.map(({ times }) => times[place] ?? Number.NaN));
    return { endpoint, ...spread, accepted: accepted.length, ...persistence(accepted) };
  });
  return {
    deadlineMs,
    majoritySize,
    all: spreadToAll(writes),
    majority: spreadOf(writes.map(({ times }) => lastOf(times, majoritySize))),
    ...persistence(writes),
    members,
    writes,
    errorMs: errorOf(workers),
  };
}

/** Spread of these writes to every member. */
export const spreadToAll = (writes: readonly FollowedWrite[]): Spread =>
  spreadOf(writes.map(({ times }) => lastOf(times, times.length)));

/** When the `count`-th member had it; NaN when that depends on a member whose state is unknown. */
function lastOf(row: readonly number[], count: number): number {
  const known = row.filter((time) => !Number.isNaN(time)).sort((a, b) => a - b);
  const atWorst = known[count - 1] ?? Number.POSITIVE_INFINITY;
  const unknown = row.length - known.length;
  const atBest = count > unknown ? (known[count - unknown - 1] ?? Number.POSITIVE_INFINITY) : 0;
  return Number.isFinite(atWorst) || atBest === Number.POSITIVE_INFINITY ? atWorst : Number.NaN;
}

function spreadOf(times: readonly number[]): Spread {
  const seen = Float64Array.from(times.filter(Number.isFinite)).sort();
  const unknown = times.filter(Number.isNaN).length;
  const ranked = (before: number): Spread["percentiles"] =>
    byPercentile((name) => {
      const rank = Math.max(1, Math.ceil(times.length * quantiles[name])) - before;
      return times.length === 0 ? null : rank < 1 ? 0 : (seen[rank - 1] ?? null);
    });
  return { events: times.length, inTime: seen.length, unknown, percentiles: ranked(0), atBest: ranked(unknown) };
}

/**
 * Greatest error of a time to replicate. Acknowledgement and sighting are stamped by one clock, that of the worker, so
 * no clock difference comes in. Each may be stamped late: by its message's way, which is shorter than the shortest
 * exchange with the member, and by what messages wait on top of that (p99 of the feed's lag). One makes the difference
 * longer, the other shorter; so this is a bound to both sides.
 */
function errorOf(workers: readonly WorkerData[]): number {
  const bounds = workers.flatMap((worker) =>
    (worker.result.replication?.members ?? []).map(
      ({ ordinal, roundTripMs, lagMs }) =>
        Math.min(roundTripMs ?? Number.POSITIVE_INFINITY, shortestExchangeMs(worker, ordinal)) +
        (lagMs?.p99 ?? worker.result.health.eventLoopDelayMs.p99),
    ),
  );
  return Math.max(0, ...bounds.filter(Number.isFinite));
}

/** Shortest exchange with a member, among operations it answered at the first attempt; infinity when there was none. */
function shortestExchangeMs(worker: WorkerData, ordinal: number): number {
  let shortestUs = Number.POSITIVE_INFINITY;
  eachOperation([worker], ({ endpoint, attempts, sentUs, completedUs }) => {
    if (endpoint === ordinal && attempts === 1) {
      shortestUs = Math.min(shortestUs, completedUs - sentUs);
    }
  });
  return shortestUs / 1000;
}

const share = (part: number, whole: number): number | null => (whole === 0 ? null : part / whole);

/** `replication` of the summary. */
export function replicationSummary(found: Replication): NonNullable<Summary["replication"]> {
  const { all, majority, persisted } = found;
  return {
    deadline_ms: found.deadlineMs,
    events: all.events,
    unknown: all.unknown,
    persisted_ratio: share(persisted, all.events),
    replicated_ratio: share(all.inTime, all.events),
    all_ms: { ...all.percentiles },
    majority_ms: { ...majority.percentiles },
    majority: found.majoritySize,
    error_ms: found.errorMs,
  };
}

/** `nodes` of the summary. */
export function nodesOf({ members }: Replication, writes: Writes | null): NonNullable<Summary["nodes"]> {
  return members.map(({ endpoint, accepted, persisted, events, inTime, unknown, percentiles }, place) => {
    const own = writes?.members[place];
    return {
      group: endpoint.group,
      ordinal: endpoint.ordinal,
      pod: endpoint.pod,
      accepted,
      persisted_ratio: share(persisted, accepted),
      replicated_ratio: share(inTime, events),
      unknown,
      replication_ms: { ...percentiles },
      ...(own && { writes: own.answers }),
    };
  });
}

/**
 * Metrics of replication; a percentile over the deadline is infinite.
 *
 * @param writes With them also `writes.persisted_ratio`, in which a write that was not acknowledged counts as not there.
 * @param atBest Counts writes with an unknown state as seen.
 */
export function replicationMetrics(found: Replication, writes: Writes | null, atBest = false): Record<string, number> {
  const { all, majority, members } = found;
  const kept = ({ persisted, persistedUnknown }: Pick<Replication, "persisted" | "persistedUnknown">): number =>
    persisted + (atBest ? persistedUnknown : 0);
  const shares: [name: string, part: number, whole: number | undefined][] = [
    ["persisted_ratio", kept(found), all.events],
    ["replicated_ratio", all.inTime + (atBest ? all.unknown : 0), all.events],
    ["writes.persisted_ratio", kept(found), writes?.count],
  ];
  const spreads: [name: string, spread: Spread][] = [
    ["replication", all],
    ["replication.majority", majority],
  ];
  for (const [place, member] of members.entries()) {
    const { ordinal } = member.endpoint;
    shares.push([`writes.${ordinal}.persisted_ratio`, kept(member), writes?.members[place]?.count]);
    spreads.push([`replication.${ordinal}`, member]);
  }
  const percentiles = spreads.flatMap(([name, { atBest: best, percentiles: worst }]) =>
    percentileNames.map((one) => [`${name}.${one}`, (atBest ? best : worst)[one] ?? Number.POSITIVE_INFINITY]),
  );
  return Object.fromEntries([
    ...shares.flatMap(([name, part, whole = 0]) => (whole === 0 ? [] : [[name, part / whole]])),
    ...(all.events === 0 ? [] : percentiles),
  ]);
}
