import type { BuiltInJudgement, Violation } from "../../analysis/checkers/judgement.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { isGroupPod } from "../../schema/network/groups.ts";
import type { LostWrite } from "../../schema/results/run-files.ts";
import { readBackPods } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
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

/** Sums the read-back results of all workers. Returns undefined if the run has no writes that can be read back. */
export function judge(run: MeasuredRun): BuiltInJudgement | undefined {
  const totals = durabilityOf(run.workers);
  const properties = applicableProperties(run);
  const assessment = {
    ...assessReadBack(run, totals, properties),
    notApplicable: ["durability", "convergence"].filter((name) => !properties.includes(name)),
  };
  if (totals === null) {
    if (properties.length === 0) return undefined;
    const why = "no worker read its writes back";
    return { metrics: {}, ...assessment, coverage: `${why}.`, explain: () => why, section: () => null };
  }
  const { acknowledged, lost, missing, examples = [] } = totals;
  const causes = causeTexts(totals);
  // The texts identify pods by their ordinals, which do not appear in the name of a group's pod.
  const podNames = run.spec.endpoints
    .filter((pod) => isGroupPod(pod) && totals.members?.some((one) => one.ordinal === pod.ordinal && one.lacks > 0))
    .map(({ ordinal, pod }) => `; member ${ordinal} is ${pod}`)
    .join("");
  const violation = (kind: string, caption: string, isLost: boolean): Violation => {
    const matching = examples.filter((example) => (example.lost ?? true) === isLost);
    const atMs = lastWriteMs(matching, run);
    const proof = { caption, heads: lostWriteHeads, rows: matching.map(lostWriteCells) };
    const cause = isLost ? causes.lost : causes.missing + podNames;
    return { kind, text: lossText(totals) + podNames, cause, ...(atMs !== undefined && { atMs }), proof };
  };
  return {
    metrics: { lost_writes: lost, ...(missing !== undefined && { missing_writes: missing }) },
    violations: [
      ...(lost > 0 ? [violation("lost-writes", "Lost writes", true)] : []),
      ...((missing ?? 0) > 0 ? [violation("different-data", "Missing writes", false)] : []),
    ],
    ...assessment,
    coverage: `${detectableLossText(totals)}.`,
    ...(acknowledged > 0 && { text: readBackSummaryText(totals) }),
    explain: (metric) => {
      if (metric === "missing_writes" && missing === undefined) return "writes were not read back from each member";
      return acknowledged === 0 ? "no write was acknowledged that could be read back" : undefined;
    },
    amend: (summary) => ({ ...summary, durability: totals }),
  };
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
 * Returns the time at which the last write to any of these keys was acknowledged. The fault that lost the write
 * occurred soon afterward.
 */
function lastWriteMs(examples: readonly LostWrite[], { workers, measureFromMs }: MeasuredRun): number | undefined {
  let lastUs = Number.NEGATIVE_INFINITY;
  for (const { events } of workers) {
    const { accesses, completedUs, outcomes, outcome } = events;
    if (accesses === null) continue;
    const keyIndexes = new Set(examples.map(({ key }) => accesses.keys.indexOf(key)));
    accesses.key.forEach((key, row) => {
      const isWritten = keyIndexes.has(key) && accesses.effect[row] !== -1 && outcomes[outcome[row] ?? -1] === "ok";
      if (key !== -1 && isWritten) lastUs = Math.max(lastUs, completedUs[row] ?? lastUs);
    });
  }
  return Number.isFinite(lastUs) ? Math.round(lastUs / 1_000 - measureFromMs) : undefined;
}
