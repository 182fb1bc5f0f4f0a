import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import type { Experiment } from "../../../schema/experiment.ts";
import { connectorLocator } from "../../../schema/files/connector-sources.ts";
import { connectorExceptionSchema, framesKey } from "../../../schema/results/connector-exceptions.ts";
import { ifMissing } from "../../../toolchain/files.ts";

const exceptionsSchema = z.object({ connectorExceptions: z.array(connectorExceptionSchema).default([]) });

/**
 * Finds the source file and line of each exception that a run's connector threw. This needs the user's files, so it
 * cannot be done from the run folder later.
 *
 * @returns the locations by {@link framesKey}, or undefined if there are none
 */
export async function locateConnectorExceptions(
  folder: string,
  { network, workload: { workers } }: Experiment,
): Promise<Record<string, string> | undefined> {
  if (!("connector" in network) || typeof network.connector !== "string") return undefined;
  const files = ["conductor.json", ...Array.from({ length: workers }, (_, index) => `workers/${index}/worker.json`)];
  // A driver that was lost has no results.
  const texts = await Promise.all(files.map((file) => ifMissing(readFile(join(folder, file), "utf8"), "{}")));
  const exceptions = texts.flatMap((text) => exceptionsSchema.parse(JSON.parse(text)).connectorExceptions);
  if (exceptions.length === 0) return undefined;
  const locate = connectorLocator(network.connector);
  const located = exceptions.flatMap((exception) => {
    const location = locate?.(exception.frames);
    return location === undefined ? [] : [[framesKey(exception), location] as const];
  });
  return located.length === 0 ? undefined : Object.fromEntries(located);
}
