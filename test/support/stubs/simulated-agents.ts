import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { AgentReport, DesiredPodLinks } from "../../../workloads/conductor/network/agent-connection.ts";

interface SimulatedPod {
  readonly node: string;
  wanted: DesiredPodLinks;
  groups: readonly (readonly string[])[];
  readonly sent: Record<string, Record<string, number>>;
  received: AgentReport["pods"][string]["received"];
  /** The time up to which the pod's probes have been sent. */
  untilMs: number;
}

/**
 * Simulates the fault agents of several nodes on the loopback interface. The agents implement the real protocol, but
 * compute their probe results instead of sending packets. Every probe over a partitioned link counts as lost.
 */
export class SimulatedAgents {
  /** The address of each node's agent. */
  readonly addresses: string[] = [];
  port = 0;
  readonly #servers: Server[] = [];
  /** The simulated pods, keyed by IP address. */
  readonly #pods = new Map<string, SimulatedPod>();

  async start(nodes: readonly string[]): Promise<void> {
    for (const [index, node] of nodes.entries()) {
      const address = `127.0.1.${index + 1}`;
      const server = createServer((socket) => this.#serve(node, socket)).listen(this.port, address);
      await once(server, "listening");
      this.port = (server.address() as AddressInfo).port;
      this.addresses.push(address);
      this.#servers.push(server);
    }
  }

  stop(): void {
    for (const server of this.#servers) server.close();
  }

  #serve(node: string, socket: Socket): void {
    socket.setNoDelay(true);
    const lines = createInterface({ input: socket }).on("error", () => socket.destroy());
    lines.on("line", (line) => {
      const { id, hello, set, report } = JSON.parse(line);
      this.#sendProbes();
      if (set !== undefined) this.#set(node, set.pods, set.groups);
      const response = hello ? { node, problem: null } : report ? this.#report(node) : { problems: {} };
      socket.write(`${JSON.stringify({ id, ...response })}\n`);
    });
  }

  #set(node: string, pods: readonly DesiredPodLinks[], groups: SimulatedPod["groups"]): void {
    const addresses = new Set(pods.map(({ address }) => address));
    for (const [address, pod] of this.#pods)
      if (pod.node === node && !addresses.has(address)) this.#pods.delete(address);
    for (const wanted of pods) {
      const existing = this.#pods.get(wanted.address);
      const pod =
        existing?.wanted.uid === wanted.uid ? existing : { node, sent: {}, received: [], untilMs: performance.now() };
      this.#pods.set(wanted.address, { ...pod, wanted, groups });
    }
  }

  #sendProbes(): void {
    const nowMs = performance.now();
    for (const [from, sender] of this.#pods) {
      const { period = 0, perSecond = 1, to = [] } = sender.wanted.probes ?? {};
      const count = Math.floor(((nowMs - sender.untilMs) * perSecond) / 1000);
      sender.untilMs = to.length === 0 ? nowMs : sender.untilMs + (1000 * count) / perSecond;
      for (const { address } of count === 0 ? [] : to) {
        const first = sender.sent[address]?.[period] ?? 0;
        sender.sent[address] = { ...sender.sent[address], [period]: first + count };
        const receiver = this.#pods.get(address);
        if (
          receiver === undefined ||
          receiver.wanted.groups.some(({ group, cut }) => cut && receiver.groups[group]?.includes(from))
        )
          continue;
        const sequence = Array.from({ length: count }, (_, index) => first + index);
        receiver.received.push({ from, period, sequence, us: sequence.map(() => 200) });
      }
    }
  }

  #report(node: string): AgentReport {
    const nodePods = [...this.#pods.values()].filter((pod) => pod.node === node);
    const pods = nodePods.map(({ wanted, sent, received }) => [
      wanted.pod,
      { sent, received: received.splice(0), trains: [], queueFull: 0, bufferFull: 0 },
    ]);
    return { cpuMs: 0, problems: {}, pods: Object.fromEntries(pods) };
  }
}
