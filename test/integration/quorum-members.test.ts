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
 * Members come and go while the chain goes on: the agent with real GoQuorum nodes, each in a network namespace of its own
 * on one bridge, without Kubernetes. The document is what `up` changes in a cluster.
 */
const key = (group: string): string => groupKey("01".repeat(32), "quorum", group);
const keys = buildGroupKeys(key);
/** Comes from iproute2, as the local cluster needs it too. */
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

/** A namespace with one address, linked to the bridge. */
async function addSpace(ordinal: number): Promise<void> {
  const space = `${hub}-${ordinal}`;
  const port = `v${ordinal}`;
  await ip("netns", "add", space);
  await ip("-n", space, "link", "add", "e0", "type", "veth", "peer", "name", port, "netns", hub);
  await ip("-n", space, "address", "add", `${addressOf(ordinal)}/24`, "dev", "e0");
  await ip("-n", space, "link", "set", "e0", "up");
  await ip("-n", space, "link", "set", "lo", "up");
  await ip("-n", hub, "link", "set", port, "master", "bridge", "up");
}

/** Writes who belongs to the network; the first block is that of the first time. */
async function publish(nodes: number, validators: number, first = false): Promise<void> {
  const written = { consensus, accounts: 1, bootnode: false, nodes, validators };
  const section = quorum.network.parse({ system: "quorum", ...written });
  const documents = buildNetworkFiles(section, "ns", keys);
  const network = JSON.parse(documents.network) as { readonly members: { readonly ordinal: number; host: string }[] };
  for (const member of network.members) member.host = addressOf(member.ordinal);
  await writeFile(join(folder, "network.json"), JSON.stringify(network));
  if (!first) return;
  await writeFile(join(folder, "genesis.json"), documents.genesis);
  await writeFile(join(folder, "origin.json"), documents.origin);
}

async function start(ordinal: number): Promise<void> {
  const place = join(folder, `node-${ordinal}`);
  await mkdir(join(place, "run"), { recursive: true });
  const child = spawn(iproute, ["netns", "exec", `${hub}-${ordinal}`, agent, "node"], {
    stdio: "ignore",
    env: {
      PATH: `${join(folder, "bin")}:${process.env.PATH}`,
      HOME: join(place, "run"),
      QUORUM_POD_NAME: `quorum-${ordinal}`,
      QUORUM_POD_IP: addressOf(ordinal),
      QUORUM_GROUP_KEY_FILE: join(folder, "group-key"),
      QUORUM_NETWORK_FILE: join(folder, "network.json"),
      QUORUM_GENESIS_DIR: folder,
      QUORUM_DATA_DIR: join(place, "data"),
      QUORUM_RUN_DIR: join(place, "run"),
      QUORUM_LISTEN: "0.0.0.0:8080",
    },
  });
  running.set(ordinal, child);
}

async function stop(ordinal: number): Promise<void> {
  const child = running.get(ordinal);
  running.delete(ordinal);
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, "exit");
  child.kill("SIGTERM");
  await ended;
}

/** Asks a node over its socket, which is a file and so is reached from outside its namespace. */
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
  throw new Error(`${method}: the connection ended`);
}

const height = async (ordinal: number): Promise<number> => Number(await call(ordinal, "eth_blockNumber"));
const blockHash = async (ordinal: number, number: number): Promise<string> => {
  const block = await call(ordinal, "eth_getBlockByNumber", `0x${number.toString(16)}`, false);
  return (block as { readonly hash: string }).hash;
};
const validators = async (): Promise<number> => ((await call(0, "istanbul_getValidators", null)) as string[]).length;
const grows = async (ordinal: number, from: number): Promise<number> =>
  await eventually(
    `node ${ordinal} has more than block ${from}`,
    () => height(ordinal),
    (now) => now > from + 2,
  );
const decides = async (count: number): Promise<number> =>
  await eventually(`${count} validators`, validators, (now) => now === count);

