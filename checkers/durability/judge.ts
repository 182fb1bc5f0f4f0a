import type { BuiltInJudgement, Violation } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { faultName } from "../../analysis/report/format.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { endOfFault, readBackPods } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { blindSpotsOf } from "./blind-spots.ts";
import { differenceOf } from "./judge-comparison.ts";
import { withIntegrity } from "./judge-integrity.ts";
import {
  causeTexts,
  detectableLossText,
  lossText,
  lostWriteCells,
  lostWriteHeads,
  readBackSummaryText,
} from "./text.ts";
import { durabilityOf } from "./totals.ts";
import { assessReadBack } from "./validity.ts";

export function judge(run: AnalyzedRun): BuiltInJudgement | undefined {
  const judgement = judgeReadBack(run);
  return judgement && withIntegrity(judgement, run);
}

/** Sums the read-back results of all workers. */
function judgeReadBack(run: AnalyzedRun): BuiltInJudgement | undefined {
  const totals = durabilityOf(run.workers, run.spec.endpoints);
  const properties = applicableProperties(run);
  const assessment = {
    ...assessReadBack(run, totals, properties),
    notApplicable: ["durability", "convergence"].filter((name) => !properties.includes(name)),
  };
  if (totals === null) {
    if (properties.length === 0) return withoutReadBack(run);
    const why = "no worker read its writes back";
    return { metrics: {}, ...assessment, coverage: `${why}.`, explain: () => why, section: () => null };
  }
  const { acknowledged, lost, missing, examples = [] } = totals;
  const causes = causeTexts(totals);
  const violation = (kind: string, caption: string, isLost: boolean): Violation => {
    const matching = examples.filter((example) => (example.lost ?? true) === isLost);
    const atMs = lastWriteMs(matching, run, true);
    const proof = {
      caption,
      heads: lostWriteHeads,
      rows: matching.map((example) => lostWriteCells(example, totals.members)),
    };
    const cause = `${isLost ? causes.lost : causes.missing}${shutdownText(run, atMs)}`;
    return { kind, text: lossText(totals), cause, ...(atMs !== undefined && { atMs }), proof };
  };
  const difference = differenceOf(totals);
  const differing = totals.comparison?.differing ?? 0;
  const differsAtMs = lastWriteMs(totals.comparison?.examples ?? [], run, false);
  return {
    metrics: { lost_writes: lost, ...(missing !== undefined && { missing_writes: missing + differing }) },
    violations: [
      ...(lost > 0 ? [violation("lost-writes", "Lost writes", true)] : []),
      ...((missing ?? 0) > 0 ? [violation("different-data", "Missing writes", false)] : []),
      ...(difference === undefined
        ? []
        : [{ kind: "different-data", ...difference, ...(differsAtMs !== undefined && { atMs: differsAtMs }) }]),
    ],
    ...assessment,
    blindSpots: blindSpotsOf(run, totals),
    coverage: `${detectableLossText(totals)}.`,
    ...(acknowledged > 0 && { text: readBackSummaryText(totals) }),
    explain: (metric) => {
      if (metric === "missing_writes" && missing === undefined) return "writes were not read back from each member";
      return acknowledged === 0 ? "no write was acknowledged that could be read back" : undefined;
    },
    amend: (summary) => ({ ...summary, durability: totals }),
  };
}

/** Only a chain shows in another way whether the network keeps what it acknowledges. */
function withoutReadBack({ spec }: MeasuredRun): BuiltInJudgement | undefined {
  if (spec.chain !== undefined) return undefined;
  const blindSpots = ["lost writes: the workload has no write that can be read back"];
  return { metrics: {}, notApplicable: ["durability", "convergence"], blindSpots, coverage: "", section: () => null };
}

/** Returns the properties that apply. They depend on the experiment, so a failed read-back cannot hide them. */
function applicableProperties({ experiment, spec, workers, objectives }: MeasuredRun): string[] {
  const { judged, writes } = systemOf(experiment.network);
  // If a system does not list the writes that can be read back, its connector may not support read-back at all.
  const readsBack = workers.some(({ result }) => result.readsBack || result.durability !== null);
  const readable = judged?.lost_writes ?? (readsBack ? writes : []);
  const applies =
    readable.some((name) => name in spec.operations) ||
    workers.some(({ result }) => (result.durability?.acknowledged ?? 0) > 0) ||
    objectives.some(({ metric }) => metric === "lost_writes" || metric === "missing_writes");
  if (!applies) return [];
  const comparesMembers = judged?.missing_writes?.length !== 0 && readBackPods(spec).length > 1;
  return comparesMembers ? ["durability", "convergence"] : ["durability"];
}

/**
 * Returns the time at which the last acknowledged, or the last failed, write to any of these keys ended. The fault that
 * damaged the key occurred around that time.
 */
function lastWriteMs(
  examples: readonly { readonly key: string }[],
  { workers, measureFromMs }: MeasuredRun,
  isAcknowledged: boolean,
): number | undefined {
  let lastUs = Number.NEGATIVE_INFINITY;
  for (const { events } of workers) {
    const { accesses, completedUs, outcomes, outcome } = events;
    if (accesses === null) continue;
    const keyIndexes = new Set(examples.map(({ key }) => accesses.keys.indexOf(key)));
    accesses.key.forEach((key, row) => {
      const isOk = outcomes[outcome[row] ?? -1] === "ok";
      const isWritten = keyIndexes.has(key) && accesses.effect[row] !== -1 && isOk === isAcknowledged;
      if (key !== -1 && isWritten) lastUs = Math.max(lastUs, completedUs[row] ?? lastUs);
    });
  }
  return Number.isFinite(lastUs) ? Math.round(lastUs / 1_000 - measureFromMs) : undefined;
}

/** Names the planned restart after which writes were gone, if no other fault can have lost them. */
function shutdownText({ faults, measureFromMs }: AnalyzedRun, writtenAtMs = 0): string {
  const [fault, ...others] = faults.filter(
    ({ kind, actedAtMs }) => actedAtMs !== null && faultTraits[kind].canLoseData,
  );
  if (fault === undefined || others.length > 0 || !faultTraits[fault.kind].isGraceful) return "";
  const precedes = measureFromMs + writtenAtMs <= (endOfFault(fault) ?? Infinity);
  return precedes ? ` after the clean shutdown of ${faultName(fault)}` : "";
}
