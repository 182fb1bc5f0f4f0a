/** Collects what got worse in a run without failing it. */
import { describeOutages } from "./checks/cluster-outage.ts";
import type { CheckerOutcome, CompleteRun } from "./measured-run.ts";
import { describeFileGrowth, describeMemoryGrowth, describeOverfullVolumes } from "./metrics/leaks.ts";
import { unexpectedExits } from "./metrics/pod-changes.ts";
import { describeFailedOperations } from "./metrics/success.ts";
import { formatMetric, plural } from "./report/format.ts";

/** Returns clauses that complete "pass, but". An outage may explain the damage, so it comes first. Resources come last. */
export const findCaveats = (run: CompleteRun): string[] =>
  [
    ...describeOutages(run),
    ...run.checked.flatMap(describeToleratedDamage),
    describeAllowedCrashes(run),
    ...run.checked.flatMap(({ judgement }) => judgement.caveats ?? []),
    ...describeFailedOperations(run),
    describeMemoryGrowth(run),
    describeFileGrowth(run),
    describeOverfullVolumes(run),
  ].filter((caveat) => caveat !== undefined);

/** Describes the first allowed violation of each kind, and the damage that the checker's own rules tolerate. */
function describeToleratedDamage({ checker, judgement, violations, properties }: CheckerOutcome): string[] {
  const allowed = violations.filter(({ isAllowed }) => isAllowed);
  return [
    ...[...Map.groupBy(allowed, ({ kind }) => kind).values()].flatMap(([first, ...others]) => {
      if (first === undefined) return [];
      const { cause, text, property, rule } = first;
      const { metric = "" } = rule;
      const value = judgement.metrics[metric] ?? Infinity;
      const figure = Number.isFinite(value)
        ? `${metric} is ${formatMetric(checker.metrics[metric]?.kind ?? "count", value)}; `
        : "";
      const isWaived = properties.some(({ name, waived }) => name === property && waived);
      const more = others.length === 0 ? "" : `, and ${plural(others.length, "similar violation")}`;
      return `${cause ?? text}${more} (${figure}${isWaived ? `${property} is waived` : "allowed by an objective"})`;
    }),
    ...properties.flatMap(({ tolerated, text }) => (tolerated ? text : [])),
  ];
}

function describeAllowedCrashes(run: CompleteRun): string | undefined {
  const exits = unexpectedExits(run);
  const limits = run.objectives.filter(({ metric }) => metric === "restarts");
  const isAllowed = limits.length > 0 && limits.every(({ max = Infinity }) => exits.length <= max);
  if (exits[0] === undefined || !isAllowed) return undefined;
  const more = exits.length === 1 ? "" : `, and ${plural(exits.length - 1, "other exit")}`;
  return `${exits[0].pod} crashed: ${exits[0].what}${more} (allowed by an objective)`;
}
