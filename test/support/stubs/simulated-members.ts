import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { WebSocketServer } from "ws";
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

/**
 * Forwards the conductor's requests to an API server with fake nodes. There is no kubelet to run a command in a pod, so
 * the proxy handles an exec request by simulating the container crash of a kill fault.
 */
export async function startKubeletProxy(api: BareApiServer) {
  const { clusters, users } = JSON.parse(api.kubeconfig());
  const { server: upstream, "certificate-authority-data": certificate } = clusters[0].cluster;
  const ca = Buffer.from(certificate, "base64");
  const proxy = await listen((incoming, response) => {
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
  });
  const sockets = new WebSocketServer({ server: proxy.server, handleProtocols: () => "v5.channel.k8s.io" });
  sockets.on("connection", async (client, { url = "" }) => {
    const state = { terminated: { exitCode: 137, reason: "Error" } };
    const patch = [{ op: "replace", path: "/status/containerStatuses/0/state", value: state }];
    await api.send("PATCH", url.replace(/\/exec\?.*/, "/status"), patch, "application/json-patch+json");
    client.send(Buffer.from("\u0001stopped 1\nkilled 1\n"));
    client.send(Buffer.from(`\u0003${JSON.stringify({ status: "Success" })}`));
  });
  return proxy;
}
