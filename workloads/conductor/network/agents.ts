import { messageOf } from "../../../schema/errors.ts";
import type { NetworkEvidence } from "../../../schema/links/links.ts";
import type { AgentConnection, AgentReport, DesiredPodLinks } from "./agent-connection.ts";
import type { AgentDirectory } from "./agent-directory.ts";

/** The desired link state of a pod, and the node whose agent applies it. */
interface PodLinksOnNode {
  readonly node: string;
  readonly wanted: DesiredPodLinks;
}

type AgentLostHandler = (node: string, reason: string) => void;

/**
 * The connections to the reachable agents on nodes that run members. No request waits for an agent on any other node.
 */
export class Agents {
  readonly #directory: AgentDirectory;
  readonly #lost: AgentLostHandler;
  readonly #connections = new Map<string, AgentConnection>();
  /** The nodes that had pods in the last request. */
  #occupied: ReadonlySet<string> = new Set();
  readonly #usage = new Map<string, NetworkEvidence["agents"][number]>();
  /** Why the connection to each node's agent failed. */
  readonly #refusals = new Map<string, string>();

  /** @param lost Called when a connection closes, which reverts all changes of that agent */
  constructor(directory: AgentDirectory, lost: AgentLostHandler) {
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
   * Connects to the agents of nodes that have no connection, such as new or restarted agents.
   *
   * @returns whether any connection was opened
   */
  async find(nodes: readonly string[]): Promise<boolean> {
    const missing = [...new Set(nodes)].filter((node) => !this.#connections.has(node));
    return (await Promise.all(missing.map((node) => this.#connect(node)))).includes(true);
  }

  /**
   * Sends each agent the links of its node's pods.
   *
   * @param groups The addresses that the pods' `groups` refer to
   * @returns the error for each pod whose links could not be changed
   */
  async set(pods: readonly PodLinksOnNode[], groups: readonly (readonly string[])[]): Promise<Map<string, string>> {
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
    await this.#requestEach(async (agent) => {
      const nodePods = (byNode.get(agent.node) ?? []).map(({ wanted }) => wanted);
      const needed = nodePods.some((pod) => pod.groups.length > 0) ? groups : [];
      for (const [pod, what] of Object.entries(await agent.set(nodePods, needed))) failed.set(pod, what);
    });
    return failed;
  }

  /** Returns each agent's probe counts since its last report. */
  async report(): Promise<(AgentReport & { readonly node: string })[]> {
    const reports: (AgentReport & { readonly node: string })[] = [];
    await this.#requestEach(async (agent) => {
      const { node } = agent;
      const report = await agent.report();
      const { cpuMs, pods } = report;
      const overrun = Object.values(pods).reduce((sum, { queueFull, bufferFull }) => sum + queueFull + bufferFull, 0);
      this.#usage.set(node, { node, cpuMs, overrun });
      reports.push({ ...report, node });
    });
    return reports;
  }

  /** Restores all links and closes the connections. Returns false if any agent did not confirm the restore. */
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

  /**
   * Sends a request to each agent that has pods. If it fails, the connection is closed, which reports the agent as
   * lost.
   */
  async #requestEach(ask: (agent: AgentConnection) => Promise<void>): Promise<void> {
    await Promise.all(this.#inUse.map((agent) => ask(agent).catch(() => agent.close())));
  }
}
