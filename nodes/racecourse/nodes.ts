import type { JsonRpcProvider } from "ethers";
import { messageOf } from "../../schema/errors.ts";
import { createRpcProvider } from "./contract.ts";

/** The status of a node, as reported by the node itself. */
export interface NodeStatus {
  readonly name: string;
  readonly up: boolean;
  /** The reason why the node is down. */
  readonly problem?: string;
  readonly client?: string | undefined;
  readonly height?: number;
  readonly peers?: number | undefined;
  /** `validator`, `observer`, or a role specific to the consensus algorithm. Omitted if the node does not report it. */
  readonly role?: string | undefined;
  readonly consensus?: string | undefined;
}

/** The number of polls between refreshes of a node's client, role and consensus, which rarely change. */
const identityRefreshPolls = 10;

/** A node of the network and its last known status. */
export class WatchedNode {
  readonly rpc: JsonRpcProvider;
  status: NodeStatus;
  #pollCount = 0;
  #pendingRefresh: Promise<void> | undefined;

  constructor(url: string) {
    this.rpc = createRpcProvider(url);
    this.status = { name: nameOf(url), up: false, problem: "not asked yet" };
  }

  /**
   * Refreshes the node's status, or waits for a refresh that is in progress. Never throws: an unreachable node is
   * reported as down.
   */
  async refresh(): Promise<void> {
    this.#pendingRefresh ??= this.#fetchStatus().finally(() => {
      this.#pendingRefresh = undefined;
    });
    await this.#pendingRefresh;
  }

  async #fetchStatus(): Promise<void> {
    const { name } = this.status;
    try {
      const height = await this.rpc.getBlockNumber();
      const peers = await this.#tryCall("net_peerCount");
      const steady =
        this.status.up && this.#pollCount % identityRefreshPolls !== 0 ? this.status : await this.#identity();
      this.#pollCount += 1;
      const { client, role, consensus } = steady;
      this.status = { name, up: true, height, peers: peers && Number(peers), client, role, consensus };
    } catch (error) {
      this.status = { name, up: false, problem: `it does not answer: ${messageOf(error)}` };
    }
  }

  /** Detects the node's client, role and consensus algorithm from the RPC methods that it supports. */
  async #identity(): Promise<Pick<NodeStatus, "client" | "role" | "consensus">> {
    const client = await this.#tryCall("web3_clientVersion");
    const raft = await this.#tryCall("raft_role");
    if (raft) return { client, consensus: "raft", role: raft };
    const validators = await this.#tryCall("istanbul_getValidators", "latest");
    const members = validators ?? (await this.#tryCall("clique_getSigners", "latest"));
    if (members === undefined) return { client };
    const own = await this.#tryCall(validators === undefined ? "eth_coinbase" : "istanbul_nodeAddress");
    const isMember = members.some((member: string) => member.toLowerCase() === own?.toLowerCase());
    const consensus = validators === undefined ? "clique" : "istanbul";
    return { client, consensus, role: isMember ? "validator" : "observer" };
  }

  /** Calls an RPC method, and returns undefined if the method is unsupported or fails. */
  #tryCall(method: string, ...params: string[]) {
    return this.rpc.send(method, params).catch(() => undefined);
  }
}

/** Returns the node with the highest block among the nodes that are up. */
export function nodeWithHighestBlock(nodes: readonly WatchedNode[]): WatchedNode | undefined {
  const up = nodes.filter(({ status }) => status.up);
  return up.toSorted((a, b) => (b.status.height ?? 0) - (a.status.height ?? 0))[0];
}

/**
 * Returns a display name for a node: the first label of its host name, or `host:port` for localhost and IP addresses.
 */
function nameOf(url: string): string {
  const { hostname, port } = new URL(url);
  return /^[\d.]+$/.test(hostname) || hostname === "localhost"
    ? `${hostname}:${port}`
    : (hostname.split(".")[0] ?? url);
}
