import { readFile } from "node:fs/promises";
import {
  type ServerType,
  serve,
  upgradeWebSocket,
  type WebSocketLike,
  type WebSocketServerLike,
} from "@hono/node-server";
import { type Context, Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { secureHeaders } from "hono/secure-headers";
import type { WSEvents } from "hono/ws";
import { type WebSocket, WebSocketServer } from "ws";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import { CallRejectedError } from "./contract.ts";
import { type RaceController, UnavailableError } from "./course.ts";

const files = {
  "/": ["index.html", "text/html; charset=utf-8"],
  "/page.css": ["page.css", "text/css; charset=utf-8"],
  "/app.js": ["app.js", "text/javascript; charset=utf-8"],
  "/icon.svg": ["icon.svg", "image/svg+xml"],
} as const;

const playerSchema = z.int().min(0).max(31);
const betSchema = z.strictObject({ player: playerSchema, horse: z.int().min(0), amount: z.int().min(1).max(1e9) });
const readySchema = z.strictObject({ player: playerSchema });

/**
 * The maximum send buffer of a WebSocket client. A slower client is disconnected, and gets the latest state when it
 * reconnects.
 */
const maxBufferedBytes = 1_000_000;

/** A server that is listening. */
export interface RunningServer {
  readonly port: number;
  /** Closes the WebSocket connections and waits for in-flight requests. */
  close(): Promise<void>;
}

/** Serves the page, its API, and the live state on the WebSocket `/live`. */
export async function startServer(course: RaceController, port: number): Promise<RunningServer> {
  const readers = new WebSocketServer({ noServer: true, maxPayload: 1_024 });
  const app = await createApp(course);
  const heartbeat = setInterval(() => {
    for (const reader of readers.clients) reader.ping(); // Without pings, proxies close idle connections.
  }, 20_000);
  const server = await new Promise<ServerType>((resolve, reject) => {
    const started = serve({ fetch: app.fetch, port, websocket: { server: readers as WebSocketServerLike } }, () =>
      resolve(started),
    );
    started.once("error", reject);
  });
  const address = server.address();
  return {
    port: typeof address === "object" && address !== null ? address.port : port,
    async close() {
      clearInterval(heartbeat);
      const all = [...readers.clients];
      for (const reader of all) reader.close(1001, "the server stops");
      const forceCloseTimer = setTimeout(() => all.forEach((reader) => void reader.terminate()), 2_000);
      await new Promise((resolve) => server.close(resolve));
      clearTimeout(forceCloseTimer);
    },
  };
}

async function createApp(course: RaceController): Promise<Hono> {
  const app = new Hono();
  app.use(
    secureHeaders({
      contentSecurityPolicy: {
        defaultSrc: ["'none'"],
        scriptSrc: ["'self'"],
        styleSrc: ["'self'"],
        imgSrc: ["'self'"],
        connectSrc: ["'self'"],
        baseUri: ["'none'"],
        formAction: ["'none'"],
        frameAncestors: ["'none'"],
      },
      // TLS terminates at the ingress, and browsers warn about these headers over plain HTTP.
      strictTransportSecurity: false,
      crossOriginOpenerPolicy: false,
      originAgentCluster: false,
    }),
  );
  for (const [path, [name, type]] of Object.entries(files)) {
    const body = await readFile(new URL(`page/${name}`, import.meta.url), "utf8");
    app.get(path, (c) => c.body(body, 200, { "content-type": type, "cache-control": "no-cache" }));
  }
  app.get("/healthz", (c) => c.text("ok\n"));
  app.get("/readyz", (c) => (course.ready ? c.text("ok\n") : c.text("the race is not on the chain yet\n", 503)));
  app.get("/api/state", (c) => c.body(course.text, 200, { "content-type": "application/json" }));
  const tooLarge = (c: Context) => c.json({ error: "The body may have 4,096 bytes." }, 413);
  app.use("/api/*", bodyLimit({ maxSize: 4_096, onError: tooLarge }));
  app.post("/api/bets", async (c) => {
    const { player, horse, amount } = await bodyOf(c, betSchema);
    return c.json(await course.act(player, "placeBet", [horse, amount]), 201);
  });
  app.post("/api/ready", async (c) => c.json(await course.act((await bodyOf(c, readySchema)).player, "setReady")));
  app.get(
    "/live",
    async (c, next) => (isCrossOrigin(c) ? c.json({ error: "This page may not listen here." }, 403) : await next()),
    upgradeWebSocket(() => liveStateHandlers(course)),
  );
  app.onError((error, c) => errorResponse(error, c));
  return app;
}

/** Returns WebSocket handlers that send the current state and then every update until the connection closes. */
function liveStateHandlers(course: RaceController): WSEvents<WebSocketLike> {
  let stop = () => {};
  return {
    onOpen(_event, { raw }) {
      const reader = raw as WebSocket; // The server was created with the `ws` library.
      reader.send(course.text);
      stop = course.listen((text) => {
        if (reader.bufferedAmount > maxBufferedBytes) reader.terminate();
        else reader.send(text);
      });
    },
    onClose: () => stop(),
  };
}

class BadRequest extends Error {}

/**
 * Parses a same-origin JSON request body. Other content types are rejected, because cross-origin pages can send them
 * without a CORS preflight.
 */
async function bodyOf<T>(c: Context, schema: z.ZodType<T>): Promise<T> {
  if (isCrossOrigin(c) || c.req.header("content-type")?.startsWith("application/json") !== true) {
    throw new BadRequest("The body must be application/json and come from this page.");
  }
  const body: unknown = await c.req.json().catch(() => undefined);
  const parsed = schema.safeParse(body);
  if (!parsed.success) throw new BadRequest(z.prettifyError(parsed.error));
  return parsed.data;
}

/** Returns true if the `Origin` header names a different host. */
function isCrossOrigin(c: Context): boolean {
  const origin = c.req.header("origin");
  return origin !== undefined && (!URL.canParse(origin) || new URL(origin).host !== c.req.header("host"));
}

function errorResponse(error: Error, c: Context): Response {
  if (error instanceof BadRequest) return c.json({ error: error.message }, 400);
  if (error instanceof CallRejectedError) return c.json({ error: error.message }, 409);
  if (error instanceof UnavailableError) return c.json({ error: error.message }, 503);
  log("error", "a request failed", { path: c.req.path, problem: messageOf(error) });
  return c.json({ error: `The chain did not take it: ${messageOf(error)}` }, 502);
}
