import { addObservation, type FaultContext, type MutableEvidence } from "./context.ts";

/** A shorter fault cannot be verified. */
const minDurationMs = 1_000;

/**
 * Waits for the event that ends a fault with `until`, and then shortens `forMs` in the evidence to the actual duration.
 * Handlers and checkers thus treat the fault like one that was planned with that duration.
 *
 * @param fromMs Returns the time from which the duration counts
 */
export async function endAtEvent(
  context: FaultContext,
  evidence: MutableEvidence,
  fromMs: () => number,
): Promise<void> {
  const { until, forMs = 0 } = evidence;
  if (until === undefined || evidence.endedByEvent) return;
  if (context.sequence === undefined) throw new Error("the events of other faults cannot be observed");
  const missing = await context.sequence.awaitEvent(until, fromMs() + forMs);
  if (missing === undefined) {
    evidence.forMs = Math.min(forMs, Math.max(minDurationMs, Math.round(context.now() - fromMs())));
    evidence.endedByEvent = true;
  }
  addObservation(evidence, context, missing ?? `an event of fault ${until.after + 1} ends this fault`);
}
