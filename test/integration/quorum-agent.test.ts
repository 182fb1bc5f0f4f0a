import { type ChildProcess, spawn } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { z } from "zod";
import { groupKey } from "../../components/kubernetes/identity.ts";
import { buildGroupKeys, identityOf } from "../../components/quorum/keys.ts";
import { buildNetworkFiles } from "../../components/quorum/quorum-plan.ts";
import { quorum } from "../../schema/systems/quorum.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";

/** These tests run the agent with real clients on single-node networks: genesis, block production and error reports. */
const key = (group: string): string => groupKey("01".repeat(32), "quorum", group);
const keys = buildGroupKeys(key);
type NetworkInput = Omit<z.input<typeof quorum.network>, "system">;

let folder: string;
let agent: string;
const bins = new Map<string, string>();
const started: Node[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-quorum-"));
  const tools = await resolveTools(OrreryHome.fromEnvironment(), ["goquorum", "geth", "quorum-agent"]);
  agent = tools.path("orrery-quorum");
  for (const client of ["goquorum", "geth"]) {
    const bin = join(folder, `bin-${client}`);
    await mkdir(bin);
    await symlink(tools.path(`${client}-geth`), join(bin, "geth"));
    bins.set(client, bin);
  }
});

afterAll(async () => {
  await Promise.all(started.map((node) => node.stop()));
  await rm(folder, { recursive: true, force: true });
});

/** Returns ports that were free at the time of the call. */
async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer();
      await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
      return server;
    }),
  );
  const ports = servers.map((server) => (server.address() as { readonly port: number }).port);
  await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
  return ports;
}

class Node {
  readonly #child: ChildProcess;
  readonly rpc: number;
  readonly #agent: number;
  log = "";
  constructor(child: ChildProcess, rpc: number, agentPort: number) {
    this.#child = child;
    this.rpc = rpc;
    this.#agent = agentPort;
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk) => (this.log += String(chunk)));
  }

  get exitCode(): Promise<number | null> {
    const { exitCode } = this.#child;
    return exitCode !== null ? Promise.resolve(exitCode) : new Promise((done) => this.#child.once("exit", done));
  }

  async ready(): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.#agent}/readyz`);
    return response.ok ? "ready" : await response.text();
  }

  async call(method: string, ...params: readonly unknown[]): Promise<unknown> {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const headers = { "content-type": "application/json" };
    const response = await fetch(`http://127.0.0.1:${this.rpc}`, { method: "POST", headers, body });
    return ((await response.json()) as { readonly result?: unknown }).result;
  }

  async stop(): Promise<number | null> {
    this.#child.kill("SIGTERM");
    return await this.exitCode;
  }
}

/** Starts a single-node network in a folder. `change` can modify its files before the agent starts. */
async function start(
  name: string,
  network: NetworkInput,
  change?: (nodeFolder: string) => Promise<void>,
): Promise<Node> {
  const section = quorum.network.parse({ system: "quorum", nodes: 1, accounts: 1, bootnode: false, ...network });
  const documents = buildNetworkFiles(section, "ns", keys);
  const [rpc = 0, ws = 0, p2p = 0, raft = 0, metrics = 0, health = 0] = await freePorts(6);
  const document = { ...JSON.parse(documents.network), ports: { rpc, ws, p2p, raft, metrics } };
  const nodeFolder = join(folder, name);
  await mkdir(join(nodeFolder, "run"), { recursive: true });
  await writeFile(join(nodeFolder, "network.json"), JSON.stringify(document));
  await writeFile(join(nodeFolder, "genesis.json"), documents.genesis);
  await writeFile(join(nodeFolder, "origin.json"), documents.origin);
  await writeFile(join(nodeFolder, "group-key"), keys.node);
  await change?.(nodeFolder);
  const child = spawn(agent, ["node"], {
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      PATH: `${bins.get(section.client)}`,
      HOME: join(nodeFolder, "run"),
      QUORUM_POD_NAME: "quorum-0",
      QUORUM_POD_IP: "127.0.0.1",
      QUORUM_GROUP_KEY_FILE: join(nodeFolder, "group-key"),
      QUORUM_NETWORK_FILE: join(nodeFolder, "network.json"),
      QUORUM_GENESIS_DIR: nodeFolder,
      QUORUM_DATA_DIR: join(nodeFolder, "data"),
      QUORUM_RUN_DIR: join(nodeFolder, "run"),
      QUORUM_LISTEN: `127.0.0.1:${health}`,
    },
  });
  const node = new Node(child, rpc, health);
  started.push(node);
  return node;
}

