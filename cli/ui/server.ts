import { randomBytes, timingSafeEqual } from "node:crypto";
import { createServer } from "node:http";
import { getRequestListener } from "@hono/node-server";
import { type Context, Hono } from "hono";
import { secureHeaders } from "hono/secure-headers";
import { listenLocally } from "../../engine/network/cluster/listen.ts";
import { InputError, messageOf } from "../../schema/errors.ts";
import { createLinks, type Links } from "./links.ts";
import { createRoutes } from "./pages.ts";

export interface UiServerOptions {
  /** The results folder. */
  readonly results: string;
  /** @default any free port */
  readonly port?: number;
  readonly warn: (text: string) => void;
}

export interface UiServer {
  /** The server's origin. The paths in `links` add the access token. */
  readonly url: string;
  readonly links: Links;
  close(): Promise<void>;
}

/**
 * Serves the read-only web UI on 127.0.0.1. Every request must have the access token in its URL.
 *
 * @throws EnvironmentError if the port is in use
 */
export async function serveUi({ results, port = 0, warn }: UiServerOptions): Promise<UiServer> {
  const token = randomBytes(18).toString("base64url");
  const links = createLinks(`/${token}`);
  const stop = new AbortController();
  const app = new Hono();
  app.use(secureHeaders({ contentSecurityPolicy: { frameAncestors: ["'none'"] }, strictTransportSecurity: false }));
  app.use(async (context, next) => rejectUnauthorized(context, token) ?? (await next()));
  app.route(`/${token}`, createRoutes(results, links, warn, stop.signal));
  app.notFound((context) => context.text("There is no such page.\n", 404));
  app.onError((error, context) => {
    if (!(error instanceof InputError))
      warn(`the page failed at ${context.req.path.replace(token, "…")}: ${messageOf(error)}`);
    return context.text(`${messageOf(error)}\n`, error instanceof InputError ? 404 : 500);
  });
  const server = createServer(getRequestListener(app.fetch));
  return {
    url: await listenLocally(server, port),
    links,
    async close() {
      stop.abort();
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/**
 * Returns a 403 response for a request that has a foreign Host header (DNS rebinding), is cross-origin or lacks the
 * token.
 */
function rejectUnauthorized(context: Context, token: string): Response | undefined {
  const host = context.req.header("host") ?? "";
  const origin = context.req.header("origin");
  const name = host.replace(/:\d+$/, "");
  if (!["127.0.0.1", "localhost", "[::1]"].includes(name)) {
    return context.text("This page is served only to 127.0.0.1 and localhost.\n", 403);
  }
  if (origin !== undefined && origin !== `http://${host}`) {
    return context.text("Another web site may not read this page.\n", 403);
  }
  const given = Buffer.from(context.req.path.split("/")[1] ?? "");
  const wanted = Buffer.from(token);
  if (given.length === wanted.length && timingSafeEqual(given, wanted)) return undefined;
  return context.text("The URL has no valid token. `orrery ui` prints the full URL.\n", 403);
}
