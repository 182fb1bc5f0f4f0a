import { messageOf } from "../../../schema/errors.ts";
import type { NetworkEvidence } from "../../../schema/links/links.ts";
import type { AgentConnection, AgentReport, WantedPod } from "./agent-connection.ts";
import type { AgentDirectory } from "./agent-directory.ts";

/** A pod as its agent is to have it, and the node that this agent is on. */
interface Placed {
  readonly node: string;
  readonly wanted: WantedPod;
}

type Lost = (node: string, reason: string) => void;

/** The agents of the nodes that have members, as far as they can be reached. No request waits for any other node. */
export class Agents {
  readonly #directory: AgentDirectory;
  readonly #lost: Lost;
  readonly #connections = new Map<string, AgentConnection>();
  /** The nodes that had pods in the last request. */
  #occupied: ReadonlySet<string> = new Set();
  readonly #usage = new Map<string, NetworkEvidence["agents"][number]>();
  /** By node, why its agent could not be connected to. */
  readonly #refusals = new Map<string, string>();

  /** @param lost Called when a connection ends, which undoes all changes of that agent */
  constructor(directory: AgentDirectory, lost: Lost) {
    this.#directory = directory;
    this.#lost = lost;
  }

  get isEmpty(): boolean {
    return this.#connections.size === 0;
  }

  get usage(): NetworkEvidence["agents"] {
    return [...this.#usage.values()];
  }

  /**
   * Connects to agents that are new, or were started again.
   *
   * @returns true when there were some
   */
  async find(nodes: readonly string[]): Promise<boolean> {
    const missing = [...new Set(nodes)].filter((node) => !this.#connections.has(node));
    return (await Promise.all(missing.map((node) => this.#connect(node)))).includes(true);
  }

  /**
   * Sends each agent the links of its node's pods.
   *
   * @param groups The addresses that the pods' `groups` refer to
   * @returns what could not be done, by pod
   */
  async set(pods: readonly Placed[], groups: readonly (readonly string[])[]): Promise<Map<string, string>> {
    const failed = new Map(
      pods
        .filter(({ node }) => !this.#connections.has(node))
        .map(({ node, wanted }) => [wanted.pod, this.#refusals.get(node) ?? `there is no agent on ${node}`]),
    );
    const byNode = Map.groupBy(pods, ({ node }) => node);
    for (const [node, agent] of this.#connections) {
      if (this.#occupied.has(node) && !byNode.has(node)) void agent.set([]).catch(() => agent.close());
    }
    this.#occupied = new Set(byNode.keys());
    await this.#askOccupied(async (agent) => {
      const own = (byNode.get(agent.node) ?? []).map(({ wanted }) => wanted);
      const needed = own.some((pod) => pod.groups.length > 0) ? groups : [];
      for (const [pod, what] of Object.entries(await agent.set(own, needed))) failed.set(pod, what);
    });
    return failed;
  }

  /** Counts of each agent since the last time. */
  async report(): Promise<(AgentReport & { readonly node: string })[]> {
    const reports: (AgentReport & { readonly node: string })[] = [];
    await this.#askOccupied(async (agent) => {
      const { node } = agent;
      const report = await agent.report();
      const { cpuMs, pods } = report;
      const overrun = Object.values(pods).reduce((sum, { queueFull, bufferFull }) => sum + queueFull + bufferFull, 0);
      this.#usage.set(node, { node, cpuMs, overrun });
      reports.push({ ...report, node });
    });
    return reports;
  }

  /** Has all links be as the cluster made them; false where it is not known to have come to that. */
  async release(): Promise<boolean> {
    const ends = await Promise.allSettled(this.#inUse.map((agent) => agent.set([])));
    for (const agent of this.#connections.values()) agent.close();
    return ends.every((one) => one.status === "fulfilled" && Object.keys(one.value).length === 0);
  }

  get #inUse(): AgentConnection[] {
    return [...this.#connections.values()].filter(({ node }) => this.#occupied.has(node));
  }

  async #connect(node: string): Promise<boolean> {
    try {
      const agent = await this.#directory.connect(node, false);
      this.#connections.set(node, agent);
      this.#refusals.delete(node);
      void agent.closed.then((reason) => {
        this.#connections.delete(node);
        if (this.#occupied.has(node)) this.#lost(node, reason);
      });
      return true;
    } catch (error) {
      this.#refusals.set(node, messageOf(error));
      return false;
    }
  }

  /** An agent that does not answer counts as lost, which is reported when its connection has ended. */
  async #askOccupied(ask: (agent: AgentConnection) => Promise<void>): Promise<void> {
    await Promise.all(this.#inUse.map((agent) => ask(agent).catch(() => agent.close())));
  }
}
