import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { type EventTable, effectOf } from "../../analysis/results/events.ts";
import { faultTraits } from "../../schema/faults/faults.ts";

/**
 * Counts the keys that can reveal whether a fault lost writes. All other keys were overwritten after the fault and
 * before they were read. With several faults, the highest count is returned. The result is undefined if no fault can
 * lose data, nothing was written before the fault, or the event log is from an older version that has no keys.
 *
 * @param enough The count at which to stop early. Each fault requires a pass over all events.
 */
export function countRevealingKeys(
  { conductor, workers }: Pick<MeasuredRun, "conductor" | "workers">,
  enough: number,
): number | undefined {
  let maxCount: number | undefined;
  for (const { kind, actedAtMs } of conductor.faults) {
    if (actedAtMs === null || !faultTraits[kind].canLoseData) continue;
    const counts = workers.map(({ events }) => countKeys(events, actedAtMs * 1000));
    if (counts.every(({ written }) => written === 0)) continue;
    maxCount = Math.max(
      maxCount ?? 0,
      counts.reduce((sum, { revealing }) => sum + revealing, 0),
    );
    if (maxCount >= enough) break;
  }
  return maxCount;
}

/**
 * Counts the keys that had an acknowledged write before `atUs`, and those among them that were not overwritten before
 * their next read.
 */
function countKeys({ accesses, rows, sentUs, completedUs }: EventTable, atUs: number) {
  if (accesses === null) return { written: 0, revealing: 0 };
  const written = new Set<number>();
  const read = new Float64Array(accesses.keys.length).fill(Number.POSITIVE_INFINITY);
  const overwritten = new Float64Array(accesses.keys.length).fill(Number.POSITIVE_INFINITY);
  for (let row = 0; row < rows; row += 1) {
    const key = accesses.key[row] ?? -1;
    const sent = sentUs[row] ?? 0;
    const completed = completedUs[row] ?? 0;
    const effect = effectOf(accesses, row);
    if (key < 0 || effect === "none") continue;
    if (effect === undefined) {
      if (sent >= atUs) read[key] = Math.min(read[key] ?? 0, completed);
    } else if (completed > atUs) overwritten[key] = Math.min(overwritten[key] ?? 0, sent);
    else if (effect !== "unknown") written.add(key);
  }
  const revealing = [...written].filter((key) => (read[key] ?? 0) <= (overwritten[key] ?? 0));
  return { written: written.size, revealing: revealing.length };
}
