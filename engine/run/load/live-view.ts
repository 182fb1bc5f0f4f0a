import { type MemberHit, membersHit } from "../../../analysis/metrics/links.ts";
import { faultText } from "../../../analysis/report/fault-text.ts";
import { formatCount, formatMs, formatRate, plural } from "../../../analysis/report/format.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { linksOf } from "../../../schema/links/link-set.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import { endOfFault, type FaultEvidence, type RunSpec, startOfFault } from "../../../schema/run/spec.ts";

/** A snapshot of a run in progress, derived from the conductor's status and the run's spec. */
export type LiveView = ReturnType<typeof liveView>;

/** Workers report every second. A worker that has not reported for this long is shown as silent. */
const silentAfterMs = 5_000;

/** Builds the live view from a run's status and spec. */
export function liveView(status: RunStatus, spec: RunSpec) {
  const { warmupMs, measureMs } = spec.phases;
  const totalMs = warmupMs + measureMs;
  const sinceMs = status.startAtMs === null ? Number.NEGATIVE_INFINITY : status.nowMs - status.startAtMs;
  const progress = status.workers.flatMap((worker) => worker.progress ?? []);
  const sum = (pick: (one: (typeof progress)[number]) => number): number =>
    progress.reduce((all, one) => all + pick(one), 0);
  const p99s = progress.flatMap((one) => one.p99Ms ?? []);
  const [pending] = status.state === "complete" ? [] : progress.flatMap((one) => one.recovery?.waitsFor ?? []);
  return {
    run: status.run,
    experiment: spec.experiment,
    phase: phaseOf(status, sinceMs, spec),
    ...(pending && {
      waitsFor: {
        name: pending.name,
        others: pending.others,
        leftMs: totalMs + (spec.recovery?.limitMs ?? 0) - sinceMs,
      },
    }),
    elapsedMs: Math.min(Math.max(sinceMs, 0), totalMs),
    totalMs, // The combined length of the warm-up and measure phases.
    // Totals over all workers since the load started.
    offered: sum((one) => one.offered),
    completed: sum((one) => one.completed),
    failed: sum((one) => one.failed),
    inFlight: sum((one) => one.inFlight),
    // The total rate in the last second, and the highest p99 of any worker, because percentiles cannot be combined.
    ratePerSecond: sum((one) => one.ratePerSecond),
    p99Ms: p99s.length === 0 ? null : Math.max(...p99s),
    workers: status.workers.map((worker) => liveWorker(worker, status, sinceMs)),
    faults: status.faults.map((fault) => liveFault(fault, status.nowMs)),
    members: memberStatesOf(status, spec),
  };
}

/**
 * The smoothing window for displayed rates. A blockchain responds once per block, so a second without responses is not
 * a stall.
 */
const smoothingWindowMs = 10_000;

/**
 * Returns a function that smooths successive views of a run. It averages the rate over the smoothing window and fills
 * in the latest p99 measured in that window.
 */
export function smoothRates(): (view: LiveView) => LiveView {
  const history: LiveView[] = [];
  return (view) => {
    if (view.elapsedMs > (history.at(-1)?.elapsedMs ?? -1)) history.push(view);
    while (history.length > 2 && view.elapsedMs - (history[0]?.elapsedMs ?? 0) > smoothingWindowMs) history.shift();
    const from = history.length > 1 && history[0] !== undefined ? history[0] : { elapsedMs: 0, completed: 0 };
    const seconds = (view.elapsedMs - from.elapsedMs) / 1000;
    return {
      ...view,
      ratePerSecond: seconds > 0 ? (view.completed - from.completed) / seconds : view.ratePerSecond,
      p99Ms: view.p99Ms ?? history.findLast(({ p99Ms }) => p99Ms !== null)?.p99Ms ?? null,
    };
  };
}

function phaseOf(status: RunStatus, sinceMs: number, { phases }: RunSpec) {
  if (status.state === "complete" || status.state === "waiting") {
    return status.state;
  }
  if (sinceMs < 0) {
    return "about to start";
  }
  return sinceMs < phases.warmupMs ? "warm-up" : sinceMs < phases.warmupMs + phases.measureMs ? "measure" : "finishing";
}

