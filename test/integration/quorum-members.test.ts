import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { createConnection } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Wallet } from "ethers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { groupKey, memberKey } from "../../components/kubernetes/identity.ts";
import { buildGroupKeys } from "../../components/quorum/keys.ts";
import { buildNetworkFiles } from "../../components/quorum/quorum-plan.ts";
import { quorum } from "../../schema/systems/quorum.ts";
import type { QuorumSection } from "../../schema/systems/quorum-network.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { execute } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";

/**
 * These tests add and remove members of a running chain. They run the agent with real GoQuorum nodes without
 * Kubernetes, each in a separate network namespace on one bridge. They rewrite network.json as `up` does in a cluster.
 */
const key = (group: string): string => groupKey("01".repeat(32), "quorum", group);
const keys = buildGroupKeys(key);
/** The `ip` command of iproute2, which the local cluster also requires. */
const iproute = "ip";
const hub = `oq${process.pid}`;
const addressOf = (ordinal: number): string => `198.18.77.${10 + ordinal}`;

let folder: string;
let agent: string;
let geth: string;
let consensus: QuorumSection["consensus"];
const running = new Map<number, ChildProcess>();

async function ip(...args: readonly string[]): Promise<void> {
  const outcome = await execute(iproute, args);
  if (outcome.code !== 0) throw new Error(`ip ${args.join(" ")}: ${outcome.stderr}`);
}

/** Creates a network namespace with one address and connects it to the bridge. */
async function addNamespace(ordinal: number): Promise<void> {
  const namespace = `${hub}-${ordinal}`;
  const port = `v${ordinal}`;
  await ip("netns", "add", namespace);
  await ip("-n", namespace, "link", "add", "e0", "type", "veth", "peer", "name", port, "netns", hub);
  await ip("-n", namespace, "address", "add", `${addressOf(ordinal)}/24`, "dev", "e0");
  await ip("-n", namespace, "link", "set", "e0", "up");
  await ip("-n", namespace, "link", "set", "lo", "up");
  await ip("-n", hub, "link", "set", port, "master", "bridge", "up");
}

/** Writes the network's member list. The genesis files are written only if `isInitial` is true. */
async function publish(nodes: number, validators: number, isInitial = false): Promise<void> {
  const input = { consensus, accounts: 1, bootnode: false, nodes, validators };
  const section = quorum.network.parse({ system: "quorum", ...input });
  const documents = buildNetworkFiles(section, "ns", keys);
  const network = JSON.parse(documents.network) as { readonly members: { readonly ordinal: number; host: string }[] };
  for (const member of network.members) member.host = addressOf(member.ordinal);
  await writeFile(join(folder, "network.json"), JSON.stringify(network));
  if (!isInitial) return;
  await writeFile(join(folder, "genesis.json"), documents.genesis);
  await writeFile(join(folder, "origin.json"), documents.origin);
}

async function start(ordinal: number): Promise<void> {
  const nodeFolder = join(folder, `node-${ordinal}`);
  await mkdir(join(nodeFolder, "run"), { recursive: true });
  const child = spawn(iproute, ["netns", "exec", `${hub}-${ordinal}`, agent, "node"], {
    stdio: "ignore",
    env: {
      PATH: `${join(folder, "bin")}:${process.env.PATH}`,
      HOME: join(nodeFolder, "run"),
      QUORUM_POD_NAME: `quorum-${ordinal}`,
      QUORUM_POD_IP: addressOf(ordinal),
      QUORUM_GROUP_KEY_FILE: join(folder, "group-key"),
      QUORUM_NETWORK_FILE: join(folder, "network.json"),
      QUORUM_GENESIS_DIR: folder,
      QUORUM_DATA_DIR: join(nodeFolder, "data"),
      QUORUM_RUN_DIR: join(nodeFolder, "run"),
      QUORUM_LISTEN: "0.0.0.0:8080",
    },
  });
  running.set(ordinal, child);
}

async function stop(ordinal: number): Promise<void> {
  const child = running.get(ordinal);
  running.delete(ordinal);
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.kill("SIGTERM");
  await exited;
}

/** Calls a node over its IPC socket, which is a file and is therefore reachable from outside the network namespace. */
async function call(ordinal: number, method: string, ...params: readonly unknown[]): Promise<unknown> {
  const socket = createConnection(join(folder, `node-${ordinal}`, "run", "geth.ipc"));
  socket.setTimeout(10_000, () => socket.destroy(new Error(`${method}: no answer within 10 s`)));
  socket.write(`${JSON.stringify({ jsonrpc: "2.0", id: 1, method, params })}\n`);
  let text = "";
  for await (const chunk of socket) {
    text += String(chunk);
    if (!text.endsWith("\n")) continue;
    const { result, error } = JSON.parse(text) as { readonly result: unknown; readonly error?: object };
    if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  }
  throw new Error(`${method}: the connection was closed`);
}

const height = async (ordinal: number): Promise<number> => Number(await call(ordinal, "eth_blockNumber"));
const blockHash = async (ordinal: number, number: number): Promise<string> => {
  const block = await call(ordinal, "eth_getBlockByNumber", `0x${number.toString(16)}`, false);
  return (block as { readonly hash: string }).hash;
};
const validators = async (): Promise<number> => ((await call(0, "istanbul_getValidators", null)) as string[]).length;
const waitForGrowth = async (ordinal: number, from: number): Promise<number> =>
  await eventually(
    `node ${ordinal} has more than block ${from}`,
    () => height(ordinal),
    (current) => current > from + 2,
  );
