import { Worker } from "node:worker_threads";
import type { ReaderName } from "./readers.ts";

/** Heap that reading malformed input may take, that of the program itself included. */
export const heapMiB = 512;
/** A case that takes longer hangs; the slowest takes a second on a busy machine. */
const patienceMs = 60_000;

/** A worker's message: the case that it begins, or one that ended in another way than a refusal. */
export type Told = { readonly begins: number } | { readonly fails: number; readonly why: string };

/**
 * Has a reader read malformed input in a thread of its own, whose memory is limited and which is ended when it hangs.
 *
 * @param cases Number of cases
 * @param first Seed of the first case; the others follow consecutively
 * @returns the cases that did not end as they should, by seed
 */
export async function failuresOf(reader: ReaderName, cases: number, first = 0): Promise<string[]> {
  const failures: string[] = [];
  const worker = new Worker(new URL("worker.ts", import.meta.url), {
    workerData: { reader, cases, first },
    stderr: true, // servers log there what they refuse
    resourceLimits: { maxOldGenerationSizeMb: heapMiB },
  });
  let current = -1;
  await new Promise<void>((resolve, reject) => {
    const hang = () => {
      void worker.terminate();
      reject(new Error(`${reader}: seed ${current} hangs`));
    };
    let alarm: NodeJS.Timeout | undefined; // none until the first case: members are compiled before it
    worker.on("message", (told: Told) => {
      clearTimeout(alarm);
      alarm = setTimeout(hang, patienceMs);
      if ("begins" in told) current = told.begins;
      else failures.push(`seed ${told.fails}: ${told.why}`);
    });
    worker.once("error", (error) => reject(new Error(`${reader}: seed ${current} ends the program`, { cause: error })));
    worker.once("exit", () => {
      clearTimeout(alarm);
      resolve();
    });
  });
  return failures;
}
