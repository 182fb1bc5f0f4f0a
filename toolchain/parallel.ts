import { availableParallelism } from "node:os";
import { availableMemory } from "./memory.ts";

/** Starts a task. The task receives a signal that is aborted if another task fails. */
export type StartTask = <Result>(work: (signal: AbortSignal) => Promise<Result>) => Promise<Result>;

/**
 * Runs a plan that starts concurrent tasks. Each task runs immediately and awaits its own dependencies. If one task
 * fails, the others are aborted. Returns only after all tasks have settled.
 *
 * @throws the first failure, because later failures are its consequences
 */
export async function runTaskGroup<Result>(
  signal: AbortSignal | undefined,
  plan: (start: StartTask) => Promise<Result>,
): Promise<Result> {
  const failed = new AbortController();
  const either = AbortSignal.any([failed.signal, ...(signal === undefined ? [] : [signal])]);
  const failures: unknown[] = [];
  const tasks: Promise<unknown>[] = [];
  const start: StartTask = (work) => {
    const result = work(either);
    result.catch((error: unknown) => {
      failures.push(error);
      // The other tasks rethrow the abort reason, so using this error as the reason would report it several times.
      failed.abort(new Error("canceled because another step failed"));
    });
    tasks.push(result);
    return result;
  };
  const planned = start(() => plan(start));
  for (const work of tasks) await Promise.allSettled([work]); // The plan may add tasks to the array during this loop.
  signal?.throwIfAborted();
  if (failed.signal.aborted) throw failures[0];
  return await planned;
}

/** The peak memory use of one compiler process, in bytes. */
const compilerBytes = 2 * 1024 ** 3;

/** Returns true if there is enough memory to run two kinds of compilers concurrently, each on all processors. */
export function hasMemoryForTwoCompilers(memory: number = availableMemory()): boolean {
  return memory >= 2 * availableParallelism() * compilerBytes;
}
