import { describe } from "vitest";
import { isExtended } from "./level.ts";

/**
 * Groups tests that run only with `npm run test:all`. They use the same deployed network as the rest of their file.
 * In CI they are left out instead of skipped, so a reported skip always means that a test should have run but did not.
 */
export function describeExtended(name: string, tests: () => void): void {
  if (isExtended) describe(name, tests);
}
