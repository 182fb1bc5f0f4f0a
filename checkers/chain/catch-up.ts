import { formatMs, plural } from "../../analysis/report/format.ts";
import { isOnLinks } from "../../schema/link-set.ts";
import type { Endpoint, FaultEvidence } from "../../schema/run.ts";
import { pollEveryMs } from "./checker.ts";
import type { Peak, Timeline } from "./heights.ts";
import { type ChainRun, type Findings, fixes, listOf, timeOf } from "./run.ts";

/** How far one member was behind the others. */
export interface MemberProgress {
  readonly endpoint: Endpoint;
  readonly timeline: Timeline;
  readonly lag: number;
  /** Infinity if the member did not catch up. */
  readonly catchUpMs: number;
}

/** The network's heights, and the final height that every member must reach after the load. */
export interface Network {
  readonly heads: Peak;
  readonly finals: Peak;
  readonly target: number;
}

const never = Number.POSITIVE_INFINITY;

/** Returns when each fault stopped holding a member back. A fault that should have acted on the member but did not never ends. */
export function releasesOf(faults: readonly FaultEvidence[], ordinal?: number): number[] {
  return faults.flatMap(({ actedAtMs, forMs = 0, healedAtMs, members, target, ...fault }) => {
    if (actedAtMs === null)
      return target && "ordinals" in target && target.ordinals.includes(ordinal ?? -1) ? never : [];
    if (isOnLinks(fault)) return healedAtMs ?? never;
    const hit = members.filter((member) => member.ordinal === (ordinal ?? member.ordinal));
    return hit.map(({ goneAtMs }) => Math.max(actedAtMs, goneAtMs ?? 0) + forMs);
  });
}

/** Returns why the wait after the load proves nothing, if the run was stopped or a fault lasted far into the wait. */
export function whyNotWaited({ all, settings }: ChainRun, releases: readonly number[]): string | undefined {
  if (all.isInterrupted) return "the run was stopped early";
  return releases.some((atMs) => atMs > all.waitFromMs + settings.settleMs / 2) ? "a fault had not ended" : undefined;
}

/** A member is behind while it lacks a block that another member had a second earlier. The second absorbs the polling interval. */
export function progressOf(run: ChainRun, endpoint: Endpoint, timeline: Timeline, network: Network): MemberProgress {
  const { heads, target } = network;
  const slackMs = Math.max(1_000, 2 * pollEveryMs(run.spec.endpoints.length));
  const releases = releasesOf(run.faults, endpoint.ordinal);
  let [lag, catchUpMs, behindSinceMs] = [0, 0, never];
  const caughtUp = (atMs: number): void => {
    const fromMs = Math.max(behindSinceMs, ...releases.filter((releaseMs) => releaseMs <= atMs));
    [catchUpMs, behindSinceMs] = [Math.max(catchUpMs, atMs - fromMs), never];
  };
  for (let index = 0; index < timeline.length; index += 1) {
    const { atMs, head } = timeline.sighting(index);
    const untilMs = index + 1 < timeline.length ? timeline.sighting(index + 1).atMs : run.all.endMs;
    const dueMs = Math.max(run.measureFromMs, heads.reachedAtMs(head + 1) + slackMs);
    if (dueMs > atMs) caughtUp(atMs);
    if (dueMs >= untilMs) continue;
    behindSinceMs = Math.min(behindSinceMs, Math.max(atMs, dueMs));
    lag = Math.max(lag, heads.at(untilMs - slackMs) - Math.max(0, head));
  }
  caughtUp(run.all.endMs);
  const last = timeline.at();
  // A member that stopped answering after it had reached the target was waited for to the end.
  const hasLeft =
    last.state !== "ok" && last.atMs <= run.all.waitFromMs && last.final < network.finals.at(run.all.endMs);
  return { endpoint, timeline, lag, catchUpMs: last.final < target || hasLeft ? never : catchUpMs };
}

/** Adds the members that did not catch up to the findings: as a violation if that is certain, and otherwise as a doubt. */
export function judgeCatchUp(
  run: ChainRun,
  members: readonly MemberProgress[],
  { finals, target }: Network,
  found: Findings,
) {
  const { endMs, waitFromMs } = run.all;
  const isAnyAnswering = members.some(({ timeline, catchUpMs }) => catchUpMs < never && timeline.at().state === "ok");
  const stuck = members.filter(({ endpoint, timeline, catchUpMs }) => {
    const { pod, ordinal } = endpoint;
    const [last, middleMs] = [timeline.at(), (waitFromMs + endMs) / 2];
    if (catchUpMs < never) {
      const text = `${pod} did not report its height when the run ended: ${last.problem}.`;
      if (last.state !== "ok") found.warnings.push({ text, fix: "Read the member's log." });
      return false;
    }
    const gained = last.final - timeline.at(middleMs).final;
    const isUnreadable = last.state === "unreadable" || (last.state === "no-final" && last.head >= target);
    const why =
      whyNotWaited(run, releasesOf(run.faults, ordinal)) ??
      (isUnreadable ? `its answer could not be read: ${last.problem}` : undefined) ??
      (isAnyAnswering ? undefined : "no member that was up to date answered at the end") ??
      (last.state === "ok" && gained > finals.at(endMs) - finals.at(middleMs) ? "it was still catching up" : undefined);
    if (why !== undefined)
      found.unknown.push({ text: `${pod} was behind when the run ended, but ${why}.`, fix: fixes.settle });
    return why === undefined;
  });
  found.metrics.stuck_members = stuck.length;
  for (const { endpoint, lag, catchUpMs } of members)
    Object.assign(found.metrics, {
      [`block_lag.${endpoint.ordinal}`]: lag,
      [`catch_up_time.${endpoint.ordinal}`]: catchUpMs,
    });
  found.metrics.block_lag = Math.max(...members.map(({ lag }) => lag));
  found.metrics.catch_up_time = Math.max(...members.map(({ catchUpMs }) => catchUpMs));
  const [first] = stuck;
  if (first === undefined) return;
  const last = first.timeline.at();
  const where = last.state === "silent" ? "did not answer" : `was at final height ${Math.max(0, last.final)}`;
  const cause = `${listOf(stuck.map(({ endpoint }) => endpoint.pod))} never caught up`;
  const rows = stuck.slice(0, 10).map(({ endpoint, timeline }) => {
    const { head, final, atMs, problem } = timeline.at();
    return [
      endpoint.pod,
      ...[head, final].map((one) => (one < 0 ? "–" : String(one))),
      timeOf(run, atMs),
      problem || "–",
    ];
  });
  const detail = `${formatMs(run.settings.settleMs)} after the load, ${stuck.length > 1 ? first.endpoint.pod : "it"} ${where} while the chain was at ${finals.at(endMs)}`;
  found.violations.push({
    kind: "stuck-member",
    cause: `${cause}: ${detail}`,
    text: `${cause}: ${detail}`,
    atMs: Math.round(Math.min(last.atMs, waitFromMs) - run.measureFromMs),
    proof: {
      caption: `${plural(stuck.length, "member")} behind`,
      heads: ["member", "head:", "final:", "since:", "error"],
      rows,
    },
  });
}
