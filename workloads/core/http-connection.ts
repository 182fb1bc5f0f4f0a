import type { Socket } from "node:net";
import { buildConnector, Client, type Dispatcher } from "undici";
import { sharedLookup } from "./dns-cache.ts";

/** An answer that takes longer than this will not come any more. */
const lostAfterMs = 120_000;
const idleLimitMs = 60_000;

const lookup = sharedLookup();

/** Connects to members of the network, over HTTP/1.1. */
export const connectWithin = (limitMs: number): buildConnector.connector =>
  buildConnector({ timeout: limitMs, lookup, allowH2: false });

/** Long enough for a first packet that was lost, which the kernel sends again after a second. */
export const connectMember = connectWithin(2_000);

/** One open connection to a member. It is not opened again when it breaks: what is sent over it fails then. */
export class Connection {
  readonly #socket: Socket;
  readonly #client: Client;
  #attached = false;

  private constructor(url: URL, socket: Socket, broke: (connection: Connection) => void) {
    this.#socket = socket.once("close", () => broke(this));
    this.#client = new Client(url.origin, {
      connect: (_, connected) => setImmediate(() => this.#attach(connected)), // it must not be told at once
      headersTimeout: lostAfterMs,
      bodyTimeout: lostAfterMs,
      keepAliveTimeout: idleLimitMs,
    });
  }

  /** @param broke Is told when the connection is over. */
  static open(url: URL, broke: (connection: Connection) => void): Promise<Connection> {
    const { hostname, host, protocol, port } = url;
    return new Promise((resolve, reject) => {
      connectMember({ hostname: hostname.replace(/^\[|\]$/g, ""), host, protocol, port }, (error, socket) =>
        error === null ? resolve(new Connection(url, socket, broke)) : reject(error),
      );
    });
  }

  /** Sends one request; the one before it has to be answered. */
  send(request: Dispatcher.DispatchOptions, handler: Dispatcher.DispatchHandler): void {
    this.#client.dispatch(request, handler);
  }

  async end(): Promise<void> {
    await this.#client.destroy();
    this.#socket.destroy(); // the client does not know it before the first request
  }

  #attach(connected: buildConnector.Callback): void {
    const first = !this.#attached;
    this.#attached = true;
    if (first) connected(null, this.#socket);
    else connected(new Error("the connection is closed"), null);
  }
}
