import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { z } from "zod";
import type { LinkShape } from "../../../schema/links/links.ts";

/**
 * The desired link state of one pod, which the agent on its node applies. See nodes/fault-agent/README.md for the
 * protocol.
 */
export interface DesiredPodLinks {
  readonly pod: string;
  readonly uid: string;
  readonly address: string;
  /** The shapes of incoming links, for each group of senders whose links are changed. */
  readonly groups: readonly (LinkShape & { readonly group: number })[];
  /** Incoming links that differ from their sender's group, by the sender's address. */
  readonly links: readonly (LinkShape & { readonly from: string })[];
  readonly probes: {
    /** The period number that tags the probe packets. The agent counts each period separately. */
    readonly period: number;
    readonly perSecond: number;
    readonly to: readonly { readonly address: string; readonly trainBytes: number }[];
  } | null;
}

const helloReply = z.object({ node: z.string(), problem: z.string().nullable() });
const setReply = z.object({ problems: z.record(z.string(), z.string()) });
const reportReply = z.object({
  cpuMs: z.number(),
  /** The error for each pod that the agent could not query or has stopped managing since the last report. */
  problems: z.record(z.string(), z.string()),
  pods: z.record(
    z.string(),
    z.object({
      /** The number of probes sent since the agent started managing the pod, by address and period. */
      sent: z.record(z.string(), z.record(z.string(), z.int())),
      /** The probes received since the last report. */
      received: z.array(
        z.object({ from: z.string(), period: z.int(), sequence: z.array(z.int()), us: z.array(z.number()) }),
      ),
      trains: z.array(z.object({ from: z.string(), period: z.int(), bytes: z.int(), us: z.number() })),
      queueFull: z.int(),
      bufferFull: z.int(),
    }),
  ),
});
export type AgentReport = z.output<typeof reportReply>;

const replySchema = z.looseObject({ id: z.int(), error: z.string().optional() });
type Reply = z.output<typeof replySchema>;

/** If an agent does not respond within this time, the agent or its node is considered hung. */
const responseTimeoutMs = 10_000;
/**
 * The heartbeat interval. An agent restores all links after 10 s without a message, and a slow API server can stall the
 * conductor that long.
 */
const heartbeatMs = 2_000;

/**
 * A connection to the fault agent of one node. The agent restores all links as soon as either side closes the
 * connection.
 */
export class AgentConnection {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, (reply: Reply | Error) => void>();
  readonly #closed = Promise.withResolvers<string>();
  readonly #heartbeat = setInterval(() => this.request({ beat: true }).catch(() => this.close()), heartbeatMs);
  #lastId = -1;
  #node = "";

  private constructor(address: string, port: number) {
    const socket = connect({ host: address, port });
    this.#socket = socket;
    socket.setNoDelay(true);
    const fail = ({ message }: Error): void => this.#end(message);
    createInterface({ input: socket })
      .on("line", (line) => this.#handleLine(line))
      .on("error", fail); // The readline interface re-emits the socket's errors.
    socket.on("error", fail);
    socket.on("close", () => this.#end("the connection ended"));
  }

  /**
   * Connects to an agent and authenticates.
   *
   * @param isForMember Whether the connection is for a member fault rather than for link faults
   * @throws Error if there is no agent, the agent rejects the token, or its node cannot change links
   */
  static async open(address: string, port: number, token: string, isForMember = false): Promise<AgentConnection> {
    const agent = new AgentConnection(address, port);
    try {
      const { node, problem } = helloReply.parse(
        await agent.request({ hello: { token, ...(isForMember && { member: true }) } }),
      );
      if (problem !== null) throw new Error(`node ${node} cannot change links: ${problem}`);
      agent.#node = node;
      return agent;
    } catch (error) {
      agent.close();
      throw error;
    }
  }

  get node(): string {
    return this.#node;
  }

  /** Resolves with the reason when the connection closes. */
  get closed(): Promise<string> {
    return this.#closed.promise;
  }

  /**
   * Applies the given link state to these pods and restores the links of all other pods.
   *
   * @param groups The addresses of each group of senders
   * @returns the error for each pod whose links could not be changed
   */
  async set(
    pods: readonly DesiredPodLinks[],
    groups: readonly (readonly string[])[] = [],
  ): Promise<Readonly<Record<string, string>>> {
    return setReply.parse(await this.request({ set: { pods, groups } })).problems;
  }

  async report(): Promise<AgentReport> {
    return reportReply.parse(await this.request({ report: true, brief: true }));
  }

  close(): void {
    this.#socket.destroy();
  }

  request(request: object): Promise<Reply> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const limit = setTimeout(
        () => this.#settle(id, new Error(`no answer in ${responseTimeoutMs} ms`)),
        responseTimeoutMs,
      );
      this.#waiting.set(id, (reply) => {
        clearTimeout(limit);
        if (reply instanceof Error) reject(reply);
        else if (reply.error !== undefined) reject(new Error(reply.error));
        else resolve(reply);
      });
      this.#socket.write(`${JSON.stringify({ id, ...request })}\n`);
    });
  }

  #handleLine(line: string): void {
    const reply = replySchema.parse(JSON.parse(line));
    this.#settle(reply.id, reply);
  }

  #settle(id: number, reply: Reply | Error): void {
    const settle = this.#waiting.get(id);
    this.#waiting.delete(id);
    settle?.(reply);
  }

  #end(reason: string): void {
    clearInterval(this.#heartbeat);
    this.#closed.resolve(reason);
    for (const id of [...this.#waiting.keys()]) this.#settle(id, new Error(reason));
  }
}
