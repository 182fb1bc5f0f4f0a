import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { setupFilesOf, suiteNames, suiteOf } from "./test/suites.ts";
import { isExhaustive } from "./test/support/level.ts";

/** One project per suite. Independent suites use every processor; the others run one file at a time by default. */
export default defineConfig({
  test: {
    reporters: ["default", "./test/support/runner/count-reporter.ts"],
    projects: suiteNames.map((name, order) => {
      const { include, concurrency = 1, isIndependent = false } = suiteOf(name);
      // The tests of `process` wait for much of their time, so an additional worker keeps the processors busy.
      const processors = availableParallelism() + (name === "process" ? 1 : 0);
      // The timeouts only detect hangs. They leave time to compile a system and to repeat its run on a slow machine.
      const timeoutMs = isIndependent && !isExhaustive ? 120_000 : 1_800_000;
      return {
        test: {
          name,
          include: [...include],
          // Concurrent processes can race for a port, so CI retries their tests once and reports which were retried.
          // Other tests are never retried, because a second attempt could hide a wrong verdict.
          retry: name === "process" && process.env.CI !== undefined ? 1 : 0,
          sequence: { groupOrder: order },
          ...setupFilesOf(name),
          // Node.js runs the TypeScript itself, as it does for users. Vite's module runner would slow down every import.
          experimental: { viteModuleRunner: false, nodeLoader: false },
          isolate: false, // Reloading the project's modules for each file would take a third of the total time.
          maxWorkers: isIndependent ? processors : concurrency,
          // Child processes share the compile cache of cli/orrery.js instead of compiling the same modules again.
          env: { NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? join(tmpdir(), "orrery-compile-cache") },
          testTimeout: timeoutMs,
          hookTimeout: timeoutMs,
        },
      };
    }),
  },
});
