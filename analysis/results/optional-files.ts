import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type TracesFile, tracesFileSchema } from "../../schema/results/telemetry-files.ts";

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
    "traces.json is damaged, so no sampled operation is shown.",
  );
  return found !== null && "traces" in found && found.traces.length === 0 ? null : found;
}
