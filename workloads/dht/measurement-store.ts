import { setTimeout as sleep } from "node:timers/promises";
import postgres from "postgres";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { dhtTables } from "../../schema/systems/dht-tables.ts";
import type { Tables } from "../core/write-parquet.ts";

/** A measurement, as stored in the provides_ecs and retrievals_ecs tables. */
export interface MeasurementRow {
  /** The peer ID of the member that made the measurement. */
  readonly peer: string;
  readonly routingTableSize: number;
  readonly seconds: number;
  readonly cid: string;
  readonly error: string | null;
  readonly createdAt: Date;
  /** Set only for provide operations. */
  readonly step?: string;
}

const retryMs = 1_000;
/** The fraction of the time limit of `finish` that is used for writing. The rest is for reading the tables. */
const writeTimeFraction = 0.8;

/**
 * Writes measurements to the network's database. They are buffered in memory while the database is down, so a restart
 * loses none.
 */
export class MeasurementStore {
  readonly #sql: postgres.Sql;
  readonly #fleets: readonly string[];
  #scheduler: number | undefined;
  readonly #waiting: MeasurementRow[] = [];
  readonly #offline: { readonly peer: string; readonly asked: Date }[] = [];
  readonly #written: Promise<void>;
  #ending = false;
  #warned = false;

  /**
   * @param sql The connection to the network's database. {@link close} closes it.
   * @param fleets The fleets of the members under test. They identify this scheduler.
   */
  constructor(sql: postgres.Sql, fleets: readonly string[]) {
    this.#sql = sql;
    this.#fleets = fleets;
    this.#written = this.#write();
  }

  static connect(url: string, fleets: readonly string[]): MeasurementStore {
    return new MeasurementStore(postgres(url, { max: 1, connect_timeout: 5, onnotice: () => undefined }), fleets);
  }

  add(row: MeasurementRow): void {
    this.#waiting.push(row);
  }

  /**
   * Marks a member as offline because it did not respond to a request sent at the given time, unless it has sent a
   * heartbeat since.
   */
  markOffline(peer: string, asked: Date): void {
    this.#offline.push({ peer, asked });
  }

  /**
   * Writes the remaining measurements and reads the tables. If the database is down, whatever cannot be transferred in
   * time is omitted.
   *
   * @returns the tables (empty if they cannot be read) and a human-readable description of any missing data
   */
  async finish(limitMs: number): Promise<{ readonly tables: Tables; readonly missing?: string }> {
    const endMs = performance.now() + limitMs;
    this.#ending = true;
    await Promise.race([this.#written, sleep(limitMs * writeTimeFraction, undefined, { ref: false })]);
    const unwritten = this.#waiting.length;
    const missing = unwritten === 0 ? [] : [`measurements that could not be written to the database: ${unwritten}`];
    const late = sleep(endMs - performance.now(), undefined, { ref: false }).then(() => {
      throw new Error("no answer in time");
    });
    const tables = await Promise.race([this.#tables(), late]).catch((error: unknown) => {
      missing.push(`its tables could not be read, and are not in the results: ${messageOf(error)}`);
      return {};
    });
    return { tables, ...(missing.length === 0 ? {} : { missing: missing.join("; ") }) };
  }

  /** Reads all members and this scheduler's measurements. */
  async #tables(): Promise<Tables> {
    const sql = this.#sql;
    const scheduler = await this.#schedulerId();
    const { nodes_ecs, schedulers_ecs, provides_ecs, retrievals_ecs } = dhtTables;
    return {
      nodes_ecs: {
        ...nodes_ecs,
        rows: await sql`
          SELECT *, host(ip_address) AS ip_address, dependencies::text AS dependencies FROM nodes_ecs ORDER BY id`,
      },
      schedulers_ecs: {
        ...schedulers_ecs,
        rows: await sql`
          SELECT id, array_to_string(fleets, ',') AS fleets, dependencies::text AS dependencies, created_at
          FROM schedulers_ecs WHERE id = ${scheduler}`,
      },
      provides_ecs: {
        ...provides_ecs,
        rows: await sql`SELECT * FROM provides_ecs WHERE scheduler_id = ${scheduler} ORDER BY id`,
      },
      retrievals_ecs: {
        ...retrievals_ecs,
        rows: await sql`SELECT * FROM retrievals_ecs WHERE scheduler_id = ${scheduler} ORDER BY id`,
      },
    };
  }

  async close(): Promise<void> {
    this.#ending = true;
    this.#waiting.length = 0; // Queued rows would otherwise be retried forever and prevent the driver from exiting.
    this.#offline.length = 0;
    await this.#sql.end({ timeout: 1 });
  }

  async #write(): Promise<void> {
    while (!this.#ending || this.#waiting.length > 0 || this.#offline.length > 0) {
      try {
        await this.#flush();
        this.#warned = false;
        if (!this.#ending) await sleep(retryMs / 4);
      } catch (error) {
        if (!this.#warned)
          log("warn", "measurements are queued until the database is available", { error: messageOf(error) });
        this.#warned = true;
        await sleep(retryMs);
      }
    }
  }

  async #flush(): Promise<void> {
    const sql = this.#sql;
    for (const { peer, asked } of [...this.#offline]) {
      await sql`
        UPDATE nodes_ecs SET offline_since = now()
        WHERE peer_id = ${peer} AND offline_since IS NULL AND last_heartbeat < ${asked}`;
      this.#offline.shift();
    }
    const rows = this.#waiting.slice(0, 500);
    if (rows.length === 0) return;
    const scheduler = await this.#schedulerId();
    const nodes = await this.#nodeIds([...new Set(rows.map(({ peer }) => peer))]);
    const columnsOf = ({ peer, routingTableSize, seconds, cid, error, createdAt }: MeasurementRow) => ({
      scheduler_id: scheduler,
      node_id: nodes.get(peer),
      rt_size: routingTableSize,
      duration: seconds,
      cid,
      error,
      created_at: createdAt,
    });
    const found = rows.filter(({ step }) => step === undefined).map(columnsOf);
    const provided = rows.flatMap((row) => (row.step === undefined ? [] : [{ ...columnsOf(row), step: row.step }]));
    await sql.begin(async (transaction) => {
      if (found.length > 0) await transaction`INSERT INTO retrievals_ecs ${transaction(found)}`;
      if (provided.length > 0) await transaction`INSERT INTO provides_ecs ${transaction(provided)}`;
    });
    this.#waiting.splice(0, rows.length);
  }

  async #schedulerId(): Promise<number> {
    if (this.#scheduler === undefined) {
      const [row] = await this.#sql<{ id: number }[]>`
        INSERT INTO schedulers_ecs (fleets, dependencies, created_at)
        VALUES (${this.#fleets as string[]}, ${this.#sql.json({ scheduler: "orrery" })}, now()) RETURNING id`;
      this.#scheduler = row?.id;
    }
    if (this.#scheduler === undefined) throw new Error("the database returned no id for this scheduler");
    return this.#scheduler;
  }

  /**
   * Returns the latest node ID of each peer. The result is not cached, because a restarted member inserts a new row
   * with the same peer ID.
   */
  async #nodeIds(peers: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const rows = await this.#sql<{ peer_id: string; id: number }[]>`
      SELECT peer_id, max(id) AS id FROM nodes_ecs WHERE peer_id = ANY(${peers as string[]}) GROUP BY peer_id`;
    const ids = new Map(rows.map(({ peer_id, id }) => [peer_id, id]));
    const unknown = peers.find((peer) => !ids.has(peer));
    if (unknown !== undefined) throw new Error(`no row of nodes_ecs has the peer id ${unknown}`);
    return ids;
  }
}
