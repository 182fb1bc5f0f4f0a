import { createHash } from "node:crypto";

/** Returns a truncated SHA-256 hash of any value, for names and annotations that must change when the value does. */
export const shortHash = (value: unknown, digits = 8): string =>
  createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, digits);
