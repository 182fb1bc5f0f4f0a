import { z } from "zod";
import type { WorkerFiles } from "../../analysis/checkers/stored-observations.ts";
import { readTable } from "../../analysis/results/columns.ts";
import { type ColumnOf, chainTables, type TableName } from "./tables.ts";

const watchEndSchema = z.strictObject({
  /** The highest final height when the watch began, or null if no member ever reported a height. */
  startHeight: z.int().nullable(),
  /** The highest final height when the load ended, which every member must reach. */
  target: z.int(),
  /** The wait after the load, in ms since 1970. */
  waitFromMs: z.number(),
  endMs: z.number(),
  isInterrupted: z.boolean(),
  exampleTransaction: z.string().nullable(),
  /** Describes the first block for which two members returned different transactions. */
  differentBodies: z.string().nullable(),
  /** The entries of a replicated log that members did not return after the load; absent if there are none. */
  unreadEntries: z.int().optional(),
  /** The last error for a block, by the ordinal of the member. */
  blockProblems: z.record(z.string(), z.string()),
  /** The number of rows of each table. Older recorders omit this and the following fields, and write no `chain_gaps`. */
  rows: z.record(z.string(), z.int()).optional(),
  /** When the last operation of any kind was due, in ms since 1970. */
  lastDueMs: z.number().optional(),
  /** The hashes of the blocks that members had above their final height at the end. */
  unfinalized: z.array(z.string()).optional(),
  /** The greatest height above the final one that could not be read at the end. */
  unreadHeight: z.int().optional(),
  /** The first height at which members named different parents for one hash. */
  ambiguousHeight: z.int().optional(),
  /** The first range of heights at which a member lacked blocks that its later blocks build on. */
  hole: z.strictObject({ member: z.int(), from: z.int(), to: z.int() }).optional(),
  /** The height of a final block below which no member returned a block any more. */
  unlinkedHeight: z.int().optional(),
});
export type WatchEnd = z.output<typeof watchEndSchema>;

export type ChainTable<Name extends TableName> = Awaited<ReturnType<typeof readTable<ColumnOf<Name>>>>;

/** Everything that one worker observed. */
export type Observed = WatchEnd & { readonly [Name in TableName]: ChainTable<Name> };

/** Reads the files of one worker. Returns null if the run watched no chain. */
export async function readObserved({ spec, result, read }: WorkerFiles): Promise<Observed | null> {
  if (spec.chain === undefined) return null;
  const end = await read("worker.json", async () => watchEndSchema.parse(result.observations?.chain));
  const observed: Record<string, unknown> = { ...end, chain_gaps: noGaps };
  for (const [name, { columns }] of Object.entries(chainTables)) {
    if (name === "chain_gaps" && end.rows === undefined) continue;
    observed[name] = await read(`${name}.parquet`, (path) =>
      readTable<ColumnOf<TableName>>(path, columns, result.worker),
    );
  }
  return observed as Observed;
}

const noGaps = {
  rows: 0,
  data: Object.fromEntries(chainTables.chain_gaps.columns.map(({ name }) => [name, new Float64Array()])),
  texts: {},
};
