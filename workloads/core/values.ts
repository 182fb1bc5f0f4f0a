import { sizeAtQuantile, type ValueSizes } from "../../schema/workload/value-sizes.ts";
import { hashText, seededRandom } from "./random.ts";

/** The minimum number of characters of the run's hash that a value contains. */
const minRunHashLength = 4;

const hashOf = (text: string): string => hashText(text).toString(36);

/**
 * Returns a generator of values that identify their write. A value consists of the worker, the sequence number and the
 * run's hash, padded to one of the requested sizes. If the size is too small for that, the value is a hash of all
 * three. Values from an earlier run therefore differ from this run's values.
 */
export function createValueGenerator(worker: number, run: string, sizes: ValueSizes): (sequence: number) => string {
  const padding = `.${hashOf(run)}.`.padEnd(sizeAtQuantile(sizes, 1), "0123456789abcdefghijklmnopqrstuvwxyz");
  return (sequence) => {
    const size = typeof sizes === "number" ? sizes : sizeAtQuantile(sizes, seededRandom(worker, sequence).next());
    const writeId = `${worker.toString(36)}-${sequence.toString(36)}`;
    return writeId.length + 1 + minRunHashLength <= size
      ? writeId + padding.slice(0, size - writeId.length)
      : (hashOf(`${writeId}.${run}`) + hashOf(`${run}.${writeId}`)).padEnd(size, "0").slice(0, size);
  };
}

/** Returns the beginning of a generated value that names its write and its run, unless the value is too short for that. */
export const writeIdOf = (value: string): string | undefined =>
  /^[0-9a-z]+-[0-9a-z]+\.[0-9a-z]+\./.exec(value.slice(0, 64))?.[0];

/**
 * Returns whether {@link createValueGenerator} generated a value in a different run. Returns false if the value is too short to
 * decide.
 */
export function isFromEarlierRun(value: string | null, run: string): boolean {
  const hash = writeIdOf(value ?? "")?.split(".")[1];
  return hash !== undefined && hash !== hashOf(run);
}
