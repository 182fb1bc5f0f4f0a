/** The client side of Kubernetes' exec protocol. The first byte of each message is the number of its channel. */

import { randomUUID } from "node:crypto";
import { addAbortListener } from "node:events";
import { z } from "zod";
import type { PodCommand } from "../../schema/run/spec.ts";
import { podShell } from "../../schema/run/spec.ts";

export const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4, close: 255 } as const;

/** The part of a WebSocket that the packages ws and undici have in common. */
export interface ExecSocket {
  addEventListener(type: "open" | "close", listener: () => void): void;
  addEventListener(type: "message", listener: (event: { readonly data: unknown }) => void): void;
  addEventListener(type: "error", listener: (event: { readonly message: string }) => void): void;
}

export interface ExecRequest extends PodCommand {
  readonly namespace: string;
  readonly pod: string;
  readonly hasInput?: boolean;
  readonly tty?: boolean;
  /** Guarantees that no exit is reported before all output has arrived. It has an effect only in the shell container. */
  readonly needsAllOutput?: boolean;
  readonly signal: AbortSignal;
  onOutput(channel: "stdout" | "stderr", bytes: Buffer): void;
}

export type ExecEnd =
  | { readonly kind: "exited"; readonly code: number }
  /** The API server refused the connection, or the container could not start the command. */
  | { readonly kind: "refused" | "failed"; readonly reason: string }
  | { readonly kind: "disconnected" | "aborted" };

const statusSchema = z.object({
  status: z.string(),
  message: z.string().optional(),
  details: z
    .object({ causes: z.array(z.object({ reason: z.string(), message: z.string() }).partial()) })
    .partial()
    .optional(),
});

/**
 * Kubernetes can drop the output that is in transit when a command exits. The script therefore ends both outputs with a
 * marker and the exit code, and then stays alive for a while.
 */
const markingScript = `"$@"; end=$(printf '%s%03d' "$0" $?); printf %s "$end"; printf %s "$end" >&2; exec sleep 20`;
const codeLength = 3;

/** Runs a command in a container. The caller closes the socket that `connect` has opened. */
export async function execInPod(
  request: ExecRequest,
  connect: (path: string) => Promise<ExecSocket>,
): Promise<ExecEnd> {
  const { namespace, pod, container, hasInput = false, tty = false, signal } = request;
  const isMarked = request.needsAllOutput === true && container === podShell.container && !tty;
  const marker = `\x1e${randomUUID()}`;
  const query = new URLSearchParams({
    container,
    stdin: `${hasInput}`,
    stdout: "true",
    stderr: `${!tty}`,
    tty: `${tty}`,
  });
  const wrapper = isMarked ? [...podShell.command, "-c", markingScript, marker] : [];
  for (const word of [...wrapper, ...request.command]) query.append("command", word);
  const socket = await connect(`/api/v1/namespaces/${namespace}/pods/${pod}/exec?${query}`);

  const { promise, resolve } = Promise.withResolvers<ExecEnd>();
  let openOutputs = 2;
  const onMarker = (code: number): void => {
    openOutputs -= 1;
    if (openOutputs === 0) resolve({ kind: "exited", code });
  };
  const [stdout, stderr] = (["stdout", "stderr"] as const).map((channel) => {
    const write = (bytes: Buffer) => bytes.length > 0 && request.onOutput(channel, bytes);
    return isMarked ? untilMarker(marker, write, onMarker) : write;
  });
  let isOpen = false;
  const onClose = (reason: string) => resolve(isOpen ? { kind: "disconnected" } : { kind: "refused", reason });
  socket.addEventListener("open", () => {
    isOpen = true;
  });
  socket.addEventListener("error", ({ message }) => onClose(message));
  socket.addEventListener("close", () => onClose("the connection was closed"));
  socket.addEventListener("message", ({ data }) => {
    const message = Buffer.isBuffer(data) ? data : Buffer.from(data as ArrayBuffer);
    const bytes = message.subarray(1);
    if (message[0] === channels.stdout) stdout?.(bytes);
    else if (message[0] === channels.stderr) stderr?.(bytes);
    else if (message[0] === channels.status && bytes.length > 0) resolve(endOf(bytes, isMarked));
  });
  const listener = addAbortListener(signal, () => resolve({ kind: "aborted" }));
  return await promise.finally(() => listener[Symbol.dispose]());
}

function endOf(bytes: Buffer, lacksMarker: boolean): ExecEnd {
  const { status, message = status, details } = statusSchema.parse(JSON.parse(bytes.toString()));
  if (status === "Success") return lacksMarker ? { kind: "disconnected" } : { kind: "exited", code: 0 };
  const code = details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  return code === undefined ? { kind: "failed", reason: message } : { kind: "exited", code: Number(code) };
}

/** Returns a function that passes on the output before the marker. It holds back only what may be the marker's start. */
function untilMarker(marker: string, write: (bytes: Buffer) => void, onMarker: (code: number) => void) {
  let held: Buffer | undefined = Buffer.alloc(0);
  return (chunk: Buffer): void => {
    if (held === undefined) return;
    const bytes: Buffer = Buffer.concat([held, chunk]);
    const at = bytes.includes(marker) ? bytes.indexOf(marker) : bytes.lastIndexOf(marker.charCodeAt(0));
    const end = at >= 0 && marker.startsWith(bytes.toString("latin1", at, at + marker.length)) ? at : bytes.length;
    write(bytes.subarray(0, end));
    const code = bytes.toString("latin1", end + marker.length, end + marker.length + codeLength);
    held = code.length < codeLength ? bytes.subarray(end) : undefined;
    if (held === undefined) onMarker(Number(code));
  };
}
