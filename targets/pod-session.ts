/** Connects streams to a command in a container. */

import { type Readable, Writable } from "node:stream";
import type { KubeConfig } from "@kubernetes/client-node";
import { type ClientOptions, WebSocket } from "ws";
import { EnvironmentError, RunFailure } from "../schema/errors.ts";
import type { PodCommand } from "../schema/run/spec.ts";
import type { ExecRequest } from "../workloads/core/pod-exec.ts";
import { channels, execInPod } from "../workloads/core/pod-exec.ts";

export interface PodStreams extends Pick<ExecRequest, "needsAllOutput" | "signal"> {
  readonly stdin: Readable;
  readonly stdout: Writable & { readonly columns?: number; readonly rows?: number };
  readonly stderr: Writable;
  /** Gives the command a terminal with the size of `stdout`. */
  readonly tty: boolean;
  /** True if the command cannot finish before it has seen the end of its input. */
  readonly needsEndOfInput?: boolean;
}

/** Proxies close a connection on which an idle shell sends nothing. */
const pingIntervalMs = 20_000;
/** Before this protocol of Kubernetes 1.30, the client can end the input only by closing the entire connection. */
const halfCloseProtocol = "v5.channel.k8s.io";

/** Thrown if the connection ends before the command does, as it does when the container exits. */
export class ConnectionLost extends RunFailure {}

/**
 * Runs a command with the given streams, and returns its exit code. It does not end the outputs.
 *
 * @throws EnvironmentError if the command cannot be started, or ConnectionLost
 */
export async function attachToPod(
  config: KubeConfig,
  { namespace, pod }: { readonly namespace: string; readonly pod: string },
  command: PodCommand,
  streams: PodStreams,
): Promise<number> {
  let socket: WebSocket | undefined;
  const onOutput: ExecRequest["onOutput"] = (channel, bytes) => {
    // Without backpressure, a slow reader would make this process buffer an entire volume.
    if (!streams[channel].write(bytes) && channel === "stdout") socket?.pause();
  };
  const end = await execInPod({ namespace, pod, ...command, ...streams, hasInput: true, onOutput }, async (path) => {
    const opened = await openSocket(config, path);
    socket = opened;
    return opened.once("open", () => connectStreams(opened, streams));
  });
  socket?.terminate();
  streams.signal.throwIfAborted();
  const place = `container ${command.container} of ${pod}`;
  if (end.kind === "exited") return end.code;
  if (end.kind === "refused") {
    const fix = `This needs a running container, and the verbs get and create on pods/exec in ${namespace}.`;
    throw new EnvironmentError(`Cannot run a command in ${pod}: ${end.reason}.`, fix);
  }
  if (end.kind === "failed") {
    const fix = "Name a program that its image has. Without --container, the commands of BusyBox are available.";
    throw new EnvironmentError(`The command did not start in ${place}: ${end.reason}.`, fix);
  }
  if (streams.needsEndOfInput && socket?.protocol !== halfCloseProtocol)
    throw new EnvironmentError(
      `Cannot send data to ${pod} with ${socket?.protocol}.`,
      "This needs Kubernetes 1.30 or later.",
    );
  throw new ConnectionLost(`the connection to ${place} ended before the command did; \`orrery pods\` shows its state`);
}

async function openSocket(config: KubeConfig, path: string): Promise<WebSocket> {
  const url = `${config.getCurrentCluster()?.server.replace(/^http/, "ws").replace(/\/$/, "")}${path}`;
  // Masking in JavaScript would take most of an upload's CPU time. It protects only proxies, which cannot read TLS.
  const options: ClientOptions = url.startsWith("wss:") ? { generateMask: (mask) => mask.fill(0) } : {};
  await config.applyToHTTPSOptions(options);
  return new WebSocket(url, [halfCloseProtocol, "v4.channel.k8s.io"], options);
}

function connectStreams(socket: WebSocket, { stdin, stdout, tty, needsEndOfInput }: PodStreams): void {
  const canEndInput = socket.protocol === halfCloseProtocol;
  if (needsEndOfInput && !canEndInput) {
    socket.terminate();
    return;
  }
  // A failed write closes the socket, which ends the command.
  const send = (channel: number, bytes: Buffer, done?: () => void) =>
    socket.send(Buffer.concat([Buffer.of(channel), bytes]), () => done?.());
  const sender = new Writable({
    write: (chunk, _, done) => send(channels.stdin, chunk, done),
    final: (done) => send(channels.close, Buffer.of(channels.stdin), done),
  });
  const resize = () =>
    tty && send(channels.resize, Buffer.from(JSON.stringify({ width: stdout.columns, height: stdout.rows })));
  resize();
  stdout.on("resize", resize).on("drain", () => socket.resume());
  stdin.pipe(sender, { end: canEndInput });
  const pings = setInterval(() => socket.ping(), pingIntervalMs);
  socket.once("close", () => {
    clearInterval(pings);
    stdin.unpipe(sender);
  });
}
