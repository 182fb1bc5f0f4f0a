import { once } from "node:events";
import { createServer, type RequestListener, type ServerResponse } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { WebSocketServer } from "ws";
import { crashCommand } from "../../../workloads/conductor/faults/signal-scripts.ts";
import type { BareApiServer } from "./api-server.ts";

async function listen(listener: RequestListener, port = 0) {
  const server = createServer(listener).listen(port, "127.0.0.1");
  await once(server, "listening");
  const stop = () => {
    server.closeAllConnections();
    server.close();
  };
  return { server, stop, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

/** Starts a single key-value store on the loopback interface that serves the requests for all members. */
export function startSharedStore(port: number) {
  const values = new Map<string | undefined, string>();
  return listen(async (incoming, response) => {
    if (incoming.method === "PUT") values.set(incoming.url, await text(incoming));
    response.writeHead(values.has(incoming.url) || incoming.url === "/" ? 200 : 404).end(values.get(incoming.url));
  }, port);
}

/** Answers a request for the log of a container that wrote one line when it started, and has never restarted. */
function serveLog(query: URLSearchParams, response: ServerResponse): void {
  response.writeHead(query.get("previous") === "true" ? 400 : 200).write("2026-01-01T00:00:00.000000000Z started\n");
  if (query.get("follow") !== "true") response.end();
}

/** Returns a listener that forwards requests to an API server as its administrator. */
export function forwardTo(api: BareApiServer): RequestListener {
  const { clusters, users } = JSON.parse(api.kubeconfig());
  const { server: upstream, "certificate-authority-data": certificate } = clusters[0].cluster;
  const ca = Buffer.from(certificate, "base64");
  return (incoming, response) => {
    const headers = { ...incoming.headers, authorization: `Bearer ${users[0].user.token}` };
    const forwarded = request(
      `${upstream}${incoming.url}`,
      { method: incoming.method, headers, ca },
      (upstreamResponse) => {
        response.writeHead(upstreamResponse.statusCode ?? 502, upstreamResponse.headers).flushHeaders();
        upstreamResponse.on("error", () => response.destroy()).pipe(response);
      },
    );
    incoming.pipe(forwarded).on("error", () => response.destroy());
    response.once("close", () => response.writableFinished || forwarded.destroy());
  };
}

/**
 * Forwards the conductor's requests to an API server with fake nodes. There is no kubelet, so the proxy serves the logs,
 * and simulates the container crash of a kill fault. Any other command succeeds without output.
 */
export async function startKubeletProxy(api: BareApiServer) {
  const forward = forwardTo(api);
  const proxy = await listen((incoming, response) => {
    const { pathname, searchParams } = new URL(incoming.url ?? "", "http://proxy");
    if (pathname.endsWith("/log")) return serveLog(searchParams, response);
    forward(incoming, response);
  });
  const sockets = new WebSocketServer({ server: proxy.server, handleProtocols: () => "v5.channel.k8s.io" });
  sockets.on("connection", async (client, { url = "" }) => {
    if (new URL(url, "http://proxy").searchParams.getAll("command").at(-1) === crashCommand.command.at(-1)) {
      const state = { terminated: { exitCode: 137, reason: "Error" } };
      const patch = [{ op: "replace", path: "/status/containerStatuses/0/state", value: state }];
      await api.send("PATCH", url.replace(/\/exec\?.*/, "/status"), patch, "application/json-patch+json");
      client.send(Buffer.from("\u0001stopped 1\nkilled 1\n"));
    }
    client.send(Buffer.from(`\u0003${JSON.stringify({ status: "Success" })}`));
  });
  return proxy;
}
