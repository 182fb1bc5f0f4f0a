import { faultTraits } from "../../schema/faults/faults.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import { type Evaluation, scrapeIntervalMs, scrapeTimeoutMs } from "../../schema/results/telemetry-files.ts";
import { secondStartsOf } from "../../schema/results/upgrades.ts";
import type { TimeWindow } from "../../schema/workload/rate-over-time.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { endOfRun, isBetween } from "./promql.ts";

type Input = Evaluation["inputs"][number];
type Member = Input["members"][number];

/** A period in which a member was down because of the experiment, or because its program crashed. */
export interface Downtime extends TimeWindow {
  readonly pod: string;
  /** Target discovery lags, so Prometheus may drop the member until this time, even after it has scraped it again. */
  readonly rediscoveredMs: number;
}

/** After a member is ready again, DNS, target discovery and the scrape schedule can each delay its next scrape by 5 s. */
const rediscoveryMs = 20_000;
/** Kubelets refresh their statistics every 10 to 30 s. */
const otherTargetsIntervalMs = 30_000;

/**
 * Lists the downtimes of all members. Each is extended until the member is scraped again, by at most
 * {@link rediscoveryMs}.
 */
export function downtimes(run: MeasuredRun, { inputs }: Evaluation): Downtime[] {
  const { spec, conductor } = run;
  const never = Number.POSITIVE_INFINITY;
  const faults = conductor.faults.flatMap(({ kind, actedAtMs, members }) =>
    actedAtMs === null || !faultTraits[kind].isAway
      ? []
      : members.map(({ pod, dueAtMs, goneAtMs, readyAtMs }, index) => {
          // An upgrade replaces the members one at a time.
          const fromMs =
            faultTraits[kind].changes === "version"
              ? (dueAtMs ?? members[index - 1]?.readyAtMs ?? actedAtMs)
              : actedAtMs;
          return {
            pod,
            fromMs: Math.min(faultTraits[kind].isGradual ? never : fromMs, goneAtMs ?? never),
            toMs: readyAtMs ?? never,
          };
        }),
  );
  // Crashes are evaluated by the objective on `restarts`.
  const crashes = podChanges(run).flatMap(({ pod, atMs, by }) =>
    by === "others" ? [] : { pod, fromMs: atMs, toMs: atMs },
  );
  const restarts = secondStartsOf([...(conductor.upgradesBeforeLoad ?? []), ...conductor.faults]);
  const absences = spec.members === undefined ? [] : timesOutsideNetwork(run, spec.members);
  const scraped = inputs.flatMap(({ members }) => members);
  return [...faults, ...crashes, ...restarts, ...absences].map(({ pod, fromMs, toMs }) => {
    const nextMs = scraped.find((member) => member.pod === pod)?.scrapes.find((atMs) => atMs > toMs) ?? never;
    const rediscoveredMs = toMs + rediscoveryMs;
    return { pod, fromMs, toMs: Math.min(nextMs, rediscoveredMs), rediscoveredMs };
  });
}

/** Returns the periods before a member joined and after it left. Added members are removed again when the run ends. */
function timesOutsideNetwork(run: MeasuredRun, initial: number) {
  return run.spec.endpoints.flatMap(({ pod, ordinal }) => {
    const times: (TimeWindow & { pod: string })[] = [];
    let leftMs = ordinal < initial ? undefined : 0;
    for (const { kind, actedAtMs, replicas = 0, members } of run.conductor.faults) {
      const member = faultTraits[kind].changes === "membership" ? members.find((one) => one.pod === pod) : undefined;
      if (member === undefined || actedAtMs === null) continue;
      if (ordinal >= replicas) leftMs ??= actedAtMs;
      else if (leftMs !== undefined && member.readyAtMs !== null) {
        times.push({ pod, fromMs: leftMs, toMs: member.readyAtMs });
        leftMs = undefined;
      }
    }
    if (ordinal >= initial) leftMs ??= endOfRun(run);
    return leftMs === undefined ? times : [...times, { pod, fromMs: leftMs, toMs: Number.POSITIVE_INFINITY }];
  });
}

