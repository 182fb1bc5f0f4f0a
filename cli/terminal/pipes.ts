import type { Writable } from "node:stream";

/**
 * Lets a command continue after its output is closed, as with `| head` or a closed terminal. The command keeps its own
 * exit code, so that a broken pipe cannot fail a run that has a verdict.
 */
export function surviveClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE" && error.code !== "EIO") throw error;
    });
  }
}

/**
 * Returns a signal that is aborted when the reader closes a stream. Used by commands that would otherwise write
 * forever.
 */
export function streamClosedSignal(stream: Writable): AbortSignal {
  const gone = new AbortController();
  stream.once("error", () => gone.abort());
  return gone.signal;
}
