import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs, plural } from "../../analysis/report/format.ts";
import { type Finding, fixes, reportDamage } from "./damage.ts";
import type { StalenessReport } from "./observations.ts";
import { freshAfterMs, minStaleReads } from "./stale-reads.ts";

/** The time after the faults in which a member may still be catching up without a doubt about it. */
const graceMs = 5_000;

/**
 * Checks that reads are not much staler at the end of the load than at its start. A replica that falls behind under
 * load catches up once the load has ended, so only the load can show this.
 *
 * @param limitMs The time for which the reads must keep getting staler for a violation
 */
export function judgeFreshness(
  run: MeasuredRun,
  reports: readonly StalenessReport[],
  faultsEndMs: number,
  limitMs: number,
): Finding {
  const loadEndMs = run.measureFromMs + run.spec.phases.measureMs;
  if (faultsEndMs + graceMs >= loadEndMs) return { notChecked: "too little load followed the last fault" };
  const fromMs = Math.max(loadEndMs - freshAfterMs, faultsEndMs + graceMs);
  const [stale] = reports
    .filter(({ latestMs }) => latestMs.filter((atMs) => atMs >= fromMs).length >= minStaleReads)
    .sort((one, other) => one.sinceMs - other.sinceMs);
  if (stale === undefined) {
    const pods = new Set(reports.map(({ pod }) => pod)).size;
    return { held: `reads that may be stale were compared with the writes at ${plural(pods, "pod")}` };
  }
  const { usualMs, worst } = stale;
  const pod = run.spec.endpoints.find(({ ordinal }) => ordinal === stale.pod)?.pod ?? "the network";
  const text = `reads at ${pod} were up to ${formatMs(worst.staleMs)} out of date at the end of the load, and ${formatMs(usualMs)} at its start`;
  const sinceMs = Math.max(stale.sinceMs, faultsEndMs);
  if (worst.atMs >= fromMs && worst.atMs - sinceMs >= limitMs)
    return reportDamage(run, "growing-staleness", { text, sinceMs, untilMs: worst.atMs });
  return { unknown: { text: `${text}; it may still have caught up under load.`, fix: fixes.stale } };
}
