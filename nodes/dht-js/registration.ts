import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import postgres from "postgres";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import type { DhtMemberSettings } from "./settings.ts";

const heartbeatIntervalMs = 60_000;
const firstRetryMs = 500;
const maxRetryMs = 10_000;
/** PostgreSQL's error code for a table that does not exist. */
const undefinedTable = "42P01";

/** Maintains this member's row in the `nodes_ecs` table, which schedulers use to discover members. */
export class Registration {
  readonly #settings: DhtMemberSettings;
  readonly #peerId: string;
  readonly #sql: postgres.Sql;
  /** The ID of this member's row, or undefined until the row is inserted. */
  #row: number | undefined;
  #problem: string | undefined;

  constructor(database: NonNullable<DhtMemberSettings["database"]>, settings: DhtMemberSettings, peerId: string) {
    this.#settings = settings;
    this.#peerId = peerId;
    this.#sql = postgres({
      ...database,
      max: 1,
      idle_timeout: 1, // Idle connections from a hundred members would exhaust PostgreSQL's connection limit.
      connect_timeout: 5,
      connection: { statement_timeout: 10_000 },
      onnotice: () => undefined,
    });
  }

  /**
   * The reason why schedulers cannot find this member yet. Once registered, the member stays ready even if the database
   * becomes unavailable.
   */
  get unready(): string | undefined {
    if (this.#row !== undefined) return undefined;
    const reason = "the member is not in the database yet";
    return this.#problem === undefined ? reason : `${reason}: ${this.#problem}`;
  }

  /**
   * Registers the member once it is ready, because schedulers mark unready members as offline. Then sends heartbeats
   * until the signal aborts, and finally marks the member as offline.
   */
  async run(isServing: () => boolean, signal: AbortSignal): Promise<void> {
    const pause = (ms: number) => sleep(ms, undefined, { signal }).catch(() => undefined);
    while (!isServing() && !signal.aborted) await pause(firstRetryMs);
    for (let retryMs = firstRetryMs; !signal.aborted;) {
      const problem = await this.#heartbeat().then(() => undefined, messageOf);
      if (problem !== undefined && this.#problem === undefined) {
        log("warn", "the database does not take heartbeats; trying again until it does", { error: problem });
      }
      this.#problem = problem;
      await pause(problem === undefined ? heartbeatIntervalMs : retryMs);
      retryMs = problem === undefined ? firstRetryMs : Math.min(2 * retryMs, maxRetryMs);
    }
    await this.#leave();
  }

  async #heartbeat(): Promise<void> {
    if (this.#row !== undefined) {
      const updated = await this.#sql`
        UPDATE nodes_ecs SET last_heartbeat = now(), offline_since = NULL WHERE id = ${this.#row}`.catch((error) => {
        if (error.code === undefinedTable) return { count: 0 };
        throw error;
      });
      if (updated.count === 1) return;
    }
    this.#row = await this.#insert();
    log("info", "the member is in the database", { row: this.#row });
  }

  /**
   * Creates any missing tables and inserts this member's row. Rows from earlier starts of this member are marked
   * offline, so that schedulers do not count it twice after a crash.
   */
  async #insert(): Promise<number> {
    const { bucketSize, concurrency, ...settings } = this.#settings;
    const schema = await readFile(new URL("../dht/schema.sql", import.meta.url), "utf8");
    return await this.#sql.begin(async (sql) => {
      await sql.unsafe(schema);
      await sql`UPDATE nodes_ecs SET offline_since = now() WHERE peer_id = ${this.#peerId} AND offline_since IS NULL`;
      const rows = await sql<{ id: number }[]>`
        INSERT INTO nodes_ecs (cpu, memory, peer_id, region, cmd, fleet, dependencies, ip_address, server_port, peer_port,
                               last_heartbeat, created_at)
        VALUES (${settings.cpus}, ${settings.memoryMib}, ${this.#peerId}, ${settings.region}, ${process.argv.join(" ")},
                ${settings.fleet}, ${sql.json({ client: "js", bucketSize, concurrency, node: process.version })},
                ${settings.address}, ${settings.httpPort}, ${settings.peerPort}, now(), now())
        RETURNING id`;
      const id = rows[0]?.id;
      if (id === undefined) throw new Error("PostgreSQL returned no row");
      return id;
    });
  }

  /** Marks this member as offline and closes the database connection. */
  async #leave(): Promise<void> {
    if (this.#row !== undefined) {
      await this.#sql`UPDATE nodes_ecs SET offline_since = now() WHERE id = ${this.#row}`.catch((error) =>
        log("warn", "the member could not be marked offline in the database", { error: messageOf(error) }),
      );
    }
    await this.#sql.end({ timeout: 1 });
  }
}
