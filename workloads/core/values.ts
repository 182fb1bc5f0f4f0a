import { sizeAt, type ValueSizes } from "../../schema/workload/value-sizes.ts";
import { hashText, seededRandom } from "./random.ts";

/** Characters of the run's hash that a value has at least. */
const leastOfRun = 4;

const hashOf = (text: string): string => hashText(text).toString(36);

/**
 * Values that say which write they are of: worker and sequence, then the run's hash, filled up to a size of those asked for. Where that
 * has no room, a value is a hash of all three. So a value that an earlier run has left is no value of this one.
 */
export function valueMaker(worker: number, run: string, sizes: ValueSizes): (sequence: number) => string {
  const padding = `.${hashOf(run)}.`.padEnd(sizeAt(sizes, 1), "0123456789abcdefghijklmnopqrstuvwxyz");
  return (sequence) => {
    const size = typeof sizes === "number" ? sizes : sizeAt(sizes, seededRandom(worker, sequence).next());
    const own = `${worker.toString(36)}-${sequence.toString(36)}`;
    return own.length + 1 + leastOfRun <= size
      ? own + padding.slice(0, size - own.length)
      : (hashOf(`${own}.${run}`) + hashOf(`${run}.${own}`)).padEnd(size, "0").slice(0, size);
  };
}

/** True for a value that a {@link valueMaker} of another run has made, as far as it is long enough to tell. */
export function isOfEarlierRun(value: string | null, run: string): boolean {
  const [, hash] = /^[0-9a-z]+-[0-9a-z]+\.([0-9a-z]+)\./.exec(value?.slice(0, 64) ?? "") ?? [];
  return hash !== undefined && hash !== hashOf(run);
}
