import { constants, openSync, unlinkSync } from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

/** The standard streams of a running program. */
export interface ProgramPipes {
  readonly input: Writable;
  readonly output: Readable;
  readonly log: Readable;
  /** Ends the program. */
  close(): void;
}

const retryMs = 10;

/**
 * Starts the program in the connector's container by opening the named pipes of `supervisorScript`.
 *
 * @throws the signal's reason if it aborts before the container has created the pipes
 */
export async function openPipes(folder: string, signal: AbortSignal): Promise<ProgramPipes> {
  const sockets: Socket[] = [];
  const close = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const open = async (name: string, isWritten: boolean): Promise<Socket> => {
    const path = join(folder, name);
    const fd = await openWhenPossible(path, isWritten ? constants.O_WRONLY : constants.O_RDONLY, signal);
    const socket = new Socket({ fd, readable: !isWritten, writable: isWritten });
    // A write fails if the program has exited, which the end of its output reports with more detail.
    socket.on("error", () => socket.destroy());
    sockets.push(socket);
    return socket;
  };
  try {
    await open("session", true);
    // The next session must wait for the next set of pipes.
    unlinkSync(join(folder, "session"));
    const log = await open("log", false);
    const output = await open("out", false);
    return { log, output, input: await open("in", true), close };
  } catch (error) {
    close();
    throw error;
  }
}

/** A blocking `open` could not be canceled. Without blocking, it fails with ENXIO until the pipe has a reader. */
async function openWhenPossible(path: string, mode: number, signal: AbortSignal): Promise<number> {
  for (;;) {
    signal.throwIfAborted();
    try {
      return openSync(path, mode | constants.O_NONBLOCK);
    } catch (error) {
      if (!["ENOENT", "ENXIO"].includes(String((error as NodeJS.ErrnoException).code))) throw error;
    }
    await sleep(retryMs);
  }
}

/** Calls `onLine` for each line of a stream. At a line of more than `maxBytes`, it calls `onTooLong` and stops reading. */
export function readLines(
  stream: Readable,
  maxBytes: number,
  onLine: (line: string) => void,
  onTooLong: () => void,
): void {
  let parts: Buffer[] = [];
  let bytes = 0;
  stream.on("data", (chunk: Buffer) => {
    for (let start = 0; start < chunk.length;) {
      const newline = chunk.indexOf("\n", start);
      const part = chunk.subarray(start, newline === -1 ? undefined : newline);
      bytes += part.length;
      if (bytes > maxBytes) {
        stream.destroy();
        return onTooLong();
      }
      parts.push(part);
      if (newline === -1) return;
      const line = (parts.length === 1 ? part : Buffer.concat(parts)).toString();
      parts = [];
      bytes = 0;
      start = newline + 1;
      onLine(line);
    }
  });
}
