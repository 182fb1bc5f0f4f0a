import type { Experiment } from "../../schema/experiment.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { versionChangeLimitMs } from "../../schema/run/time-limits.ts";
import type { AnySystem } from "../../schema/systems/index.ts";
import { holdMs } from "../shared/relapses.ts";
import { defaultSettleMs } from "../shared/settle-limit.ts";

export type RecoveryLimits = NonNullable<RunSpec["recovery"]>;

/** A shorter outage may be a slow election or restart. */
const minOutageMs = 30_000;
/** A shorter time without readiness may be a slow start. */
const minUnreadyMs = 60_000;

/** The longest time over which the probes of one round are sent. */
export const maxRoundMs = 15_000;
/** The rate of the probes that are sent to individual pods or from individual accounts. */
export const targetedProbesPerSecond = 25;

/** Returns how long damage must last before it counts as permanent. `recover` can only extend these times. */
export function recoveryLimitsOf({ recover = 0, network, workload, waive = [] }: Experiment, system: AnySystem) {
  const settleMs = system.hasBlocks ? (system.finality?.(network).settle ?? defaultSettleMs) : 0;
  // A transaction can succeed only after the first new block.
  const blockWaitMs = system.hasBlocks ? workload.timeout : 0;
  return {
    outageMs: Math.max(minOutageMs, recover, settleMs) + blockWaitMs,
    unreadyMs: Math.max(minUnreadyMs, recover, settleMs),
    waived: waive.filter((name) => name === "service" || name === "readiness"),
    ...("leader" in system.holders(network) && !waive.includes("leadership") && { hasLeader: true }),
  } satisfies RecoveryLimits;
}

/** Returns the time after which a worker starts no further probe. */
export const probingLimitMs = ({ outageMs }: RecoveryLimits, pods: number): number =>
  outageMs + holdMs + Math.ceil(pods / targetedProbesPerSecond) * 1000;

/** Returns the total time that a worker may wait for unready containers. The margin covers the end of a fault. */
export const readinessWaitLimitMs = ({ unreadyMs }: RecoveryLimits): number => unreadyMs + 10_000;

/** Returns the checker's part of the run specification, and the time that it may need after the load. */
export function planRecovery(experiment: Experiment, system: AnySystem) {
  const { network, workload, actions } = experiment;
  const recovery = recoveryLimitsOf(experiment, system);
  const groupPods = (system.groups?.(network) ?? []).reduce((sum, { replicas }) => sum + replicas, 0);
  const probingMs = probingLimitMs(recovery, system.members(network) + groupPods);
  // The last probe and its follow-up operations may both time out.
  const recordingMs = readinessWaitLimitMs(recovery) + probingMs + 2 * workload.timeout;
  const trialStartMs = actions.some(({ upgrade }) => upgrade !== undefined) ? versionChangeLimitMs : 0;
  return { spec: { recovery }, afterLoadMs: recordingMs + trialStartMs };
}
