/** Writes archives and saved networks without a cluster. */
import { join } from "node:path";
import type { HeaderData } from "tar";
import { writeSavedFile } from "../../engine/save/saved-file.ts";
import type { Manifest, SavedVolume } from "../../schema/saved/manifest.ts";
import { emptySample } from "../../schema/saved/sample.ts";
import { archiveEnd, encodeHeader, inLargeChunks, paddingAfter } from "../../stacks/restore/tar-streams.ts";
import { temporaryFolder } from "./toolchain.ts";

/** Returns a tar archive whose files are filled with the letter x. */
export const archiveOf = (...entries: readonly HeaderData[]): Buffer =>
  Buffer.concat([
    ...entries.flatMap(({ size = 0, ...entry }) => [
      encodeHeader({ type: "File", mode: 0o755, mtime: new Date(0), size, ...entry }),
      Buffer.alloc(size, "x"),
      paddingAfter(size),
    ]),
    archiveEnd,
  ]);

interface SavedOptions {
  /** Overrides fields of the manifest. */
  readonly manifest?: Partial<Record<keyof Manifest, unknown>>;
  /** Further entries of each volume. */
  readonly entries?: readonly HeaderData[];
  readonly secrets?: readonly string[];
}

export const savedRootSecret = "ab".repeat(32);

/** Writes a custom network named `original` with two members, and returns its path. */
export async function savedFile({ manifest, entries = [], secrets = [] }: SavedOptions = {}): Promise<string> {
  const path = join(await temporaryFolder(), "network.orrery");
  await writeSavedFile(path, async (append) => {
    const volumes: SavedVolume[] = [];
    for (const ordinal of [0, 1]) {
      const pod = `member-${ordinal}`;
      const frame = await append(inLargeChunks([archiveOf({ path: `volumes/${pod}/db`, size: 2 ** 21 }, ...entries)]));
      volumes.push({ pod, section: "network", ordinal, images: [], files: 1, diskBytes: 2 ** 21, frame });
    }
    return {
      keys: { rootSecret: savedRootSecret, secrets: Object.fromEntries(secrets.map((name) => [name, {}])) },
      manifest: {
        system: "custom",
        names: ["original"],
        savedAt: "2027-01-01T00:00:00Z",
        generation: 1,
        isClean: true,
        wasUpgraded: false,
        genesis: { hasSetup: secrets.length > 0, twins: [] },
        hasFixedAddresses: false,
        configMaps: {},
        volumes,
        sample: emptySample,
        ...(manifest as object),
      },
    };
  });
  return path;
}
