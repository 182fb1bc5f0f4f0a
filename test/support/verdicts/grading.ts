/** Compares the verdict of a case, its caveats and its figures with what really happened. */
import type { JudgedCase } from "./cases.ts";
import { addedDepth } from "./pace.ts";
import { passesWrongly } from "./restart-grading.ts";
import { timelineOf } from "./timeline.ts";

/** The ways in which a defect or moderate damage can be missed without a wrong claim. */
export const excuses = {
  "no effect":
    "The defect did not take effect during the measured load, later writes replaced all diverged values, or the damage cost nothing outside the faults.",
  "below the limit": "Fewer writes were lost than the verdict claims to detect.",
  tolerated: "A mempool lost transactions, no objective forbids that, and the first sentence states the loss.",
} as const;
type Excuse = keyof typeof excuses;

const hasDefect = (truth: JudgedCase["truth"]): boolean => truth === "unsafe" || truth === "diverged";

/** Returns the reason why a network need not fail, or state a change, if there is one. */
export function excuseOf({ scenario, truth, facts, detectableWrites, caveats }: JudgedCase): Excuse | undefined {
  if (truth === "moderate") return facts.hasDamage ? undefined : "no effect";
  if (!hasDefect(truth) && scenario.plannedRestarts.defect?.kind !== "lossy shutdown") return undefined;
  if (!facts.hasDefect) return "no effect";
  if (facts.lostWrites > 0 && facts.lostWrites < detectableWrites) return "below the limit";
  const isStated = caveats.some((text) => / lost \d.* transaction/.test(text));
  return timelineOf(scenario).defect?.kind === "lost transactions" && isStated ? "tolerated" : undefined;
}

export function isWrong(judged: JudgedCase): boolean {
  const { truth, verdict } = judged;
  if (truth === "sound" || truth === "busy" || truth === "outage") return verdict === "fail";
  if (truth === "mishandled") return passesWrongly(judged) && excuseOf(judged) === undefined;
  return verdict === "pass" && (truth === "damaged" || (hasDefect(truth) && excuseOf(judged) === undefined));
}

export const isSilentPass = ({ verdict, caveats }: JudgedCase): boolean => verdict === "pass" && caveats.length === 0;

/** Returns true if a caveat describes a change or a halt that the simulated network did not have. */
function isFalseChange(text: string, { scenario, facts }: JudgedCase): boolean {
  const { design, conditions } = scenario;
  if (!text.includes(" since ") || facts.hasDamage || addedDepth(timelineOf(scenario)) > 0) return false;
  if (/^the (chain|final height) stopped /.test(text)) return design.kind === "store" || design.pauseMs === 0;
  return !(/^member-\d stopped /.test(text) && facts.reorgDepth > 0 && conditions.reorgs.stepMs > 0);
}

export const statesFalseChange = (judged: JudgedCase): boolean =>
  judged.truth === "sound" && judged.verdict === "pass" && judged.caveats.some((text) => isFalseChange(text, judged));

interface Figure {
  /** Returns the true value, or undefined if the case does not determine it. */
  truthOf(judged: JudgedCase): number | undefined;
  reportedOf(metrics: JudgedCase["metrics"]): number | undefined;
  /** The error that polling can cause. */
  readonly tolerance: number;
}

const isSoundOr = ({ truth, scenario }: JudgedCase, kind?: string): boolean =>
  scenario.conditions.shortage === null &&
  scenario.clusterOutage === null &&
  (truth === "sound" || timelineOf(scenario).defect?.kind === (kind ?? ""));

export const figures: Readonly<Record<string, Figure>> = {
  reorg_depth: {
    truthOf: (judged) =>
      judged.facts.reorgDepth > 0 && isSoundOr(judged, "replaced final blocks") ? judged.facts.reorgDepth : undefined,
    reportedOf: (metrics) => metrics.reorg_depth,
    tolerance: 0,
  },
  "lost_writes + missing_writes": {
    truthOf: ({ facts }) => (facts.lostWrites > 0 ? facts.damagedKeys : undefined),
    reportedOf: ({ lost_writes: lost, missing_writes: missing = 0 }) => (lost === undefined ? lost : lost + missing),
    tolerance: 0,
  },
  lost_transactions: {
    truthOf: (judged) =>
      judged.facts.lostTransactions > 0 && isSoundOr(judged, "lost transactions")
        ? judged.facts.lostTransactions
        : undefined,
    reportedOf: (metrics) => metrics.lost_transactions,
    tolerance: 0,
  },
  finality_gap: {
    truthOf: (judged) =>
      judged.scenario.design.kind === "chain" && isSoundOr(judged) ? judged.facts.longestGapMs : undefined,
    reportedOf: (metrics) => metrics.finality_gap,
    tolerance: 2_000,
  },
};

/** Returns the error of a figure beyond its tolerance, or undefined if the case lacks the figure or its truth. */
export function errorOf({ truthOf, reportedOf, tolerance }: Figure, judged: JudgedCase): number | undefined {
  const [truth, reported] = [truthOf(judged), reportedOf(judged.metrics)];
  if (truth === undefined || reported === undefined) return undefined;
  return Math.abs(reported - truth) <= tolerance ? 0 : reported - truth;
}
