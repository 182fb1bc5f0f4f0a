/** Connects streams to a command in a container. */

import { PassThrough, type Readable, Writable } from "node:stream";
import { Exec, type KubeConfig, type V1Status } from "@kubernetes/client-node";
import { WebSocketHandler } from "@kubernetes/client-node/dist/web-socket-handler.js";
import { type ClientOptions, WebSocket } from "ws";
import { EnvironmentError, RunFailure } from "../schema/errors.ts";
import type { PodCommand } from "../schema/run/spec.ts";

export interface PodStreams {
  readonly stdin: Readable;
  readonly stdout: Writable;
  readonly stderr: Writable;
  /** Gives the command a terminal with the size of `stdout`. */
  readonly tty: boolean;
  /** True if the command cannot finish before it has seen the end of its input. */
  readonly needsEndOfInput?: boolean;
  readonly signal: AbortSignal;
}

/** Proxies close a connection on which an idle shell sends nothing. */
const pingIntervalMs = 20_000;
/** Before this protocol of Kubernetes 1.30, the client can end the input only by closing the entire connection. */
const halfCloseProtocol = "v5.channel.k8s.io";

/** Masking in JavaScript would take most of an upload's CPU time. It protects only proxies, which cannot read TLS. */
const openSocket = (url: string, protocols: string[], options: ClientOptions): WebSocket =>
  new WebSocket(url, protocols, {
    ...options,
    ...(url.startsWith("wss:") && { generateMask: (mask) => mask.fill(0) }),
  });

/**
 * Runs a command with the given streams, and returns its exit code.
 *
 * @throws EnvironmentError if the command cannot be started, or RunFailure if the connection ends before the command
 */
export async function attachToPod(
  config: KubeConfig,
  { namespace, pod }: { readonly namespace: string; readonly pod: string },
  { container, command }: PodCommand,
  { stdin, stdout, stderr, tty, needsEndOfInput, signal }: PodStreams,
): Promise<number> {
  const ended = Promise.withResolvers<V1Status | undefined>();
  const input = new PassThrough();
  const socket = await new Exec(config, new WebSocketHandler(config, openSocket))
    .exec(namespace, pod, container, [...command], stdout, tty ? null : stderr, input, tty, ended.resolve)
    .catch(({ message }: { readonly message: string }) => {
      const fix = `This needs a running container, and the verbs get and create on pods/exec in ${namespace}.`;
      throw new EnvironmentError(`Cannot run a command in ${pod}: ${message}.`, fix);
    });
  if (needsEndOfInput && socket.protocol !== halfCloseProtocol) {
    socket.terminate();
    throw new EnvironmentError(
      `Cannot send data to ${pod} with ${socket.protocol}.`,
      "This needs Kubernetes 1.30 or later.",
    );
  }
  const stop = () => ended.resolve(undefined);
  socket.on("close", stop);
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  // The client ignores backpressure in both directions, so a slow reader would make it buffer an entire volume.
  socket.on("message", () => stdout.writableNeedDrain && socket.pause());
  stdout.on("drain", () => socket.resume());
  const sender = new Writable({
    // The first byte is the channel of standard input. A failed write closes the socket, which ends the command.
    write: (chunk, _, done) => socket.send(Buffer.concat([Buffer.of(0), chunk]), () => done()),
    final: (done) => void input.end(done),
  });
  stdin.pipe(sender, { end: socket.protocol === halfCloseProtocol });
  const pings = setInterval(() => socket.ping(), pingIntervalMs);

  const status = await ended.promise;
  clearInterval(pings);
  signal.removeEventListener("abort", stop);
  stdin.unpipe(sender);
  socket.terminate();
  signal.throwIfAborted();
  return exitCodeOf(status, `container ${container} of ${pod}`);
}

function exitCodeOf(status: V1Status | undefined, place: string): number {
  if (status === undefined) {
    throw new RunFailure(`the connection to ${place} ended before the command did; \`orrery pods\` shows its state`);
  }
  if (status.status === "Success") return 0;
  const code = status.details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  if (code !== undefined) return Number(code);
  throw new EnvironmentError(
    `The command did not start in ${place}: ${status.message}.`,
    "Name a program that its image has. Without --container, the commands of BusyBox are available.",
  );
}
