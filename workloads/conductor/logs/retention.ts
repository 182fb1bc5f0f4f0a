/** Decides which parts of a long log are kept. A log is divided into segments of similar size. */

export interface Segment {
  readonly fromMs: number;
  readonly toMs: number;
  readonly bytes: number;
  /** The container exited after the last line of this segment. */
  readonly precedesExit: boolean;
}

/** Lines before an event explain more than the lines after it, so this many times more of them are kept. */
const beforeToAfter = 4;

/**
 * Returns the rank of each segment. The lowest ranks are closest to the beginning of the log, its end, an exit or one of
 * the moments. Earlier events get more lines than later ones, which often only repeat them.
 */
function rankSegments(segments: readonly Segment[], momentsMs: readonly number[]): number[] {
  const exits = segments.flatMap(({ precedesExit }, index) => (precedesExit ? index : []));
  const moments = momentsMs.map((atMs) => segments.findLastIndex(({ fromMs }) => fromMs <= atMs));
  const events = [...new Set([...exits, ...moments])].filter((index) => index >= 0).sort((one, other) => one - other);
  const anchors = [
    { index: 0, order: 1 },
    { index: segments.length - 1, order: 1 },
    ...events.map((index, position) => ({ index, order: position + 1 })),
  ];
  return segments.map((_, own) =>
    anchors.reduce((lowest, { index, order }) => {
      const distance = own <= index ? index - own : beforeToAfter * (own - index);
      // The fraction breaks ties, so that a long crash loop cannot displace the end of the log.
      return Math.min(lowest, distance * order + order / (order + 1));
    }, Number.POSITIVE_INFINITY),
  );
}

/** Returns the segments with the lowest ranks that fit into the limit. */
export function selectSegments<One extends Segment>(
  segments: readonly One[],
  momentsMs: readonly number[],
  limitBytes: number,
): Set<One> {
  const ranks = rankSegments(segments, momentsMs);
  const ranked = segments.map((segment, index) => ({ segment, rank: ranks[index] ?? 0 }));
  const selected = new Set<One>();
  let freeBytes = limitBytes;
  for (const { segment } of ranked.sort((one, other) => one.rank - other.rank)) {
    if (segment.bytes > freeBytes) continue;
    freeBytes -= segment.bytes;
    selected.add(segment);
  }
  return selected;
}

/** Returns the largest limit per log with which all logs fit into the total. Short logs leave their rest to the others. */
export function fairShare(sizes: readonly number[], totalBytes: number): number {
  let freeBytes = totalBytes;
  for (const [index, size] of sizes.toSorted((one, other) => one - other).entries()) {
    const share = freeBytes / (sizes.length - index);
    if (size > share) return share;
    freeBytes -= size;
  }
  return totalBytes;
}
