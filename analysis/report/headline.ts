import { allCheckers } from "../../schema/checkers/registry.ts";
import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import type { ProjectCommit } from "../../schema/results/environment.ts";
import type { Summary, Verdict } from "../../schema/results/summary.ts";
import { disruptionTerm, type ObservedLeaders } from "./fault-text.ts";
import { finalityText, formatMetric, formatMs, formatRate, formatRatio, hasFinality, plural } from "./format.ts";

/** The label of each verdict, with a symbol for readers who cannot distinguish its color. */
export const verdictLabels: Readonly<Record<Verdict, { readonly sign: string; readonly word: string }>> = {
  pass: { sign: "✓", word: "Pass" },
  fail: { sign: "✕", word: "Fail" },
  invalid: { sign: "?", word: "Invalid" },
};

/** Returns one line with the experiment, system, target, start time and run ID. */
export function runOriginText({ experiment, system, target, started, run, environment }: Summary): string {
  const when = started === null ? "never started" : `${started.slice(0, 16).replace("T", " ")} UTC`;
  const beside = environment?.networksBeside ? ` · beside ${plural(environment.networksBeside, "other network")}` : "";
  const commit = environment?.commit === undefined ? "" : ` · commit ${commitText(environment.commit)}`;
  return `${experiment} · ${system} on ${target} · ${when} · run ${run}${commit}${beside}`;
}

/** Says how the deployed network differed from the real one. It is empty if there was no difference. */
export function substitutesText({ substitutes = [], release_changes: changes }: Summary): string {
  if (changes !== undefined) return `Changes to the releases: ${changes.join("; ")}.`;
  const clauses = substitutes.map(({ program, replaces }) => `${program} instead of ${replaces}`);
  return clauses.length === 0 ? "" : `Substitutes: the network ran ${clauses.join(", and ")}.`;
}

/** Abbreviates a commit as `git describe --always --dirty` does. */
export const commitText = ({ id, hasChanges }: ProjectCommit): string =>
  `${id.slice(0, 8)}${hasChanges ? "-dirty" : ""}`;

/** A headline number at the top of a report. */
export interface KeyFigure {
  readonly name: string;
  /** Undefined for a percentile that falls among failed operations. */
  readonly value: number | undefined;
  readonly format: (value: number) => string;
  /** The text for an undefined value. @default "failed" */
  readonly missing?: string;
}

export const formatKeyFigure = ({ value, format, missing = "failed" }: KeyFigure): string =>
  value === undefined ? missing : format(value);

/** Lists the checkers that decided no property. They report 0 violations, which would look like evidence. */
export const unprovedCheckers = ({ properties = [] }: Pick<Summary, "properties">): string[] =>
  [...Map.groupBy(properties, ({ checker }) => checker)]
    .filter(([, own]) => own.every(({ state }) => state === "unknown" || state === "not-checked"))
    .map(([name]) => name);

/** A mempool responds long before a transaction is final, so the time until finality replaces the latency. */
function latencyFigures(summary: Pick<Summary, "metrics" | "operations">, name: string): KeyFigure[] {
  const { metrics, operations } = summary;
  if (!hasFinality(summary, name))
    return [{ name: `${name} p99`, value: metrics[`${name}.latency.p99`], format: formatMs }];
  // A few lost transactions leave the p99 without a value, so the median is added if there is space for it.
  const percentiles: PercentileName[] = Object.keys(operations).length === 1 ? ["p50", "p99"] : ["p99"];
  return percentiles.map((percentile) => ({
    name: `${name} finality ${percentile}`,
    value: metrics[`${name}.finality.${percentile}`],
    format: formatMs,
    missing: finalityText(summary, name, percentile),
  }));
}

/** Returns the most important numbers of a run. Empty if the results are damaged. */
export function keyFigures(
  {
    metrics,
    operations,
    properties = [],
    faults,
  }: Pick<Summary, "metrics" | "operations" | "properties"> & { readonly faults: readonly ObservedLeaders[] },
  maxOperations = 2,
): KeyFigure[] {
  const all = Object.entries(operations);
  const { success_ratio, failover } = metrics;
  const hasMempool = all.some(([name]) => hasFinality({ metrics, operations }, name));
  const unproved = unprovedCheckers({ properties });
  const checkerFigures = (leads: boolean) =>
    allCheckers()
      .filter(({ name }) => !unproved.includes(name))
      .flatMap((checker) => Object.entries(checker.metrics))
      .filter(([, { keyFigure }]) => (keyFigure?.leads ?? false) === leads)
      .map(([metric, { kind, keyFigure }]) => {
        const value = metrics[metric];
        const isShown = keyFigure !== undefined && value !== undefined && !(keyFigure.hidesZero && value === 0);
        return isShown && { name: keyFigure.name, value, format: (shown: number) => formatMetric(kind, shown) };
      });
  const figures: (KeyFigure | false)[] = [
    ...checkerFigures(true),
    { name: "achieved rate", value: all.reduce((sum, [, one]) => sum + one.achieved_rate, 0), format: formatRate },
    success_ratio !== undefined && { name: "success ratio", value: success_ratio, format: formatRatio },
    ...all
      .slice(0, maxOperations)
      .filter(([, { count }]) => count > 0)
      .flatMap(([name]) => latencyFigures({ metrics, operations }, name)),
    // The metric is 0 if no write was disturbed, which is not a measured time.
    failover !== undefined &&
      failover > 0 && {
        // A mempool acknowledges transactions throughout a halt, so a chain's figure names what it covers.
        name: `longest ${disruptionTerm(faults)}${hasMempool ? " of acknowledgements" : ""}`,
        value: failover,
        format: formatMs,
      },
    ...checkerFigures(false),
  ];
  return all.length === 0 ? [] : figures.filter((one) => one !== false);
}
