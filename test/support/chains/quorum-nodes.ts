import { setTimeout as sleep } from "node:timers/promises";
import type { KubeConfig } from "@kubernetes/client-node";
import { queryPod } from "../pod-proxy.ts";

/** The fields of a block that the tests use. */
export interface Block {
  readonly number: number;
  readonly hash: string;
}

/** A client for the nodes of a Quorum network, which connects through the API server's proxy. */
export class QuorumNodes {
  readonly #config: KubeConfig;
  readonly #namespace: string;
  readonly #podOf: (ordinal: number) => string;

  /** @param podOf Returns a node's pod name. The default assumes that one StatefulSet contains all nodes. */
  constructor(config: KubeConfig, namespace: string, podOf = (ordinal: number): string => `quorum-${ordinal}`) {
    this.#config = config;
    this.#namespace = namespace;
    this.#podOf = podOf;
  }

  /** @throws Error if the node does not respond, or responds with an error. */
  async call(ordinal: number, method: string, ...params: readonly unknown[]): Promise<unknown> {
    const target = { namespace: this.#namespace, pod: this.#podOf(ordinal), port: 8545 };
    const response = (await queryPod(this.#config, target, "", { jsonrpc: "2.0", id: 1, method, params })) as {
      readonly result?: unknown;
      readonly error?: { readonly message: string };
    };
    if (response.error !== undefined) throw new Error(`${method} at node ${ordinal}: ${response.error.message}`);
    return response.result;
  }

  async block(ordinal: number, blockTag: number | "latest" = "latest"): Promise<Block> {
    const name = blockTag === "latest" ? blockTag : `0x${blockTag.toString(16)}`;
    const block = await this.call(ordinal, "eth_getBlockByNumber", name, false);
    if (block === null) throw new Error(`node ${ordinal} has no block ${blockTag} yet`);
    const { number, hash } = block as { readonly number: string; readonly hash: string };
    return { number: Number(number), hash };
  }

  async height(ordinal: number): Promise<number> {
    return (await this.block(ordinal)).number;
  }

  /** Waits until a node has reached the height `from + by`. */
  async waitForGrowth(ordinal: number, from: number, by: number): Promise<void> {
    await eventually(
      `node ${ordinal} reaches height ${from + by}`,
      () => this.height(ordinal),
      (height) => height >= from + by,
    );
  }

  /** Returns the lowercase address of a block's proposer, by default for the latest block. Requires QBFT or IBFT. */
  async author(ordinal: number, number?: number): Promise<string> {
    const blockTag = number === undefined ? null : `0x${number.toString(16)}`;
    const signers = (await this.call(ordinal, "istanbul_getSignersFromBlock", blockTag)) as { readonly Author: string };
    return signers.Author.toLowerCase();
  }

  async peers(ordinal: number): Promise<number> {
    return Number(await this.call(ordinal, "net_peerCount"));
  }
}

/**
 * Polls until the result satisfies a condition.
 *
 * @throws Error with the last result if the condition is not satisfied within five minutes
 */
export async function eventually<T>(
  description: string,
  poll: () => Promise<T>,
  condition: (value: T) => boolean,
): Promise<T> {
  let last: unknown;
  for (const deadlineMs = Date.now() + 300_000; Date.now() < deadlineMs; await sleep(500)) {
    try {
      const value = await poll();
      if (condition(value)) return value;
      last = value;
    } catch (error) {
      last = error;
    }
  }
  throw new Error(
    `${description}: timed out after five minutes; last: ${last instanceof Error ? last.message : JSON.stringify(last)}`,
  );
}
