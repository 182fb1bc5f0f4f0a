import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { sqlTables } from "../../../../analysis/sql/columns.ts";
import { ResultsDatabase } from "../../../../analysis/sql/database.ts";
import { keramikQueries } from "../../../../analysis/sql/keramik-queries.ts";
import { namedQueries, type QueryName } from "../../../../analysis/sql/queries.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { InputError } from "../../../../schema/errors.ts";
import { eventColumns } from "../../../../schema/results/run-files.ts";
import { shortRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import { type SimulatedOperation, startAtMs } from "../../../support/results/operation-results.ts";
import { makeRunFolder, type RunOptions, truncateFile, withoutAccesses } from "../../../support/results/results.ts";

async function openDatabase(...folders: string[]): Promise<ResultsDatabase> {
  const database = await ResultsDatabase.open(folders);
  onTestFinished(() => database.close());
  return database;
}

async function createRun(options: RunOptions = {}): Promise<{ folder: string; truth: SimulatedOperation[] }> {
  const folder = await temporaryFolder();
  return { folder, truth: await makeRunFolder(folder, { ...shortRun, ...options }) };
}

const withOutage: RunOptions = { outage: { fromMs: 4_002, forMs: 900, manner: "refused" } };

describe("the SQL tables", () => {
  test("contain every operation in `events`, with the declared column types", async () => {
    const { folder, truth } = await createRun(withOutage);
    const database = await openDatabase(folder);
    const names = eventColumns.map(({ name }) => name);
    const { rows } = await database.query(`SELECT ${names.join(", ")} FROM events ORDER BY intended_us`);
    const us = (ms: number): number => startAtMs * 1000 + Math.round(ms * 1000);
    expect(rows).toEqual(
      truth.map((entry) => [
        ...[entry.worker, entry.operation, entry.phase, entry.endpoint],
        ...[us(entry.intendedMs), us(entry.sentMs), us(entry.completedMs), entry.outcome, entry.attempts],
        ...[entry.access?.key ?? null, entry.access?.value ?? null, entry.access?.effect ?? null],
      ]),
    );
    const parquet = `read_parquet('${join(folder, "workers/0/events.parquet")}')`;
    const types = await database.query(`SELECT column_name, column_type FROM (DESCRIBE SELECT * FROM ${parquet})`);
    const expected = { STRING: "VARCHAR", INT32: "INTEGER", INT64: "BIGINT" } as const;
    expect(types.rows).toEqual(eventColumns.map(({ name, type }) => [name, expected[type]]));
  });

  test("combine events from an older release that did not record keys with newer events", async () => {
    const { folder } = await createRun();
    await withoutAccesses(folder, 0);
    const database = await openDatabase(folder);
    const query = "SELECT worker, count(latency_us) > 0, count(key) > 0 FROM events GROUP BY worker ORDER BY worker";
    expect((await database.query(query)).rows).toEqual([
      [0, true, false],
      [1, true, true],
    ]);
  });

  test("all match their definitions and docs/reference/results-reference.md", async () => {
    const { folder } = await createRun();
    const database = await openDatabase(folder);
    for (const [name, { columns }] of Object.entries(sqlTables())) {
      const { rows } = await database.query(`SELECT column_name, column_type FROM (DESCRIBE ${name})`);
      expect(rows, name).toEqual(columns.map((column) => [column.name, column.type]));
    }
    const text = await readFile("docs/reference/results-reference.md", "utf8");
    for (const [name, { columns }] of Object.entries(sqlTables())) {
      expect(text).toContain(`## ${name}`);
      expect(columns.filter((column) => !text.includes(`| \`${column.name}\``))).toEqual([]);
    }
  });

  test("contain the events and faults of several runs", async () => {
    const first = await createRun({ run: "run-a" });
    const second = await createRun({ run: "run-b", killAtMs: null, workers: 1 });
    const database = await openDatabase(first.folder, second.folder);
    expect((await database.query("SELECT run, workers FROM runs ORDER BY run")).rows).toEqual([
      ["run-a", 2],
      ["run-b", 1],
    ]);
    expect((await database.query("SELECT run, count(*) FROM events GROUP BY run ORDER BY run")).rows).toEqual([
      ["run-a", first.truth.length],
      ["run-b", second.truth.length],
    ]);
    expect((await database.query("SELECT run, kind, pod, role, applied FROM faults")).rows).toEqual([
      ["run-a", "kill", "kv-0", "leader", true],
    ]);
    expect(
      (await database.query("SELECT sum(offered), max(clock_offset_ms) FROM operations, workers")).rows[0]?.[1],
    ).toBe(0.08);
    expect((await database.query("SELECT * FROM replication")).rows).toEqual([]);
  });

  test("contain the requested and measured state of links before, during and after a fault", async () => {
    const links = { from: { ordinals: [0] }, to: { ordinals: [1] } };
    const { folder } = await createRun({
      killAtMs: null,
      links: { faults: [{ at: "2s", for: "3s", kind: "partition", links }] },
    });
    const database = await openDatabase(folder);
    const query = `SELECT faults, changed, cut, probes_sent > 100, probes_received = probes_sent, measured_p50_ms IS NULL
      FROM links WHERE sender = 'kv-0' AND receiver = 'kv-1' ORDER BY from_us`;
    expect((await database.query(query)).rows).toEqual([
      ["", false, false, true, true, false],
      ["0", true, true, true, false, true],
      ["", false, false, true, true, false],
    ]);
    const { rows } = await database.query("SELECT links, round((healed_us - acted_us) / 1e6) FROM faults");
    expect(rows).toEqual([[1, 3]]);
  });
});

describe("a query", () => {
  test.each([
    ["refers to an unknown column", "SELECT nothing FROM events", /nothing.*DESCRIBE events/s],
    ["has a syntax error", "SELEC 1", /syntax error/i],
    ["has two statements", "SELECT 1; SELECT 2", /one statement is expected, not 2/],
    ["is empty", " ", /the query is empty/],
    ["creates a table", "CREATE TABLE mine (a INT)", /only queries are allowed/],
    ["writes a file", "COPY (SELECT 1) TO 'stolen.csv'", /Permission/],
    ["overwrites a file of the run", "COPY (SELECT 1) TO 'EVENTS'", /only queries are allowed/],
    [
      "writes a file through EXPLAIN ANALYZE",
      "EXPLAIN ANALYZE COPY (SELECT 1) TO 'EVENTS'",
      /only queries are allowed/,
    ],
    ["reads a file outside the run", "SELECT * FROM read_csv('package.json')", /permission|disabled|allowed/i],
    ["changes a setting", "SET enable_external_access = true", /only queries are allowed/],
  ])("is rejected with an InputError that explains the reason if it %s", async (_, sql, expectedMessage) => {
    const { folder } = await createRun();
    const database = await openDatabase(folder);
    const file = join(folder, "workers/0/events.parquet");
    const before = await readFile(file);
    const problem = await database.query(sql.replace("EVENTS", file)).catch((error: unknown) => error);
    expect(problem).toBeInstanceOf(InputError);
    expect((problem as Error).message).toMatch(expectedMessage);
    expect(await readFile(file)).toEqual(before);
  });

  test("is rejected if the run's files are damaged, instead of using partial data", async () => {
    const { folder } = await createRun();
    await truncateFile(folder, "workers/1/events.parquet");
    await expect(ResultsDatabase.open([folder])).rejects.toThrow(/workers\/1\/events\.parquet cannot be read/);
  });
});

describe("the named queries that reproduce Keramik's analysis notebook", () => {
  test.each(Object.keys(keramikQueries) as QueryName[])("include %s, which runs without an error", async (name) => {
    const { folder } = await createRun(withOutage);
    const { rows } = await (await openDatabase(folder)).query(namedQueries[name].sql);
    expect(rows.length > 0).toBe(name !== "keramik-replication");
  });

  test("exclude from the replication time of a member the writes that it accepted", async () => {
    const { folder } = await createRun({
      members: 2,
      killAtMs: null,
      operations: { put: 1 },
      replication: { deadlineMs: 1_000, delayMs: (_, member, { endpoint }) => (member === endpoint ? -1 : 800) },
    });
    const query = `SELECT member, round(p50_ms) FROM (${namedQueries["keramik-replication"].sql}) ORDER BY member`;
    expect((await (await openDatabase(folder)).query(query)).rows).toEqual([
      [0, 800],
      [1, 800],
    ]);
  });

  test("compute the same statistics from raw events as the merged histograms", async () => {
    const { folder } = await createRun(withOutage);
    const { completeRun } = await analyseRun(folder);
    if (completeRun === null) {
      throw new Error("the run is incomplete");
    }
    const seconds = completeRun.spec.phases.measureMs / 1000;
    const database = await openDatabase(folder);
    const summary = await database.query(namedQueries["keramik-summary"].sql);
    expect(summary.rows).toHaveLength(2);
    for (const [, operation, requests, good, bad, percent, duration, rate, goodRate, badRate] of summary.rows) {
      const { succeeded = 0, failed = 0 } = completeRun.totals.get(operation as string) ?? {};
      const all = succeeded + failed;
      expect([all, succeeded, failed, seconds]).toEqual([requests, good, bad, duration]);
      expect((100 * succeeded) / all).toBeCloseTo(percent as number, 9);
      expect([all, succeeded, failed].map((count) => (count / seconds).toFixed(6))).toEqual(
        [rate, goodRate, badRate].map((value) => (value as number).toFixed(6)),
      );
    }
    expect(summary.rows.some((row) => (row[4] as number) > 0)).toBe(true);
    const durations = await database.query(namedQueries["keramik-durations"].sql);
    expect(durations.rows).toHaveLength(12);
    for (const [, operation, share, latencyMs, serviceMs] of durations.rows) {
      const totals = completeRun.totals.get(operation as string) ?? expect.fail();
      for (const [histogram, exact] of [
        [totals.latency, latencyMs as number],
        [totals.serviceTime, serviceMs as number],
      ] as const) {
        const actual = histogram.getValueAtPercentile((share as number) * 100) / 1000;
        expect(Math.abs(actual - exact)).toBeLessThanOrEqual(0.001 + exact / 1024);
      }
    }
  });

  test("compute the run time from the first and last operations of any phase", async () => {
    const { folder, truth } = await createRun({ warmupMs: 2_000, measureMs: 10_000 });
    const { rows } = await (await openDatabase(folder)).query(namedQueries["keramik-run-time"].sql);
    expect(rows).toHaveLength(2);
    const runS = 12;
    for (const [, worker, runTime, first, last, ended, deviationPercent] of rows) {
      const workerOperations = truth.filter((entry) => entry.worker === worker);
      const sent = workerOperations.map(({ sentMs }) => sentMs / 1000);
      const lastCompleted = Math.max(...workerOperations.map(({ completedMs }) => completedMs)) / 1000;
      expect(runTime).toBe(runS);
      expect(first).toBeCloseTo(Math.min(...sent), 5);
      expect(last).toBeCloseTo(Math.max(...sent), 5);
      expect(ended).toBeCloseTo(lastCompleted, 5);
      expect(deviationPercent).toBeCloseTo((100 * (lastCompleted - runS)) / runS, 4);
    }
  });

  test("compute the same per-member statistics as the summary", async () => {
    const { folder } = await createRun({ ...withOutage, replication: { deadlineMs: 1_000, delayMs: () => 5 } });
    const { summary } = await analyseRun(folder);
    const { rows } = await (await openDatabase(folder)).query(namedQueries["keramik-nodes"].sql);
    const writes = rows.filter(([, , operation]) => operation === "put");
    expect(writes.map(([, member]) => member)).toEqual(summary.nodes?.map(({ ordinal }) => ordinal));
    for (const [, member, , requests, percent, rate, p50] of writes) {
      const memberWrites = summary.nodes?.find(({ ordinal }) => ordinal === member)?.writes;
      expect(memberWrites?.count).toBe(requests);
      expect(100 * (memberWrites?.success_ratio ?? Number.NaN)).toBeCloseTo(percent as number, 9);
      expect(memberWrites?.rate).toBeCloseTo(rate as number, 9);
      expect(memberWrites?.latency_ms?.p50).toBeCloseTo(p50 as number, 9);
    }
  });
});
