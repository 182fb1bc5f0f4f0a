import type { Endpoint } from "../../schema/run/spec.ts";
import type { MemberRequest } from "../core/exchange.ts";
import { MemberClient } from "../core/member-client.ts";
import type { NodeRpc } from "./rpc.ts";
import type { Way } from "./sender.ts";
import { signPrivateTransaction } from "./transaction.ts";

/** A private-transaction manager did not take a payload. */
export class PayloadRefusal extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The private-transaction manager of one node, by the client interface of nodes/ptm. */
export interface PrivateNode {
  readonly node: NodeRpc;
  /** The way of a transaction whose data is what {@link store} returned. */
  readonly way: Way;
  /**
   * Leaves a payload with the manager.
   *
   * @returns its digest on the chain, 64 bytes.
   * @throws PayloadRefusal when the manager did not take it in time.
   */
  store(payload: Uint8Array, limitMs: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/**
 * Finds out which interface a node's manager has. With Tessera's, a payload is left there and the node has it given to the
 * parties; with Constellation's it is given to them at once.
 *
 * @param partner The node that this one shares its private transactions with.
 * @throws Error when the network has no private-transaction managers, or this one does not answer.
 */
export async function openPrivateNode(node: NodeRpc, partner: Endpoint): Promise<PrivateNode> {
  const url = node.endpoint.attributes?.ptmUrl;
  const party = partner.attributes?.ptm;
  if (url === undefined || party === undefined) {
    throw new Error(
      `${node.endpoint.pod} and ${partner.pod} have no private-transaction managers that drivers can reach; give the network privacy: tessera`,
    );
  }
  const manager = new MemberClient(node.endpoint, { url });
  const close = () => manager.close();
  const version = await manager.attempt({ method: "GET", path: "/version" }, setUpLimitMs);
  if (version.kind === "failure") {
    await close();
    throw new Error(`the private-transaction manager of ${node.endpoint.pod} does not answer: ${version.code}`);
  }
  const sign: Way["sign"] = (transaction, account) => signPrivateTransaction(transaction, account.key);
  const store = async (request: Pick<MemberRequest, "path" | "headers" | "body">, limitMs: number) => {
    const attempt = await manager.attempt({ method: "POST", ...request }, limitMs);
    if (attempt.kind === "failure") {
      const code = attempt.code === "timeout" ? "timeout" : "ptm_unreachable";
      throw new PayloadRefusal(code, `the manager did not answer: ${attempt.code}`);
    }
    if (attempt.status !== 200) throw new PayloadRefusal(`ptm_${attempt.status}`, attempt.body);
    return attempt.body;
  };
  if (version.status === 200) {
    const parameters: Way["parameters"] = ({ raw }) => [raw, { privateFor: [party] }];
    return {
      node,
      close,
      way: { sign, method: "eth_sendRawPrivateTransaction", parameters, node },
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
    way: { sign, method: "eth_sendRawTransaction", parameters: ({ raw }) => [raw], node },
    store: async (payload, limitMs) => {
      const request = { path: "/sendraw", headers: { "c11n-to": party }, body: Buffer.from(payload) };
      return new Uint8Array(Buffer.from(await store(request, limitMs), "base64"));
    },
  };
}

const setUpLimitMs = 5_000;
