import type { EvidenceGap, Violation } from "../../analysis/checkers/judgement.ts";
import { undisturbedFix } from "../../analysis/checkers/outside-disturbance.ts";
import { haltingStolenShare, wasShortOfCpu } from "../../analysis/checks/cpu-starvation.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";

export const fixes = {
  quieter: "Run again on a machine with more free CPU, or with fewer members.",
  undisturbed: undisturbedFix,
  longer:
    "Let the faults start later and end earlier, measure longer, or raise the rate. If the network only needs more time, increase `recover`.",
  expected: "If this response is normal, accept it with the operation's `ok`. Otherwise, read the members' logs.",
  upgrade: "Let the load continue well beyond the upgrade and its height. If a member did not follow, read its log.",
  secondStart: "Add a `kill` fault on that pod after the upgrade, and read its log.",
  stale: "Measure longer. If such stale reads are normal, add freshness to `waive`.",
  unready: "Read the container's log. If it only starts slowly, let the faults end earlier or increase `recover`.",
} as const;

/** Something that did not work for long enough to count as permanent. Times are in Unix milliseconds. */
export interface Damage {
  /** A clause that completes "the run failed because". */
  readonly text: string;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** The result for one property. */
export interface Finding {
  readonly held?: string;
  readonly notChecked?: string;
  readonly violation?: Violation;
  readonly unknown?: EvidenceGap;
}

/** The CPU supply is known only for the measure phase, so its last seconds stand for the time after it. */
const lastSupplyMs = 10_000;

/**
 * Reports damage as a violation, or as unknown if the machine or a link fault may have caused it. A violation would
 * override the validity checks that detect such causes.
 */
export function reportDamage(run: MeasuredRun, kind: string, { text, sinceMs, untilMs }: Damage): Finding {
  const loadEndMs = run.measureFromMs + run.spec.phases.measureMs;
  if (wasShortOfCpu(run, Math.min(sinceMs, loadEndMs - lastSupplyMs), untilMs, haltingStolenShare))
    return { unknown: { text: `${text}, but the machine was short of CPU.`, fix: fixes.quieter, machine: true } };
  if (run.conductor.network?.undisturbed === false)
    return { unknown: { text: `${text}, but not all links were confirmed to be restored.`, fix: fixes.undisturbed } };
  return { violation: { kind, text, cause: text, atMs: Math.round(sinceMs - run.measureFromMs) } };
}
