/** Reads the crashes of a run, each with the log line that explains it. */
import { type ErrorLine, ErrorLineFinder, isConclusive } from "../../schema/logs/error-lines.ts";
import { type CrashExit, crashExits } from "../../schema/results/pod-changes.ts";
import type { ConductorResult } from "../../schema/results/run-files.ts";
import { exemptPods, type RunSpec } from "../../schema/run/spec.ts";
import { readOptional } from "../results/optional-files.ts";
import { scanLines } from "../timeline/scan-lines.ts";

export interface Crash extends CrashExit {
  readonly line: ErrorLine | undefined;
}

/** A stack dump and Kubernetes' report of the exit both take time, but an older line explains no exit. */
const maxLineAgeMs = 60_000;
/** The node's clock can be ahead of the conductor's. */
const clockToleranceMs = 250;
/** A program that got SIGKILL had no chance to log a reason. */
export const killedExitCode = 137;

/** The exit codes for SIGILL, SIGBUS, SIGFPE and SIGSEGV. Watchdogs use SIGABRT, so it proves nothing. */
export const defectExitCodes = [132, 135, 136, 139];
/** A sound program may give up when it or its peers are too slow. */
export const slownessPattern =
  /time[d ]*out|deadline|watchdog|\blease\b|connection ?(refused|reset)|ECONN|out ?of ?memory/i;
/** A sound program may also give up until names resolve, and until its predecessor has released an address or a lock. */
const startupPattern =
  /resol[uv]|no such host|unknown ?host|lookup|\bdns\b|gaierror|getaddrinfo|ENOTFOUND|EAI_|unreachable|no route|in ?use|\block(ed)?\b/i;

/** Returns true if an exit shows a defect, however soon it follows a restart or a pause. */
export const isPanic = ({ exitCode, line }: Crash): boolean =>
  defectExitCodes.includes(exitCode) ||
  (line?.severity === "panic" && !slownessPattern.test(line.text) && !startupPattern.test(line.text));

/** The log of a program that was stopped from outside does not explain its exit. */
const wasStopped = ({ exitCode, probe }: CrashExit): boolean => exitCode === killedExitCode || probe !== undefined;

const sourceOf = ({ pod, container }: Pick<CrashExit, "pod" | "container">): string => `${pod}/${container}`;

/** Returns the best estimate for the time of a crash. Kubernetes reports an exit up to seconds later. */
export const crashTimeOf = ({ atMs, line, probe }: Crash): number =>
  line && isConclusive(line) ? line.atMs : Math.min(atMs, probe?.atMs ?? atMs);

/** Returns the crashes of the judged pods in order. The logs are read only if there was a crash. */
export async function readCrashes(folder: string, spec: RunSpec, conductor: ConductorResult): Promise<Crash[]> {
  const exempt = exemptPods(spec);
  const searches = crashExits({ spec, conductor })
    .filter(({ pod }) => !exempt.includes(pod))
    .map((exit) => ({
      exit,
      fromMs: Math.max(exit.previousExitAtMs, exit.atMs - maxLineAgeMs),
      toMs: exit.atMs + clockToleranceMs,
      finder: new ErrorLineFinder(),
    }));
  if (searches.length === 0) return [];
  const bySource = Map.groupBy(searches, ({ exit }) => sourceOf(exit));
  const period = {
    fromMs: Math.min(...searches.map(({ fromMs }) => fromMs)),
    toMs: Math.max(...searches.map(({ toMs }) => toMs)),
  };
  const scan = () =>
    scanLines(folder, period, (line) => {
      // The periods of two exits overlap by the tolerance, in which a restarted program can already fail again.
      for (const { fromMs, toMs, finder } of bySource.get(sourceOf(line)) ?? []) {
        if (line.atMs >= fromMs && line.atMs <= toMs) finder.add(line.atMs, line.text);
      }
    });
  // A crash counts without its line too, and `readRun` has already reported an unreadable log.
  await readOptional(scan, "The logs cannot be read.");
  return searches
    .map(({ exit, finder }) => ({ ...exit, line: wasStopped(exit) ? undefined : finder.line }))
    .map((crash) => ({ ...crash, isCounted: crash.isCounted || isPanic(crash) }))
    .filter(({ isCounted, needsPanic }) => isCounted || !needsPanic)
    .sort((one, other) => crashTimeOf(one) - crashTimeOf(other));
}

/** A member needs about this long to restart and rejoin after its first crash. */
const crashEffectMs = 15_000;

/** Returns true if a crash disturbed the network at some time in a period. */
export const hasCrashDuring = (crashes: readonly Crash[], fromMs: number, toMs: number): boolean =>
  crashes.some((crash) => crashTimeOf(crash) <= toMs && (!crash.hasRecovered || fromMs <= crash.atMs + crashEffectMs));
