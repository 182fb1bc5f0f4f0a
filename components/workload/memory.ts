import type { Experiment } from "../../schema/experiment.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { sampledKeysOf } from "../../schema/workload/key-sample.ts";
import { levelsOf, scheduleOf } from "../../schema/workload/schedule.ts";
import { averageSize } from "../../schema/workload/value-sizes.ts";

const mebibyte = 2 ** 20;

/** Enough for every run of minutes with small values. */
const leastBytes = 512 * mebibyte;
/** Taken by every driver, most of it while it writes its results. */
const baseBytes = 260 * mebibyte;
/** An operation in the event log, with its key and value. */
const operationBytes = 40;
/** The last write of a key, and a second of one operation's histograms, in the JavaScript heap. */
const keyBytes = 450;
const secondBytes = 300;
/** A transaction that is looked up in blocks, in the heap; and the rows about one member's blocks in a second. */
const transactionBytes = 400;
const watchedBytes = 400;
/** The connections to a member, and what a member reports after the load. The least memory covers 200 members. */
const memberBytes = 0.5 * mebibyte;
/** Values on their way at a time, and their copies; workloads/kv/connector.ts keeps to it. */
const mostValueBytes = 96 * mebibyte;
/** The heap needs this much more than what is in it, or collecting garbage takes over. */
const heapSlack = 1.5;
/** Operations that one driver gets through in a second, where no rate says how many there will be. */
const fastestRate = 5_000;

/** Memory for one driver of an experiment, in bytes: of its container, and of that the JavaScript heap. */
export function driverMemory({ network, workload }: Experiment): { readonly container: number; readonly heap: number } {
  const { arrival, phases, operations, workers, parameters } = workload;
  const seconds = (phases.warmup + phases.measure) / 1000;
  const count =
    "rate" in arrival
      ? scheduleOf(levelsOf(arrival, phases)).dueBetween(0, 1000 * seconds) / workers
      : seconds * fastestRate;
  const { writes, hasBlocks, members } = systemOf(network);
  const weights = Object.entries(operations).map(([name, weight = 0]) => ({ name, weight }));
  const sumOf = (some: typeof weights): number => some.reduce((sum, { weight }) => sum + weight, 0);
  const written = (count * sumOf(weights.filter(({ name }) => writes.includes(name)))) / sumOf(weights);
  const sampled = sampledKeysOf(workers, parameters);
  const keys = Math.min(written, "keys" in parameters ? parameters.keys + sampled : Number.POSITIVE_INFINITY);
  const values =
    "valueSize" in parameters ? Math.min(mostValueBytes, 2 * count * averageSize(parameters.valueSize)) : 0;
  const blocks = hasBlocks ? written * transactionBytes + seconds * members(network) * watchedBytes : 0;
  const crowd = Math.max(0, members(network) - 200) * memberBytes;
  const heap = heapSlack * (keys * keyBytes + seconds * weights.length * secondBytes + blocks + crowd);
  const container = Math.max(leastBytes, baseBytes + count * operationBytes + values + heap);
  return { container: Math.ceil(container / mebibyte) * mebibyte, heap: Math.ceil(heap / mebibyte) * mebibyte };
}
