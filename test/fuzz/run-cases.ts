import { Worker } from "node:worker_threads";
import type { ReaderName } from "./readers.ts";

/** The heap limit of the worker that parses malformed input. It includes the worker's baseline heap usage. */
export const heapMiB = 512;
/** A case that runs longer than this counts as a hang. The slowest case takes one second on a busy machine. */
const hangTimeoutMs = 60_000;

/** A worker's message: the seed of the case that is starting, or the seed and error of a case that failed. */
export type WorkerMessage = { readonly startedSeed: number } | { readonly failedSeed: number; readonly error: string };

/**
 * Feeds malformed input to a reader in a worker thread. The thread has a memory limit and is terminated if it hangs.
 *
 * @param cases The number of cases.
 * @param first The seed of the first case. The other seeds are consecutive.
 * @returns The seed and error of each failed case.
 */
export async function failuresOf(reader: ReaderName, cases: number, first = 0): Promise<string[]> {
  const failures: string[] = [];
  const worker = new Worker(new URL("worker.ts", import.meta.url), {
    workerData: { reader, cases, first },
    stderr: true, // Hides the servers' log lines about rejected requests.
    resourceLimits: { maxOldGenerationSizeMb: heapMiB },
  });
  let current = -1;
  await new Promise<void>((resolve, reject) => {
    const hang = () => {
      void worker.terminate();
      reject(new Error(`${reader}: seed ${current} hangs`));
    };
    let timer: NodeJS.Timeout | undefined; // The timer starts with the first case, after the members are compiled.
    worker.on("message", (message: WorkerMessage) => {
      clearTimeout(timer);
      timer = setTimeout(hang, hangTimeoutMs);
      if ("startedSeed" in message) current = message.startedSeed;
      else failures.push(`seed ${message.failedSeed}: ${message.error}`);
    });
    worker.once("error", (error) =>
      reject(new Error(`${reader}: seed ${current} crashes the worker`, { cause: error })),
    );
    worker.once("exit", () => {
      clearTimeout(timer);
      resolve();
    });
  });
  return failures;
}