/** Begins a chain of three nodes, with a volume each in a folder of its own. */
async function begin(by: typeof consensus): Promise<void> {
  consensus = by;
  folder = await mkdtemp(join(tmpdir(), "orrery-members-"));
  await mkdir(join(folder, "bin"));
  await symlink(geth, join(folder, "bin", "geth"));
  await writeFile(join(folder, "group-key"), keys.node);
  await publish(3, 3, true);
  for (const ordinal of [0, 1, 2]) await start(ordinal);
}

async function end(): Promise<void> {
  for (const ordinal of [...running.keys()]) await stop(ordinal);
  await rm(folder, { recursive: true, force: true });
}

describe.skipIf(!cluster.available)("members of a running chain", () => {
  beforeAll(async () => {
    const tools = await resolveTools(OrreryHome.fromEnvironment(), ["goquorum", "quorum-agent"]);
    agent = tools.path("orrery-quorum");
    geth = tools.path("goquorum-geth");
    await ip("netns", "add", hub);
    await ip("-n", hub, "link", "add", "bridge", "type", "bridge");
    await ip("-n", hub, "link", "set", "bridge", "up");
    for (const ordinal of [0, 1, 2, 3, 4]) await addSpace(ordinal);
  });

  afterAll(async () => {
    for (const ordinal of [0, 1, 2, 3, 4]) await execute(iproute, ["netns", "delete", `${hub}-${ordinal}`]);
    await execute(iproute, ["netns", "delete", hub]);
  });

  describe("of qbft", () => {
    let first: string;
    let mark: { readonly number: number; readonly hash: string };

    beforeAll(async () => {
      await begin("qbft");
      const number = await grows(0, 0);
      first = await blockHash(0, 0);
      mark = { number: number - 1, hash: await blockHash(0, number - 1) };
    });
    afterAll(end);

    test("an observer that joins gets the whole chain, follows it, and takes no part in making blocks", async () => {
      await publish(4, 3);
      await start(3);
      await grows(3, mark.number);
      expect(await blockHash(3, 0)).toBe(first);
      expect(await blockHash(3, mark.number)).toBe(mark.hash);
      expect(await call(3, "eth_mining")).toBe(false);
      expect(await validators()).toBe(3);
    });

    test("it is voted in with another that joins, and the other is voted out again and follows as an observer", async () => {
      await publish(5, 5);
      await start(4);
      await decides(5);
      await publish(5, 4);
      await decides(4);
      await grows(4, await height(4));
    });

    test("when both are gone three validators go on with the same chain", async () => {
      await publish(3, 3);
      await stop(4);
      await stop(3);
      await decides(3);
      for (const ordinal of [0, 1, 2]) await grows(ordinal, await height(ordinal));
      expect(await blockHash(0, mark.number)).toBe(mark.hash);
    });
  });

  describe("of raft", () => {
    const player = new Wallet(`0x${memberKey(keys.account, "account", 0, "secp256k1")}`);
    let nonce = 0;
    /** Raft makes a block for a transaction. Answers its hash, once a node has it. */
    const extend = async (ordinal: number): Promise<string> => {
      const transfer = { to: player.address, gasLimit: 21_000, gasPrice: 0, chainId: 1337, type: 0, nonce };
      await call(0, "eth_sendRawTransaction", await player.signTransaction(transfer));
      nonce += 1;
      await eventually(
        `block ${nonce} at node ${ordinal}`,
        () => height(ordinal),
        (now) => now === nonce,
      );
      return await blockHash(ordinal, nonce);
    };
    /** Numbers of the members, once there are so many and all are connected. */
    const members = async (count: number): Promise<number[]> => {
      const group = await eventually(
        `${count} members`,
        async () => (await call(0, "raft_cluster")) as { readonly raftId: number; readonly nodeActive: boolean }[],
        (list) => list.length === count && list.every(({ nodeActive }) => nodeActive),
      );
      return group.map(({ raftId }) => raftId).sort();
    };

    beforeAll(async () => {
      await begin("raft");
      await members(3);
    });
    afterAll(end);

    test("one that joins gets the whole chain; when it is gone the others take it off the list; it may come back", async () => {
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

    test("a member of the beginning is restarted while another is away", async () => {
      await stop(2);
      await stop(1);
      await start(1);
      expect(await extend(1)).toBe(await blockHash(0, 5));
    });
  });
});