function liveWorker(worker: RunStatus["workers"][number], status: RunStatus, sinceMs: number) {
  const { index, joinedAtMs, lastSeenAtMs, doneAtMs, progress } = worker;
  const unheardMs = status.nowMs - (lastSeenAtMs ?? joinedAtMs ?? status.nowMs);
  const silent = unheardMs > silentAfterMs && sinceMs > silentAfterMs;
  const working = silent ? "silent" : sinceMs >= 0 ? "loading" : "waiting";
  return {
    index,
    state: doneAtMs !== null ? "delivered" : joinedAtMs === null ? "not here" : working,
    ratePerSecond: progress?.ratePerSecond ?? 0,
    p99Ms: progress?.p99Ms ?? null,
    failed: progress?.failed ?? 0,
    inFlight: progress?.inFlight ?? 0,
  } as const;
}

function liveFault(fault: FaultEvidence, nowMs: number) {
  const { index, kind, actedAtMs, plannedAtMs, applied, members } = fault;
  const overdue = actedAtMs === null && nowMs > plannedAtMs + silentAfterMs;
  const acted =
    actedAtMs === null ? "planned" : endOfFault(fault) === null || fault.cutShort ? "under way" : "not applied";
  return {
    index,
    kind,
    what: faultText(fault),
    state: applied ? "proved" : overdue ? "not applied" : acted,
    inMs: (actedAtMs ?? plannedAtMs) - nowMs, // Negative once the fault has started.
    members: members.map(({ pod }) => pod),
    links: linksOf(fault)?.size ?? 0, // Each direction counts as one link.
  } as const;
}

/**
 * Returns each member's state as affected by faults. The leader is known only from the most recent observation made
 * during a fault.
 */
function memberStatesOf(status: RunStatus, spec: RunSpec) {
  const outages = status.faults.filter((fault) => startOfFault(fault) !== null && faultTraits[fault.kind].isAway);
  const pods = spec.endpoints.map(({ pod }) => pod);
  const cut = status.faults.filter(({ shape, actedAtMs }) => actedAtMs !== null && shape?.cut === true);
  const hitBy = (faults: readonly FaultEvidence[]): MemberHit[] => faults.flatMap((fault) => membersHit(fault, pods));
  const gone = hitBy(outages);
  const cutOff = hitBy(cut);
  const leaders = [...status.faults]
    .sort((a, b) => (a.actedAtMs ?? Infinity) - (b.actedAtMs ?? Infinity))
    .flatMap(({ leaderBefore, leaderAfter }) => [leaderBefore ?? [], leaderAfter ?? []].flat());
  const notRecovered = (hits: readonly MemberHit[]) =>
    new Set(hits.flatMap(({ pod, backAtMs }) => (backAtMs === null ? pod : [])));
  const stillGone = notRecovered(gone);
  const stillCutOff = notRecovered(cutOff);
  const hit = new Set([...gone, ...cutOff].map(({ pod }) => pod));
  return pods.map((pod) => {
    const calm = leaders.at(-1) === pod ? "leader" : hit.has(pod) ? "back" : "untouched";
    return { pod, state: stillGone.has(pod) ? "gone" : stillCutOff.has(pod) ? "cut off" : calm } as const;
  });
}

/**
 * Names what the recovery phase waits for. The countdown is to the time limit of the phase, because each subject has
 * its own deadline, and a subject can stay pending after its deadline.
 */
export function describeWait({ name, others, leftMs }: NonNullable<LiveView["waitsFor"]>): string {
  const time = leftMs > 0 ? `at most ${Math.ceil(leftMs / 1000)} s left` : "ending";
  return `recovery phase · waiting for ${name}${others > 0 ? ` and ${plural(others, "other part")} of the network` : ""} · ${time}`;
}

/** Formats the view as one line, for logs and for the status line of `orrery run`. */
export function describeLive(view: LiveView): string {
  if (view.waitsFor !== undefined) return describeWait(view.waitsFor);
  const applied = view.faults.filter(({ state }) => state === "proved").length;
  return [
    `${view.phase} ${Math.floor(view.elapsedMs / 1000)} of ${view.totalMs / 1000} s`,
    formatRate(view.ratePerSecond),
    `p99 ${view.p99Ms === null ? "none" : formatMs(view.p99Ms)}`,
    `${formatCount(view.failed)} failed`,
    ...(view.faults.length > 0 ? [`${applied} of ${plural(view.faults.length, "fault")} done`] : []),
  ].join(" · ");
}
