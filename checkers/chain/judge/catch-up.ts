import { formatNames, formatTenths } from "../../../analysis/report/format.ts";
import { secondStartsOf } from "../../../schema/results/upgrades.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { reportOutcomes } from "../../shared/liveness/findings.ts";
import { never } from "../../shared/liveness/limits.ts";
import { bySeverity, judgeRecovery } from "../../shared/liveness/rule.ts";
import type { Judged } from "../../shared/liveness/subject.ts";
import type { HeightTimeline } from "../heights.ts";
import { pollIntervalMs } from "../poll-timing.ts";
import { heightTable } from "../report/height-table.ts";
import { type ChainContext, contextOf } from "../subjects/context.ts";
import { type MemberSubject, memberSubjects } from "../subjects/members.ts";
import { addFinding, type ChainFindings, type ChainRun, fixes, formatPodCount } from "./run.ts";
import { faultReleaseTimes, hasWaitedInFull } from "./settle-period.ts";

/** The lag of one member behind the others. */
export interface MemberProgress {
  readonly endpoint: Endpoint;
  readonly timeline: HeightTimeline;
  readonly lag: number;
  /** The longest time that the member needed to catch up, in milliseconds, or infinity if it never did. */
  readonly catchUpMs: number;
  /** The worse of the outcomes for its head and its final height. */
  readonly outcome: Judged<MemberSubject>;
}

export function measureMemberProgress(run: ChainRun): MemberProgress[] {
  const {
    all,
    lastChecks: [check],
  } = run;
  const judge = (context: ChainContext) => judgeRecovery(memberSubjects(context), context.timeline);
  const outcomes = judge(check);
  // A member can also stop after the recovery phase, for example at its second start.
  const isLeftBehind = (timeline: HeightTimeline) => timeline.at().state !== "ok" || timeline.at().head < all.target;
  const left = run.spec.endpoints.filter((_, index) => isLeftBehind(run.timelines[index] as HeightTimeline));
  if (left.length > 0 && hasWaitedInFull(run, all)) {
    const atEnd = judge(contextOf({ ...check, observed: all, timeline: { ...check.timeline, nowMs: all.endMs } }));
    outcomes.push(...atEnd.filter(({ subject }) => left.includes(subject.endpoint)));
  }
  const byMember = Map.groupBy(outcomes.sort(bySeverity), ({ subject }) => subject.endpoint);
  const hasRewound = run.timelines.every((timeline) =>
    [...timeline].some(({ head }, index) => head < timeline.sampleAt(index - 1).head),
  );
  return run.spec.endpoints.map((endpoint, memberIndex) => {
    const timeline = run.timelines[memberIndex] as HeightTimeline;
    const outcome = byMember.get(endpoint)?.[0] as Judged<MemberSubject>;
    const { lag, catchUpMs } = lagOf(run, endpoint, timeline, hasRewound);
    const isBehind = outcome.state === "violated" || (outcome.state === "pending" && left.includes(endpoint));
    return { endpoint, timeline, lag, catchUpMs: isBehind ? never : catchUpMs, outcome };
  });
}

/**
 * Returns a member's largest lag, in blocks, and its longest catch-up time. A member counts as behind while it lacks a
 * block that another member had a second earlier. This tolerance covers the polling interval.
 *
 * @param hasRewound True if all members lost blocks at some time. Nobody is behind the blocks that are gone.
 */
