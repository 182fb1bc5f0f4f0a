/**
 * A DHT member built on js-libp2p, with the HTTP API of a parsec server. It provides and looks up content at a
 * scheduler's request, and reports the duration. README.md describes how it differs from nodes/dht.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import { createDhtApi } from "./api.ts";
import { Member } from "./member.ts";
import { Registration } from "./registration.ts";
import { readSettings } from "./settings.ts";

/** The time after SIGTERM at which the process exits, even if work is still in progress. */
const stopTimeoutMs = 4_500;

async function main(): Promise<void> {
  const settings = readSettings(process.env);
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => stop.abort());

  const member = await Member.start(settings);
  const registration =
    settings.database === undefined ? undefined : new Registration(settings.database, settings, member.id);
  const server = createServer(createDhtApi(member, () => member.unready ?? registration?.unready));
  server.listen(settings.httpPort);
  await once(server, "listening");
  const { podName: pod, fleet, address, peerPort, httpPort } = settings;
  log("info", "started", { pod, peer: member.id, fleet, client: "js", address, peerPort, httpPort });

  const registered = registration?.run(() => member.unready === undefined, stop.signal);
  if (!stop.signal.aborted) await once(stop.signal, "abort");
  log("info", "stopping");
  setTimeout(() => process.exit(0), stopTimeoutMs);
  const serverClosed = new Promise((resolve) => server.close(resolve));
  await Promise.all([registered, serverClosed]);
  await member.stop();
}

try {
  await main();
  process.exit(0); // libp2p leaves timers running, which would keep the process alive.
} catch (error) {
  log("error", "the member cannot run", { problem: messageOf(error) });
  process.exit(error instanceof z.ZodError ? 3 : 1);
}
