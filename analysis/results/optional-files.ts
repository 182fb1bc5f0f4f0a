import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Diagnostics, diagnosticsFile, diagnosticsSchema } from "../../schema/results/diagnostics.ts";
import { type TracesFile, tracesFileSchema } from "../../schema/results/telemetry-files.ts";

/**
 * A part of the results that does not affect the verdict. It is null if the file is missing, or a reason if it cannot
 * be read.
 */
export type OptionalResult<T> = T | { readonly reason: string } | null;

/** Reads an optional part of the results. A damaged file yields `reason` instead of an error. */
export async function readOptional<T>(read: () => Promise<T>, reason: string): Promise<OptionalResult<T>> {
  try {
    return await read();
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "ENOENT" ? null : { reason };
  }
}

/** Reads the sampled traces of a run. */
export async function readTraces(runFolder: string): Promise<OptionalResult<TracesFile>> {
  const found = await readOptional(
    async () => tracesFileSchema.parse(JSON.parse(await readFile(join(runFolder, "traces.json"), "utf8"))),
    "traces.json is damaged, so no sampled operation is shown.",
  );
  return found !== null && "traces" in found && found.traces.length === 0 ? null : found;
}

/** Reads the index of a run's captures and omitted log lines. */
export const readDiagnostics = (runFolder: string): Promise<OptionalResult<Diagnostics>> =>
  readOptional(
    async () => diagnosticsSchema.parse(JSON.parse(await readFile(join(runFolder, diagnosticsFile), "utf8"))),
    `${diagnosticsFile} is damaged, so captures and omitted log lines are not shown.`,
  );
