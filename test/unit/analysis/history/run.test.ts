import { describe, expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { checkHistories } from "../../../../checkers/linearizability/histories.ts";
import type { SimulatedOperation } from "../../../support/results/operation-results.ts";
import { type RunOptions, withoutAccesses } from "../../../support/results/results.ts";
import { analysed, failedChecks, statesOf } from "../run.ts";

type Access = NonNullable<SimulatedOperation["access"]>;

/** Gives the first operations of worker 0 in the measure phase these accesses to one key; each ends before the next. */
const onOneKey =
  (...accesses: readonly (Partial<Access> & { readonly operation: string; readonly outcome?: string })[]) =>
  (operations: SimulatedOperation[]): SimulatedOperation[] => {
    const own = operations.filter(({ worker, phase }) => worker === 0 && phase === "measure").slice(0, accesses.length);
    return operations.map((one) => {
      const access = accesses[own.indexOf(one)];
      if (access === undefined) return one;
      const { operation, outcome = "ok", value = null, effect = operation === "get" ? null : "once" } = access;
      return { ...one, operation, outcome, completedMs: one.sentMs + 2, access: { key: "w0-7", value, effect } };
    });
  };

const stale = onOneKey(
  { operation: "put", value: 1 },
  { operation: "put", value: 2 },
  { operation: "get", value: 2 },
  { operation: "get", value: 1 },
);

const run = (editOperations: RunOptions["editOperations"], more: RunOptions = {}) =>
  analysed({ ...more, ...(editOperations && { editOperations }) });

describe("a run of a system that promises linearizability", () => {
  test("passes when every history is", async () => {
    const { summary } = await run(undefined, { objectives: [{ metric: "linearizable", min: 1 }] });
    expect(summary).toMatchObject({
      verdict: "pass",
      metrics: { linearizable: 1 },
      history: { violated: 0, proof: null },
    });
  });

  test.each<[string, NonNullable<RunOptions["objectives"]>]>([
    ["nobody asks", [{ metric: "success_ratio", min: 0.5 }]],
    ["it is asked for", [{ metric: "linearizable", min: 1 }]],
    ["less is asked for", [{ metric: "linearizable", min: 0.1 }]],
  ])("fails for one stale read, and says which, where %s", async (_, objectives) => {
    const { summary } = await run(stale, { objectives });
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

  test("fails for it even when the machine was too slow for anything else", async () => {
    const { summary } = await run(stale, { latenessMs: () => 400 });
    expect(summary.verdict).toBe("fail");
    expect(summary.warnings.map(({ check }) => check)).toContain("driver-saturated");
  });

  test("a write without an answer may come late, one that was refused may not", async () => {
    const late = (effect: string) =>
      onOneKey(
        { operation: "put", value: 1 },
        { operation: "put", value: 2, outcome: "timeout", effect },
        { operation: "get", value: 1 },
        { operation: "get", value: 2 },
        { operation: "get", value: 1 },
      );
    const good = onOneKey(
      { operation: "put", value: 1 },
      { operation: "put", value: 2, outcome: "timeout", effect: "unknown" },
      { operation: "get", value: 1 },
      { operation: "get", value: 2 },
    );
    expect((await run(good)).summary.history).toMatchObject({ violated: 0 });
    expect((await run(late("unknown"))).summary.history).toMatchObject({ violated: 1 });
    expect((await run(late("none"))).summary.history).toMatchObject({ violated: 1 });
  });

  test("a refused write that was applied is found when it is the key's first, unless an earlier run had left the value", async () => {
    const refused = { operation: "put", value: 1, outcome: "no_leader", effect: "none" };
    const found = { operation: "get", value: 1 };
    const rest = [
      { operation: "put", value: 2 },
      { operation: "get", value: 2 },
    ] as const;
    const { history, objectives } = (await run(onOneKey(refused, found, ...rest))).summary;
    expect(history).toMatchObject({ violated: 1 });
    expect(objectives.at(-1)?.reason).toMatch(
      /^key w0-7 is not linearizable: get found A \(.+\), a value that no write had stored/,
    );
    expect((await run(onOneKey(found, refused, found, ...rest))).summary.history).toMatchObject({ violated: 0 });
  });
});

describe("what was not checked is never counted as good", () => {
  const judged = { objectives: [{ metric: "linearizable", min: 1 }] };

  test("in results from before keys were told", async () => {
    const analysis = await analysed(judged, (folder) => withoutAccesses(folder));
    expect(analysis.summary.verdict).toBe("invalid");
    expect(failedChecks(analysis)).toEqual(["history-unchecked"]);
    expect(analysis.summary.metrics.linearizable).toBeUndefined();
    expect(analysis.summary.objectives[0]?.reason).toContain("older version");
    const unjudged = await analysed({ workers: 1 }, (folder) => withoutAccesses(folder));
    expect(unjudged.summary.verdict).toBe("pass");
    expect(unjudged.summary.properties).toContainEqual(
      expect.objectContaining({ name: "linearizability", state: "not-checked" }),
    );
  });

  test("where nobody knows what was written", async () => {
    const analysis = await run((operations) => {
      const put = operations.findIndex(({ operation }) => operation === "put");
      return operations.map((one, index) => (index === put ? { ...one, outcome: "timeout", access: null } : one));
    }, judged);
    expect(failedChecks(analysis)).toEqual(["history-unchecked"]);
    expect(analysis.summary.objectives[0]?.reason).toContain("the key and value of 1 of its writes are unknown");
  });

  test("where the search took too long", async () => {
    const { completeRun } = await run(undefined);
    const found = checkHistories(
      completeRun?.workers ?? [],
      { writes: ["put"], reads: ["get"] },
      { forKey: 1, forRun: 1e6 },
    );
    expect(found).toMatchObject({ violated: 0, reasons: [expect.stringContaining("too many concurrent operations")] });
    expect(found.unchecked).toBeGreaterThan(100);
  });
});

describe("removing observations from a run with a stale read", () => {
  type Edit = NonNullable<RunOptions["editOperations"]>;
  const isOfKey = ({ access }: SimulatedOperation) => access?.key === "w0-7";
  const staleInWarmup: Edit = (operations) => {
    const swapped = (all: SimulatedOperation[]) =>
      all.map((one) => ({ ...one, phase: one.phase === "warmup" ? ("measure" as const) : ("warmup" as const) }));
    return swapped(stale(swapped(operations)));
  };
  const without =
    (isRemoved: (one: SimulatedOperation) => boolean): Edit =>
    (operations) =>
      operations.filter((one) => !isRemoved(one));
  const withoutKeys =
    (isRemoved: (one: SimulatedOperation) => boolean): Edit =>
    (operations) =>
      operations.map((one) => (isRemoved(one) ? { ...one, access: null } : one));

  describe.each([
    ["measure phase", stale],
    ["warm-up", staleInWarmup],
  ])("in the %s", (_, editOperations) => {
    const judged = (editEvents: Edit) => run(editOperations, { objectives: [], editEvents });

    test("the complete run fails with a cause", async () => {
      const analysis = await judged((operations) => operations);
      expect(statesOf(analysis)).toMatchObject({ verdict: "fail", linearizability: "violated" });
      const [violation] = analysis.summary.checkers?.flatMap(({ violations }) => violations) ?? [];
      expect(violation?.cause).toMatch(/^reads of 1 of \d+ keys were not linearizable$/);
    });

    test.each([
      ["the reads of the key", without((one) => isOfKey(one) && one.operation === "get")],
      ["a member", without(({ endpoint }) => endpoint === 0)],
      ["a time span", without(({ intendedMs }) => intendedMs < 3_000)],
      ["everything", without(() => true)],
    ])("without the events of %s, the counters make the run invalid", async (_, editEvents) => {
      const analysis = await judged(editEvents);
      expect(analysis.summary.verdict).toBe("invalid");
      expect(failedChecks(analysis)).toContain("events-disagree");
    });

    test.each([
      ["the reads of the key", withoutKeys((one) => isOfKey(one) && one.operation === "get")],
      ["the writes of the key", withoutKeys((one) => isOfKey(one) && one.operation === "put")],
      ["a member", withoutKeys(({ endpoint }) => endpoint === 0)],
      ["everything", withoutKeys(() => true)],
    ])("without the keys and values of %s, the property is unknown", async (_, editEvents) => {
      expect(statesOf(await judged(editEvents))).toMatchObject({ verdict: "invalid", linearizability: "unknown" });
    });
  });
});

describe("runs that cannot show linearizability", () => {
  test("a workload without reads omits the property", async () => {
    const states = statesOf(await run(undefined, { operations: { put: 1 }, killAtMs: null }));
    expect(states).toEqual({ verdict: "pass", durability: "held", convergence: "held" });
  });

  test("it is not checked if no read found a value", async () => {
    const empty = (operations: SimulatedOperation[]) =>
      operations.map((one) =>
        one.operation === "get" && one.access ? { ...one, access: { ...one.access, value: null } } : one,
      );
    expect(statesOf(await run(empty))).toMatchObject({ verdict: "pass", linearizability: "not-checked" });
  });
});

test("the report draws the operations that no order explains", async () => {
  const page = renderReport(await run(stale));
  expect(page).toContain('id="linearizability"');
  expect(page).toContain("key <code>w0-7</code>");
  const proof = page.slice(page.indexOf('aria-labelledby="history-proof')).split("</svg>")[0] ?? "";
  expect(proof.match(/<title>(put|get) /g)?.length).toBeGreaterThanOrEqual(3);
  expect(renderReport(await run(undefined))).not.toContain("history-proof");
});
