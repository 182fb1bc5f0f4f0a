import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { checkServer } from "../../workloads/dht/conformance.ts";
import { freePorts } from "../support/ports.ts";

describe("a DHT network of Go and JavaScript members", () => {
  const jsProgram = resolve("nodes/dht-js/main.ts");
  const processes: ChildProcess[] = [];
  let folder = "";

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-dht-js-"));
    await writeFile(join(folder, "group-key"), randomBytes(32).toString("hex"));
  });
  afterEach(async () => {
    await Promise.all(processes.map(stop));
    await rm(folder, { recursive: true });
  });

  test("every member finds the records that the other members published", async () => {
    const goProgram = (await resolveTools(OrreryHome.fromEnvironment(), ["dht"])).path("orrery-dht");
    const programs = [[goProgram], [process.execPath, jsProgram], [process.execPath, jsProgram]];
    const ports = await freePorts(2 * programs.length);
    const urls = programs.map(([program = "", ...args], index) => {
      const [peerPort, httpPort] = ports.slice(2 * index);
      const environment = {
        DHT_POD_NAME: `dht-${index}`,
        DHT_GROUP_KEY_FILE: join(folder, "group-key"),
        DHT_POD_IP: "127.0.0.1",
        DHT_PEER_PORT: String(peerPort),
        DHT_HTTP_PORT: String(httpPort),
        DHT_READY_PEERS: "2",
        DHT_BOOTSTRAP: `dht-0@localhost:${ports[0]}`,
      };
      processes.push(spawn(program, args, { env: environment, stdio: "ignore" }));
      return `http://127.0.0.1:${httpPort}`;
    });
    for (const url of urls) await ready(url);

    for (const url of urls) {
      const { CID: cid, Error: error } = await post(`${url}/provide`, { Content: randomBytes(32).toString("base64") });
      expect(error).toBe("");
      await sleep(200); // Gives the other members time to store the record, because they send no acknowledgment.
      const { id } = await jsonOf(await fetch(`${url}/peer`));
      for (const other of urls.filter((candidate) => candidate !== url)) {
        expect(await post(`${other}/retrieve/${cid}`, {})).toMatchObject({ Error: "", Records: 1, Provider: id });
      }
    }
    expect((await checkServer(urls[1] ?? "")).filter(({ problem }) => problem !== undefined)).toEqual([]);

    const start = performance.now();
    expect(await stop(processes[1])).toBe(0);
    expect(performance.now() - start).toBeLessThan(5_000);
  });
});

const jsonOf = async (response: Response) => (await response.json()) as Record<string, unknown>;

const post = async (url: string, body: object) =>
  await jsonOf(await fetch(url, { method: "POST", body: JSON.stringify(body) }));

async function ready(url: string): Promise<void> {
  for (;;) {
    const response = await fetch(`${url}/readiness`).catch(() => undefined);
    if (response?.ok === true) return;
    await sleep(100);
  }
}

/** Stops a process and returns its exit code. */
async function stop(child: ChildProcess | undefined): Promise<number | null | undefined> {
  if (child !== undefined && child.exitCode === null && child.signalCode === null) {
    child.kill("SIGTERM");
    await once(child, "exit");
  }
  return child?.exitCode;
}
