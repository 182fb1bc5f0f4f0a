import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs, formatNames, plural } from "../../analysis/report/format.ts";
import { type Finding, fixes, reportDamage } from "./damage.ts";
import type { LeaderReport } from "./observations.ts";

/**
 * Checks that the members agree on a leader at the end, as they did at the start. A follower that never rejoins serves
 * no operation anyway, so only its role shows that.
 *
 * @param limitMs The time that a disagreement must last to count as permanent
 */
export function judgeLeadership(run: MeasuredRun, report: LeaderReport, limitMs: number): Finding {
  const { members, leader, dissenters, sinceMs, untilMs } = report;
  const [first] = dissenters;
  if (first === undefined) return { held: `${plural(members, "member")} named ${leader}` };
  const alike = dissenters.filter((member) => member.leader === first.leader).map(({ pod }) => pod);
  const answer =
    first.leader === undefined
      ? "reported no role"
      : first.leader === null
        ? "knew no leader, or several,"
        : `followed ${first.leader}`;
  const others = leader === null ? "" : `, while other members followed ${leader}`;
  const text = `${formatNames(alike)} still ${answer} ${formatMs(untilMs - sinceMs)} after the load${others}`;
  if (untilMs - sinceMs >= limitMs) return reportDamage(run, "no-leader", { text, sinceMs, untilMs });
  return { unknown: { text: `${text}; that is too short to rule out a recovery.`, fix: fixes.longer } };
}
