import type { RunSpec } from "../../schema/run/spec.ts";
import { collectLimitMs } from "../../schema/run/time-limits.ts";

/** Each worker needs this time to learn the start time, and to measure its clock offset and the idle machine. */
const workerLeadMs = 1_500;
/** The unmodified links are probed for this time, so that their changes can be verified. */
const linkBaselineMs = 5_000;

/** Returns the delay between the last worker joining and the start. Only a profile changes links during the warm-up. */
export function startLeadMs({ linkAgents, phases }: Pick<RunSpec, "linkAgents" | "phases">): number {
  if (linkAgents === undefined) return workerLeadMs;
  return Math.max(workerLeadMs, linkBaselineMs - (linkAgents.profile === undefined ? phases.warmupMs : 0));
}

/** Returns the time at which the conductor completes a run even if some workers have not uploaded their results. */
export function runDeadlineMs(spec: RunSpec, startAtMs: number): number {
  return startAtMs + runDurationMs(spec) + (spec.afterLoadMs ?? 0) + collectLimitMs;
}

/** Returns the time from the shared start until the last operation has completed or timed out. */
export function runDurationMs({ phases, timeoutMs }: RunSpec): number {
  return phases.warmupMs + phases.measureMs + Math.max(phases.cooldownMs, timeoutMs);
}
