import { parentPort, workerData } from "node:worker_threads";
import { malformed } from "./mutations.ts";
import { type ReaderName, readers } from "./readers.ts";
import type { WorkerMessage } from "./run-cases.ts";
import "../support/register-checkers.ts";

const { reader, cases, first } = workerData as {
  readonly reader: ReaderName;
  readonly cases: number;
  readonly first: number;
};
const post = (message: WorkerMessage): void => parentPort?.postMessage(message);
const { examples, read, close } = await readers[reader]();

for (let seed = first; seed < first + cases; seed += 1) {
  post({ startedSeed: seed });
  await read(malformed(examples, seed), seed).catch((error: unknown) =>
    post({ failedSeed: seed, error: error instanceof Error ? (error.stack ?? error.message) : String(error) }),
  );
}
await close?.();
process.exit(); // Servers may still have open connections.
