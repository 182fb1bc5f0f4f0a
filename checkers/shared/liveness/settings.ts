/** Derives the deadlines and tolerances for recovery from an experiment. */
import type { Experiment } from "../../../schema/experiment.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { AnySystem } from "../../../schema/systems/index.ts";
import { limits } from "./limits.ts";

export type RecoverySettings = NonNullable<RunSpec["recovery"]>;

/**
 * Returns the time after which a pod that keeps others waiting counts as stuck. The run waits for the deadline of
 * `readiness`, unless the pod has already missed the earlier deadline of its operations.
 */
export function blockingLimitMs(recovery: RecoverySettings | undefined): number {
  if (recovery === undefined) return limits.settleMs;
  return recovery.waived.includes("readiness") ? recovery.unreadyMs : Math.min(recovery.outageMs, recovery.unreadyMs);
}

export function recoverySettingsOf(experiment: Experiment, system: AnySystem) {
  const { recover, usualGap, network, workload, objectives, faults, actions, waive = [] } = experiment;
  const settleMs = system.hasBlocks ? (system.finality?.(network).settle ?? limits.settleMs) : 0;
  const allowedMs = Math.max(recover ?? 0, settleMs);
  // A transaction can succeed only after the first new block.
  const outageMs = Math.max(limits.serviceDeadlineMs, allowedMs) + (system.hasBlocks ? workload.timeout : 0);
  const backOffMs = faults.length + actions.length === 0 ? 0 : 2 * workload.phases.measure;
  const maxOf = (...metrics: string[]): number =>
    Math.max(0, ...objectives.flatMap(({ metric, max = 0 }) => (metrics.includes(metric) ? max : [])));
  const gapMs = (...metrics: string[]) => (usualGap === undefined ? maxOf(...metrics) : limits.pauseMargin * usualGap);
  return {
    outageMs,
    unreadyMs: Math.max(limits.settleMs, allowedMs),
    // The load needs time to reach every member of a large network.
    limitMs:
      outageMs +
      backOffMs +
      1000 * system.members(network) +
      limits.phaseDeadlines * Math.min(outageMs, limits.settleMs),
    ...(recover !== undefined && { recoverMs: recover }),
    normal: {
      blockGapMs: gapMs("finality_gap"),
      operationGapMs: gapMs("finality_gap", "gap", "halt"),
      ...(usualGap === undefined && { boundsOneGap: true }),
      catchUpMs: maxOf("catch_up_time"),
      lostTransactions: maxOf("lost_transactions", "lost_entries"),
      stuckMembers: maxOf("stuck_members"),
      restarts: maxOf("restarts"),
    },
    waived: [...waive],
    ...("leader" in system.holders(network) && !waive.includes("leadership") && { hasLeader: true }),
  } satisfies RecoverySettings;
}
