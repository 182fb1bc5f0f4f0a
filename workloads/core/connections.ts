import type { Exchange } from "./exchange.ts";
import { Connection } from "./http-connection.ts";

/**
 * The maximum number of connections being opened at a time, so that connecting does not add load to a CPU-starved
 * member.
 */
const maxOpeningConnections = 8;

/**
 * A bounded pool of connections to one member, each carrying one request at a time. A request uses the first connection
 * that becomes available, existing or new. A late response does not close its connection, because reconnecting would
 * add load to an overloaded network.
 */
export class ConnectionPool {
  readonly #url: URL;
  readonly #maxConnections: number;
  readonly #free: Connection[] = [];
  readonly #busy = new Map<Exchange, Connection>();
  readonly #waiting: Exchange[] = [];
  #opening = 0;
  #answeredMs = Number.NEGATIVE_INFINITY;
  /** Whether the last connection attempt failed. Only a health probe then tries to connect again. */
  #unreachable = false;
  #closed = false;

  constructor(url: string, maxConnections: number) {
    this.#url = new URL(url);
    this.#maxConnections = maxConnections;
  }

  send(exchange: Exchange): void {
    this.#waiting.push(exchange);
    this.#dispatch();
  }

  /**
   * Sends a request ahead of the queue on a new connection. Idle and abandoned connections are closed, because their
   * peer may be dead.
   */
  sendOnNewConnection(exchange: Exchange): void {
    const unwanted = [...this.#busy].flatMap(([{ givenUp }, connection]) => (givenUp ? [connection] : []));
    for (const connection of [...this.#free.splice(0), ...unwanted]) {
      void connection.end();
    }
    this.#waiting.unshift(exchange);
    void this.#open();
  }

  /** Returns the connection of a finished request to the pool, or closes it if it cannot be reused. */
  release(exchange: Exchange): void {
    const connection = this.#busy.get(exchange);
    this.#busy.delete(exchange);
    if (exchange.result?.kind === "answer") {
      this.#answeredMs = performance.now();
    }
    if (connection !== undefined && exchange.keepsConnection) {
      this.#free.push(connection);
    } else {
      void connection?.end();
    }
    this.#dispatch();
  }

  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all([...this.#free, ...this.#busy.values()].map((connection) => connection.end()));
  }

  #dispatch(): void {
    while (this.#free.length > 0 && this.#waiting.length > 0) {
      const exchange = this.#waiting.shift();
      const connection = exchange?.givenUp === false ? this.#free.pop() : undefined;
      if (exchange !== undefined && connection !== undefined) {
        this.#busy.set(exchange, connection);
        exchange.sendOver(connection);
      }
    }
    const wanted = Math.min(this.#waiting.length, maxOpeningConnections, this.#maxConnections - this.#busy.size);
    while (this.#opening < wanted && !this.#unreachable && !this.#closed) {
      void this.#open();
    }
  }

  async #open(): Promise<void> {
    const beganMs = performance.now();
    this.#opening += 1;
    try {
      this.#free.push(await Connection.open(this.#url, (connection) => this.#forget(connection)));
      this.#unreachable = false;
      this.#opening -= 1;
      if (this.#closed) {
        await this.close();
      }
      this.#dispatch();
    } catch (error) {
      this.#opening -= 1;
      if (this.#answeredMs < beganMs && this.#waiting.length > 0) {
        this.#unreachable = true;
        for (const exchange of this.#waiting.splice(0)) {
          exchange.fail(error);
        }
      }
    }
  }

  /** Removes an idle connection that the member or the idle timeout has closed. */
  #forget(connection: Connection): void {
    const place = this.#free.indexOf(connection);
    if (place !== -1) {
      this.#free.splice(place, 1);
      void connection.end();
    }
  }
}
