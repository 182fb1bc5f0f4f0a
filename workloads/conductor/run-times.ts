import type { RunSpec } from "../../schema/run/spec.ts";
import { collectLimitMs } from "../../schema/run/time-limits.ts";

/** When a run is over for the conductor, whoever has not delivered by then. */
export function closesAtMs(spec: RunSpec, startAtMs: number): number {
  return startAtMs + lengthMs(spec) + (spec.afterLoadMs ?? 0) + collectLimitMs;
}

/** From the shared start until the last operation has been answered or given up. */
export function lengthMs({ phases, timeoutMs }: RunSpec): number {
  return phases.warmupMs + phases.measureMs + Math.max(phases.cooldownMs, timeoutMs);
}