describe("the Quorum agent on a single-node network", () => {
  test.each([
    ["goquorum", "qbft"],
    ["goquorum", "ibft"],
    ["goquorum", "clique"],
    ["geth", "clique"],
  ] as const)(
    "runs %s with %s consensus, reports readiness, and exits cleanly on SIGTERM",
    async (client, consensus) => {
      const node = await start(`${client}-${consensus}`, { client, consensus });
      await eventually(
        "ready",
        () => node.ready(),
        (status) => status === "ready",
      );
      expect(Number(await node.call("eth_blockNumber"))).toBeGreaterThan(0);
      expect(await node.call("net_version")).toBe("1337");
      // The block has the default gas limit.
      expect(await node.call("eth_getBlockByNumber", "0x1", false)).toMatchObject({ gasLimit: "0x1c9c3800" });
      const { address } = identityOf(keys.node, "node", 0);
      const validatorsMethod = consensus === "clique" ? "clique_getSigners" : "istanbul_getValidators";
      expect(JSON.stringify(await node.call(validatorsMethod, null)).toLowerCase()).toBe(
        `["${address.toLowerCase()}"]`,
      );
      expect(await node.call("admin_nodeInfo")).toBeUndefined(); // Only the agent can use the admin API.
      expect(await node.stop()).toBe(0);
    },
  );

  test("exits with an error if its key is missing, and starts once the key exists", async () => {
    const nodeWithoutKey = await start("no-key", {}, (nodeFolder) => rm(join(nodeFolder, "group-key")));
    expect(await nodeWithoutKey.exitCode).toBe(1);
    expect(nodeWithoutKey.log).toMatch(/no key yet: .*group-key.*it comes with the Secret/);
    const node = await start("no-key", {});
    await eventually(
      "ready",
      () => node.ready(),
      (status) => status === "ready",
    );
  });

  test("rejects a key that belongs to another Pulumi stack", async () => {
    const node = await start("other-key", {}, (nodeFolder) => writeFile(join(nodeFolder, "group-key"), key("account")));
    expect(await node.exitCode).toBe(1);
    expect(node.log).toMatch(/Secret and ConfigMap are of different stacks/);
  });

  test("rejects a volume that contains another chain, and preserves the data", async () => {
    const first = await start("chains", {});
    await eventually(
      "a block",
      () => first.call("eth_blockNumber"),
      (height) => Number(height) > 0,
    );
    await first.stop();
    const other = await start("chains", { chainId: 7 });
    expect(await other.exitCode).toBe(1);
    expect(other.log).toMatch(/the volume holds a chain with another first block/);
    const restarted = await start("chains", {});
    await eventually(
      "the chain continues",
      () => restarted.call("eth_blockNumber"),
      (height) => Number(height) > 1,
    );
  });

  test("waits and logs a message while its node is missing from the member list", async () => {
    const node = await start("absent", {}, async (nodeFolder) => {
      const document = JSON.parse(await readFile(join(nodeFolder, "network.json"), "utf8")) as { members: unknown[] };
      document.members = [];
      await writeFile(join(nodeFolder, "network.json"), JSON.stringify(document));
    });
    await eventually(
      "the log message about waiting",
      async () => node.log,
      (log) => log.includes("waiting for node 0 to be in the network's document: it has 0 members"),
    );
    expect(await node.ready()).toMatch(/geth does not answer yet/);
    await node.stop();
  });
});
