import { availableParallelism } from "node:os";

/** Begins a piece of work. It gets a signal that ends it when another piece has failed. */
export type Start = <Result>(work: (signal: AbortSignal) => Promise<Result>) => Promise<Result>;

/**
 * Carries out a plan whose pieces go on beside each other: each begins when it is started, and waits itself for those that
 * it needs. When one fails, the others are ended, and the end of all is waited for.
 *
 * @throws the first failure: the others are its consequence
 */
export async function sideBySide<Result>(
  signal: AbortSignal | undefined,
  plan: (start: Start) => Promise<Result>,
): Promise<Result> {
  const failed = new AbortController();
  const either = AbortSignal.any([failed.signal, ...(signal === undefined ? [] : [signal])]);
  const failures: unknown[] = [];
  const works: Promise<unknown>[] = [];
  const start: Start = (work) => {
    const result = work(either);
    result.catch((error: unknown) => {
      failures.push(error);
      // The other pieces report the reason of the abort as their own, so the reason must not be this error.
      failed.abort(new Error("canceled because another step failed"));
    });
    works.push(result);
    return result;
  };
  const planned = start(() => plan(start));
  for (const work of works) await Promise.allSettled([work]); // the plan starts more of them
  signal?.throwIfAborted();
  if (failed.signal.aborted) throw failures[0];
  return await planned;
}

/** A compiler takes up to this much memory. */
const compilerBytes = 2 * 1024 ** 3;

/** True where two kinds of compilers can work at once, each with all processors. */
export function hasRoomForTwoCompilers(memory: number = process.availableMemory()): boolean {
  return memory >= 2 * availableParallelism() * compilerBytes;
}
