import type { WebSocket } from "undici";
import type { PodCommand } from "../../schema/run/spec.ts";
import type { ExecRequest } from "../core/pod-exec.ts";
import { execInPod } from "../core/pod-exec.ts";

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

const keptErrorLength = 4_096;

/** Runs a command within a time limit, and reports every failure in the result. */
export async function execWithResult(
  command: PodCommand & Pick<ExecRequest, "namespace" | "pod">,
  connect: (path: string) => Promise<WebSocket>,
  { limitMs = 10_000, onOutput: onText, onStdout, signal: cancelled }: ExecOptions,
): Promise<ExecResult> {
  let output = "";
  let socket: WebSocket | undefined;
  const onOutput: ExecRequest["onOutput"] = (channel, bytes) => {
    if (onStdout !== undefined && channel === "stdout") return onStdout(bytes);
    output = onStdout === undefined ? output + bytes : (output + bytes).slice(-keptErrorLength);
    onText?.(bytes.toString());
  };
  const limit = AbortSignal.timeout(Math.ceil(limitMs));
  const signal = AbortSignal.any([limit, cancelled ?? limit]);
  const end = await execInPod(
    { ...command, needsAllOutput: onStdout !== undefined, onOutput, signal },
    async (path) => {
      socket = await connect(path);
      return socket;
    },
  );
  socket?.close();
  const result = (failure?: string) => ({ output: output.trim(), ...(failure !== undefined && { failure }) });
  switch (end.kind) {
    case "exited":
      return result(end.code === 0 ? undefined : `command terminated with exit code ${end.code}`);
    case "failed":
      return result(end.reason);
    case "refused":
      return result(`it could not be started: ${end.reason}`);
    case "disconnected":
      return result(onStdout && "the connection closed before the command ended");
    case "aborted":
      return result(limit.aborted ? `it did not finish within ${limitMs} ms` : "it was cancelled");
  }
}
