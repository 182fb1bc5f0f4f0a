import { formatMs, formatNames, formatTenths } from "../../../analysis/report/format.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { minRelapses } from "../../shared/relapses.ts";
import type { HeightSample, HeightTimeline } from "../heights.ts";
import { keepUpWindowMs, pollIntervalMs } from "../poll-timing.ts";
import { heightTable } from "../report/height-table.ts";
import type { RecoveryLimits } from "./run.ts";
import { type ChainFindings, type ChainRun, fixes, formatPodCount } from "./run.ts";
import { faultReleaseTimes, hasWaitedInFull, never, settleMidpointMs, whyWaitIsInconclusive } from "./settle-period.ts";

/** How far one member was behind the others. */
export interface MemberProgress {
  readonly endpoint: Endpoint;
  readonly timeline: HeightTimeline;
  readonly lag: number;
  /** The longest time that the member needed to catch up, in milliseconds, or infinity if it never did. */
  readonly catchUpMs: number;
  /** The kind of height (head or final) in which the member was still behind at the end of the run. */
  readonly behindIn: HeightKind | undefined;
}

type HeightKind = "head" | "final";
type Heights = Pick<HeightSample, HeightKind>;

/**
 * Returns the greatest head and final height that members reported at the given time. The heights can decrease over
 * time.
 */
function highestAt({ timelines }: ChainRun, atMs = never): Heights {
  const sightings = timelines.map((timeline) => timeline.at(atMs));
  return {
    head: Math.max(...sightings.map(({ head }) => head)),
    final: Math.max(...sightings.map(({ final }) => final)),
  };
}

/** Returns the heights that a member reported shortly before a time. Those of a load balancer step back and forth. */
function heightsInWindow(run: ChainRun, timeline: HeightTimeline, kind: HeightKind, toMs = run.all.endMs): number[] {
  const fromMs = Math.max(run.all.waitFromMs, toMs - keepUpWindowMs(run.spec.endpoints.length));
  return timeline.heightsDuring(kind, Math.min(fromMs, toMs), toMs === run.all.endMs ? never : toMs);
}

/**
 * Measures the progress of each member. A member must reach the heights that the network had when the load ended, and
 * its lag behind the moving head must return to what it was at the start. The head is checked in addition to the final
 * height, which may advance only once per epoch.
 */
