import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";

/** Simulates an old Node.js version, so that cli/orrery.js starts the bundled Node.js as a child process. */
const oldNode = `Object.defineProperty(process, "versions", { value: { ...process.versions, node: "20.0.0" } })`;

test("on an old Node.js version, the launcher forwards signals to the command", async () => {
  const unresponsiveServer = createServer().listen(0, "127.0.0.1");
  await once(unresponsiveServer, "listening");
  const { port } = unresponsiveServer.address() as AddressInfo;
  const connected = once(unresponsiveServer, "connection");
  const args = ["--import", `data:text/javascript,${encodeURIComponent(oldNode)}`, "cli/orrery.js"];
  const command = ["conformance", "dht", `http://127.0.0.1:${port}`];
  const launcher = spawn(process.execPath, [...args, ...command], { stdio: "ignore" });
  const exited = once(launcher, "exit");
  const [connection] = await connected;
  const disconnected = once(connection.resume(), "close");
  launcher.kill("SIGTERM"); // Requests a graceful stop, which the command cannot do while it waits for a response.
  await delay(1_000);
  launcher.kill("SIGTERM"); // The second signal forces an immediate exit.
  expect(await exited).toEqual([130, null]);
  await disconnected;
  unresponsiveServer.close();
});
