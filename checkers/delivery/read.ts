import { existsSync } from "node:fs";
import { join } from "node:path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { z } from "zod";
import { requireUnchanged } from "../../analysis/results/checksums.ts";
import { type OptionalResult, readOptional } from "../../analysis/results/optional-files.ts";

const ordinal = z.int();
const pairsSchema = z.array(
  z.object({
    writer: ordinal,
    reader: ordinal,
    hops: z.int().nullable(),
    written: z.int(),
    received: z.int(),
    p50_ms: z.number().nullable(),
  }),
);
const latenciesSchema = z.array(
  z.object({
    from_time: z.date(),
    seconds: z.number().positive(),
    p50_ms: z.number().nullable(),
    p99_ms: z.number().nullable(),
  }),
);
const linkUseSchema = z.array(
  z.object({
    peer: ordinal,
    neighbour: ordinal.nullable(),
    from_time: z.date(),
    seconds: z.number().positive(),
    sent: z.number(),
    received: z.number(),
  }),
);
const resyncsSchema = z.array(
  z.object({
    fault: z.int(),
    peers: z.int(),
    p50_ms: z.number().nullable(),
    last_ms: z.number().nullable(),
    sent: z.number(),
    whole: z.number(),
  }),
);

/** The rows of the tables in tables.ts, limited to the columns that the report uses. */
export interface PeerTables {
  readonly pairs: z.output<typeof pairsSchema>;
  /** Empty for runs of earlier versions, and for custom peers that report no timeline. */
  readonly latencies: z.output<typeof latenciesSchema>;
  readonly linkUse: z.output<typeof linkUseSchema>;
  readonly resyncs: z.output<typeof resyncsSchema>;
}

const fileOf = (table: string): string => `workers/0/${table}.parquet`;

/** Reads the tables of peer-to-peer measurements, which the first worker collects. */
export const readPeerTables = (runFolder: string): Promise<OptionalResult<PeerTables>> => {
  const rowsOf = async (table: string): Promise<unknown> => {
    const file = fileOf(table);
    await requireUnchanged(runFolder, file);
    return await parquetReadObjects({ file: await asyncBufferFromFile(join(runFolder, file)) });
  };
  return readOptional(
    async () => ({
      pairs: pairsSchema.parse(await rowsOf("pairs")),
      latencies: existsSync(join(runFolder, fileOf("message_latencies")))
        ? latenciesSchema.parse(await rowsOf("message_latencies"))
        : [],
      linkUse: linkUseSchema.parse(await rowsOf("link_use")),
      resyncs: resyncsSchema.parse(await rowsOf("resyncs")),
    }),
    "A table of peer-to-peer measurements is damaged, so these measurements are not shown.",
  );
};
