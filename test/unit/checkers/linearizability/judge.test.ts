import { describe, expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { checkHistories } from "../../../../checkers/linearizability/histories.ts";
import { analyseSimulatedRun, failedChecks, statesOf } from "../../../support/results/analysed-run.ts";
import type { SimulatedOperation } from "../../../support/results/operation-results.ts";
import { type RunOptions, withoutAccesses } from "../../../support/results/results.ts";

type Access = NonNullable<SimulatedOperation["access"]>;

/**
 * Replaces the first operations of worker 0 in the measure phase with the given reads and writes. They all use the same
 * key and do not overlap in time.
 */
const onOneKey =
  (...accesses: readonly (Partial<Access> & { readonly operation: string; readonly outcome?: string })[]) =>
  (operations: SimulatedOperation[]): SimulatedOperation[] => {
    const selected = operations
      .filter(({ worker, phase }) => worker === 0 && phase === "measure")
      .slice(0, accesses.length);
    return operations.map((entry) => {
      const access = accesses[selected.indexOf(entry)];
      if (access === undefined) return entry;
      const { operation, outcome = "ok", value = null, effect = operation === "get" ? null : "once" } = access;
      return { ...entry, operation, outcome, completedMs: entry.sentMs + 2, access: { key: "w0-7", value, effect } };
    });
  };

const withStaleRead = onOneKey(
  { operation: "put", value: 1 },
  { operation: "put", value: 2 },
  { operation: "get", value: 2 },
  { operation: "get", value: 1 },
);

const run = (editOperations: RunOptions["editOperations"], options: RunOptions = {}) =>
  analyseSimulatedRun({ ...options, ...(editOperations && { editOperations }) });

describe("a run of a system that promises linearizability", () => {
  test("passes if the history of every key is linearizable", async () => {
    const { summary } = await run(undefined, { objectives: [{ metric: "linearizable", min: 1 }] });
    expect(summary).toMatchObject({
      verdict: "pass",
      metrics: { linearizable: 1 },
      history: { violated: 0, proof: null },
    });
  });

  test.each<[string, NonNullable<RunOptions["objectives"]>]>([
    ["there is no objective on linearizability", [{ metric: "success_ratio", min: 0.5 }]],
    ["an objective requires linearizability", [{ metric: "linearizable", min: 1 }]],
    ["an objective has a lower bound of only 0.1", [{ metric: "linearizable", min: 0.1 }]],
  ])("fails on one stale read and identifies it if %s", async (_, objectives) => {
    const { summary } = await run(withStaleRead, { objectives });
    expect(summary.verdict).toBe("fail");
    const [missed, ...others] = summary.objectives.filter(({ met }) => !met);
    expect(others).toEqual([]);
    expect(missed).toMatchObject({ metric: "linearizable", min: 1 });
    expect(missed?.reason).toMatch(/^key w0-7 is not linearizable: put A \(.+\), put B \(.+\), get found A \(/);
    expect(summary.history?.proof?.operations).toHaveLength(3);
    expect(renderSummary(summary, { color: false, width: 100 }).replaceAll(/\s+/g, " ")).toContain(
      "key w0-7 is not linearizable: put A (",
    );
  });

  test("fails on a stale read even if the driver was saturated", async () => {
    const { summary } = await run(withStaleRead, { latenessMs: () => 400 });
    expect(summary.verdict).toBe("fail");
    expect(summary.warnings.map(({ check }) => check)).toContain("driver-saturated");
  });

  test("allows a timed-out write to take effect late, but not to take effect and then disappear", async () => {
    const late = (effect: string) =>
      onOneKey(
        { operation: "put", value: 1 },
        { operation: "put", value: 2, outcome: "timeout", effect },
        { operation: "get", value: 1 },
        { operation: "get", value: 2 },
        { operation: "get", value: 1 },
      );
    const linearizable = onOneKey(
      { operation: "put", value: 1 },
      { operation: "put", value: 2, outcome: "timeout", effect: "unknown" },
      { operation: "get", value: 1 },
      { operation: "get", value: 2 },
    );
    expect((await run(linearizable)).summary.history).toMatchObject({ violated: 0 });
    expect((await run(late("unknown"))).summary.history).toMatchObject({ violated: 1 });
    expect((await run(late("none"))).summary.history).toMatchObject({ violated: 1 });
  });

  test("reports a violation if a read returns the value of a rejected first write, unless an earlier run left that value", async () => {
    const refused = { operation: "put", value: 1, outcome: "no_leader", effect: "none" };
    const read = { operation: "get", value: 1 };
    const rest = [
      { operation: "put", value: 2 },
      { operation: "get", value: 2 },
    ] as const;
    const { history, objectives } = (await run(onOneKey(refused, read, ...rest))).summary;
    expect(history).toMatchObject({ violated: 1 });
    expect(objectives.at(-1)?.reason).toMatch(
      /^key w0-7 is not linearizable: get found A \(.+\), a value that no write had stored/,
    );
    expect((await run(onOneKey(read, refused, read, ...rest))).summary.history).toMatchObject({ violated: 0 });
  });
});

describe("an unchecked history does not count as linearizable", () => {
  const withObjective = { objectives: [{ metric: "linearizable", min: 1 }] };

  test("a history is unchecked if the results come from an older release that did not record keys", async () => {
    const analysis = await analyseSimulatedRun(withObjective, (folder) => withoutAccesses(folder));
    expect(analysis.summary.verdict).toBe("invalid");
    expect(failedChecks(analysis)).toEqual(["history-unchecked"]);
    expect(analysis.summary.metrics.linearizable).toBeUndefined();
    expect(analysis.summary.objectives[0]?.reason).toContain("older version");
    const withoutObjective = await analyseSimulatedRun({ workers: 1 }, (folder) => withoutAccesses(folder));
    expect(withoutObjective.summary.verdict).toBe("pass");
    expect(withoutObjective.summary.properties).toContainEqual(
      expect.objectContaining({ name: "linearizability", state: "not-checked" }),
    );
  });

  test("a history is unchecked if the key and value of a write are unknown", async () => {
    const analysis = await run((operations) => {
      const put = operations.findIndex(({ operation }) => operation === "put");
      return operations.map((entry, index) => (index === put ? { ...entry, outcome: "timeout", access: null } : entry));
    }, withObjective);
    expect(failedChecks(analysis)).toEqual(["history-unchecked"]);
    expect(analysis.summary.objectives[0]?.reason).toContain("the key and value of 1 of its writes are unknown");
  });

  test("a history is unchecked if the linearizability search exceeds its step limit", async () => {
    const { completeRun } = await run(undefined);
    const result = checkHistories(
      completeRun?.workers ?? [],
      { writes: ["put"], reads: ["get"] },
      { forKey: 1, forRun: 1e6 },
    );
    expect(result).toMatchObject({ violated: 0, reasons: [expect.stringContaining("too many concurrent operations")] });
    expect(result.unchecked).toBeGreaterThan(100);
  });
});

describe("a run with a stale read", () => {
  type Edit = NonNullable<RunOptions["editOperations"]>;
  const isOfKey = ({ access }: SimulatedOperation) => access?.key === "w0-7";
  const staleInWarmup: Edit = (operations) => {
    const swapped = (all: SimulatedOperation[]) =>
      all.map((entry) => ({ ...entry, phase: entry.phase === "warmup" ? ("measure" as const) : ("warmup" as const) }));
    return swapped(withStaleRead(swapped(operations)));
  };
  const without =
    (isRemoved: (entry: SimulatedOperation) => boolean): Edit =>
    (operations) =>
      operations.filter((entry) => !isRemoved(entry));
  const withoutKeys =
    (isRemoved: (entry: SimulatedOperation) => boolean): Edit =>
    (operations) =>
      operations.map((entry) => (isRemoved(entry) ? { ...entry, access: null } : entry));

  describe.each([
    ["measure phase", withStaleRead],
    ["warm-up", staleInWarmup],
  ])("in the %s", (_, editOperations) => {
    const analyseWithEvents = (editEvents: Edit) => run(editOperations, { objectives: [], editEvents });

    test("fails and reports the cause if the event log is complete", async () => {
      const analysis = await analyseWithEvents((operations) => operations);
      expect(statesOf(analysis)).toMatchObject({ verdict: "fail", linearizability: "violated" });
      const [violation] = analysis.summary.checkers?.flatMap(({ violations }) => violations) ?? [];
      expect(violation?.cause).toMatch(/^reads of 1 of \d+ keys were not linearizable$/);
    });

    test.each([
      ["the reads of the key", without((entry) => isOfKey(entry) && entry.operation === "get")],
      ["one member", without(({ endpoint }) => endpoint === 0)],
      ["a time span", without(({ intendedMs }) => intendedMs < 3_000)],
      ["all operations", without(() => true)],
    ])(
      "is invalid if the event log lacks the events of %s, because it no longer matches the operation counters",
      async (_, editEvents) => {
        const analysis = await analyseWithEvents(editEvents);
        expect(analysis.summary.verdict).toBe("invalid");
        expect(failedChecks(analysis)).toContain("events-disagree");
      },
    );

    test.each([
      ["the reads of the key", withoutKeys((entry) => isOfKey(entry) && entry.operation === "get")],
      ["the writes of the key", withoutKeys((entry) => isOfKey(entry) && entry.operation === "put")],
      ["one member", withoutKeys(({ endpoint }) => endpoint === 0)],
      ["all operations", withoutKeys(() => true)],
    ])("has unknown linearizability if the event log lacks the keys and values of %s", async (_, editEvents) => {
      expect(statesOf(await analyseWithEvents(editEvents))).toMatchObject({
        verdict: "invalid",
        linearizability: "unknown",
      });
    });
  });
});

describe("runs in which linearizability cannot be checked", () => {
  test("a workload without reads omits the property", async () => {
    const states = statesOf(await run(undefined, { operations: { put: 1 }, killAtMs: null }));
    expect(states).toEqual({
      verdict: "pass",
      durability: "held",
      convergence: "held",
      service: "held",
      readiness: "held",
    });
  });

  test("the property is not checked if no read returned a value", async () => {
    const empty = (operations: SimulatedOperation[]) =>
      operations.map((entry) =>
        entry.operation === "get" && entry.access ? { ...entry, access: { ...entry.access, value: null } } : entry,
      );
    expect(statesOf(await run(empty))).toMatchObject({ verdict: "pass", linearizability: "not-checked" });
  });
});

test("the report has a diagram of the operations that violate linearizability", async () => {
  const page = renderReport(await run(withStaleRead));
  expect(page).toContain('id="linearizability"');
  expect(page).toContain("key <code>w0-7</code>");
  const proof = page.slice(page.indexOf('aria-labelledby="history-proof')).split("</svg>")[0] ?? "";
  expect(proof.match(/<title>(put|get) /g)?.length).toBeGreaterThanOrEqual(3);
  expect(renderReport(await run(undefined))).not.toContain("history-proof");
});
