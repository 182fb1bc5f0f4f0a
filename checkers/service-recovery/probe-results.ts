/** Reads the conclusions that versions without a recovery phase stored. Their observations cannot be judged again. */
import { formatMs } from "../../analysis/report/format.ts";
import { longerFix, type PropertyFinding, reportDamage, type Surroundings } from "../shared/liveness/findings.ts";
import { limits } from "../shared/liveness/limits.ts";
import type { RecoveryObservations } from "./observations.ts";
import type { ServiceContext } from "./subjects/context.ts";

interface Problem {
  readonly text: string;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly requiredMs?: number;
}

export function findingsOfProbes(
  run: Surroundings,
  observed: readonly RecoveryObservations[],
  { settings, timeline }: ServiceContext,
): Record<string, PropertyFinding> {
  const report = (kind: string, problems: readonly Problem[], held: string): PropertyFinding => {
    const lasting = problems.find((one) => one.untilMs - one.sinceMs >= (one.requiredMs ?? settings.outageMs));
    if (lasting === undefined)
      return problems[0] ? { unknown: { text: `${problems[0].text}.`, fix: longerFix } } : { held };
    const text = `${lasting.text}, for ${formatMs(lasting.untilMs - lasting.sinceMs)}`;
    return reportDamage(run, { kind, text, cause: text }, lasting.sinceMs, lasting.untilMs);
  };
  const operations = observed.flatMap((one) => one.operations ?? []);
  const failing = operations.flatMap(({ operation, problems }) => {
    const serving = operations.flatMap((other) => (other.operation === operation ? other.pods : []));
    return problems
      .filter(({ pod = -1, sent, failed }) => failed < sent || !serving.includes(pod))
      .map((problem) => ({ ...problem, text: `${operation} did not work at the end as it did at the start` }));
  });
  const hasWorked = failing.length > 0 || operations.some(({ end }) => end.failed < end.sent);
  const leaders = observed[0]?.leaders;
  const dissent = leaders?.dissenters.map(({ pod }) => ({ ...leaders, text: `${pod} did not name the common leader` }));
  const staleness = observed.flatMap((one) => one.staleness ?? []);
  const endFromMs = Math.max(timeline.loadToMs - limits.windowMs, timeline.faultsToMs + limits.windowMs / 2);
  const stale = staleness
    .filter(({ latestMs }) => latestMs.filter((atMs) => atMs >= endFromMs).length >= limits.repeats)
    .map(({ sinceMs, latestMs }) => ({
      text: "reads were staler at the end than at the start",
      sinceMs: Math.max(sinceMs, timeline.faultsToMs),
      untilMs: Math.max(...latestMs),
    }));
  return {
    ...(hasWorked && { service: report("no-recovery", failing, "the last operations and the probes succeeded") }),
    ...(dissent && { leadership: report("no-leader", dissent, "the members named the same leader") }),
    ...(staleness.length > 0 && { freshness: report("growing-staleness", stale, "no pod had fallen behind") }),
  };
}
