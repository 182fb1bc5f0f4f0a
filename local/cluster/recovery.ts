import { setTimeout as sleep } from "node:timers/promises";
import { hangTimeoutMs } from "./processes.ts";

/** A snapshot of a cluster's health. */
export interface HealthSnapshot {
  /** True if all components respond and are ready. */
  readonly isHealthy: boolean;
  /** True if the cluster's init process (PID 1) exists. */
  readonly isAlive: boolean;
  /** The names and PIDs of all services, or undefined if any service has no process. */
  readonly processes: string | undefined;
}

/** The time limits for cluster recovery, in milliseconds. */
export const recoveryLimits = {
  /** The time allowed for an exited service to be restarted. */
  deadMs: 15_000,
  /** The uptime after which a process is considered stable. A process that keeps exiting sooner is in a crash loop. */
  steadyMs: 5_000,
  /** The time allowed for a cluster to respond if all its processes are running. */
  hangMs: hangTimeoutMs,
} as const;

/** The options of {@link waitForRecovery}. */
export interface RecoveryOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called once if the cluster is only slow and the wait continues. */
  readonly onBusy?: (() => void) | undefined;
  readonly limits?: { readonly [Limit in keyof typeof recoveryLimits]: number };
  readonly intervalMs?: number;
}

/**
 * Waits for an unresponsive cluster to recover. If all its processes are running, the machine is only busy and a run
 * may be in progress, so the wait lasts minutes. If a process is missing, the wait lasts seconds.
 *
 * @returns false if the cluster must be restarted
 */
export async function waitForRecovery(
  poll: () => Promise<HealthSnapshot>,
  options: RecoveryOptions = {},
): Promise<boolean> {
  const { signal, onBusy, limits = recoveryLimits, intervalMs = 300 } = options;
  const startMs = performance.now();
  let processes: string | undefined;
  let sinceMs = startMs;
  /** The times of the polls that found a process missing or replaced, since the processes were last stable. */
  let losses: number[] = [];
  let hasReportedBusy = false;
  for (;;) {
    signal?.throwIfAborted();
    const now = await poll();
    if (now.isHealthy) return true;
    if (!now.isAlive) return false;
    const atMs = performance.now();
    const hasChanged = now.processes !== processes;
    if (now.processes === undefined || (hasChanged && processes !== undefined)) losses.push(atMs);
    if (hasChanged) sinceMs = atMs;
    processes = now.processes;
    if (processes !== undefined && atMs - sinceMs >= limits.steadyMs) {
      losses = [];
      if (!hasReportedBusy) onBusy?.();
      hasReportedBusy = true;
    }
    // Two such polls may be caused by a single short outage if the polls are far apart.
    if (losses.length > 2 && atMs - (losses[0] ?? atMs) >= limits.deadMs) return false;
    if (atMs - startMs >= limits.hangMs) return false;
    await sleep(intervalMs);
  }
}
