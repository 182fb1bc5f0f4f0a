import type { RecoveryState } from "../../../workloads/core/recorder.ts";
import { limits, never } from "../../shared/liveness/limits.ts";
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import type { Judged } from "../../shared/liveness/subject.ts";
import { recoveryStateOf } from "../../shared/liveness/waiting.ts";
import { type ChainMoment, contextOf } from "../subjects/context.ts";
import { dutyOutcomes, mayRotate } from "../subjects/duties.ts";
import { inclusionSubjects, transactionsOf } from "../subjects/inclusion.ts";
import { memberSubjects } from "../subjects/members.ts";
import { progressSubjects } from "../subjects/progress.ts";
import { seatingOf } from "../subjects/seats.ts";

/** @param watchesAll True for the first worker. The others follow only their own transactions. */
export function checkChainRecovery(moment: ChainMoment, watchesAll: boolean): RecoveryState {
  const context = contextOf(moment);
  const { timeline, settings, terms, finals, deadlineMs } = context;
  const transactions = transactionsOf(context);
  const progress = watchesAll ? progressSubjects(context) : [];
  const outcomes: Judged[] = judgeRecovery([...progress, ...inclusionSubjects(transactions, context)], timeline);
  // These are no subjects, but a chain that makes blocks on demand needs the load for them too.
  const awaited: string[] = [];
  const final = finals.at(never);
  if (transactions.some(({ dueMs, bad, height = never }) => dueMs < timeline.loadToMs && bad === 0 && height > final))
    awaited.push(`the last ${terms.transactions} to become final`);
  if (watchesAll) {
    const members = judgeRecovery(memberSubjects(context), timeline);
    const stuck = new Set(members.flatMap(({ state, subject }) => (state === "violated" ? subject.endpoint : [])));
    const isAllowed = stuck.size <= (settings.normal?.stuckMembers ?? 0);
    outcomes.push(...members.filter(({ subject }) => !(isAllowed && stuck.has(subject.endpoint))));
  }
  if (progress.length > 0 && !settings.waived.includes("participation")) {
    const seating = seatingOf(context);
    outcomes.push(...dutyOutcomes(seating, context));
    if (mayRotate(seating)) awaited.push("the first turns of the proposers");
  }
  const state = recoveryStateOf(outcomes, timeline, settings.waived);
  const isGrowing = timeline.nowMs < (finals.steps.at(-1)?.atMs ?? 0) + deadlineMs;
  const untilMs =
    Math.max(timeline.loadToMs, timeline.faultsToMs) + (isGrowing ? limits.phaseDeadlines : 1) * deadlineMs;
  const others = timeline.nowMs < untilMs ? awaited.map((name) => ({ name, untilMs })) : [];
  return { ...state, pending: [...state.pending, ...others] };
}
