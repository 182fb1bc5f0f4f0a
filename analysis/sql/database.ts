import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { type DuckDBConnection, DuckDBInstance, type DuckDBValue, StatementType } from "@duckdb/node-api";
import { fileInputError, InputError, messageOf } from "../../schema/errors.ts";
import { linksOf } from "../../schema/links/link-set.ts";
import { unshapedLink } from "../../schema/links/links.ts";
import { visibleText } from "../../schema/logs/line-matcher.ts";
import { logFile } from "../../schema/logs/log-format.ts";
import { eventColumns, type WorkerResult } from "../../schema/results/run-files.ts";
import { clockDriftMs } from "../checks/clock.ts";
import { failureCountOf } from "../metrics/merge-workers.ts";
import { placementOf } from "../metrics/placement.ts";
import { type RunData, readRun } from "../results/read-run.ts";
import { scanLines, wholeRun } from "../timeline/scan-lines.ts";
import { sqlTables, systemTables } from "./columns.ts";

type Cell = string | number | boolean | null;

/** The result of a query. */
export interface SqlResult {
  readonly columns: readonly string[];
  /** The rows of the result. Integers beyond 2^53 are returned as strings. */
  readonly rows: readonly (readonly unknown[])[];
}

/** An in-memory DuckDB database that exposes run folders as read-only tables. */
export class ResultsDatabase {
  readonly #instance: DuckDBInstance;
  readonly #connection: DuckDBConnection;
  readonly #runs: readonly CompleteRunData[];
  #logsLoaded: Promise<void> | undefined;

  private constructor(instance: DuckDBInstance, connection: DuckDBConnection, runs: readonly CompleteRunData[]) {
    this.#runs = runs;
    this.#instance = instance;
    this.#connection = connection;
  }

  /**
   * Opens several run folders in one database. The `run` column of the {@link sqlTables} distinguishes them.
   *
   * @param studies The `runs.parquet` files of studies, for the `study` table
   * @throws InputError if a folder is missing or damaged, so that queries never use partial data.
   */
  static async open(folders: readonly string[], studies: readonly string[] = []): Promise<ResultsDatabase> {
    const runs = await Promise.all(folders.map(async (folder) => requireCompleteRun(await readRun(folder))));
    const instance = await DuckDBInstance.create(":memory:", {
      autoinstall_known_extensions: "false",
      autoload_known_extensions: "false",
    });
    const database = new ResultsDatabase(instance, await instance.connect(), runs);
    try {
      await database.#createTables(runs, studies);
      return database;
    } catch (error) {
      database.close();
      throw error;
    }
  }

  /**
   * Runs one SELECT (or FROM, WITH, DESCRIBE, SUMMARIZE, SHOW TABLES).
   *
   * @throws InputError if `sql` is not exactly one such statement, or DuckDB rejects it
   */
  async query(sql: string): Promise<SqlResult> {
    if (sql.trim() === "") {
      throw badQuery("the query is empty.");
    }
    // Logs can be much larger than all other tables, so they are loaded only for a query that names them.
    if (/\blogs\b/i.test(sql)) {
      this.#logsLoaded ??= this.#loadLogs();
      await this.#logsLoaded;
    }
    try {
      const statements = await this.#connection.extractStatements(sql);
      if (statements.count !== 1) {
        throw badQuery(`one statement is expected, not ${statements.count}.`);
      }
      const prepared = await statements.prepare(0);
      if (prepared.statementType !== StatementType.SELECT) {
        throw badQuery("only queries are allowed (SELECT, FROM, WITH, DESCRIBE, SUMMARIZE): results are read-only.");
      }
      const reader = await prepared.runAndReadAll();
      return { columns: reader.columnNames(), rows: reader.getRowsJS().map((row) => row.map(toJsonValue)) };
    } catch (error) {
      throw error instanceof InputError ? error : badQuery(`${messageOf(error).trim().replace(/\.$/, "")}.`);
    }
  }

  close(): void {
    this.#connection.closeSync();
    this.#instance.closeSync();
  }

