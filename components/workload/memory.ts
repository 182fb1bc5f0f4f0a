import type { Experiment } from "../../schema/experiment.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { sampledKeysPerWorker } from "../../schema/workload/key-sample.ts";
import { levelsOf, scheduleOf } from "../../schema/workload/rate-over-time.ts";
import { averageSize } from "../../schema/workload/value-sizes.ts";

const mebibyte = 2 ** 20;

/** The minimum memory of a driver. It is enough for any run of a few minutes with small values. */
const minDriverBytes = 512 * mebibyte;
/** The fixed memory use of every driver. Most of it is needed while the driver writes its results. */
const baseBytes = 260 * mebibyte;
/** The size of one operation in the event log, including its key and value. */
const operationBytes = 40;
/** The heap used per key to track its last write, and per operation type for one second of histograms. */
const keyBytes = 450;
const histogramBytesPerSecond = 300;
/** The heap used per tracked transaction, and per member for one second of block records. */
const transactionBytes = 400;
const blockRecordBytesPerSecond = 400;
/**
 * The heap used per member, for its connections and its report after the load. The minimum memory covers 200 members.
 */
const memberBytes = 0.5 * mebibyte;
/** The maximum size of all in-flight values and their copies. workloads/kv/connector.ts enforces this limit. */
const maxInFlightValueBytes = 96 * mebibyte;
/** The ratio of heap size to live data. With less headroom, garbage collection dominates the CPU time. */
const heapHeadroomFactor = 1.5;
/** The operations per second assumed for one driver if the workload specifies no rate. */
const assumedMaxRate = 5_000;

/** Estimates the memory of one driver, in bytes: the container's total, and the part that the JavaScript heap needs. */
export function driverMemory({ network, workload }: Experiment): { readonly container: number; readonly heap: number } {
  const { arrival, phases, operations, workers, parameters } = workload;
  const seconds = (phases.warmup + phases.measure) / 1000;
  const count =
    "rate" in arrival
      ? scheduleOf(levelsOf(arrival, phases)).dueBetween(0, 1000 * seconds) / workers
      : seconds * assumedMaxRate;
  const { writes, hasBlocks, members, groups } = systemOf(network);
  const followers = (groups?.(network) ?? []).filter(({ followsChain }) => followsChain);
  const chains = followers.reduce((sum, { replicas }) => sum + replicas, members(network));
  const weights = Object.entries(operations).map(([name, weight = 0]) => ({ name, weight }));
  const sumOf = (some: typeof weights): number => some.reduce((sum, { weight }) => sum + weight, 0);
  const written = (count * sumOf(weights.filter(({ name }) => writes.includes(name)))) / sumOf(weights);
  const sampled = sampledKeysPerWorker(workers, parameters);
  const keys = Math.min(written, "keys" in parameters ? parameters.keys + sampled : Number.POSITIVE_INFINITY);
  const values =
    "valueSize" in parameters ? Math.min(maxInFlightValueBytes, 2 * count * averageSize(parameters.valueSize)) : 0;
  const blocks = hasBlocks ? written * transactionBytes + seconds * chains * blockRecordBytesPerSecond : 0;
  const extraMemberBytes = Math.max(0, members(network) - 200) * memberBytes;
  const heap =
    heapHeadroomFactor *
    (keys * keyBytes + seconds * weights.length * histogramBytesPerSecond + blocks + extraMemberBytes);
  const container = Math.max(minDriverBytes, baseBytes + count * operationBytes + values + heap);
  return { container: Math.ceil(container / mebibyte) * mebibyte, heap: Math.ceil(heap / mebibyte) * mebibyte };
}
