/** A validator cannot vote or propose while its member syncs, and `catch-up` already judges that time. */
import { limits, never } from "../../shared/liveness/limits.ts";
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import type { Judged, Subject } from "../../shared/liveness/subject.ts";
import { HeightTimeline } from "../heights.ts";
import type { ChainContext } from "./context.ts";

/**
 * Judges each undecided duty again, as if the faults had ended when the validator's member caught up. The duty then
 * holds without making up for the blocks that it missed during the sync. A violation is never excused.
 */
export function excuseSync<Duty extends Subject & { readonly validator: string }>(
  outcomes: readonly Judged<Duty>[],
  context: ChainContext,
): Judged<Duty>[] {
  const { timeline } = context;
  const duties = outcomes.map(({ subject }) => subject);
  const syncEnds = syncEndsOf(context);
  return outcomes.map((outcome) => {
    const { subject, state } = outcome;
    const faultsToMs = syncEnds.get(subject.validator) ?? never;
    const loadToMs = Math.max(timeline.loadToMs, faultsToMs + limits.afterSyncMs);
    if (state !== "pending" || timeline.nowMs < loadToMs) return outcome;
    const peers = subject.peers === undefined ? [subject] : duties.filter((other) => other.peers === subject.peers);
    const afterSync = judgeRecovery(peers, { ...timeline, faultsToMs, loadToMs });
    return afterSync.find((one) => one.subject === subject && one.state === "held") ?? outcome;
  });
}

/** Returns the time at which each validator whose member was behind at the end of the faults first reached the head. */
function syncEndsOf({ observed, heads, timeline: { faultsToMs } }: ChainContext): Map<string, number> {
  const timelineOf = HeightTimeline.of(observed.chain_heads);
  const ends = new Map<string, number>();
  for (const [ordinal, validator] of Object.entries(observed.identities ?? {})) {
    const heights = timelineOf(Number(ordinal));
    if (heights.at(faultsToMs).head >= heads.at(faultsToMs)) continue;
    const atHead = [...heights].find(({ atMs, head }) => atMs > faultsToMs && head >= heads.at(atMs));
    if (atHead !== undefined) ends.set(validator, atHead.atMs);
  }
  return ends;
}
