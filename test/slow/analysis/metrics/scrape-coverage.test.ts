import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import { type Evaluation, metricsVersion } from "../../../../schema/results/telemetry-files.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";

/** The result of scraping a member at a second of the measure phase. `unscraped` means that no scrape was attempted. */
type Scrape = (member: number, second: number) => number | "absent" | "failed" | "unscraped";
type Point = Evaluation["series"][number]["points"][number];

const warmupMs = 2_000;
const msOf = (second: number) => startAtMs + warmupMs + Math.round(second * 1000);
/** The second at which each member is scraped, indexed by member. The scrapes repeat every 5 s before and after. */
const offsets = [0.5, 1.5, 4.5];
const seconds = Array.from({ length: 50 }, (_, index) => index - 2);

interface Options extends RunOptions {
  /** With `max` (the default), the result is the maximum over all members. With `each`, it has a series per member. */
  readonly result?: "max" | "each";
  /** Transforms each value of the query result. */
  readonly map?: (value: number | undefined, second: number, member: number) => number | undefined;
  readonly edit?: (evaluation: Evaluation) => Evaluation;
}

/** Simulates the scrapes and evaluations of Prometheus, including its look-back. */
function evaluationOf(expression: string, scrape: Scrape, { result = "max", map = (value) => value }: Options) {
  const scrapes = offsets.map((offset, member) =>
    Array.from({ length: 11 }, (_, turn) => offset + 5 * (turn - 1))
      .map((second) => ({ second, value: scrape(member, second) }))
      .filter(({ value }) => value !== "unscraped"),
  );
  const latest = (member: number, second: number) => {
    const value = scrapes[member]?.findLast((sample) => sample.second <= second)?.value;
    return typeof value === "number" ? value : undefined;
  };
  const highest = (second: number) => {
    const values = offsets.flatMap((_, member) => latest(member, second) ?? []);
    return values.length === 0 ? undefined : Math.max(...values.filter((value) => !Number.isNaN(value)));
  };
  const points = (valueAt: (second: number) => number | undefined, member: number) =>
    seconds.flatMap((second): Point[] => {
      const value = map(valueAt(second), second, member);
      if (value === undefined) return [];
      return [
        [msOf(second), Number.isFinite(value) ? value : Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf"],
      ];
    });
  const series =
    result === "max"
      ? [{ labels: {}, points: points(highest, 0) }]
      : offsets.map((_, member) => ({
          labels: { pod: `kv-${member}` },
          points: points((at) => latest(member, at), member),
        }));
  const members = scrapes.map((list, member) => ({
    pod: `kv-${member}`,
    scrapes: list.filter(({ value }) => value !== "failed").map(({ second }) => msOf(second)),
    failures: list.filter(({ value }) => value === "failed").map(({ second }) => msOf(second)),
    samples: list.filter(({ value }) => Number.isFinite(value)).map(({ second }) => msOf(second)),
  }));
  const selector = /backlog|failed_total/.exec(expression)?.[0] ?? "";
  return { expression, stepMs: 1_000, series, inputs: [{ selector, members, others: [] }] };
}

/** Analyses a run with a measure phase of 40 s, and returns the result of its PromQL objective. */
async function evaluate(
  objective: { promql: string } & Record<string, string | number>,
  scrape: Scrape,
  options: Options = {},
) {
  const { edit = (evaluation: Evaluation) => evaluation } = options;
  const run = { ratePerSecond: 20, warmupMs, measureMs: 40_000, killAtMs: null, ...options };
  const { summary } = await analyseSimulatedRun(
    { ...run, objectives: [objective, ...(options.objectives ?? [])] },
    (folder) => {
      const evaluations = [edit(evaluationOf(objective.promql, scrape, options))];
      const file = { schema: metricsVersion, run: "run-1", stepMs: 5_000, series: [], evaluations };
      return writeFile(join(folder, "metrics.json"), JSON.stringify(file));
    },
  );
  const findings = [...summary.reasons, ...summary.warnings].filter(({ check }) => check === "expressions");
  const text = findings.map((finding) => `${finding.text} ${finding.fix}`).join("\n");
  return { verdict: summary.verdict, value: summary.objectives[0]?.value, text };
}

const backlog = { promql: "max(backlog)", max: 100 };
const failures = { promql: "failed_total", max: 0 };
const containing = (text: string) => expect.stringContaining(text);
/** Returns a scrape function in which member 2 yields `result` between two times. All other scrapes yield 3. */
const between =
  (from: number, to: number, result: ReturnType<Scrape>): Scrape =>
  (member, second) =>
    member === 2 && second > from && second < to ? result : 3;

/** Returns options with a fault that affects member 2 from second 10 to second 15. */
const withFault = (kind: FaultEvidence["kind"] = "kill"): Options => ({
  killAtMs: 10_000,
  editConductor: (conductor: ConductorResult) => ({
    ...conductor,
    members: undefined,
    faults: conductor.faults.map((fault) => ({
      ...fault,
      kind,
      members: fault.members.map((member) => ({ ...member, pod: "kv-2", ordinal: 2, readyAtMs: msOf(15) })),
    })),
  }),
});

describe("scrape coverage of a PromQL objective", () => {
  test("complete data passes without a finding", async () => {
    expect(await evaluate(backlog, () => 3)).toEqual({ verdict: "pass", value: 3, text: "" });
  });

  test.each([
    ["from the warm-up on", between(0, 99, "failed")],
    ["once", between(10, 15, "failed")],
    ["until the middle", between(-9, 20, "unscraped")],
    ["while the look-back repeats its last value", between(10, 30, "unscraped")],
    ["right after the measure phase", between(40, 99, "failed")],
  ])("a member that is not scraped %s prevents a pass", async (_, scrape) => {
    expect(await evaluate(backlog, scrape)).toMatchObject({
      verdict: "invalid",
      text: containing("of kv-2 while it was up"),
    });
  });

  test("a fallback such as `or vector(0)` does not hide failed scrapes or a lack of scrape targets", async () => {
    const objective = { promql: "sum(failed_total) or vector(0)", max: 0 };
    const map = (value = 0) => value;
    expect(await evaluate(objective, () => "absent", { map })).toEqual({ verdict: "pass", value: 0, text: "" });
    expect(await evaluate(objective, () => "failed", { map })).toMatchObject({ verdict: "invalid" });
    const edit: Options["edit"] = (evaluation) => ({
      ...evaluation,
      inputs: [{ selector: "failed_total", members: [], others: [] }],
    });
    expect(await evaluate(objective, () => "absent", { map, edit })).toMatchObject({ text: containing("no target") });
  });

  test("a violation of this or another objective fails the run even if scrapes are missing", async () => {
    const scrape: Scrape = (member, second) =>
      member === 0 && second > 20 ? 500 : between(0, 99, "failed")(member, second);
    expect(await evaluate(backlog, scrape)).toMatchObject({ verdict: "fail", value: 500, text: containing("of kv-2") });
    const objectives = [{ metric: "put.rate", min: "1000/s" }];
    expect(await evaluate(backlog, between(0, 99, "failed"), { objectives })).toMatchObject({ verdict: "fail" });
  });

  test("missing scrapes are tolerated only for a member that a fault took down, and only until it recovers", async () => {
    expect(await evaluate(backlog, between(10, 25, "failed"), withFault())).toMatchObject({
      verdict: "pass",
      text: "",
    });
    expect(await evaluate(backlog, between(20, 25, "unscraped"), withFault())).toMatchObject({
      verdict: "pass",
      text: "",
    });
    const unexcused: Scrape[] = [
      between(10, 99, "failed"),
      between(0, 15, "failed"),
      between(20, 30, "failed"),
      (member, second) => between(10, 15, "failed")(member + 1, second),
    ];
    for (const scrape of unexcused)
      expect((await evaluate(backlog, scrape, withFault())).text).toContain("while it was up");
    expect((await evaluate(backlog, between(10, 15, "failed"), withFault("slow"))).text).toContain("while it was up");
  });

  test.each(["absent", Number.NaN] as const)(
    "a metric that becomes %s on one member prevents a pass",
    async (value) => {
      const text = containing("kv-2 stopped reporting a current number for backlog at 14.5 s");
      expect(await evaluate(backlog, between(10, 99, value))).toMatchObject({ verdict: "invalid", text });
    },
  );

  test("a metric that only the current leader exports, or that a member starts to export late, passes with a warning", async () => {
    const leader: Scrape = (member, second) =>
      member === Math.min(2, Math.floor(Math.max(0, second) / 15)) ? 3 : "absent";
    for (const scrape of [leader, between(-9, 20, "absent")]) {
      expect(await evaluate(backlog, scrape)).toMatchObject({ verdict: "pass", text: containing("absent or NaN") });
    }
  });

  test.each(["absent", Number.NaN] as const)(
    "a metric that is always %s on one member prevents a pass",
    async (value) => {
      const text = containing("backlog was absent or NaN in every scrape of kv-2");
      expect(await evaluate(backlog, between(-9, 99, value))).toMatchObject({ verdict: "invalid", text });
      expect(await evaluate(backlog, between(0, 99, value))).toMatchObject({ verdict: "invalid" });
      const each = await evaluate({ promql: "backlog", max: 9 }, between(-9, 99, value), { result: "each" });
      expect(each).toMatchObject({ verdict: "invalid", text });
    },
  );

  test.each([
    ["has a default", { promql: "max(backlog) or vector(0)", max: 9 }],
    ["filters by value", { promql: "max(backlog >= 0)", max: 9 }],
    ["is an upper bound on a counter", { promql: "sum(failed_total)", max: 9 }],
  ])("a metric that one member never exports is tolerated if the expression %s", async (_, objective) => {
    expect(await evaluate(objective, between(-9, 99, "absent"))).toMatchObject({ verdict: "pass" });
  });

  test("a lower bound on a counter requires every member to export the counter", async () => {
    const result = await evaluate({ promql: "failed_total", min: 1 }, between(-9, 99, "absent"), { result: "each" });
    expect(result).toMatchObject({ verdict: "invalid" });
  });

  test("samples from scrape targets other than the members must be recent", async () => {
    const withSamplesAt = (...times: number[]): Options => ({
      edit: (evaluation) => ({
        ...evaluation,
        inputs: [{ selector: "backlog", members: [], others: [{ pod: "kv-1", samples: times.map(msOf) }] }],
      }),
    });
    expect(await evaluate(backlog, () => 3, withSamplesAt(-1, 14, 29))).toMatchObject({ verdict: "pass" });
    expect(await evaluate(backlog, () => 3, withSamplesAt(-1))).toMatchObject({
      verdict: "invalid",
      text: containing("no recent"),
    });
  });

  test("a fault on one member does not excuse missing samples of the other members", async () => {
    const others = ["kv-1", "kv-2"].map((pod) => ({ pod, samples: [22, 27, 32, 37].map(msOf) }));
    const edit: Options["edit"] = (evaluation) => ({
      ...evaluation,
      inputs: [{ selector: "backlog", members: [], others }],
    });
    const result = await evaluate(backlog, () => 3, {
      ...withFault(),
      edit,
      map: (value, at) => (at < 22 ? undefined : value),
    });
    expect(result).toMatchObject({ verdict: "invalid", text: containing("no finite value from 5.0 s to 22.0 s") });
  });

  test("a failed query is reported with its error", async () => {
    const edit: Options["edit"] = (evaluation) => ({
      ...evaluation,
      series: [],
      inputs: [],
      problem: "many-to-many matching",
    });
    expect(await evaluate(backlog, () => 3, { edit })).toMatchObject({
      verdict: "invalid",
      text: containing("many-to-many"),
    });
  });
});

describe("results that are not finite numbers", () => {
  const from20 =
    (result: number | undefined, only?: number): NonNullable<Options["map"]> =>
    (value, second, member) =>
      second > 20 && member === (only ?? member) ? result : value;

  test.each([
    [Number.NaN, "invalid"],
    [undefined, "invalid"],
    [Number.NEGATIVE_INFINITY, "invalid"],
    [Number.POSITIVE_INFINITY, "fail"],
  ])("a result of %s for half of the measure phase gives the verdict %s", async (result, verdict) => {
    expect(await evaluate(backlog, () => 3, { map: from20(result) })).toMatchObject({ verdict });
  });

  test("one series that turns NaN prevents a pass", async () => {
    const result = await evaluate({ promql: "backlog", max: 9 }, () => 3, {
      result: "each",
      map: from20(Number.NaN, 1),
    });
    expect(result).toMatchObject({ verdict: "invalid", text: containing('{"pod":"kv-1"} had no finite value') });
  });

  test("one series that is always NaN prevents a pass, although its inputs are numbers", async () => {
    const map: Options["map"] = (value, _, member) => (member === 1 ? Number.NaN : value);
    const result = await evaluate({ promql: "backlog / backlog", max: 9 }, () => 3, { result: "each", map });
    expect(result).toMatchObject({ verdict: "invalid", text: containing('{"pod":"kv-1"} had no finite value') });
  });

  test("an expression that filters by value may have an empty result", async () => {
    const result = await evaluate({ promql: "max(backlog) >= 0", max: 9 }, () => 3, { map: from20(undefined) });
    expect(result).toMatchObject({ verdict: "pass", text: containing("had no finite value") });
  });
});

describe("the boundaries of the evaluation window", () => {
  const stepAt =
    (start: number, before: number, after: number): Scrape =>
    (member, second) =>
      member === 0 && second > start ? after : before;

  test("a value scraped in the warm-up is ignored, but the first and last scrapes of the measure phase count", async () => {
    const spike =
      (at: number): Scrape =>
      (_, second) =>
        second === at ? 500 : 3;
    expect(await evaluate(backlog, spike(-0.5))).toMatchObject({ verdict: "pass", value: 3 });
    for (const second of [0.5, 39.5]) expect(await evaluate(backlog, spike(second))).toMatchObject({ verdict: "fail" });
  });

  test("an error counted in the last moment of the load fails the run", async () => {
    expect(await evaluate(failures, stepAt(39.9, 0, 1), { result: "each" })).toMatchObject({
      verdict: "fail",
      value: 1,
    });
    expect(await evaluate(failures, stepAt(42, 0, 1), { result: "each" })).toMatchObject({ verdict: "pass", value: 0 });
  });

  test("a gauge that exceeds its bound only in the first scrape after the measure phase prevents a pass", async () => {
    const text = containing("was 500 in the first scrape after 40.0 s");
    expect(await evaluate(backlog, stepAt(39.9, 3, 500))).toMatchObject({ verdict: "invalid", value: 3, text });
  });

  test("a rate that drops below its bound after the load stops still passes", async () => {
    const result = await evaluate({ promql: "rate(backlog[10s])", min: 1 }, stepAt(40, 3, 0), { result: "each" });
    expect(result).toMatchObject({ verdict: "pass", text: containing("first scrape after") });
  });

  test.each([
    [20, "invalid"],
    [21, "pass"],
  ])(
    "if the bound is first exceeded in the scrape after a 20/s load stage and the next stage starts at %d/s, the verdict is %s",
    async (next, verdict) => {
      const level = (rate: number, ms: number) => ({ from: rate, to: rate, ms });
      const levels = [
        level(20, warmupMs),
        { ...level(20, 20_000), name: "calm" },
        { from: next, to: 40 - next, ms: 20_000 },
      ];
      const editSpec: Options["editSpec"] = (spec) => ({ ...spec, arrival: { ...spec.arrival, levels } });
      const result = await evaluate({ ...backlog, during: "calm" }, stepAt(19.9, 3, 500), { editSpec });
      expect(result).toMatchObject({ verdict, value: 3, text: containing("first scrape after 20.0 s") });
    },
  );
});

describe("a counter that is exported only after its first increment", () => {
  test("counts as 0 if every member was scraped", async () => {
    expect(await evaluate(failures, () => "absent")).toMatchObject({
      verdict: "pass",
      value: 0,
      text: containing("counts as 0"),
    });
    expect(await evaluate(failures, (member) => (member === 2 ? "failed" : "absent"))).toMatchObject({
      verdict: "invalid",
    });
  });

  test("is reported as a possible typo, instead of counting as 0, if it is absent and a metric with a similar name exists", async () => {
    const edit: Options["edit"] = (evaluation) => ({
      ...evaluation,
      inputs: evaluation.inputs.map((input) => ({ ...input, similarNames: ["app_failed_total"] })),
    });
    const result = await evaluate(failures, () => "absent", { edit });
    expect(result).toMatchObject({ verdict: "invalid", text: containing("The members export app_failed_total") });
  });

  test("is a special case: an absent gauge does not count as 0 but makes the run invalid, with advice to add `or vector(0)`", async () => {
    const text = containing("`(max(backlog)) or vector(0)`");
    expect(await evaluate(backlog, () => "absent")).toMatchObject({ verdict: "invalid", text });
  });

  test("makes the run invalid if it appears mid-run and rate() returns 0, because rate() does not see the first increment", async () => {
    const scrape: Scrape = (_, second) => (second > 20 ? 0 : "absent");
    const result = await evaluate({ promql: "sum(rate(failed_total[30s]))", max: 0 }, scrape);
    expect(result).toMatchObject({ verdict: "invalid", text: containing("a rate does not count its first value") });
  });
});