/** Returns the times in a window at which a periodic sample was due and is missing from `times`, which is in ascending order. */
function missingSampleTimes(times: readonly number[], { fromMs, toMs }: TimeWindow, intervalMs: number): number[] {
  const due: number[] = [];
  const [firstMs = fromMs + intervalMs] = times;
  if (times.length === 0) due.push(fromMs);
  for (let atMs = firstMs - intervalMs; times.length > 0 && atMs >= fromMs; atMs -= intervalMs) due.unshift(atMs);
  for (const [index, lastMs] of (times.length === 0 ? [fromMs] : times).entries()) {
    const untilMs = Math.min(toMs, (times[index + 1] ?? Number.POSITIVE_INFINITY) - intervalMs / 2);
    for (let atMs = lastMs + intervalMs; atMs < untilMs; atMs += intervalMs) due.push(atMs);
  }
  return due.filter((atMs) => atMs >= fromMs && atMs < toMs);
}

/** Returns true if a pod, or any member when `pod` is undefined, was down at some point in a time range. */
export const wasDown = (down: readonly Downtime[], pod: string | undefined, { fromMs, toMs }: TimeWindow): boolean =>
  down.some((one) => (pod === undefined || one.pod === pod) && one.fromMs <= toMs && one.toMs >= fromMs);

/**
 * Returns the scrapes of a member that failed or did not happen although it was up, including the first one after the
 * window.
 */
export function missedScrapes(member: Member, window: TimeWindow, down: readonly Downtime[]): number[] {
  const { pod, scrapes, failures, samples } = member;
  // A failed scrape still produces a sample of `up`, so an expression on `up` has no gap.
  const isUpMetric = failures.length > 0 && samples.includes(failures[0] ?? 0);
  const due = { fromMs: window.fromMs, toMs: window.toMs + scrapeIntervalMs };
  return missingSampleTimes(isUpMetric ? samples : scrapes, due, scrapeIntervalMs).filter((atMs) => {
    const wasTried = failures.some((failedMs) => Math.abs(failedMs - atMs) < scrapeIntervalMs / 2);
    const isRediscovered = down.some((one) => one.pod === pod && one.fromMs <= atMs && atMs <= one.rediscoveredMs);
    return !wasDown(down, pod, { fromMs: atMs, toMs: atMs + scrapeTimeoutMs }) && (wasTried || !isRediscovered);
  });
}

/**
 * Returns the gaps in the samples of other scrape targets: separately for each member's pod, and combined for all other
 * pods and nodes.
 */
export function missedSamples({ others }: Input, window: TimeWindow, down: readonly Downtime[], run: MeasuredRun) {
  const pods = new Set(run.spec.endpoints.map(({ pod }) => pod));
  return [...Map.groupBy(others, ({ pod }) => (pods.has(pod) ? pod : undefined))].map(([pod, sources]) => {
    const times = sources.flatMap(({ samples }) => samples).sort((left, right) => left - right);
    const missing = missingSampleTimes(times, window, otherTargetsIntervalMs).filter(
      (atMs) => pod === undefined || !wasDown(down, pod, { fromMs: atMs - otherTargetsIntervalMs, toMs: atMs }),
    );
    return { pod, missing };
  });
}

/** When a metric appeared and disappeared in the successful scrapes of one member. */
export interface MetricPresence {
  /** The times of the scrapes in the window that had no numeric value for the metric. */
  readonly absent: number[];
  /** The times at which the metric disappeared without a restart of the member. */
  readonly stops: number[];
  /** The times in the window at which the metric appeared. */
  readonly starts: number[];
}

export function presenceOf(
  { pod, scrapes, samples }: Member,
  window: TimeWindow,
  down: readonly Downtime[],
): MetricPresence {
  const presence: MetricPresence = { absent: [], stops: [], starts: [] };
  let next = 0;
  let before: { atMs: number; isPresent: boolean } | undefined;
  for (const atMs of scrapes) {
    // A program may set the timestamps of its samples itself. A sample that is older than its scrape is stale.
    while ((samples[next] ?? atMs) < atMs - scrapeIntervalMs / 2) next += 1;
    const isPresent = (samples[next] ?? Number.POSITIVE_INFINITY) <= atMs + scrapeIntervalMs / 2;
    if (isBetween(window, atMs)) {
      if (!isPresent) presence.absent.push(atMs);
      if (isPresent && before?.isPresent === false) presence.starts.push(atMs);
      if (!isPresent && before?.isPresent && !wasDown(down, pod, { fromMs: before.atMs + 1, toMs: atMs })) {
        presence.stops.push(atMs);
      }
    }
    before = { atMs, isPresent };
  }
  return presence;
}
