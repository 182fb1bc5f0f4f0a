import { createServer, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { type KubeConfig, PortForward } from "@kubernetes/client-node";
import { listenLocally } from "./listen.ts";

/** A port of a pod. */
export interface PodPort {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/** A local port that is forwarded to a pod. */
export interface Forwarding {
  /** The local address, `http://127.0.0.1:<port>`. */
  readonly url: string;
  /** Stops forwarding and closes all open connections. */
  close(): Promise<void>;
}

/**
 * Forwards a loopback port to a pod through the API server, like `kubectl port-forward`. This needs no Ingress and is
 * not subject to NetworkPolicies.
 *
 * @param port The local port, or 0 for any free port
 * @param onBroken Called with the reason when a connection cannot be forwarded
 * @throws EnvironmentError if the port is in use
 */
export async function forwardPort(
  config: KubeConfig,
  { namespace, pod, port: target }: PodPort,
  port: number,
  onBroken: (reason: string) => void,
): Promise<Forwarding> {
  const forwarder = new PortForward(config);
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    socket.on("error", (error) => onBroken(error.message));
    const errors = new PassThrough().on("data", (reason: Buffer) => onBroken(reason.toString().trim()));
    forwarder.portForward(namespace, pod, [target], socket, errors, socket).then(
      (opened) => {
        const connection = typeof opened === "function" ? opened() : opened;
        // The Kubernetes client does not propagate a close from the pod or a destroyed local socket, so the other side
        // would stay open.
        connection?.addEventListener("close", () => socket.end());
        if (socket.destroyed) connection?.terminate();
        else socket.once("close", () => connection?.terminate());
      },
      ({ message }: { readonly message: string }) => {
        onBroken(message);
        socket.destroy();
      },
    );
  });
  return {
    url: await listenLocally(server, port),
    async close() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
