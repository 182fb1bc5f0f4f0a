import { expect, test } from "vitest";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { durability, withClosedArrival } from "../../../support/results/run-edits.ts";

const metricsOf = async (options: RunOptions) =>
  (await analyseSimulatedRun({ objectives: [], killAtMs: null, ...options })).summary.metrics;

test.each<[string, number, string, RunOptions]>([
  ["lost_writes", 0, "no write was acknowledged", { editWorker: durability({ acknowledged: 0, keysChecked: 0 }) }],
  [
    "halt",
    0,
    "no write was due",
    { editOperations: (all) => all.filter(({ operation }) => operation !== "put"), editSpec: withClosedArrival },
  ],
  [
    "linearizable",
    1,
    "no read returned a value",
    {
      editOperations: (all) =>
        all.flatMap((one) =>
          one.access && one.operation === "get" ? { ...one, access: { ...one.access, value: null } } : [],
        ),
      editSpec: withClosedArrival,
    },
  ],
])("%s is %i in a sound run, and has no value if %s", async (metric, best, _, options) => {
  expect((await metricsOf({}))[metric]).toBe(best);
  expect(await metricsOf(options)).not.toHaveProperty(metric);
});
