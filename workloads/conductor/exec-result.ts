import type { WebSocket } from "undici";
import { z } from "zod";

/** The result of running a command in a container. */
export interface ExecResult {
  readonly output: string;
  /** Why the command failed. Undefined if it succeeded, or if the connection closed after the command had started. */
  readonly failure?: string;
}

export interface ExecOptions {
  readonly limitMs?: number;
  /** Called with each chunk of the command's output as it arrives. */
  readonly onOutput?: (text: string) => void;
  /**
   * Receives the standard output as bytes. The result then has only the end of the standard error, and a connection
   * that closes before the command's exit is a failure.
   */
  readonly onStdout?: (bytes: Buffer) => void;
  /** Closes the session. */
  readonly signal?: AbortSignal;
}

/** The exec protocol channel that carries the exit status. The first byte of each message is its channel number. */
const statusChannel = 3;
const stdoutChannel = 1;
const keptErrorLength = 4_096;
const statusSchema = z.object({ status: z.string(), message: z.string().optional() });

/** Reads the output of an exec session from its WebSocket until the command ends, as `kubectl exec` does. */
export function readExecResult(
  socket: WebSocket,
  { limitMs = 10_000, onOutput = () => undefined, onStdout, signal }: ExecOptions,
): Promise<ExecResult> {
  return new Promise((resolve) => {
    let opened = false;
    let output = "";
    const end = (failure?: string): void => {
      clearTimeout(limit);
      resolve({ output: output.trim(), ...(failure === undefined ? {} : { failure }) });
      socket.close();
    };
    const limit = setTimeout(() => end(`it did not finish within ${limitMs} ms`), limitMs);
    signal?.addEventListener("abort", () => end("it was cancelled"), { once: true });
    const brokenOff = onStdout && "the connection closed before the command ended";
    socket.addEventListener("open", () => {
      opened = true;
    });
    socket.addEventListener("message", ({ data }) => {
      const bytes = Buffer.from(data as ArrayBuffer);
      if (onStdout !== undefined && bytes[0] === stdoutChannel) return onStdout(bytes.subarray(1));
      const text = bytes.subarray(1).toString();
      if (bytes[0] !== statusChannel) {
        output = onStdout === undefined ? output + text : (output + text).slice(-keptErrorLength);
        if (text !== "") onOutput(text);
        return;
      }
      const { status, message } = statusSchema.parse(JSON.parse(text));
      end(status === "Success" ? undefined : (message ?? status));
    });
    socket.addEventListener("error", ({ message }) => end(opened ? brokenOff : `it could not be started: ${message}`));
    socket.addEventListener("close", () => end(opened ? brokenOff : "it could not be started"));
  });
}
