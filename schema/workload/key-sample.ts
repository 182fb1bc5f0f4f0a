import { averageSize, type ValueSizes } from "./value-sizes.ts";

/**
 * The required sensitivity of the lost-write check: losing this fraction of the acknowledged writes must be detected
 * with a probability of 99.9 %.
 */
export const detectableLoss = { share: 0.1, unseenProbability: 0.001 };

/** The fraction of writes that go to write-once keys, on which a loss is detectable. */
export const sampledShare = 0.5;

/** The maximum number of keys to read back. This is enough to detect a loss of 0.2 % in a run of any length. */
export const maxSampledKeys = 5_000;
/**
 * The bounds of the sample's total size. Member volumes and memory are sized for the experiment's keys, so within these
 * bounds the sample uses half as much space as those keys.
 */
const minSampleBytes = 4 * 2 ** 20;
const maxSampleBytes = 128 * 2 ** 20;

/**
 * Returns the maximum number of write-once keys per worker for detecting lost writes, in addition to
 * `workload.parameters.keys`.
 *
 * @param parameters The workload's keys per worker and value size, if the system has these parameters
 */
export function sampledKeysPerWorker(
  workers: number,
  { keys, valueSize }: Readonly<Record<string, unknown>> = {},
): number {
  if (valueSize === undefined) return Math.ceil(maxSampledKeys / workers);
  const size = averageSize(valueSize as ValueSizes);
  const half = typeof keys === "number" ? (workers * keys * size) / 2 : maxSampleBytes;
  const bytes = Math.min(maxSampleBytes, Math.max(minSampleBytes, half));
  return Math.ceil(Math.min(maxSampledKeys, bytes / size) / workers);
}

/**
 * Returns the number of acknowledged writes needed to check for lost writes. {@link sampledShare} of the writes are
 * sampled. Any other write counts only if its key is not overwritten.
 *
 * @param expected The expected number of writes in the load
 * @param keys The number of keys that the writes are spread over, if the system has such a parameter
 */
export function writesNeeded(expected: number, keys: unknown): number {
  const once = typeof keys === "number" ? Math.exp((-expected * (1 - sampledShare)) / keys) : 0;
  const unread = (1 - once) * (1 - sampledShare);
  return Math.ceil(Math.log(detectableLoss.unseenProbability) / Math.log(unread) / detectableLoss.share);
}
