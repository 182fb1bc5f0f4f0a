import type { RunSpec } from "../../schema/run/spec.ts";
import { collectLimitMs } from "../../schema/run/time-limits.ts";

/** Returns the time at which the conductor completes a run even if some workers have not uploaded their results. */
export function runDeadlineMs(spec: RunSpec, startAtMs: number): number {
  return startAtMs + runDurationMs(spec) + (spec.afterLoadMs ?? 0) + collectLimitMs;
}

/** Returns the time from the shared start until the last operation has completed or timed out. */
export function runDurationMs({ phases, timeoutMs }: RunSpec): number {
  return phases.warmupMs + phases.measureMs + Math.max(phases.cooldownMs, timeoutMs);
}
