import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { planImages } from "../../../targets/images.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { silentProgress } from "../../../toolchain/progress.ts";

describe("planImages", () => {
  /** Listens on loopback until the test ends. */
  const listen = async (onConnection: (socket: Socket) => void): Promise<string> => {
    const sockets = new Set<Socket>();
    const server = createServer((socket) => {
      sockets.add(socket.on("error", () => {}));
      onConnection(socket);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
      server.close();
    });
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  /** Plans two images from a registry, using an empty Orrery home folder. */
  const plan = async (registry: string) => {
    const home = new OrreryHome({ root: await mkdtemp(join(tmpdir(), "orrery-plan-")) });
    onTestFinished(() => rm(home.root, { recursive: true }));
    const notes: string[] = [];
    const references = { kv: `${registry}/kv:1`, shell: `${registry}/shell:1` };
    const progress = { ...silentProgress, note: (text: string) => void notes.push(text) };
    const options = { home, released: references };
    return {
      ...(await planImages({ images: {}, options: {} }, ["kv", "shell"], progress, options)),
      notes,
      references,
    };
  };
  const respond = (socket: Socket) =>
    socket.once("data", () => socket.end("HTTP/1.1 401 Unauthorized\r\ncontent-length: 0\r\n\r\n"));

  test.each([
    ["responds", respond],
    ["responds slowly", (socket: Socket) => void setTimeout(() => respond(socket), 1_000)],
  ])("pulls images from a registry that %s", async (_, onConnection) => {
    const { build, pull, notes, references } = await plan(await listen(onConnection));
    expect(build).toEqual([]);
    expect(pull).toEqual([
      { reference: references.kv, otherwise: "kv" },
      { reference: references.shell, otherwise: "shell" },
    ]);
    expect(notes).toEqual([]);
  });

  test("builds the images after a single probe if the registry closes the connection or never responds", async () => {
    let connections = 0;
    for (const handleSocket of [(socket: Socket) => void socket.destroy(), () => {}]) {
      connections = 0;
      const registry = await listen((socket) => {
        connections += 1;
        handleSocket(socket);
      });
      const { build, pull, notes } = await plan(registry);
      expect([build, pull]).toEqual([["kv", "shell"], []]);
      expect(notes).toEqual([
        expect.stringContaining(`kv is built here: ${registry}`),
        expect.stringContaining("shell"),
      ]);
      expect(connections).toBe(1);
    }
  });
});
