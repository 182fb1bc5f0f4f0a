import { expect, test } from "vitest";
import { ForeignValues } from "../../../../checkers/durability/foreign-values.ts";
import type { Outcome } from "../../../../workloads/core/connector.ts";
import { createValueGenerator } from "../../../../workloads/core/values.ts";
import { analyseSimulatedRun, shortRun } from "../../../support/results/analysed-run.ts";

function observe(outcomes: readonly Partial<Outcome>[]) {
  const values = new ForeignValues();
  for (const outcome of outcomes) {
    const times = { intendedUs: 0, sentUs: 0, completedUs: 5_000 };
    values.completed({ operation: "any", ...times, outcome: { ok: true, endpoint: 2, attempts: 1, ...outcome } });
  }
  return values.found;
}

const write = (key: string, value: string) => ({ write: { key, value, lingering: false } });
const read = (key: string, value: string | null) => ({ staleRead: { key, value } });

test("older values, values of earlier runs and short values are not foreign", () => {
  const writes = [read("a", null), write("a", "first value"), write("a", "second value"), write("b", "1")];
  const reads = [read("a", "first value"), read("a", "of an earlier run"), read("a", "1")];
  expect(observe([...writes, ...reads])).toEqual({ reads: 3, foreign: 0 });
});

test("a value that was truncated or extended is foreign, but one whose write is still in progress is not", () => {
  const makeValue = createValueGenerator(0, "run", 64);
  const reads = [makeValue(1), makeValue(1).slice(0, 40), `${makeValue(1)}\u0001`, makeValue(2)].map((one) =>
    read("a", one),
  );
  expect(observe([read("a", null), write("a", makeValue(1)), ...reads])).toMatchObject({ reads: 4, foreign: 2 });
});

test("a read that returns the value of another key fails the run", async () => {
  const durability = observe([read("a", null), write("b", "the value of b"), read("a", "the value of b")]);
  const { summary } = await analyseSimulatedRun({
    ...shortRun,
    editWorker: (worker) => ({ ...worker, observations: { durability } }),
  });
  expect(summary.verdict).toBe("fail");
  expect(summary.properties?.find(({ name }) => name === "integrity")?.text).toContain(
    "kv-2 returned the value of b for a",
  );
});
