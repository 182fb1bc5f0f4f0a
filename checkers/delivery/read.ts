import { join } from "node:path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { z } from "zod";
import { requireUnchanged } from "../../analysis/results/checksums.ts";
import { type OptionalResult, readOptional } from "../../analysis/results/optional-files.ts";

const ordinal = z.int();
const pairsSchema = z.array(
  z.object({ writer: ordinal, reader: ordinal, received: z.int(), p50_ms: z.number().nullable() }),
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
  readonly linkUse: z.output<typeof linkUseSchema>;
  readonly resyncs: z.output<typeof resyncsSchema>;
}

/** Reads the tables of peer-to-peer measurements, which the first worker collects. */
export const readPeerTables = (runFolder: string): Promise<OptionalResult<PeerTables>> => {
  const rowsOf = async (table: string): Promise<unknown> => {
    const file = `workers/0/${table}.parquet`;
    await requireUnchanged(runFolder, file);
    return await parquetReadObjects({ file: await asyncBufferFromFile(join(runFolder, file)) });
  };
  return readOptional(
    async () => ({
      pairs: pairsSchema.parse(await rowsOf("pairs")),
      linkUse: linkUseSchema.parse(await rowsOf("link_use")),
      resyncs: resyncsSchema.parse(await rowsOf("resyncs")),
    }),
    "A table of peer-to-peer measurements is damaged, so these measurements are not shown.",
  );
};
