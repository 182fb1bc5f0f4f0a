import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { suiteNames, suiteOf } from "./test/suites.ts";

/** One project per suite. Unit tests use every processor; other suites run one file at a time. */
export default defineConfig({
  test: {
    reporters: ["default", "./test/support/runner/count-reporter.ts"],
    projects: suiteNames.map((name, order) => {
      const { include, setup = [], concurrency = 1 } = suiteOf(name);
      const isUnit = name === "unit";
      return {
        test: {
          name,
          include: [...include],
          // Concurrent unit tests can race for a port, so CI retries them once and reports which ones were retried.
          // Other tests are never retried, because a second attempt could hide a wrong verdict.
          retry: isUnit && process.env.CI !== undefined ? 1 : 0,
          sequence: { groupOrder: order },
          globalSetup: setup.map((what) => `./test/support/${what}-setup.ts`),
          setupFiles: ["./test/support/register-checkers.ts"],
          isolate: false, // Reloading the project's modules for each file would take a third of the total time.
          // Many unit tests wait for child processes, so one additional worker keeps the processors busy.
          maxWorkers: isUnit ? availableParallelism() + 1 : concurrency,
          // Child processes share the compile cache of cli/orrery.js instead of compiling the same modules again.
          env: { NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? join(tmpdir(), "orrery-compile-cache") },
          // The timeouts only detect hangs. They leave time to compile a system and to repeat its run on a slow
          // machine.
          testTimeout: isUnit ? 120_000 : 1_500_000,
          hookTimeout: isUnit ? 120_000 : 1_500_000,
        },
      };
    }),
  },
});