  async #createTables(runs: readonly CompleteRunData[], studies: readonly string[]): Promise<void> {
    await this.#insert("runs", runs.map(runRow));
    await this.#insert(
      "workers",
      runs.flatMap(({ spec, workers }) => workers.map(({ result }) => workerRow(spec.run, result))),
    );
    await this.#insert("operations", runs.flatMap(operationRows));
    await this.#insert("faults", runs.flatMap(faultRows));
    await this.#insert("placements", runs.flatMap(placementRows));
    await this.#insert("series", runs.flatMap(seriesRows));
    await this.#insert("links", runs.flatMap(linkRows));
    await this.#insert("logs", []);
    const stored = { events: { columns: eventColumns }, recovery_events: { columns: eventColumns }, ...systemTables() };
    const files: string[] = [];
    for (const [name, { columns }] of Object.entries(stored)) {
      files.push(...(await this.#createParquetView(name, runs, columns)));
    }
    if (studies.length > 0) {
      const parts = studies.map((file) => `SELECT * FROM read_parquet(${sqlLiteral(file)})`);
      await this.#connection.run(`CREATE VIEW study AS ${parts.join(" UNION ALL BY NAME ")}`);
      files.push(...studies);
    }
    await this.#connection.run(`SET allowed_paths = [${files.map(sqlLiteral).join(", ")}]`);
    await this.#connection.run("SET enable_external_access = false");
    await this.#connection.run("SET lock_configuration = true");
  }

  /** @throws InputError if a log is damaged, so that queries never use partial data */
  async #loadLogs(): Promise<void> {
    const appender = await this.#connection.createAppender("logs");
    try {
      for (const { folder, spec, conductor } of this.#runs.filter((run) => existsSync(join(run.folder, logFile)))) {
        const measureFromMs = (conductor.startAtMs ?? 0) + spec.phases.warmupMs;
        let line = 0;
        const damaged = await scanLines(folder, wholeRun, ({ atMs, pod, container, text }) => {
          line += 1;
          appender.appendVarchar(spec.run);
          appender.appendInteger(line);
          appender.appendBigInt(BigInt(Math.round(atMs * 1000)));
          appender.appendDouble((atMs - measureFromMs) / 1000);
          for (const value of [pod, container, visibleText(text)]) appender.appendVarchar(value);
          appender.endRow();
        });
        if (damaged > 0)
          throw fileInputError(join(folder, logFile), "the file is damaged.", "`orrery logs` prints its intact lines.");
      }
    } finally {
      appender.closeSync();
    }
  }

  /** Creates a table and inserts the rows. The values of each row must be in column order. */
  async #insert(table: string, rows: readonly (readonly Cell[])[]): Promise<void> {
    const columns = sqlTables()
      [table]?.columns.map(({ name, type }) => `${name} ${type}`)
      .join(", ");
    await this.#connection.run(`CREATE TABLE ${table} (${columns})`);
    if (rows.length > 0) {
      const values = rows.map((row) => `(${row.map(sqlLiteral).join(", ")})`).join(",\n");
      await this.#connection.run(`INSERT INTO ${table} VALUES ${values}`);
    }
  }

  /** Creates a view over the `<table>.parquet` files of all workers, and returns their paths. */
  async #createParquetView(
    table: string,
    runs: readonly CompleteRunData[],
    columns: readonly { readonly name: string }[],
  ): Promise<string[]> {
    const files = runs.flatMap(({ spec, folder, workers }) =>
      workers.map(({ index }) => ({ run: spec.run, file: resolve(join(folder, `workers/${index}/${table}.parquet`)) })),
    );
    const present = files.filter(({ file }) => existsSync(file));
    const names = ["run", ...columns.map(({ name }) => name)];
    const empty = sqlTables()
      [table]?.columns.filter(({ name }) => names.includes(name))
      .map(({ name, type }) => `NULL::${type} AS ${name}`);
    const parts = present.map(
      ({ run, file }) => `SELECT ${sqlLiteral(run)} AS run, * FROM read_parquet(${sqlLiteral(file)})`,
    );
    // Columns are matched by name, because the files of older runs lack newer columns.
    const rows = [`SELECT ${empty?.join(", ")} WHERE false`, ...parts].join(" UNION ALL BY NAME ");
    const derived = table === "events" ? eventsDerived : "";
    await this.#connection.run(`CREATE VIEW ${table} AS SELECT ${names.join(", ")}${derived} FROM (${rows})`);
    return present.map(({ file }) => file);
  }
}

const eventsDerived = ", completed_us - intended_us AS latency_us, completed_us - sent_us AS service_us";

/** A run whose files are all intact. */
type CompleteRunData = RunData & {
  readonly spec: NonNullable<RunData["spec"]>;
  readonly conductor: NonNullable<RunData["conductor"]>;
};

function requireCompleteRun(data: RunData): CompleteRunData {
  const { spec, conductor, damage, folder } = data;
  if (damage.length > 0 || spec === null || conductor === null) {
    throw new InputError(damage.map(({ text, fix }) => ({ path: folder, rule: text, fix })));
  }
  return { ...data, spec, conductor };
}

const msToUs = (ms: number | null): number | null => (ms === null ? null : Math.round(ms * 1000));

