import { totalmem } from "node:os";

/**
 * Returns the bytes of memory that new processes can use. On macOS, older versions of Node.js count only unused pages,
 * of which the file cache leaves almost none, so at least half of the memory is assumed there.
 */
export function availableMemory(): number {
  const reported = process.availableMemory();
  return process.platform === "darwin" ? Math.max(reported, totalmem() / 2) : reported;
}
