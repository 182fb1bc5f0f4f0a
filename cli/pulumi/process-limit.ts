/** Limits the number of pulumi processes of a command that works on many stacks. */
import { availableParallelism } from "node:os";

/** The memory that is budgeted for an engine with its Kubernetes plugin. */
const engineBytes = 400 * 2 ** 20;
const maxEngines = 12;

/** Returns the number of concurrent engines. They also wait for pods, and may use a quarter of the free memory. */
export function engineLimit(cores = availableParallelism(), freeBytes = process.availableMemory()): number {
  return Math.max(1, Math.min(cores + 1, Math.floor(freeBytes / 4 / engineBytes), maxEngines));
}

/** Returns a function that runs at most `limit` tasks at once, in the order of the calls. */
export function createLimiter(limit: number): <Result>(task: () => Promise<Result>) => Promise<Result> {
  const waiting: (() => void)[] = [];
  let running = 0;
  return async (task) => {
    if (running < limit) running += 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) running -= 1;
      else next();
    }
  };
}

export const limitEngines = createLimiter(engineLimit());
/** Short commands have their own queue, so that they do not wait for another stack's pods. */
export const limitShortCommands = createLimiter(Math.ceil(engineLimit() / 2));
