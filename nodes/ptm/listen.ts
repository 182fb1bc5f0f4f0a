import { chmod, rm } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createAdaptorServer } from "@hono/node-server";
import type { Hono } from "hono";
import type { Address } from "./config.ts";

/** Starts a server and resolves once it accepts connections. A stale socket file from a killed process is replaced. */
export async function listen(app: Hono, address: Address): Promise<Server> {
  const server = createAdaptorServer({ fetch: app.fetch }) as Server;
  if ("socket" in address) {
    await rm(address.socket, { force: true });
  }
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen("socket" in address ? { path: address.socket } : address, resolve);
  });
  if ("socket" in address) {
    await chmod(address.socket, 0o660);
  }
  return server;
}

/** Returns the address of a listening server, as `http://host:port` or `unix:/path`. */
export function addressOf(server: Server): string {
  const address = server.address() as AddressInfo | string;
  return typeof address === "string" ? `unix:${address}` : `http://${address.address}:${address.port}`;
}

/** Stops accepting connections and waits for in-flight requests to finish. */
export async function close(server: Server): Promise<void> {
  // Connections become idle as their last requests finish.
  const sweep = setInterval(() => server.closeIdleConnections(), 50);
  await new Promise<void>((resolve) => server.close(() => resolve()));
  clearInterval(sweep);
}
