import { describe } from "vitest";
import { isExtended } from "./level.ts";

/**
 * Groups the tests of a file that `npm run test:all` adds to the fixed set. They share the file's deployed network. The fixed
 * set does not register them, so a reported skip always means that a selected test did not run.
 */
export function describeExtended(name: string, tests: () => void): void {
  if (isExtended) describe(name, tests);
}
