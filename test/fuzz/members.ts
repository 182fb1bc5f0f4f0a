import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { memberPublicKey } from "../../components/kubernetes/identity.ts";
import { freePort, until } from "../support/process-harness.ts";

/** Running members that are written in Rust. The first member receives the malformed input. */
export interface Members {
  readonly port: number;
  /** Stops the members. */
  readonly close: () => Promise<void>;
}

/** The address space limit of each member, in KiB. A member that exceeds the limit crashes. */
const maxKiB = 2 ** 20;

/** Starts a program with a memory limit and a one-hour timeout, in case the test exits without stopping it. */
function start(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): ChildProcess {
  const limited = `ulimit -v ${maxKiB}; exec timeout 1h "$0" "$@"`;
  return spawn("sh", ["-c", limited, program, ...args], { env: { ...process.env, ...env }, stdio: "ignore" });
}

async function waitUntilReady(port: number, started: readonly ChildProcess[], folder?: string): Promise<Members> {
  await until(async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok);
  return {
    port,
    async close() {
      for (const child of started) {
        child.kill();
        if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
      }
      if (folder !== undefined) await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Starts a key-value store with three members. */
export async function kvMembers(program: string): Promise<Members> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-kv-"));
  const groupKey = "5e".repeat(32);
  const ports = await Promise.all([0, 1, 2].map(async () => ({ http: await freePort(), peer: await freePort() })));
  const peers = ports.map(({ peer }, ordinal) => {
    return { ordinal, host: "127.0.0.1", port: peer, publicKey: memberPublicKey(groupKey, "replica", ordinal) };
  });
  await writeFile(join(folder, "peers.json"), JSON.stringify({ configurationId: 1, peers, members: [0, 1, 2] }));
  await writeFile(join(folder, "group-key"), groupKey);
  const started = ports.map(({ http, peer }, ordinal) =>
    start(program, [], {
      KV_POD_NAME: `kv-${ordinal}`,
      KV_PEERS_FILE: join(folder, "peers.json"),
      KV_GROUP_KEY_FILE: join(folder, "group-key"),
      KV_DATA_DIR: join(folder, `data-${ordinal}`),
      KV_HTTP_ADDR: `127.0.0.1:${http}`,
      KV_PEER_ADDR: `127.0.0.1:${peer}`,
    }),
  );
  return await waitUntilReady(ports[0]?.http ?? 0, started, folder);
}

/** Starts two mesh peers and their coordinator. */
export async function meshMembers(program: string): Promise<Members> {
  const startProcess = async (...args: readonly string[]) => {
    const peer = await freePort();
    const http = await freePort();
    return { peer, http, child: start(program, [...args, "--peer-port", `${peer}`, "--http-port", `${http}`]) };
  };
  const coordinator = await startProcess("coordinator", "--peers", "2", "--graph", "ring");
  const startPeer = (name: string) =>
    startProcess("peer", "--name", name, "--coordinator", `127.0.0.1:${coordinator.peer}`);
  const first = await startPeer("mesh-0");
  const second = await startPeer("mesh-1");
  return await waitUntilReady(first.http, [coordinator.child, first.child, second.child]);
}
