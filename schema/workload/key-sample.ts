import { averageSize, type ValueSizes } from "./value-sizes.ts";

/**
 * A loss of this share of all acknowledged writes has to show with a probability of 99.9 %, or lost writes cannot be judged.
 */
export const lossToShow = { share: 0.1, unseenProbability: 0.001 };

/** Share of the writes that go to write-once keys, where a loss is detectable. */
export const sampledShare = 0.5;

/** Most keys that are read back: enough to show a loss of 0.2 %, however long the run is. */
export const mostKeys = 5_000;
/**
 * Values fill the members' volumes and memory, which are made for the experiment's own keys. So those of the sample take half as much
 * as these, within bounds.
 */
const leastBytes = 4 * 2 ** 20;
const mostBytes = 128 * 2 ** 20;

/**
 * Keys that each worker writes besides those of `workload.parameters.keys`, at most, to find lost writes.
 *
 * @param parameters Those of the workload, where the system has them: keys of each worker, bytes of a value
 */
export function sampledKeysOf(workers: number, { keys, valueSize }: Readonly<Record<string, unknown>> = {}): number {
  if (valueSize === undefined) return Math.ceil(mostKeys / workers);
  const size = averageSize(valueSize as ValueSizes);
  const half = typeof keys === "number" ? (workers * keys * size) / 2 : mostBytes;
  const bytes = Math.min(mostBytes, Math.max(leastBytes, half));
  return Math.ceil(Math.min(mostKeys, bytes / size) / workers);
}

/**
 * Acknowledged writes needed to judge lost writes. {@link sampledShare} of the writes are sampled; of the others, those count whose key is not
 * written again.
 *
 * @param expected Writes that the load has
 * @param keys Keys that they are spread over, where the system has such a parameter
 */
export function writesNeeded(expected: number, keys: unknown): number {
  const once = typeof keys === "number" ? Math.exp((-expected * (1 - sampledShare)) / keys) : 0;
  const unread = (1 - once) * (1 - sampledShare);
  return Math.ceil(Math.log(lossToShow.unseenProbability) / Math.log(unread) / lossToShow.share);
}
