/** An event whose time is known only within bounds, which may be infinite. */
export interface UncertainEvent {
  readonly earliestMs: number;
  readonly latestMs: number;
}

/**
 * Orders events by time as far as their bounds prove an order. Otherwise they keep the order of the input, which should
 * list causes before symptoms.
 */
export function orderEvents<Event extends UncertainEvent>(events: readonly Event[]): Event[] {
  const remaining = [...events];
  const ordered: Event[] = [];
  while (remaining.length > 0) {
    const horizonMs = remaining.reduce((least, { latestMs }) => Math.min(least, latestMs), Infinity);
    const next = remaining.findIndex(({ earliestMs }) => earliestMs <= horizonMs);
    ordered.push(...remaining.splice(next, 1));
  }
  return ordered;
}
