import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { z } from "zod";
import { type TracesFile, tracesFileSchema } from "../../schema/observed.ts";
import { requireUnchanged } from "./checksums.ts";

/** A part of the results that no verdict rests on: null where it is not there, or why it cannot be shown. */
export type Optional<T> = T | { readonly reason: string } | null;

/** Reads such a part; a damaged one is a remark and nothing more. */
export async function readOptional<T>(read: () => Promise<T>, reason: string): Promise<Optional<T>> {
  try {
    return await read();
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "ENOENT" ? null : { reason };
  }
}

/** The sampled operations of a run. */
export async function readTraces(runFolder: string): Promise<Optional<TracesFile>> {
  const found = await readOptional(
    async () => tracesFileSchema.parse(JSON.parse(await readFile(join(runFolder, "traces.json"), "utf8"))),
    "traces.json is not whole, so no sampled operation is shown.",
  );
  return found !== null && "traces" in found && found.traces.length === 0 ? null : found;
}

const ordinal = z.int();
const pairs = z.array(z.object({ writer: ordinal, reader: ordinal, received: z.int(), p50_ms: z.number().nullable() }));
const linkUse = z.array(
  z.object({
    peer: ordinal,
    neighbour: ordinal.nullable(),
    from_time: z.date(),
    seconds: z.number().positive(),
    sent: z.number(),
    received: z.number(),
  }),
);
const resyncs = z.array(
  z.object({
    fault: z.int(),
    peers: z.int(),
    p50_ms: z.number().nullable(),
    last_ms: z.number().nullable(),
    sent: z.number(),
    whole: z.number(),
  }),
);

/** Rows of the tables in schema/systems/peer-tables.ts, as far as the report draws them. */
export interface PeerTables {
  readonly pairs: z.output<typeof pairs>;
  readonly linkUse: z.output<typeof linkUse>;
  readonly resyncs: z.output<typeof resyncs>;
}

/** Tables of what peers measured of each other, which the first worker collects. */
export const readPeerTables = (runFolder: string): Promise<Optional<PeerTables>> => {
  const rowsOf = async (table: string): Promise<unknown> => {
    const file = `workers/0/${table}.parquet`;
    await requireUnchanged(runFolder, file);
    return await parquetReadObjects({ file: await asyncBufferFromFile(join(runFolder, file)) });
  };
  return readOptional(
    async () => ({
      pairs: pairs.parse(await rowsOf("pairs")),
      linkUse: linkUse.parse(await rowsOf("link_use")),
      resyncs: resyncs.parse(await rowsOf("resyncs")),
    }),
    "A table of what peers measured of each other is not whole, so nothing of that is shown.",
  );
};
