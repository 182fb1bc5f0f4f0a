import { comparedPods } from "../../schema/network/groups.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { SavedPlan } from "../../schema/saved/sample.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { JoiningWorker } from "../../workloads/core/recorder.ts";

const pollUs = 1_000_000;

/**
 * Waits until a chain that counts slots by the clock finalizes a block. No verdict could tell the effects of the empty slots
 * from a defect, so the load does not start before that.
 *
 * @throws Error if the chain does not continue
 */
export async function awaitResumption(
  { spec, system, clock, stop }: JoiningWorker,
  { resumeLimitMs, savedAt, sample }: SavedPlan,
): Promise<void> {
  const reader = resumeLimitMs === undefined ? undefined : system.blocks?.(spec.parameters);
  if (resumeLimitMs === undefined || reader === undefined) return;
  const endUs = clock.nowUs() + 1_000 * resumeLimitMs;
  const pods = comparedPods(spec.endpoints);
  const firstHeads = new Map<string, number>();
  const readFinal = async (pod: Endpoint): Promise<number> => {
    if (!firstHeads.has(pod.pod)) firstHeads.set(pod.pod, await reader.head(pod));
    return (await reader.final?.(pod)) ?? (await reader.head(pod));
  };
  while (clock.nowUs() < endUs) {
    stop.throwIfAborted();
    const answers = await Promise.allSettled(pods.map(readFinal));
    // Blocks from before the gap can still become final, and prove nothing.
    const known = Math.max(sample.finalHeight ?? 0, ...firstHeads.values());
    if (answers.some((answer) => answer.status === "fulfilled" && answer.value > known)) return;
    await sleepUntil(clock, clock.nowUs() + pollUs, stop);
  }
  throw new Error(
    `the saved chain has finalized no new block within ${resumeLimitMs / 1_000} s. It counts slots by the clock, and may be unable to pass the ` +
      `empty slots since ${savedAt}; this is no evidence of a bug. Use a newer file, or raise network.chain.settle to wait longer.`,
  );
}
