import { type Context, Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import type { Admission } from "./admission.ts";
import { envelopeSchema } from "./envelope.ts";
import { HttpError } from "./http-error.ts";
import { fromBase64, toBase64 } from "./keys.ts";
import type { Manager } from "./manager.ts";
import type { Metrics } from "./metrics.ts";
import type { PayloadStore } from "./store.ts";

/** The API that the manager implements: Constellation's, or version 1 of Tessera's. */
export type ManagerMode = "constellation" | "tessera";

export interface ApiDependencies {
  readonly manager: Manager;
  readonly metrics: Metrics;
  readonly mode: ManagerMode;
  readonly store: PayloadStore;
}

/** The response to `/version` in tessera mode. It shows that this is a stub and not Tessera. */
export const version = "0.1.0-orrery-stand-in";

/** The maximum request size. It fits a 4 MiB payload that is base64-encoded, encrypted and base64-encoded again. */
const maxBodyBytes = 12 * 1024 * 1024;

const sendSchema = z.object({
  payload: z.base64(),
  from: z.string().optional(),
  to: z.array(z.string()).nullish(),
});

/** Responds with the public keys of all members that this manager knows, in Tessera's format. */
const listKeys = async (context: Context, manager: Manager) =>
  context.json({ keys: (await manager.memberKeys()).map((key) => ({ key })) });

/** Creates the API for other managers. A push and its response are encrypted with the keys of both sides. */
export function createPeerApi(parts: ApiDependencies): Hono {
  const app = createApp(parts);
  app.get("/partyinfo/keys", (context) => listKeys(context, parts.manager));
  app.post("/v1/push", async (context) => {
    const envelope = envelopeSchema.parse(await context.req.json());
    return context.json(await parts.manager.acceptPush(envelope));
  });
  return app;
}

/**
 * Creates the API for monitoring and for clients that sign their own transactions. It accepts payloads but never
 * returns them. Tessera's third-party API has `/storeraw`. With Constellation, clients use `/sendraw` and must name the
 * recipients immediately.
 */
export function createClientApi(parts: ApiDependencies, admission: Pick<Admission, "obstacle">): Hono {
  const { manager, metrics, mode, store } = parts;
  const app = createApp(parts);
  app.get("/healthz", (context) => context.text("ok\n"));
  app.get("/readyz", (context) => context.text(`${admission.obstacle ?? "ok"}\n`, admission.obstacle ? 503 : 200));
  app.get("/metrics", async (context) => context.text(metrics.text(await store.count())));
  app.get("/upcheck", (context) => context.text("I'm up!"));
  app.get("/keys", (context) => context.json({ keys: [{ key: manager.ownKey }] }));
  app.get("/partyinfo/keys", (context) => listKeys(context, manager));
  if (mode === "tessera") {
    app.get("/version", (context) => context.text(version));
    app.post("/storeraw", (context) => storeRaw(context, manager));
  } else {
    app.post("/sendraw", (context) => sendRaw(context, manager));
  }
  return app;
}

/**
 * Creates the API for the GoQuorum node in the same pod. It returns decrypted payloads, so it must not be reachable by
 * anything else. Tessera supports Constellation's endpoints too, and GoQuorum assumes Constellation if `/version` is
 * missing.
 */
export function createNodeApi(parts: ApiDependencies): Hono {
  const { manager, mode } = parts;
  const app = createApp(parts);
  app.get("/upcheck", (context) => context.text("I'm up!"));
  app.post("/sendraw", (context) => sendRaw(context, manager));
  app.get("/receiveraw", async (context) => {
    const { payload } = await requirePayload(manager, context.req.header("c11n-key"));
    return context.body(new Uint8Array(payload), 200, { "content-type": "application/octet-stream" });
  });
  app.post("/send", async (context) => {
    const { payload, from, to } = sendSchema.parse(await context.req.json());
    const key = await manager.send(fromBase64(payload), from, to ?? []);
    return context.json({ key, managedParties: [manager.ownKey], senderKey: manager.ownKey });
  });
  if (mode === "tessera") addTesseraRoutes(app, manager);
  return app;
}

/** Adds the Tessera API 1.0 endpoints that the client in GoQuorum 22.7.4 (private/engine/tessera) also calls. */
function addTesseraRoutes(app: Hono, manager: Manager): void {
  app.get("/version", (context) => context.text(version));
  app.get("/version/api", (context) => context.json(["1.0"]));
  app.get("/keys", (context) => context.json({ keys: [{ key: manager.ownKey }] }));
  app.post("/storeraw", (context) => storeRaw(context, manager));
  app.post("/sendsignedtx", async (context) => {
    const hash = toBase64(new Uint8Array(await context.req.arrayBuffer()));
    const sent = await manager.sendSigned(hash, partiesOf(context));
    return context.text(sent, 200, { tesserasender: manager.ownKey, tesseramanagedparties: manager.ownKey });
  });
  app.get("/transaction/:hash", async (context) => {
    const { payload, sender } = await requirePayload(manager, context.req.param("hash"));
    return context.json({
      payload: toBase64(payload),
      affectedContractTransactions: [],
      execHash: "",
      privacyFlag: 0,
      managedParties: [manager.ownKey],
      senderKey: sender,
    });
  });
  app.get("/transaction/:hash/isSender", async (context) => {
    const { sender } = await requirePayload(manager, context.req.param("hash"));
    return context.text(String(sender === manager.ownKey));
  });
  app.get("/transaction/:hash/participants", async (context) => {
    const { parties } = await requirePayload(manager, context.req.param("hash"));
    return context.text(parties.join(","));
  });
}

/** Handles `POST /sendraw`, which distributes a payload to its recipients. */
async function sendRaw(context: Context, manager: Manager): Promise<Response> {
  const payload = new Uint8Array(await context.req.arrayBuffer());
  return context.text(await manager.send(payload, context.req.header("c11n-from"), partiesOf(context)));
}

/** Handles `POST /storeraw`, which stores a payload for a transaction that is signed elsewhere. */
async function storeRaw(context: Context, manager: Manager): Promise<Response> {
  const { payload, from } = sendSchema.parse(await context.req.json());
  const key = await manager.storeRaw(fromBase64(payload), from);
  return context.json({ key, senderKey: manager.ownKey });
}

/**
 * Returns the decrypted payload for a hash.
 *
 * @throws HttpError 404 if this member is not a party to the payload. GoQuorum does not treat that as an error.
 */
async function requirePayload(manager: Manager, hash = "") {
  const found = await manager.receive(hash);
  if (found === undefined) {
    throw new HttpError(404, `this member is no party to a payload ${hash}`);
  }
  return found;
}

const partiesOf = (context: Context): string[] =>
  (context.req.header("c11n-to") ?? "").split(",").flatMap((key) => (key.trim() === "" ? [] : [key.trim()]));

/** Creates a Hono app that counts its requests and returns errors as JSON. */
function createApp({ metrics }: Pick<ApiDependencies, "metrics">): Hono {
  const app = new Hono();
  app.use(async (context, next) => {
    await next();
    metrics.count("request", `${Math.floor(context.res.status / 100)}xx`);
  });
  app.use(
    bodyLimit({
      maxSize: maxBodyBytes,
      onError: () => {
        throw new HttpError(413, `a request may have ${maxBodyBytes} bytes at most`);
      },
    }),
  );
  app.notFound((context) => errorResponse(context, 404, `there is no ${context.req.method} ${context.req.path}`));
  app.onError((error, context) => {
    if (error instanceof z.ZodError || error instanceof SyntaxError) {
      const problem = error instanceof z.ZodError ? z.prettifyError(error) : error.message;
      return errorResponse(context, 400, `the body of ${context.req.path} is not as agreed: ${problem}`);
    }
    const status = error instanceof HttpError ? error.status : 500;
    log(status >= 500 ? "error" : "warn", "a request failed", { path: context.req.path, problem: messageOf(error) });
    return errorResponse(context, status, messageOf(error));
  });
  return app;
}

/**
 * Sends an error response. The reason is in both a header and the body, because GoQuorum does not always log the body.
 */
function errorResponse(context: Context, status: HttpError["status"], error: string): Response {
  const header = error.replace(/[^\x20-\x7e]+/g, " ").slice(0, 500);
  return context.json({ error }, status, { "orrery-problem": header });
}
