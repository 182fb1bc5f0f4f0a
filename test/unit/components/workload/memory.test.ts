import { expect, test } from "vitest";
import { driverMemory } from "../../../../components/workload/memory.ts";
import { loadExample } from "../../../support/experiments.ts";

const example = await loadExample("kv", "kv.yaml");
const gibibyte = 2 ** 30;

type Workload = typeof example.workload;
const memoryGibOf = (change: Partial<Workload>): number =>
  driverMemory({ ...example, workload: { ...example.workload, ...change } }).container / gibibyte;
const parameters = (change: Partial<Workload["parameters"]>) => ({ ...example.workload.parameters, ...change });
const arrival = { rate: 2_000, process: "uniform" } as const;
const hour = { ...example.workload.phases, measure: 3_600_000 };

test("a typical run gets the minimum driver memory of 512 MiB", () => {
  expect(memoryGibOf({})).toBe(0.5);
  // The run writes only a few of these keys.
  expect(memoryGibOf({ parameters: parameters({ keys: 10_000_000, valueSize: 2 ** 20 }) })).toBe(0.5);
});

test("driver memory grows with the number of operations and written keys, and is divided among workers", () => {
  const long = memoryGibOf({ arrival, phases: hour });
  expect(long).toBeGreaterThan(0.4 + (3_600 * 1_000 * 26) / gibibyte / 2);
  const keys = parameters({ keys: 10_000_000 });
  expect(memoryGibOf({ arrival, phases: hour, operations: { put: 1 }, parameters: keys })).toBeGreaterThan(2 * long);
  expect(memoryGibOf({ arrival, phases: hour, operations: { put: 1 }, parameters: keys, workers: 20 })).toBeLessThan(1);
});
