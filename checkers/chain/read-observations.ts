import { z } from "zod";
import type { WorkerFiles } from "../../analysis/checkers/stored-observations.ts";
import { readTable } from "../../analysis/results/read-parquet.ts";
import { type ChainTableName, type ColumnOf, chainTables } from "./tables.ts";

const holeSchema = z.strictObject({ member: z.int(), from: z.int(), to: z.int(), seenAtMs: z.number().optional() });
export type Hole = z.output<typeof holeSchema>;

const watchSummarySchema = z.strictObject({
  /** The highest final height when monitoring started, or null if no member ever reported a height. */
  startHeight: z.int().nullable(),
  /** The highest final height when the load ended, which every member must reach. */
  target: z.int(),
  /** The start and end of the settle period (the wait that follows the load), in Unix milliseconds. */
  waitFromMs: z.number(),
  endMs: z.number(),
  isInterrupted: z.boolean(),
  exampleTransaction: z.string().nullable(),
  /** Describes the first block for which two members returned different transactions. */
  differentBodies: z.string().nullable(),
  /** The same for two lists that are not empty and come from pods of one group. */
  conflictingBodies: z.string().optional(),
  /** Describes a block from before the run on which members differ after a wipe. */
  earlierConflict: z.string().optional(),
  /** The heights from before the run that were compared after a wipe, and a block that an archive kept failing to return. */
  earlierHeights: z.strictObject({ total: z.int(), compared: z.int(), unreadable: z.string().optional() }).optional(),
  /** Describes an old block whose content a member lacked at the end. Only an archive must keep it. */
  lostContent: z.string().optional(),
  /** The number of replicated log entries that members did not return after the load. Omitted if zero. */
  unreadEntries: z.int().optional(),
  /** The last error from a block request, by member ordinal. */
  blockProblems: z.record(z.string(), z.string()),
  /** The number of rows of each table. Older recorders omit this and the following fields, and write no `chain_gaps`. */
  rows: z.record(z.string(), z.int()).optional(),
  /** The scheduled time of the last operation of any kind. Only older recorders wrote it. */
  lastDueMs: z.number().optional(),
  /** The hashes of the blocks that members had above their final height at the end. */
  unfinalized: z.array(z.string()).optional(),
  /** The greatest height above the final one that could not be read at the end. */
  unreadHeight: z.int().optional(),
  /** The first height at which members reported different parents for the same block hash. */
  ambiguousHeight: z.int().optional(),
  /** The ranges of heights that were missing from the middle of a member's chain. Older recorders have only the first. */
  holes: z.array(holeSchema).optional(),
  hole: holeSchema.optional(),
  /** The height of a final block whose ancestors no member could return anymore. */
  unlinkedHeight: z.int().optional(),
  /** The conclusions of the recorders of one earlier version, which are no longer used. */
  lags: z.unknown().optional(),
  /** The last check of the recovery phase, and how much had been recorded by then. Older recorders omit it. */
  lastCheck: z
    .strictObject({
      atMs: z.number(),
      settledMs: z.number(),
      rows: z.record(z.string(), z.int()),
      setHeight: z.int().optional(),
    })
    .optional(),
  /** The final blocks that a member no longer returned reliably after the load, and cannot have pruned. */
  vanished: z
    .array(
      z.strictObject({
        member: z.int(),
        heights: z.array(z.int()),
        isDenied: z.boolean(),
        isIntermittent: z.literal(true).optional(),
      }),
    )
    .optional(),
  /** The first of the latest final blocks whose parents are not the blocks below them, and their number. */
  orphans: z.strictObject({ height: z.int(), blocks: z.int() }).optional(),
  /** The members that no longer returned the oldest final block that they had returned during the run. */
  pruningMembers: z.array(z.int()).optional(),
  /** The validator that each member reported to be, by ordinal. Older recorders omit it, and write no `chain_validators`. */
  identities: z.record(z.string(), z.string()).optional(),
  /** The members that reported another validator at the end, and the time at which each first did. */
  identityChanges: z
    .array(z.strictObject({ member: z.int(), from: z.string(), to: z.string(), atMs: z.number() }))
    .optional(),
  /** The last error of a member that never reported its validator. */
  identityProblem: z.string().optional(),
  /** The first error from reading the validators of a block. */
  validatorProblem: z.string().optional(),
  /** If the preset reads the validator sets: the last height that was read, and the error for the next one. */
  validatorSets: z
    .strictObject({
      height: z.int(),
      problem: z.string().optional(),
      /** The members whose validators the driver unjails. Older recorders omit this. */
      operatedPods: z.array(z.string()).readonly().optional(),
    })
    .optional(),
});
export type WatchSummary = z.output<typeof watchSummarySchema>;

export type ChainTable<Name extends ChainTableName> = Awaited<ReturnType<typeof readTable<ColumnOf<Name>>>>;

/** All chain observations of one worker. */
export type ChainObservations = WatchSummary & { readonly [Name in ChainTableName]: ChainTable<Name> };

/** Reads the files of one worker. Returns null if the run did not monitor a chain. */
export async function readChainObservations({ spec, result, read }: WorkerFiles): Promise<ChainObservations | null> {
  if (spec.chain === undefined) return null;
  const end = await read("worker.json", async () => watchSummarySchema.parse(result.observations?.chain));
  const observed: Record<string, unknown> = { ...end };
  const isAbsent = {
    chain_gaps: end.rows === undefined,
    chain_validators: end.identities === undefined,
    chain_validator_sets: end.validatorSets === undefined,
  };
  for (const [name, { columns }] of Object.entries(chainTables)) {
    observed[name] = isAbsent[name as keyof typeof isAbsent]
      ? emptyTable(columns)
      : await read(`${name}.parquet`, (path) =>
          readTable<ColumnOf<ChainTableName>>(path, columns, result.worker, ["account"]),
        );
  }
  return observed as ChainObservations;
}

const emptyTable = (columns: readonly { readonly name: string }[]) => ({
  rows: 0,
  data: Object.fromEntries(columns.map(({ name }) => [name, new Float64Array()])),
  texts: Object.fromEntries(columns.map(({ name }) => [name, []])),
});