function lagOf(
  run: ChainRun,
  endpoint: Endpoint,
  timeline: HeightTimeline,
  hasRewound: boolean,
): Pick<MemberProgress, "lag" | "catchUpMs"> {
  const { heads } = run;
  const slackMs = Math.max(1_000, 2 * pollIntervalMs(run.spec.endpoints.length));
  const releases = faultReleaseTimes(run.faults, endpoint);
  // If the chain starts at a large initial height, the heights below it do not count as lag.
  const floor = run.all.startHeight === 0 ? run.startHeight : 0;
  // The second start of an upgraded pod is no part of the experiment.
  const restarts = secondStartsOf(run.upgrades.map(({ evidence }) => evidence));
  const endMs = Math.min(run.all.endMs, ...restarts.map(({ fromMs }) => fromMs));
  let lag = 0;
  let catchUpMs = 0;
  let behindSinceMs = never;
  const caughtUp = (atMs: number): void => {
    const fromMs = Math.max(behindSinceMs, ...releases.filter((releaseMs) => releaseMs <= atMs));
    catchUpMs = Math.max(catchUpMs, atMs - fromMs);
    behindSinceMs = never;
  };
  for (let index = 0; index < timeline.length && timeline.sampleAt(index).atMs < endMs; index += 1) {
    const { atMs, head } = timeline.sampleAt(index);
    const untilMs = Math.min(endMs, index + 1 < timeline.length ? timeline.sampleAt(index + 1).atMs : never);
    const dueMs = Math.max(run.measureFromMs, heads.reachedAtMs(head + 1) + slackMs);
    const isAtTop = hasRewound && run.timelines.every((other) => head >= other.at(untilMs - 1).head);
    if (dueMs > atMs || isAtTop) caughtUp(atMs);
    if (dueMs >= untilMs || isAtTop) continue;
    behindSinceMs = Math.min(behindSinceMs, Math.max(atMs, dueMs));
    lag = Math.max(lag, heads.at(untilMs - slackMs) - Math.max(floor, head));
  }
  caughtUp(endMs);
  return { lag, catchUpMs };
}

/** Reports the members that did not catch up: as a violation if that is certain, and otherwise as an unknown result. */
export function judgeCatchUp(run: ChainRun, members: readonly MemberProgress[], findings: ChainFindings): void {
  const { terms, heads, all } = run;
  for (const { endpoint, lag, catchUpMs } of members) {
    findings.metrics[`block_lag.${endpoint.ordinal}`] = lag;
    findings.metrics[`catch_up_time.${endpoint.ordinal}`] = catchUpMs;
  }
  const longestMs = Math.max(...members.map(({ catchUpMs }) => catchUpMs));
  findings.metrics.block_lag = Math.max(...members.map(({ lag }) => lag));
  findings.metrics.catch_up_time = longestMs;
  findings.outcomes.push(...members.map(({ outcome }) => outcome));

  const { violated = [], pending = [] } = Object.groupBy(members, ({ outcome }) => outcome.state);
  // If no answer of a member could ever be read, the requests may be wrong for it.
  const unreadable = violated.filter(
    ({ timeline }) => ![...timeline].some(({ state }) => state === "ok") && timeline.at().state !== "silent",
  );
  for (const { endpoint, timeline } of unreadable) {
    const text = `${endpoint.pod} was behind when the run ended, but its answer could not be read: ${timeline.at().problem}.`;
    addFinding(findings, "catch-up", { unknown: { text, fix: fixes.section } });
  }
  const stuck = violated.filter((member) => !unreadable.includes(member));
  const [ofStuck = {}, ofPending = {}] = [stuck, pending].map((some) => reportMembers(run, some));
  findings.metrics.stuck_members = ofStuck.violation === undefined ? 0 : stuck.length;
  addFinding(findings, "catch-up", ofStuck);
  const isHalted =
    findings.violations.some(({ kind }) => kind === "stalled-chain") && heads.at(never) === heads.at(all.waitFromMs);
  if (members.length === 1) findings.notApplicable.push("catch-up");
  else if (isHalted && pending.length === 0)
    findings.notChecked["catch-up"] = `the ${terms.chain} halted, so there was nothing to catch up with`;
  else {
    const reached = Math.min(...members.map(({ timeline }) => timeline.at().head));
    const slowest = longestMs > 0 ? `; the slowest was behind for ${formatTenths(longestMs)}` : "";
    const held = `${formatPodCount(members)} reached ${terms.height} ${reached}${slowest}`;
    addFinding(findings, "catch-up", { held, ...ofPending });
  }
}

function reportMembers(run: ChainRun, members: readonly MemberProgress[]) {
  const outcomes = members.map(({ outcome }) => outcome);
  const relapses = outcomes.every((one) => one.state !== "held" && one.finding.kind === "interruptions");
  const rows = members.map(({ endpoint: { pod }, timeline, outcome }) => ({
    pod,
    timeline,
    measure: outcome.subject.kind,
  }));
  return reportOutcomes(run.surroundings, run.lastChecks[0].timeline, outcomes, {
    kind: "stuck-member",
    cause: `${formatNames(rows.map(({ pod }) => pod))} ${relapses ? "kept falling behind" : "never caught up"}`,
    proof: heightTable(run, `${formatPodCount(members)} behind`, rows, never),
  });
}
