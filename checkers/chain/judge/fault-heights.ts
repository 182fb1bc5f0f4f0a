/** Finds the height at which a fault took effect. The conductor records only the height at which it started the fault. */
import type { EvidenceGap } from "../../../analysis/checkers/judgement.ts";
import { reasons } from "../../../analysis/checks/check-texts.ts";
import { faultName } from "../../../analysis/report/format.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { isBlockEvent } from "../../../schema/faults/timing.ts";
import type { FaultEvidence } from "../../../schema/run/spec.ts";
import type { ChainRun } from "./run.ts";

/** Returns undefined for a fault that did not start at a block, and for an upgrade, whose members switch one by one. */
export function effectiveHeightOf(run: ChainRun, fault: FaultEvidence): number | undefined {
  const { height, actedAtMs, applied, image, kind, members } = fault;
  if (height?.seen == null || actedAtMs === null || !applied || image !== undefined) return undefined;
  const stopped = faultTraits[kind].isAway && !faultTraits[kind].isGraceful ? members : [];
  const lastHeads = stopped.flatMap(({ ordinal, goneAtMs }) => {
    const timeline = run.timelines[run.spec.endpoints.findIndex((one) => one.ordinal === ordinal)];
    if (timeline === undefined || goneAtMs === null) return [];
    // A replacement may answer before the conductor sees that the pod is gone.
    const silence = [...timeline].find(({ atMs, state }) => atMs > actedAtMs && state === "silent");
    return timeline.at(Math.min(goneAtMs, silence?.atMs ?? goneAtMs)).head;
  });
  return Math.max(height.seen, run.heads.at(actedAtMs), ...lastHeads);
}

/** Warns of faults that took effect more than one block late, unless the `faults` check already reports that height. */
export function lateFaultWarnings(run: ChainRun): EvidenceGap[] {
  return run.faults.flatMap((fault) => {
    const effective = effectiveHeightOf(run, fault);
    if (effective === undefined || fault.height === undefined) return [];
    const { wanted, seen } = fault.height;
    const when = run.spec.faults.find(({ index }) => index === fault.index)?.when;
    const waitsByDesign = (isBlockEvent(when) && when.delay) || fault.crashPoint !== undefined;
    if (waitsByDesign || effective <= wanted + 1 || effective === seen) return [];
    const text = `${faultName(fault)} took effect at ${run.terms.height} ${effective} instead of ${wanted}.`;
    return { text, fix: reasons.faults.heightLate };
  });
}
