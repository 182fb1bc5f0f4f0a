/** Test levels in ascending order: `npm test`, the fixed set of `.ci/run`, and `npm run test:all`. */
export const levels = ["quick", "ci", "all"] as const;
export type Level = (typeof levels)[number];

/** Environment variables through which test/run.ts passes its options to the suites. */
export const variables = {
  level: "ORRERY_TEST_LEVEL",
  fullLength: "ORRERY_TEST_FULL_LENGTH",
  exhaustive: "ORRERY_TEST_EXHAUSTIVE",
  seed: "ORRERY_TEST_SEED",
} as const;

/** False in the fixed set. Suites of the fixed set register their additional tests only if this is true. */
export const isExtended = (process.env[variables.level] ?? "all") === "all";

/** True if endurance suites run their full length instead of a short slice. */
export const isFullLength = process.env[variables.fullLength] === "1";

/** True if exhaustive loops check every case instead of a seeded slice; see slice.ts. */
export const isExhaustive = process.env[variables.exhaustive] === "1";

/** Returns the UTC date as a number, such as 20261226. */
export const seedOfDay = (date: Date): number => Number(date.toISOString().slice(0, 10).replaceAll("-", ""));

/** Seed of generated cases and of slices. It changes every day, and with every `npm run test:all`. */
export const testSeed = Number(process.env[variables.seed] ?? seedOfDay(new Date()));
