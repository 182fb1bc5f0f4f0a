import { describe } from "vitest";
import { isExtended } from "./level.ts";

/**
 * Groups the tests that `npm run test:all` adds to CI's fixed set of tests. They share the file's deployed network. CI
 * does not register them, so a reported skip always means that a selected test did not run.
 */
export function describeExtended(name: string, tests: () => void): void {
  if (isExtended) describe(name, tests);
}
