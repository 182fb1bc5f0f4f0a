import { expect, test } from "vitest";
import { chainQueries } from "../../../../analysis/sql/chain-queries.ts";
import { ResultsDatabase } from "../../../../analysis/sql/database.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { archiveOf, readArchive } from "../../../support/verdicts/corpus.ts";

type Row = Readonly<Record<string, unknown>>;

/** Returns the rows of every chain query for a recorded run, and the metrics that the judge computes for it. */
const queryRun = (name: string) =>
  readArchive(archiveOf(name), async (folder) => {
    const database = await ResultsDatabase.open([folder]);
    const results: Record<string, Row[]> = {};
    try {
      for (const [query, { sql }] of Object.entries(chainQueries)) {
        const { columns, rows } = await database.query(sql);
        results[query] = rows.map((row) => Object.fromEntries(columns.map((column, at) => [column, row[at]])));
      }
    } finally {
      database.close();
    }
    const { metrics } = (await analyseRun(folder)).recomputed;
    return { results: results as Record<keyof typeof chainQueries, Row[]>, metrics };
  });

const sumOf = (rows: readonly Row[], column: string): number => rows.reduce((sum, row) => sum + Number(row[column]), 0);

test("the longest halt and the time to finality agree with the metrics of the run", async () => {
  const { results, metrics } = await queryRun("card-cometbft/split");
  expect(results.halts[0]).toMatchObject({
    lasted_s: expect.closeTo(Number(metrics.finality_gap) / 1000, 1),
    resumed: true,
  });
  expect(results.finality).toMatchObject([{ p50_ms: expect.closeTo(Number(metrics["send.finality.p50"]), 0) }]);
  expect(results["missing-transactions"]).toEqual([]);
  expect(sumOf(results.blocks, "transactions")).toBeGreaterThanOrEqual(sumOf(results.finality, "transactions"));
  expect(results.signers).toHaveLength(4);
  expect(sumOf(results.signers, "proposed")).toBe(results.signers[0]?.blocks);
});

test("missing-transactions lists those that the mempools lost", async () => {
  const { results, metrics } = await queryRun("liveness/cometbft-heartbeat");
  expect(metrics.lost_transactions).toBeGreaterThan(0);
  expect(results["missing-transactions"]).toHaveLength(Number(metrics.lost_transactions));
});

test("halts includes a halt that never ended", async () => {
  const { results } = await queryRun("findings/cometbft-libp2p-halt");
  expect(results.halts[0]).toMatchObject({ resumed: false });
});

test("heads shows the member that stays behind", async () => {
  const { results } = await queryRun("findings/cometbft-redial");
  expect(results.heads.filter(({ behind }) => Number(behind) > 5)).toHaveLength(1);
});

test("signers starts with the validator that stopped signing", async () => {
  const [silent, next] = (await queryRun("recovery-phase/stops-signing")).results.signers;
  expect(silent?.last_signed).toBeLessThan(Number(next?.last_signed) - 10);
});

test("a network without blocks has no rows", async () => {
  expect(Object.values((await queryRun("card-kv/no-fault")).results).flat()).toEqual([]);
});
