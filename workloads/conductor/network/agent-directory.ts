import { lookup } from "node:dns/promises";
import { formatNameList, messageOf } from "../../../schema/errors.ts";
import { AgentConnection } from "./agent-connection.ts";

export interface AgentService {
  /** A DNS name that resolves to the addresses of all agents. */
  readonly host: string;
  readonly port: number;
}

/**
 * Finds the agent of a node. It queries all unknown addresses concurrently, so a hung agent on another node causes no
 * delay.
 */
export class AgentDirectory {
  readonly #service: AgentService;
  readonly #token: string;
  /** The agent addresses by node name. */
  readonly #addresses = new Map<string, string>();
  /** The in-flight queries for an agent's node name, by address. */
  readonly #pendingQueries = new Map<string, Promise<string>>();

  constructor(service: AgentService, token: string) {
    this.#service = service;
    this.#token = token;
  }

  /**
   * Connects to the agent of a node.
   *
   * @param isForMember Whether the connection is for a member fault rather than for link faults
   * @throws Error if the node has no agent, or its agent rejects the connection
   */
  async connect(node: string, isForMember: boolean): Promise<AgentConnection> {
    const open = async (address: string) => {
      const agent = await AgentConnection.open(address, this.#service.port, this.#token, isForMember);
      if (agent.node === node) return agent;
      agent.close();
      throw new Error(`the agent at ${address} is on ${agent.node}, not on ${node}`);
    };
    const known = this.#addresses.get(node);
    // The agent may have been replaced.
    const agent = known === undefined ? undefined : await open(known).catch(() => undefined);
    if (agent !== undefined) return agent;
    if (this.#addresses.get(node) === known) this.#addresses.delete(node);
    return await open(await this.#find(node));
  }

  async #find(node: string): Promise<string> {
    const missing = `there is no agent on ${node}`;
    const found = await lookup(this.#service.host, { all: true }).catch((error: unknown) => {
      throw new Error(`${missing}; ${messageOf(error)}`);
    });
    const known = new Map([...this.#addresses].map(([other, address]) => [address, other]));
    const refusals: string[] = [];
    const attempts = found.map(async ({ address }) => {
      const agentNode =
        known.get(address) ??
        (await this.#nodeAt(address).catch((error: unknown) => void refusals.push(`${address}: ${messageOf(error)}`)));
      if (agentNode !== node) throw new Error(missing);
      return address;
    });
    return await Promise.any(attempts).catch(() => {
      throw new Error(refusals.length === 0 ? missing : `${missing}; ${formatNameList(refusals.sort())}`);
    });
  }

  #nodeAt(address: string): Promise<string> {
    const ask = async () => {
      const agent = await AgentConnection.open(address, this.#service.port, this.#token, true);
      agent.close();
      this.#addresses.set(agent.node, address);
      return agent.node;
    };
    const asking = this.#pendingQueries.get(address) ?? ask().finally(() => this.#pendingQueries.delete(address));
    this.#pendingQueries.set(address, asking);
    return asking;
  }
}
