/** Distinguishes the crashes that are defects from those that a busy machine or an outage of the cluster may have caused. */
import { outagesExplaining } from "../checks/cluster-outage.ts";
import { wasShortOfCpu } from "../checks/cpu-starvation.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { type Crash, crashTimeOf, defectExitCodes, isPanic, slownessPattern } from "./crashes.ts";

/** A CPU shortage within this time before a crash may have caused the crash. */
export const beforeCrashMs = 10_000;
/** A program that Kubernetes stops after a failed liveness probe exits with one of these codes. */
const stoppedExitCodes = [0, 137, 143];
/** A fatal error that recurs this often does not depend on timing. */
const minRepetitions = 3;

/** Returns true if even a short delay may explain a crash. */
const suggestsSlowness = ({ exitCode, reason, line, probe }: Crash): boolean =>
  probe !== undefined ||
  (stoppedExitCodes.includes(exitCode) && reason !== "OOMKilled") ||
  slownessPattern.test(line?.text ?? "");

function showsDefect({ pod, exitCode, line }: Crash, all: readonly Crash[]): boolean {
  if (defectExitCodes.includes(exitCode)) return true;
  if (line?.severity !== "fatal") return line?.severity === "panic";
  return all.filter((other) => other.pod === pod && other.line?.severity === "fatal").length >= minRepetitions;
}

/**
 * Returns the crashes that the machine does not explain, if they are more than the experiment allows. They fail the
 * run by themselves, so attributing further damage to them cannot fail a sound network.
 */
export function certainCrashesOf(
  run: Pick<MeasuredRun, "crashes" | "conductor" | "workers" | "startAtMs" | "objectives">,
): Crash[] {
  const certain = run.crashes.filter((crash) => {
    if (suggestsSlowness(crash)) return false;
    const atMs = crashTimeOf(crash);
    if (outagesExplaining(run, atMs, atMs).length > 0) return isPanic(crash);
    return showsDefect(crash, run.crashes) || (isSampled(run, atMs) && !wasShortOfCpu(run, atMs - beforeCrashMs, atMs));
  });
  const limits = run.objectives.filter(({ metric }) => metric === "restarts").map(({ max = Infinity }) => max);
  const allowed = limits.length === 0 ? 0 : Math.min(...limits);
  return certain.filter(({ isCounted }) => isCounted).length > allowed ? certain : [];
}

/** Returns true if a driver measured the machine at this time. Without a sample, a shortage cannot be excluded. */
const isSampled = ({ workers, startAtMs }: Pick<MeasuredRun, "workers" | "startAtMs">, atMs: number): boolean =>
  workers
    .flatMap(({ result: { health, recovery } }) => [...(health.supply ?? []), ...(recovery?.supply ?? [])])
    .some(({ fromMs, toMs }) => startAtMs + fromMs <= atMs && atMs <= startAtMs + toMs);
