import { setTimeout as sleep } from "node:timers/promises";
import type { NodeRpc } from "../../presets/evm/rpc.ts";
import type { TransactionRoute } from "../../presets/evm/sender.ts";
import { signPrivateTransaction } from "../../presets/evm/transaction.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { MemberRequest } from "../core/exchange.ts";
import { MemberClient } from "../core/member-client.ts";

/** Thrown if a private transaction manager does not accept a payload. */
export class PayloadRejectedError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** A client for one node's private transaction manager, using the client interface of nodes/ptm. */
export interface PrivateNode {
  readonly node: NodeRpc;
  /** The route for a transaction whose data is a digest returned by {@link store}. */
  readonly route: TransactionRoute;
  /**
   * Stores a payload in the manager.
   *
   * @returns the payload's 64-byte digest, which goes on the chain.
   * @throws PayloadRejectedError if the manager did not accept the payload in time.
   */
  store(payload: Uint8Array, limitMs: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/**
 * Detects the API of a node's private transaction manager and returns a client for it. With Tessera's API, the payload
 * is stored first and the node triggers its distribution to the parties. With Constellation's API, it is distributed
 * immediately.
 *
 * @param partner The node with which this node shares its private transactions.
 * @param discoveryMs The time that the two managers get to learn each other's keys.
 * @throws Error if the network has no private transaction managers, or this node's manager does not respond.
 */
export async function openPrivateNode(node: NodeRpc, partner: Endpoint, discoveryMs = 60_000): Promise<PrivateNode> {
  const url = node.endpoint.attributes?.ptmUrl;
  const party = partner.attributes?.ptm;
  if (url === undefined || party === undefined) {
    throw new Error(
      `${node.endpoint.pod} and ${partner.pod} have no private-transaction managers that drivers can reach; give the network privacy: tessera`,
    );
  }
  await Promise.all([waitForKey(node.endpoint, partner, discoveryMs), waitForKey(partner, node.endpoint, discoveryMs)]);
  const manager = new MemberClient(node.endpoint, { url });
  const close = () => manager.close();
  const version = await manager.attempt({ method: "GET", path: "/version" }, setUpLimitMs);
  if (version.kind === "failure") {
    await close();
    throw new Error(`the private-transaction manager of ${node.endpoint.pod} does not answer: ${version.code}`);
  }
  const sign: TransactionRoute["sign"] = (transaction, account) => signPrivateTransaction(transaction, account.key);
  const store = async (request: Pick<MemberRequest, "path" | "headers" | "body">, limitMs: number) => {
    const attempt = await manager.attempt({ method: "POST", ...request }, limitMs);
    if (attempt.kind === "failure") {
      const code = attempt.code === "timeout" ? "timeout" : "ptm_unreachable";
      throw new PayloadRejectedError(code, `the manager did not answer: ${attempt.code}`);
    }
    if (attempt.status !== 200) throw new PayloadRejectedError(`ptm_${attempt.status}`, attempt.body);
    return attempt.body;
  };
  if (version.status === 200) {
    const parameters: TransactionRoute["parameters"] = ({ raw }) => [raw, { privateFor: [party] }];
    return {
      node,
      close,
      route: { sign, method: "eth_sendRawPrivateTransaction", parameters, node },
      store: async (payload, limitMs) => {
        const body = JSON.stringify({ payload: Buffer.from(payload).toString("base64") });
        const headers = { "content-type": "application/json" };
        const { key } = JSON.parse(await store({ path: "/storeraw", headers, body }, limitMs)) as { key: string };
        return new Uint8Array(Buffer.from(key, "base64"));
      },
    };
  }
  return {
    node,
    close,
    route: { sign, method: "eth_sendRawTransaction", parameters: ({ raw }) => [raw], node },
    store: async (payload, limitMs) => {
      const request = { path: "/sendraw", headers: { "c11n-to": party }, body: Buffer.from(payload) };
      return new Uint8Array(Buffer.from(await store(request, limitMs), "base64"));
    },
  };
}

const setUpLimitMs = 5_000;

/**
 * Waits while a member's manager lists the keys that it knows, and a party's key is not among them. Tessera is ready
 * before it has exchanged keys with its peers. Any other response ends the wait, and the first payload then shows the problem.
 */
async function waitForKey(member: Endpoint, party: Endpoint, limitMs: number): Promise<void> {
  const url = member.attributes?.ptmUrl;
  const key = party.attributes?.ptm;
  if (url === undefined || key === undefined) return;
  const manager = new MemberClient(member, { url });
  const endMs = performance.now() + limitMs;
  try {
    do {
      const attempt = await manager.attempt({ method: "GET", path: "/partyinfo/keys" }, setUpLimitMs);
      if (attempt.kind === "failure" || attempt.status !== 200) return;
      const { keys } = JSON.parse(attempt.body) as { keys: { key: string }[] };
      if (keys.some((known) => known.key === key)) return;
      await sleep(500);
    } while (performance.now() < endMs);
  } finally {
    await manager.close();
  }
  throw new Error(
    `the private-transaction manager of ${member.pod} has not learned the key of ${party.pod} within ${limitMs / 1_000} s; read the logs of the container ptm in both pods`,
  );
}