const waitForValidators = async (count: number): Promise<number> =>
  await eventually(`${count} validators`, validators, (current) => current === count);

/** Starts a chain of three nodes, each with a separate data folder. */
async function startChain(algorithm: typeof consensus): Promise<void> {
  consensus = algorithm;
  folder = await mkdtemp(join(tmpdir(), "orrery-members-"));
  await mkdir(join(folder, "bin"));
  await symlink(geth, join(folder, "bin", "geth"));
  await writeFile(join(folder, "group-key"), keys.node);
  await publish(3, 3, true);
  for (const ordinal of [0, 1, 2]) await start(ordinal);
}

async function stopChain(): Promise<void> {
  for (const ordinal of [...running.keys()]) await stop(ordinal);
  await rm(folder, { recursive: true, force: true });
}

describe.skipIf(!cluster.available)("membership changes in a running chain", () => {
  beforeAll(async () => {
    const tools = await resolveTools(OrreryHome.fromEnvironment(), ["goquorum", "quorum-agent"]);
    agent = tools.path("orrery-quorum");
    geth = tools.path("goquorum-geth");
    await ip("netns", "add", hub);
    await ip("-n", hub, "link", "add", "bridge", "type", "bridge");
    await ip("-n", hub, "link", "set", "bridge", "up");
    for (const ordinal of [0, 1, 2, 3, 4]) await addNamespace(ordinal);
  });

  afterAll(async () => {
    for (const ordinal of [0, 1, 2, 3, 4]) await execute(iproute, ["netns", "delete", `${hub}-${ordinal}`]);
    await execute(iproute, ["netns", "delete", hub]);
  });

  describe("with QBFT", () => {
    let genesisHash: string;
    let checkpoint: { readonly number: number; readonly hash: string };

    beforeAll(async () => {
      await startChain("qbft");
      const number = await waitForGrowth(0, 0);
      genesisHash = await blockHash(0, 0);
      checkpoint = { number: number - 1, hash: await blockHash(0, number - 1) };
    });
    afterAll(stopChain);

    test("a new observer syncs the complete chain and follows it without producing blocks", async () => {
      await publish(4, 3);
      await start(3);
      await waitForGrowth(3, checkpoint.number);
      expect(await blockHash(3, 0)).toBe(genesisHash);
      expect(await blockHash(3, checkpoint.number)).toBe(checkpoint.hash);
      expect(await call(3, "eth_mining")).toBe(false);
      expect(await validators()).toBe(3);
    });

    test("an observer and a new node are voted in as validators, and the new node keeps syncing after it is voted out again", async () => {
      await publish(5, 5);
      await start(4);
      await waitForValidators(5);
      await publish(5, 4);
      await waitForValidators(4);
      await waitForGrowth(4, await height(4));
    });

    test("three validators continue the same chain after the two added nodes are removed", async () => {
      await publish(3, 3);
      await stop(4);
      await stop(3);
      await waitForValidators(3);
      for (const ordinal of [0, 1, 2]) await waitForGrowth(ordinal, await height(ordinal));
      expect(await blockHash(0, checkpoint.number)).toBe(checkpoint.hash);
    });
  });

  describe("with Raft", () => {
    const sender = new Wallet(`0x${memberKey(keys.account, "account", 0, "secp256k1")}`);
    let nonce = 0;
    /** Sends a transaction, for which Raft creates a block. Returns the block's hash once the given node has it. */
    const extend = async (ordinal: number): Promise<string> => {
      const transfer = { to: sender.address, gasLimit: 21_000, gasPrice: 0, chainId: 1337, type: 0, nonce };
      await call(0, "eth_sendRawTransaction", await sender.signTransaction(transfer));
      nonce += 1;
      await eventually(
        `block ${nonce} at node ${ordinal}`,
        () => height(ordinal),
        (current) => current === nonce,
      );
      return await blockHash(ordinal, nonce);
    };
    /** Waits until the cluster has `count` members and all are connected, and returns their Raft IDs. */
    const members = async (count: number): Promise<number[]> => {
      const group = await eventually(
        `${count} members`,
        async () => (await call(0, "raft_cluster")) as { readonly raftId: number; readonly nodeActive: boolean }[],
        (list) => list.length === count && list.every(({ nodeActive }) => nodeActive),
      );
      return group.map(({ raftId }) => raftId).sort();
    };

    beforeAll(async () => {
      await startChain("raft");
      await members(3);
    });
    afterAll(stopChain);

    test("a new member syncs the complete chain, is removed from the member list when it leaves, and can rejoin", async () => {
      await extend(2);
      await publish(4, 4);
      await start(3);
      expect(await members(4)).toEqual([1, 2, 3, 4]);
      expect(await extend(3)).toBe(await blockHash(0, 2));
      await stop(3);
      await publish(3, 3);
      expect(await members(3)).toEqual([1, 2, 3]);
      await extend(1);
      await publish(4, 4);
      await start(3);
      expect(await members(4)).toEqual([1, 2, 3, 5]);
      expect(await extend(3)).toBe(await blockHash(0, 4));
      expect(await blockHash(3, 3)).toBe(await blockHash(0, 3));
    });

    test("an initial member restarts and receives new blocks while another member is down", async () => {
      await stop(2);
      await stop(1);
      await start(1);
      expect(await extend(1)).toBe(await blockHash(0, 5));
    });
  });
});
