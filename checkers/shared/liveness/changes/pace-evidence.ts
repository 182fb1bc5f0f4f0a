/** Predicts from the gaps before a possible slowdown whether the rule would find it. */
import type { PaceEvidence } from "../../../../analysis/checkers/judgement.ts";
import { riseDetector } from "../../../../analysis/metrics/change-points.ts";
import { gapsOf, meanOf } from "../gaps.ts";
import { never } from "../limits.ts";
import type { Subject } from "../subject.ts";
import type { Timeline } from "../timeline.ts";
import { calmGapsOf, provedMsOf, riseLimitsOf } from "./time-changes.ts";

/** Describes the evidence on a slowdown that starts with the end of the faults, or else in the middle of the load. */
export function paceEvidenceOf(subject: Subject, timeline: Timeline): PaceEvidence[] {
  const { pace, events } = subject;
  if (pace === undefined) return [];
  const { name, heightAt } = pace;
  const { loadFromMs, loadToMs, faultsFromMs, faultsToMs } = timeline;
  const onset = faultsFromMs === never ? "middle" : "last-fault";
  const onsetMs = onset === "middle" ? (loadFromMs + loadToMs) / 2 : faultsToMs;
  const gaps = calmGapsOf(subject, gapsOf(events), timeline);
  const before = gaps.filter(({ toMs }) => toMs <= onsetMs);
  const after = gaps.filter(({ fromMs }) => fromMs >= onsetMs);
  const [startMs, stopMs] = [before[0]?.toMs ?? 0, before.at(-1)?.toMs ?? 0];
  const lastingMs = (after.at(-1)?.toMs ?? onsetMs) - onsetMs;
  const returnMs = (after[0]?.fromMs ?? onsetMs) - onsetMs;
  const spacingMs = (stopMs - startMs) / (before.length - 1);
  const lengthsMs = before.map(provedMsOf);
  const idleMs = before.slice(1).map(({ workedMs, fromMs }) => fromMs - workedMs);
  const usualMs = heightAt ? (stopMs - startMs) / (heightAt(stopMs) - heightAt(startMs)) : meanOf(lengthsMs);
  const meanIdleMs = meanOf(idleMs);
  const hiddenMs = spacingMs - usualMs;
  // Polling hides a part of the delay of fast blocks. A transaction that reaches an idle chain waits for half a round.
  const riseOfBlocks = (addedMs: number): number => Math.max(addedMs / 2, addedMs - meanIdleMs) - hiddenMs;
  // Operations overlap, so a delay lengthens a gap by at most the idle time before it.
  const riseOfOperations = (addedMs: number): number => meanOf(idleMs.map((ms) => Math.min(ms, addedMs)));
  const wouldFind = riseDetector(lengthsMs, riseLimitsOf(subject));
  const detects = (addedMs: number, loadMs?: number): boolean => {
    const riseMs = heightAt ? riseOfBlocks(addedMs) : riseOfOperations(addedMs);
    return wouldFind(riseMs, {
      before: loadMs === undefined ? before.length : loadMs / spacingMs,
      // The gaps at both ends are incomplete, and grow too.
      after: ((loadMs ?? lastingMs) - returnMs - riseMs) / (spacingMs + riseMs),
    });
  };
  const isSerial = heightAt !== undefined;
  return [{ name, isSerial, usualMs, onset, beforeMs: stopMs - startMs, lastingMs, detects }];
}
