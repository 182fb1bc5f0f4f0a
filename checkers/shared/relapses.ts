/** Damage that comes and goes looks healthy between two episodes, so a recovery must hold after a relapse. */

/** A period in which something did not work, in Unix milliseconds. */
export interface Episode {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The time that must pass without another episode after a relapse. */
export const holdMs = 20_000;
/** The number of relapses that proves a pattern. */
export const minRelapses = 3;

/**
 * Returns the relapses, which are the episodes that began after `afterMs`, unless the recovery has held since the
 * last one.
 *
 * @param untilMs The end of the observations
 */
export function openRelapses<One extends Episode>(episodes: readonly One[], afterMs: number, untilMs: number): One[] {
  const relapses = episodes.filter(({ fromMs }) => fromMs > afterMs);
  return untilMs - (relapses.at(-1)?.toMs ?? untilMs) >= holdMs ? [] : relapses;
}

/** Returns the time from the start of the first episode to the end of the last. */
export const spanOf = (episodes: readonly Episode[]): number =>
  (episodes.at(-1)?.toMs ?? 0) - (episodes[0]?.fromMs ?? 0);
