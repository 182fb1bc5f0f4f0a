import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import type { z } from "zod";
import { isExtended } from "./level.ts";

const folder = resolve("test/releases");

export const latestRelease = "2e940c9";

/** Commits of the released versions, oldest first; `scripts/record-release.ts` records what their users have. */
export const releases: readonly string[] = [
  "d17dadc",
  "23658ce",
  "10a61c3",
  "20dcbb3",
  "db042c6",
  "01a2a09",
  "50592ac",
  "ee24e59",
  latestRelease,
];

/** Releases whose stored data is opened with real programs. The fixed set opens only that of the latest release. */
export const releasesToOpen: readonly string[] = isExtended ? releases : [latestRelease];

/** Returns the path of a file in the record of a release. */
export const recordedPath = (release: string, ...path: string[]): string => join(folder, release, ...path);

/** Reads a recorded JSON file, compressed or not. */
export async function recorded<Schema extends z.ZodType>(
  release: string,
  path: string,
  schema: Schema,
): Promise<z.output<Schema>> {
  const content = await readFile(recordedPath(release, path));
  return schema.parse(JSON.parse((path.endsWith(".gz") ? gunzipSync(content) : content).toString()));
}
