/** The format of a saved network, which docs/guides/saved-networks.md describes. Fields may only be added. */
import { z } from "zod";
import { sampleSchema } from "./sample.ts";

export const savedFormatVersion = 1;

const count = z.int().min(0);
const dataSchema = z.record(z.string(), z.record(z.string(), z.string()));

/** One Zstandard frame of the file. `sha256` is the checksum of its compressed bytes. */
const frameSchema = z.object({ offset: count, length: z.int().min(1), sha256: z.string() });
export type Frame = z.output<typeof frameSchema>;

const volumeSchema = z.object({
  pod: z.string(),
  /** The path of the pod's section in the experiment, such as `network` or `network.groups.sentry`. */
  section: z.string(),
  ordinal: count,
  /** The images of the pod's containers. A container that has never started has no digest. */
  images: z.array(z.object({ container: z.string(), image: z.string(), digest: z.string().optional() })),
  files: count,
  diskBytes: count,
  frame: frameSchema,
});
export type SavedVolume = z.output<typeof volumeSchema>;

/** The settings that are built into a network's genesis. */
const genesisSchema = z.object({
  hasSetup: z.boolean(),
  /** The voting weight of each member, if the experiment decides it. */
  weights: z.array(z.number()).optional(),
  twins: z.array(count),
  /** The number of accounts that the user's commands have funded. */
  accounts: count.optional(),
});
export type GenesisSettings = z.output<typeof genesisSchema>;

export const manifestSchema = z.object({
  format: z.literal(savedFormatVersion),
  system: z.string(),
  /** The names under which the network has run. Its data can contain the host names of each. */
  names: z.array(z.string()).min(1),
  savedAt: z.iso.datetime(),
  /** The number of times that this data has been saved. */
  generation: z.int().min(1),
  /** True if all programs exited on SIGTERM before their volumes were read. */
  isClean: z.boolean(),
  /** True if a run is known to have upgraded the members, so that several versions have produced the history. */
  wasUpgraded: z.boolean(),
  genesis: genesisSchema,
  /** True if the result of setup contains stable addresses, which no other deployment gets. */
  hasFixedAddresses: z.boolean(),
  configMaps: dataSchema,
  volumes: z.array(volumeSchema).min(1),
  keys: frameSchema,
  sample: sampleSchema,
});
export type Manifest = z.output<typeof manifestSchema>;

/** The content of `keys.json`. The values of Secrets are in base64. */
export const savedKeysSchema = z.object({ rootSecret: z.string().regex(/^[0-9a-f]{64}$/), secrets: dataSchema });
export type SavedKeys = z.output<typeof savedKeysSchema>;

/** Returns the folder of a pod's volume in the archive. */
export const volumeFolderOf = (pod: string): string => `volumes/${pod}`;

/** The start of a skippable Zstandard frame of 12 bytes: its magic number, its length, and the first half of its content. */
const footerStart = Buffer.concat([Buffer.from("502a4d180c000000", "hex"), Buffer.from("orrery")]);
const offsetBytes = 6;
export const footerBytes = footerStart.length + offsetBytes;

/** Returns the end of a file, which points to the frame of the manifest. Other tools skip it. */
export function encodeFooter(manifestOffset: number): Buffer {
  const footer = Buffer.concat([footerStart], footerBytes);
  footer.writeUIntLE(manifestOffset, footerStart.length, offsetBytes);
  return footer;
}

/** Returns the offset of the manifest, or undefined if the bytes are not a footer. */
export const decodeFooter = (bytes: Buffer): number | undefined =>
  bytes.length === footerBytes && bytes.subarray(0, footerStart.length).equals(footerStart)
    ? bytes.readUIntLE(footerStart.length, offsetBytes)
    : undefined;
