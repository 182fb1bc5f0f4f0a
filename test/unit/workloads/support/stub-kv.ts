import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { StubFeed, StubLog } from "./stub-feed.ts";

/**
 * Reaction of a stub member to requests for keys; `applied-504` does the write and then claims not to know, `hold` keeps
 * them until it is told to serve, `stale-reads` answers with the value before the last.
 */
export type Behaviour =
  | "serve"
  | "404"
  | "503"
  | "504"
  | "applied-504"
  | "hang"
  | "hold"
  | "reset"
  | "drop-writes"
  | "stale-reads"
  | "nonsense";

interface StubChange {
  readonly configurationId: number;
  readonly members: readonly number[];
  readonly waitsFor: string | null;
}

interface StubRefusal {
  readonly status: number;
  readonly code: string;
  readonly error: string;
}

/**
 * A stand-in for one member of nodes/kv: its HTTP contract over loopback, with a store that several members may share.
 * It replicates nothing; it shows what the connector makes of answers, not what the network does. Its feed tells what
 * any member wrote, when the test wants it told.
 */
export class StubMember {
  readonly ordinal: number;
  readonly store: Map<string, string>;
  readonly feed = new StubFeed();
  readonly #log: StubLog;
  behaviour: Behaviour = "serve";
  /** Connections that were ever opened to it. */
  connections = 0;
  readonly #held: (() => void)[] = [];
  role = "follower";
  leaderPid: number | null = null;
  /** Ordinals of the members, as it knows them. */
  group = { configurationId: 1, members: [] as number[], reconfiguration: null as StubChange | null };
  /** Answers to `/reconfigure`, by method; 202 without one. */
  readonly refusals: { POST?: StubRefusal; DELETE?: StubRefusal } = {};
  /** Requests for keys, as `METHOD path`. */
  readonly requests: string[] = [];
  /** The trace context of those that had one. */
  readonly traceparents: string[] = [];
  #server: Server;
  #port = 0;

  constructor(ordinal: number, store: Map<string, string>, log: StubLog) {
    this.ordinal = ordinal;
    this.store = store;
    this.#log = log;
    log.feeds.push(this.feed);
    this.#server = this.#make();
  }

  get endpoint(): Endpoint {
    const { ordinal } = this;
    return { group: "replica", ordinal, pod: `kv-${ordinal}`, url: `http://127.0.0.1:${this.#port}` };
  }

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(this.#port, "127.0.0.1", resolve));
    this.#port = (this.#server.address() as AddressInfo).port;
  }

  /** As a killed process: connections are cut, new ones refused. */
  async stop(): Promise<void> {
    this.feed.stop();
    if (!this.#server.listening) {
      return;
    }
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  /** Serves again on the same port. */
  async restart(): Promise<void> {
    this.#server = this.#make();
    await this.start();
  }

  /** Serves from now on, beginning with what it held. */
  release(): void {
    this.behaviour = "serve";
    for (const serve of this.#held.splice(0)) {
      serve();
    }
  }

  #make(): Server {
    const server = createServer((request, response) => void this.#answer(request, response));
    return server.on("connection", () => {
      this.connections += 1;
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) {
      chunks.push(chunk as Buffer);
    }
    const url = new URL(request.url ?? "/", "http://stub");
    if (url.pathname === "/status") {
      const { ordinal, role, leaderPid: leader } = this;
      send(response, 200, { pid: ordinal + 1, ordinal, role, leader, ...this.group });
      return;
    }
    if (url.pathname === "/reconfigure") {
      this.requests.push(`${request.method} ${request.url}`);
      const refusal = this.refusals[request.method as keyof typeof this.refusals];
      send(response, refusal?.status ?? 202, refusal ?? this.group);
      return;
    }
    if (url.pathname === "/feed") {
      this.feed.answer(url.searchParams, response);
      return;
    }
    if (url.pathname === "/readyz") {
      this.#answerProbe(response);
      return;
    }
    this.requests.push(`${request.method} ${request.url}`);
    this.traceparents.push(...[request.headers.traceparent ?? []].flat());
    const write = (): void => {
      const key = decodeURIComponent(url.pathname.slice("/kv/".length));
      const present = this.store.get(key);
      if (request.method !== "GET" && present !== undefined) {
        this.#log.replaced.set(key, present);
      }
      if (request.method === "PUT") {
        this.store.set(key, Buffer.concat(chunks).toString());
      } else if (request.method === "DELETE") {
        this.store.delete(key);
      }
    };
    switch (this.behaviour) {
      case "404":
        response.writeHead(404).end("no route");
        return;
      case "503":
        send(response, 503, { error: "no leader is known", code: "no_leader" });
        return;
      case "504":
        send(response, 504, { error: "no decision in time", code: "timeout" });
        return;
      case "applied-504":
        write();
        send(response, 504, { error: "no decision in time", code: "timeout" });
        return;
      case "hang":
        return;
      case "hold":
        this.#held.push(() => {
          write();
          this.#serve(request, response, url);
        });
        return;
      case "reset":
        request.socket.resetAndDestroy();
        return;
      case "nonsense":
        response.writeHead(200).end("yes");
        return;
      case "drop-writes":
        break;
      case "stale-reads":
      case "serve":
        write();
    }
    this.#serve(request, response, url);
  }

  #answerProbe(response: ServerResponse): void {
    if (this.behaviour === "503" || this.behaviour === "hold") {
      send(response, 503, { error: "no leader is in reach", code: "not_ready" });
    } else if (this.behaviour !== "hang") {
      response.writeHead(200).end("ready\n");
    }
  }

  #serve(request: IncomingMessage, response: ServerResponse, url: URL): void {
    const key = decodeURIComponent(url.pathname.slice("/kv/".length));
    const isStale = this.behaviour === "stale-reads";
    const found = (isStale ? this.#log.replaced.get(key) : undefined) ?? this.store.get(key);
    if (request.method !== "GET") {
      send(response, 200, { index: this.#log.write(key) });
    } else if (found === undefined) {
      send(response, 404, { error: "no such key", code: "not_found" });
    } else {
      response.writeHead(200, { "content-type": "application/octet-stream" }).end(found);
    }
  }
}

function send(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}

/** Members over one store; the first leads. */
export async function startStubNetwork(count: number): Promise<StubMember[]> {
  const store = new Map<string, string>();
  const log = new StubLog();
  const members = Array.from({ length: count }, (_, ordinal) => new StubMember(ordinal, store, log));
  for (const member of members) {
    await member.start();
    member.role = member.ordinal === 0 ? "leader" : "follower";
    member.leaderPid = 1;
    member.group.members = members.map(({ ordinal }) => ordinal);
  }
  return members;
}
