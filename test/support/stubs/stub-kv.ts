import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { StubFeed, StubLog } from "./stub-feed.ts";

/**
 * The way a stub member responds to key requests. `applied-504` applies the write and then returns status 504, `hold`
 * queues requests until `release` is called, and `stale-reads` returns the previous value.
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
 * A stub of one nodes/kv member that serves the same HTTP API on loopback, from a store that several members can share.
 * It does not replicate, so it tests only how the connector handles responses. Its feed reports the writes of all
 * members, with a delay that the test controls.
 */
export class StubMember {
  readonly ordinal: number;
  readonly store: Map<string, string>;
  readonly feed = new StubFeed();
  readonly #log: StubLog;
  behaviour: Behaviour = "serve";
  /** The total number of connections accepted. */
  connections = 0;
  readonly #held: (() => void)[] = [];
  role = "follower";
  leaderPid: number | null = null;
  /** This member's view of the group configuration. `members` holds ordinals. */
  group = { configurationId: 1, members: [] as number[], reconfiguration: null as StubChange | null };
  /** Error responses to `/reconfigure`, by HTTP method. Methods without an entry get status 202. */
  readonly refusals: { POST?: StubRefusal; DELETE?: StubRefusal } = {};
  /** Requests for keys, as `METHOD path`. */
  readonly requests: string[] = [];
  /** The `traceparent` headers of the key requests that had one. */
  readonly traceparents: string[] = [];
  #server: Server;
  #port = 0;

  constructor(ordinal: number, store: Map<string, string>, log: StubLog) {
    this.ordinal = ordinal;
    this.store = store;
    this.#log = log;
    log.feeds.push(this.feed);
    this.#server = this.#createServer();
  }

  get endpoint(): Endpoint {
    const { ordinal } = this;
    return { group: "replica", ordinal, pod: `kv-${ordinal}`, url: `http://127.0.0.1:${this.#port}` };
  }

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(this.#port, "127.0.0.1", resolve));
    this.#port = (this.#server.address() as AddressInfo).port;
  }

  /** Stops like a killed process: it closes open connections and refuses new connections. */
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
    this.#server = this.#createServer();
    await this.start();
  }

  /** Serves the queued requests and resumes normal service. */
  release(): void {
    this.behaviour = "serve";
    for (const serve of this.#held.splice(0)) {
      serve();
    }
  }

  #createServer(): Server {
    const server = createServer((request, response) => void this.#handle(request, response));
    return server.on("connection", () => {
      this.connections += 1;
    });
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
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
      this.feed.handle(url.searchParams, response);
      return;
    }
    if (url.pathname === "/readyz") {
      this.#handleProbe(response);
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

  #handleProbe(response: ServerResponse): void {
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

/** Starts stub members that share one store. The first member is the leader. */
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
