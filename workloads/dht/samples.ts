import type { Measurements } from "../../schema/results/run-files.ts";
import { median } from "../core/median.ts";
import type { DhtResponse } from "./member.ts";

interface LookupSample {
  /**
   * The client configurations of the member that published the record (`from`) and of the member that looked it up
   * (`by`).
   */
  readonly from: string;
  readonly by: string;
  /** Undefined if the member did not respond. */
  readonly answer: DhtResponse | undefined;
}

/** Collects the members' responses for the DHT-specific metrics. See schema/systems/dht.ts. */
export class DhtSamples {
  #provided: { readonly by: string; readonly answer: DhtResponse }[] = [];
  #found: LookupSample[] = [];
  readonly #tables = new Map<number, { readonly client: string; readonly size: number }>();

  /** Discards all samples except the routing table sizes. */
  reset(): void {
    this.#provided = [];
    this.#found = [];
  }

  provided(by: string, answer: DhtResponse): void {
    this.#provided.push({ by, answer });
  }

  found(found: LookupSample): void {
    this.#found.push(found);
  }

  routingTable(ordinal: number, client: string, size: number): void {
    this.#tables.set(ordinal, { client, size });
  }

  /** Returns each metric for all members together, per client configuration, and per pair of client configurations. */
  measurements(clients: readonly string[]): Measurements {
    const pairs = clients.flatMap((from) => clients.map((by) => ({ from, by })));
    return Object.assign(
      { ...this.#members("", () => true), ...this.#lookups("", () => true) },
      ...clients.flatMap((client) => [
        this.#members(`.${client}`, (one) => one === client),
        this.#lookups(`.${client}`, ({ by }) => by === client),
      ]),
      ...pairs.map(({ from, by }) =>
        this.#lookups(`.${from}.${by}`, (found) => found.from === from && found.by === by),
      ),
    );
  }

  #members(scope: string, matches: (client: string) => boolean): Measurements {
    const times = this.#provided.filter(({ by }) => matches(by)).map(({ answer }) => answer.durationMs);
    const tables = [...this.#tables.values()].filter(({ client }) => matches(client)).map(({ size }) => size);
    return {
      ...(times.length === 0 ? {} : { [`provide_time${scope}`]: { value: median(times) } }),
      ...(tables.length === 0 ? {} : { [`routing_table_size${scope}`]: { value: Math.min(...tables) } }),
    };
  }

  #lookups(scope: string, matches: (found: LookupSample) => boolean): Measurements {
    const lookups = this.#found.filter(matches);
    if (lookups.length === 0) return {};
    const successes = lookups.flatMap(({ answer }) => (answer?.error === undefined && answer ? [answer] : []));
    const share = (pick: (answer: DhtResponse) => number | undefined) => {
      const values = successes.flatMap((answer) => pick(answer) ?? []);
      return { part: values.reduce((sum, value) => sum + value, 0), of: values.length };
    };
    const times = successes.map(({ durationMs }) => durationMs);
    return {
      [`found_ratio${scope}`]: { part: successes.length, of: lookups.length },
      [`hops${scope}`]: share(({ hops }) => hops),
      [`peers_asked${scope}`]: share(({ peersAsked }) => peersAsked),
      ...(times.length === 0 ? {} : { [`first_record_time${scope}`]: { value: median(times) } }),
    };
  }
}
