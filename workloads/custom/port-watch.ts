import { setTimeout as sleep } from "node:timers/promises";
import type { Endpoint } from "../../schema/run/spec.ts";
import { Connection } from "../core/http-connection.ts";
import { urlWithPort } from "./requests.ts";

const checkIntervalMs = 250;

/**
 * Finds the members whose port accepts no connections, so that the calls of a user-defined connector can avoid them.
 *
 * The error of a call cannot show that the call had no effect: a refused request may follow one that arrived, over any
 * transport. A failed call is therefore never repeated. It starts a check of the port, which sends no data.
 */
export class PortWatch {
  readonly #endpoints: readonly Endpoint[];
  readonly #port: number | undefined;
  readonly #isOpen = new Map<Endpoint, boolean>();
  readonly #checking = new Set<Endpoint>();
  /** A port that was never open at any member may not be the one that the connector uses. */
  #wasEverOpen = false;
  #isEnded = false;

  constructor(endpoints: readonly Endpoint[], port: number | undefined) {
    this.#endpoints = endpoints;
    this.#port = port;
  }

  isDown(endpoint: Endpoint): boolean {
    return this.#wasEverOpen && this.#isOpen.get(endpoint) === false;
  }

  /** Starts to check a member at which a call has failed, and the members that were never checked. */
  reportFailure(failed: Endpoint): void {
    for (const endpoint of this.#endpoints) {
      const needsCheck = endpoint === failed || !this.#isOpen.has(endpoint);
      if (needsCheck && !this.#checking.has(endpoint)) void this.#checkUntilOpen(endpoint);
    }
  }

  close(): void {
    this.#isEnded = true;
  }

  async #checkUntilOpen(endpoint: Endpoint): Promise<void> {
    this.#checking.add(endpoint);
    let isOpen = false;
    while (!isOpen && !this.#isEnded) {
      isOpen = await acceptsConnections(new URL(urlWithPort(endpoint, this.#port)));
      this.#isOpen.set(endpoint, isOpen);
      this.#wasEverOpen ||= isOpen;
      // The pause also follows a success, because a running member may fail every call.
      await sleep(checkIntervalMs, undefined, { ref: false });
    }
    this.#checking.delete(endpoint);
  }
}

async function acceptsConnections(url: URL): Promise<boolean> {
  const connection = await Connection.open(url, () => {}).catch(() => undefined);
  await connection?.end();
  return connection !== undefined;
}
