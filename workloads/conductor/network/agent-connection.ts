import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { z } from "zod";
import type { LinkShape } from "../../../schema/links/links.ts";

/** State that an agent is to bring about on its node; see nodes/fault-agent/README.md for all of the protocol. */
export interface WantedPod {
  readonly pod: string;
  readonly uid: string;
  readonly address: string;
  /** The shapes of incoming links, for each group of senders whose links are changed. */
  readonly groups: readonly (LinkShape & { readonly group: number })[];
  /** Incoming links that differ from their sender's group, by the sender's address. */
  readonly links: readonly (LinkShape & { readonly from: string })[];
  readonly probes: {
    /** Number that marks the packets; an agent keeps the counts of each period apart. */
    readonly period: number;
    readonly perSecond: number;
    readonly to: readonly { readonly address: string; readonly trainBytes: number }[];
  } | null;
}

const hello = z.object({ node: z.string(), problem: z.string().nullable() });
const setReply = z.object({ problems: z.record(z.string(), z.string()) });
const reportReply = z.object({
  cpuMs: z.number(),
  /** Pods that it could not ask, or has given up since the last report, and why. */
  problems: z.record(z.string(), z.string()),
  pods: z.record(
    z.string(),
    z.object({
      /** Probes sent since the pod was taken on, by address and period. */
      sent: z.record(z.string(), z.record(z.string(), z.int())),
      /** Probes that came since the last report. */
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

/** An agent that does not answer for so long hangs, or its node does. */
const answerLimitMs = 10_000;
/** An agent releases all links when it hears nothing for 10 s. The API server may keep a busy conductor waiting as long. */
const beatMs = 2_000;

/** A connection to the agent of one node. Links are as they were before as soon as it ends, whoever ends it. */
export class AgentConnection {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, (reply: Reply | Error) => void>();
  readonly #closed = Promise.withResolvers<string>();
  readonly #beat = setInterval(() => this.ask({ beat: true }).catch(() => this.close()), beatMs);
  #lastId = -1;
  #node = "";

  private constructor(address: string, port: number) {
    const socket = connect({ host: address, port });
    this.#socket = socket;
    socket.setNoDelay(true);
    const fail = ({ message }: Error): void => this.#end(message);
    createInterface({ input: socket })
      .on("line", (line) => this.#take(line))
      .on("error", fail); // it repeats the socket's
    socket.on("error", fail);
    socket.on("close", () => this.#end("the connection ended"));
  }

  /**
   * @param isForMember It is for a fault of one member, and not for links
   * @throws Error when there is no agent, it refuses the token, or its node cannot change links
   */
  static async open(address: string, port: number, token: string, isForMember = false): Promise<AgentConnection> {
    const agent = new AgentConnection(address, port);
    try {
      const { node, problem } = hello.parse(
        await agent.ask({ hello: { token, ...(isForMember && { member: true }) } }),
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

  /** Resolves with the reason when the connection is gone. */
  get closed(): Promise<string> {
    return this.#closed.promise;
  }

  /**
   * Has the links of these pods, and of no others, be as given.
   *
   * @param groups The addresses of each group of senders
   * @returns what could not be done, by pod
   */
  async set(
    pods: readonly WantedPod[],
    groups: readonly (readonly string[])[] = [],
  ): Promise<Readonly<Record<string, string>>> {
    return setReply.parse(await this.ask({ set: { pods, groups } })).problems;
  }

  async report(): Promise<AgentReport> {
    return reportReply.parse(await this.ask({ report: true, brief: true }));
  }

  close(): void {
    this.#socket.destroy();
  }

  ask(request: object): Promise<Reply> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const limit = setTimeout(() => this.#settle(id, new Error(`no answer in ${answerLimitMs} ms`)), answerLimitMs);
      this.#waiting.set(id, (reply) => {
        clearTimeout(limit);
        if (reply instanceof Error) reject(reply);
        else if (reply.error !== undefined) reject(new Error(reply.error));
        else resolve(reply);
      });
      this.#socket.write(`${JSON.stringify({ id, ...request })}\n`);
    });
  }

  #take(line: string): void {
    const reply = replySchema.parse(JSON.parse(line));
    this.#settle(reply.id, reply);
  }

  #settle(id: number, reply: Reply | Error): void {
    const settle = this.#waiting.get(id);
    this.#waiting.delete(id);
    settle?.(reply);
  }

  #end(reason: string): void {
    clearInterval(this.#beat);
    this.#closed.resolve(reason);
    for (const id of [...this.#waiting.keys()]) this.#settle(id, new Error(reason));
  }
}
