import type { Socket } from "node:net";
import { buildConnector, Client, type Dispatcher } from "undici";
import { createCachedLookup } from "./dns-cache.ts";

/** A response that takes longer than this is considered lost. */
const responseTimeoutMs = 120_000;
const idleLimitMs = 60_000;

const lookup = createCachedLookup();

/** Returns a connector that opens HTTP/1.1 connections to members with the given connect timeout. */
export const createSocketConnector = (limitMs: number): buildConnector.connector =>
  buildConnector({ timeout: limitMs, lookup, allowH2: false });

/** The default connector. Its timeout allows for one lost SYN packet, which the kernel retransmits after a second. */
export const connectMember = createSocketConnector(2_000);

/** One open connection to a member. It does not reconnect, so requests fail once it has closed. */
export class Connection {
  readonly #socket: Socket;
  readonly #client: Client;
  #attached = false;

  private constructor(url: URL, socket: Socket, onClose: (connection: Connection) => void) {
    this.#socket = socket.once("close", () => onClose(this));
    this.#client = new Client(url.origin, {
      // The client's callback must not be called synchronously.
      connect: (_, connected) => setImmediate(() => this.#attach(connected)),
      headersTimeout: responseTimeoutMs,
      bodyTimeout: responseTimeoutMs,
      keepAliveTimeout: idleLimitMs,
    });
  }

  /** @param onClose Called when the connection closes */
  static open(url: URL, onClose: (connection: Connection) => void): Promise<Connection> {
    const { hostname, host, protocol, port } = url;
    return new Promise((resolve, reject) => {
      connectMember({ hostname: hostname.replace(/^\[|\]$/g, ""), host, protocol, port }, (error, socket) =>
        error === null ? resolve(new Connection(url, socket, onClose)) : reject(error),
      );
    });
  }

  /** Sends one request. The previous request must have received its response. */
  send(request: Dispatcher.DispatchOptions, handler: Dispatcher.DispatchHandler): void {
    this.#client.dispatch(request, handler);
  }

  async end(): Promise<void> {
    await this.#client.destroy();
    this.#socket.destroy(); // The client does not own the socket before the first request.
  }

  #attach(connected: buildConnector.Callback): void {
    const first = !this.#attached;
    this.#attached = true;
    if (first) connected(null, this.#socket);
    else connected(new Error("the connection is closed"), null);
  }
}
