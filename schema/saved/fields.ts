import { z } from "zod";

export const savedNetworkField = z
  .string()
  .min(1)
  .optional()
  .meta({
    description:
      "File from `orrery save`, relative to the experiment. A new network starts with its volumes and keys, and must still serve its data at the end of each run.",
    examples: ["v1-grown.orrery"],
  });

export const volumeSourceField = z
  .string()
  .min(1)
  .optional()
  .meta({
    description:
      "Folder or tar archive (plain, gzip or zstd) that fills each volume before the first start, relative to the experiment. {ordinal} selects one for each pod.",
    examples: ["./exported-state"],
  });
