import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, vi } from "vitest";
import type { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { freePorts } from "./ports.ts";

/** Starts the Linux distribution's `docker-registry` on the loopback interface, with its data in a folder. */
export async function startRegistry(home: OrreryHome, folder: string) {
  const tools = await resolveTools(home, ["docker-registry"]);
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const config = join(folder, "config.yml");
  const settings = `version: 0.1\nlog: {level: error}\nstorage: {filesystem: {rootdirectory: ${folder}/data}}\n`;
  await writeFile(config, `${settings}http: {addr: "${address}"}\n`);
  const server = spawn(tools.path("docker-registry"), ["serve", config], { stdio: "ignore" });
  const exited = once(server, "exit");
  const responds = () => fetch(`http://${address}/v2/`).then(({ ok }) => expect(ok).toBe(true));
  await vi.waitFor(responds, { timeout: 60_000, interval: 200 });
  return {
    address,
    async stop(): Promise<void> {
      server.kill();
      await exited;
    },
  };
}
