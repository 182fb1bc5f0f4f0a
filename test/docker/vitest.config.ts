import { defineConfig } from "vitest/config";

/**
 * `npm run test:kind` and `npm run test:minikube`: real clusters on the machine's Docker or a private one, one file at a time.
 * They take minutes and are no part of `npm test`.
 */
export default defineConfig({
  test: {
    include: ["test/docker/**/*.test.ts"],
    reporters: ["default", "./test/support/runner/count-reporter.ts"],
    fileParallelism: false,
    testTimeout: 1_800_000,
    hookTimeout: 1_800_000,
  },
});