export function measureMemberProgress(run: ChainRun): MemberProgress[] {
  const { all, settings } = run;
  const atEnd = highestAt(run);
  const afterLoad = highestAt(run, all.waitFromMs);
  const inMiddle = highestAt(run, settleMidpointMs(all));
  const isComplete = hasWaitedInFull(run, all);
  // With depth-based finality, the final height is derived from the head.
  const measures: HeightKind[] = settings.depth > 0 ? ["head"] : ["final", "head"];
  const hasRewound = run.timelines.every((timeline) =>
    [...timeline].some(({ head }, index) => head < timeline.sampleAt(index - 1).head),
  );
  return run.spec.endpoints.map((endpoint, memberIndex) => {
    const timeline = run.timelines[memberIndex] as HeightTimeline;
    const last = timeline.at();
    const isBehind = (measure: HeightKind): boolean => {
      const reached = Math.max(...heightsInWindow(run, timeline, measure));
      if (reached >= atEnd[measure]) return false;
      const hasLeft = last.state !== "ok" && last.atMs <= (isComplete ? settleMidpointMs(all) : all.waitFromMs);
      const standsStill =
        isComplete && reached < inMiddle[measure] && reached <= timeline.at(settleMidpointMs(all))[measure];
      return reached < afterLoad[measure] || hasLeft || standsStill;
    };
    const { keptUpAtMs = never, behindIn: laggingIn } = all.lags?.[endpoint.ordinal] ?? {};
    const hasKeptUp = keptUpAtMs >= (isComplete ? settleMidpointMs(all) : all.waitFromMs);
    const behindIn = measures.find(isBehind) ?? (hasKeptUp ? undefined : laggingIn);
    const { lag, catchUpMs } = lagOf(run, endpoint, timeline, hasRewound);
    return { endpoint, timeline, lag, catchUpMs: behindIn === undefined ? catchUpMs : never, behindIn };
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
  let lag = 0;
  let catchUpMs = 0;
  let behindSinceMs = never;
  const caughtUp = (atMs: number): void => {
    const fromMs = Math.max(behindSinceMs, ...releases.filter((releaseMs) => releaseMs <= atMs));
    catchUpMs = Math.max(catchUpMs, atMs - fromMs);
    behindSinceMs = never;
  };
  for (let index = 0; index < timeline.length; index += 1) {
    const { atMs, head } = timeline.sampleAt(index);
    const untilMs = index + 1 < timeline.length ? timeline.sampleAt(index + 1).atMs : run.all.endMs;
    const dueMs = Math.max(run.measureFromMs, heads.reachedAtMs(head + 1) + slackMs);
    const isAtTop = hasRewound && head >= highestAt(run, untilMs - 1).head;
    if (dueMs > atMs || isAtTop) caughtUp(atMs);
    if (dueMs >= untilMs || isAtTop) continue;
    behindSinceMs = Math.min(behindSinceMs, Math.max(atMs, dueMs));
    lag = Math.max(lag, heads.at(untilMs - slackMs) - Math.max(floor, head));
  }
  caughtUp(run.all.endMs);
  return { lag, catchUpMs };
}

/** Reports the members that did not catch up: as a violation if that is certain, and otherwise as an unknown result. */
export function judgeCatchUp(
  run: ChainRun,
  members: readonly MemberProgress[],
  limits: RecoveryLimits,
  findings: ChainFindings,
): void {
  const loadEndMs = run.measureFromMs + run.spec.phases.measureMs;
  const stuck: MemberProgress[] = [];
  for (const member of members) {
    const { endpoint, timeline, lag, catchUpMs, behindIn } = member;
    findings.metrics[`block_lag.${endpoint.ordinal}`] = lag;
    findings.metrics[`catch_up_time.${endpoint.ordinal}`] = catchUpMs;
    if (behindIn === undefined) continue;
    const why = whyLagIsInconclusive(run, member, behindIn, members);
    const text = `${endpoint.pod} was behind when the run ended, but ${why ?? "CPU was short"}.`;
    const lowestAt = (atMs: number) => Math.min(...heightsInWindow(run, timeline, behindIn, atMs));
    const isAdvancing = lowestAt(run.all.endMs) > lowestAt(settleMidpointMs(run.all));
    if (why !== undefined) findings.unknown.push({ text, fix: fixes.settle, property: "catch-up" });
    else if (isAdvancing && limits.wasShortOfCpu(run.measureFromMs, loadEndMs))
      findings.unknown.push({ text, fix: fixes.again, property: "catch-up", machine: true });
    else stuck.push(member);
  }
  const longestMs = Math.max(...members.map(({ catchUpMs }) => catchUpMs));
  findings.metrics.stuck_members = stuck.length;
  findings.metrics.block_lag = Math.max(...members.map(({ lag }) => lag));
  findings.metrics.catch_up_time = longestMs;
  if (stuck.length > 0) findings.violations.push(describeStuck(run, stuck));
  else if (members.length === 1) findings.notApplicable.push("catch-up");
  else if (findings.violations.some(({ kind }) => kind === "stalled-chain") && !hasGrownAfterLoad(run))
    findings.notChecked["catch-up"] = `the ${run.terms.chain} halted, so there was nothing to catch up with`;
  else {
    const reached = Math.min(...members.map(({ timeline }) => timeline.at().head));
    const slowest = longestMs > 0 ? `; the slowest was behind for ${formatTenths(longestMs)}` : "";
    findings.held["catch-up"] = `${formatPodCount(members)} reached ${run.terms.height} ${reached}${slowest}`;
  }
}

const relapsesOf = ({ all }: ChainRun, { ordinal }: Endpoint): number => all.lags?.[ordinal]?.relapses ?? 0;

const hasGrownAfterLoad = ({ heads, all }: ChainRun): boolean => heads.at(never) > heads.at(all.waitFromMs);

function whyLagIsInconclusive(
  run: ChainRun,
  { endpoint, timeline }: MemberProgress,
  measure: HeightKind,
  members: readonly MemberProgress[],
): string | undefined {
  const { all } = run;
  const last = timeline.at();
  const whyNot = whyWaitIsInconclusive(run, endpoint);
  if (whyNot !== undefined) return whyNot;
  const hasHead = last.head >= highestAt(run, all.waitFromMs).head;
  if (last.state === "unreadable" || (last.state === "no-final" && hasHead))
    return `its answer could not be read: ${last.problem}`;
  if (!members.some((other) => other.behindIn === undefined && other.timeline.at().state === "ok"))
    return "no member that was up to date answered at the end";
  if (!hasWaitedInFull(run, all)) return "the wait after the load ended early";
  const relapses = relapsesOf(run, endpoint);
  if (relapses >= minRelapses) return undefined;
  const lowestHead = Math.min(...heightsInWindow(run, timeline, "head"));
  const isLevel = lowestHead >= highestAt(run, all.endMs - 2 * keepUpWindowMs(members.length)).head;
  if (relapses > 1 || (relapses === 1 && isLevel)) return "it had caught up in between";
  const middleMs = settleMidpointMs(all);
  const lagAt = (kind: HeightKind, atMs: number): number =>
    highestAt(run, atMs)[kind] - Math.min(...heightsInWindow(run, timeline, kind, atMs));
  // A constant lag varies by a block or two between polls.
  const isGaining = (kind: HeightKind): boolean =>
    last[kind] > timeline.at(middleMs)[kind] &&
    lagAt(kind, middleMs) - lagAt(kind, all.endMs) > (hasGrownAfterLoad(run) ? 2 : 0);
  return last.state === "ok" && (isGaining(measure) || (!hasHead && isGaining("head")))
    ? "it was still catching up"
    : undefined;
}

function describeStuck(run: ChainRun, stuck: readonly MemberProgress[]): ChainFindings["violations"][number] {
  const { terms } = run;
  const { endpoint, timeline, behindIn = "head" } = stuck[0] as MemberProgress;
  const last = timeline.at();
  const height = `${behindIn === "final" ? terms.finalHeight : terms.height} ${Math.max(0, Math.min(...heightsInWindow(run, timeline, behindIn)))}`;
  const where = last.state === "silent" ? "did not answer" : `was at ${height}`;
  const relapses = relapsesOf(run, endpoint);
  const pods = formatNames(stuck.map(({ endpoint }) => endpoint.pod));
  const cause =
    relapses >= minRelapses ? `${pods} fell behind ${relapses} times without a fault` : `${pods} never caught up`;
  const stalled = stuck.map((one) => ({
    pod: one.endpoint.pod,
    timeline: one.timeline,
    measure: one.behindIn ?? "head",
  }));
  const subject = stuck.length > 1 ? endpoint.pod : "it";
  const detail = `${formatMs(run.settings.settleMs)} after the load, ${subject} ${where} while the ${terms.chain} was at ${highestAt(run)[behindIn]}`;
  return {
    kind: "stuck-member",
    cause,
    text: `${cause}: ${detail}`,
    atMs: Math.round(Math.min(last.atMs, run.all.waitFromMs) - run.measureFromMs),
    proof: heightTable(run, `${formatPodCount(stuck)} behind`, stalled, never),
  };
}