function runRow({ spec, conductor }: CompleteRunData): Cell[] {
  const { startAtMs } = conductor;
  const after = (ms: number): number | null => (startAtMs === null ? null : msToUs(startAtMs + ms));
  const { warmupMs, measureMs } = spec.phases;
  return [
    spec.run,
    spec.experiment,
    spec.system,
    spec.seed,
    spec.workers,
    spec.arrival.kind,
    after(0),
    after(warmupMs),
    after(warmupMs + measureMs),
  ];
}

function workerRow(run: string, result: WorkerResult): Cell[] {
  const { worker, pod, node, clock, health, durability } = result;
  return [
    run,
    worker,
    pod,
    node,
    clock.offsetMs,
    clock.roundTripMs,
    clockDriftMs(result),
    health.eventLoopDelayMs.p99,
    health.latenessMs.p99,
    health.cpu?.usedSeconds ?? null,
    health.cpu?.throttledSeconds ?? null,
    health.cpu?.limitCores ?? null,
    health.maxInFlight,
    durability?.lost ?? null,
    durability?.missing ?? null,
  ];
}

function operationRows({ spec, workers }: CompleteRunData): Cell[][] {
  return workers.flatMap(({ index, result }) =>
    Object.entries(result.operations).map(([name, operation]) => [
      spec.run,
      index,
      name,
      operation.offered,
      operation.sent,
      operation.succeeded,
      failureCountOf(operation),
      operation.dropped,
    ]),
  );
}

function faultRows({ spec, conductor }: CompleteRunData): Cell[][] {
  return conductor.faults.flatMap((fault) => {
    const common = [
      spec.run,
      fault.index,
      fault.kind,
      msToUs(fault.plannedAtMs),
      msToUs(fault.actedAtMs),
      fault.applied,
    ];
    const onLinks = [linksOf(fault)?.size ?? null, msToUs(fault.healedAtMs ?? null)];
    return fault.members.length === 0
      ? [[...common, null, null, null, null, null, ...onLinks]]
      : fault.members.map(({ pod, ordinal, role, goneAtMs, readyAtMs }) => [
          ...common,
          pod,
          ordinal,
          role,
          msToUs(goneAtMs),
          msToUs(readyAtMs),
          ...onLinks,
        ]);
  });
}

const placementRows = (run: CompleteRunData): Cell[][] =>
  placementOf(run).map(({ pod, ordinal, node, zone, seenAtMs, goneAtMs }) => [
    run.spec.run,
    pod,
    ordinal,
    node,
    zone,
    msToUs(seenAtMs),
    msToUs(goneAtMs),
  ]);

const seriesRows = ({ spec, observed }: CompleteRunData): Cell[][] =>
  (observed?.series ?? []).flatMap(({ name, labels, points }) =>
    points.map(([atMs, value]) => [
      spec.run,
      name,
      JSON.stringify(labels),
      labels.pod ?? null,
      msToUs(atMs),
      typeof value === "number" ? value : value.replace("Inf", "Infinity"), // DuckDB spells infinity in full.
    ]),
  );

function linkRows({ spec, conductor }: CompleteRunData): Cell[][] {
  return (conductor.network?.periods ?? []).flatMap(({ fromAtMs, toAtMs, faults, links }) =>
    links.map(({ from, to, shape, sent, received, duplicates, delayMs, bitsPerSecond }) => {
      const asked = shape ?? unshapedLink;
      return [
        spec.run,
        msToUs(fromAtMs),
        msToUs(toAtMs),
        faults.join(),
        from,
        to,
        shape !== undefined,
        asked.cut,
        asked.delayMs,
        asked.jitterMs,
        asked.loss,
        asked.duplicate,
        asked.reorder,
        asked.bitsPerSecond,
        sent,
        received,
        duplicates,
        delayMs?.p5 ?? null,
        delayMs?.p50 ?? null,
        delayMs?.p95 ?? null,
        bitsPerSecond,
      ];
    }),
  );
}

function sqlLiteral(value: Cell): string {
  return typeof value === "string" ? `'${value.replaceAll("'", "''")}'` : value === null ? "NULL" : String(value);
}

/** Converts a DuckDB value into a value that JSON can represent. */
function toJsonValue(value: DuckDBValue | unknown): unknown {
  if (typeof value === "bigint") {
    return Number.isSafeInteger(Number(value)) ? Number(value) : value.toString();
  }
  return Array.isArray(value) ? value.map(toJsonValue) : value;
}

const badQuery = (why: string): InputError =>
  fileInputError(
    "query",
    why,
    `Tables are ${Object.keys(sqlTables()).join(", ")}; \`DESCRIBE events\` names columns, docs/reference/results-reference.md explains them.`,
  );
