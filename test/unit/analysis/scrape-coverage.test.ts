import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { ConductorResult } from "../../../schema/results/run-files.ts";
import { type Evaluation, metricsVersion } from "../../../schema/results/telemetry-files.ts";
import type { FaultEvidence } from "../../../schema/run/spec.ts";
import { startAtMs } from "../../support/results/operation-results.ts";
import type { RunOptions } from "../../support/results/results.ts";
import { analysed } from "./run.ts";

/** The result of scraping a member at a second of the measure phase. `unscraped`: Prometheus did not even try. */
type Scrape = (member: number, second: number) => number | "absent" | "failed" | "unscraped";
type Point = Evaluation["series"][number]["points"][number];

const warmupMs = 2_000;
const msOf = (second: number) => startAtMs + warmupMs + Math.round(second * 1000);
/** The members are scraped at these seconds, and every 5 s before and after. */
const offsets = [0.5, 1.5, 4.5];
const seconds = Array.from({ length: 50 }, (_, index) => index - 2);

interface Options extends RunOptions {
  /** `max`, the default, aggregates the members; `each` keeps a series for each one. */
  readonly result?: "max" | "each";
  /** Replaces a value of the result. */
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
    const value = scrapes[member]?.findLast((one) => one.second <= second)?.value;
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
      : offsets.map((_, one) => ({ labels: { pod: `kv-${one}` }, points: points((at) => latest(one, at), one) }));
  const members = scrapes.map((list, member) => ({
    pod: `kv-${member}`,
    scrapes: list.filter(({ value }) => value !== "failed").map(({ second }) => msOf(second)),
    failures: list.filter(({ value }) => value === "failed").map(({ second }) => msOf(second)),
    samples: list.filter(({ value }) => Number.isFinite(value)).map(({ second }) => msOf(second)),
  }));
  const selector = /backlog|failed_total/.exec(expression)?.[0] ?? "";
  return { expression, stepMs: 1_000, series, inputs: [{ selector, members, others: [] }] };
}

/** Judges a run with a measure phase of 40 s. */
async function judged(
  objective: { promql: string } & Record<string, string | number>,
  scrape: Scrape,
  options: Options = {},
) {
  const { edit = (evaluation: Evaluation) => evaluation } = options;
  const run = { ratePerSecond: 20, warmupMs, measureMs: 40_000, killAtMs: null, ...options };
  const { summary } = await analysed({ ...run, objectives: [objective, ...(options.objectives ?? [])] }, (folder) => {
    const evaluations = [edit(evaluationOf(objective.promql, scrape, options))];
    const file = { schema: metricsVersion, run: "run-1", stepMs: 5_000, series: [], evaluations };
    return writeFile(join(folder, "metrics.json"), JSON.stringify(file));
  });
  const findings = [...summary.reasons, ...summary.warnings].filter(({ check }) => check === "expressions");
  const text = findings.map((finding) => `${finding.text} ${finding.fix}`).join("\n");
  return { verdict: summary.verdict, value: summary.objectives[0]?.value, text };
}

const backlog = { promql: "max(backlog)", max: 100 };
const failures = { promql: "failed_total", max: 0 };
const saying = (text: string) => expect.stringContaining(text);
/** Member 2 gives this result for a time; everything else is 3. */
const between =
  (from: number, to: number, result: ReturnType<Scrape>): Scrape =>
  (member, second) =>
    member === 2 && second > from && second < to ? result : 3;

/** Makes the run's fault hit member 2 from second 10 to second 15. */
const hit = (kind: FaultEvidence["kind"] = "kill"): Options => ({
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

describe("coverage", () => {
  test("complete data passes without a finding", async () => {
    expect(await judged(backlog, () => 3)).toEqual({ verdict: "pass", value: 3, text: "" });
  });

  test.each([
    ["from the warm-up on", between(0, 99, "failed")],
    ["once", between(10, 15, "failed")],
    ["until the middle", between(-9, 20, "unscraped")],
    ["while the look-back repeats its last value", between(10, 30, "unscraped")],
    ["right after the end", between(40, 99, "failed")],
  ])("a member that is not scraped %s prevents a pass", async (_, scrape) => {
    expect(await judged(backlog, scrape)).toMatchObject({
      verdict: "invalid",
      text: saying("of kv-2 while it was up"),
    });
  });

  test("a default value does not hide missing scrapes or targets", async () => {
    const objective = { promql: "sum(failed_total) or vector(0)", max: 0 };
    const map = (value = 0) => value;
    expect(await judged(objective, () => "absent", { map })).toEqual({ verdict: "pass", value: 0, text: "" });
    expect(await judged(objective, () => "failed", { map })).toMatchObject({ verdict: "invalid" });
    const edit: Options["edit"] = (one) => ({
      ...one,
      inputs: [{ selector: "failed_total", members: [], others: [] }],
    });
    expect(await judged(objective, () => "absent", { map, edit })).toMatchObject({ text: saying("no target") });
  });

  test("a violation fails the run although scrapes are missing, also that of another objective", async () => {
    const scrape: Scrape = (member, second) =>
      member === 0 && second > 20 ? 500 : between(0, 99, "failed")(member, second);
    expect(await judged(backlog, scrape)).toMatchObject({ verdict: "fail", value: 500, text: saying("of kv-2") });
    const objectives = [{ metric: "put.rate", min: "1000/s" }];
    expect(await judged(backlog, between(0, 99, "failed"), { objectives })).toMatchObject({ verdict: "fail" });
  });

  test("a fault excuses the member that it took down, until it can be scraped again", async () => {
    expect(await judged(backlog, between(10, 25, "failed"), hit())).toMatchObject({ verdict: "pass", text: "" });
    expect(await judged(backlog, between(20, 25, "unscraped"), hit())).toMatchObject({ verdict: "pass", text: "" });
    const unexcused: Scrape[] = [
      between(10, 99, "failed"),
      between(0, 15, "failed"),
      between(20, 30, "failed"),
      (member, second) => between(10, 15, "failed")(member + 1, second),
    ];
    for (const scrape of unexcused) expect((await judged(backlog, scrape, hit())).text).toContain("while it was up");
    expect((await judged(backlog, between(10, 15, "failed"), hit("slow"))).text).toContain("while it was up");
  });

  test.each(["absent", Number.NaN] as const)(
    "a metric that becomes %s on one member prevents a pass",
    async (value) => {
      const text = saying("kv-2 stopped reporting a current number for backlog at 14.5 s");
      expect(await judged(backlog, between(10, 99, value))).toMatchObject({ verdict: "invalid", text });
    },
  );

  test("a metric that moves between members, or appears late, causes a warning", async () => {
    const leader: Scrape = (member, second) =>
      member === Math.min(2, Math.floor(Math.max(0, second) / 15)) ? 3 : "absent";
    for (const scrape of [leader, between(-9, 20, "absent")]) {
      expect(await judged(backlog, scrape)).toMatchObject({ verdict: "pass", text: saying("absent or NaN") });
    }
  });

  test.each(["absent", Number.NaN] as const)(
    "a metric that is always %s on one member prevents a pass",
    async (value) => {
      const text = saying("backlog was absent or NaN in every scrape of kv-2");
      expect(await judged(backlog, between(-9, 99, value))).toMatchObject({ verdict: "invalid", text });
      expect(await judged(backlog, between(0, 99, value))).toMatchObject({ verdict: "invalid" });
      const each = await judged({ promql: "backlog", max: 9 }, between(-9, 99, value), { result: "each" });
      expect(each).toMatchObject({ verdict: "invalid", text });
    },
  );

  test.each([
    ["has a default", { promql: "max(backlog) or vector(0)", max: 9 }],
    ["filters", { promql: "max(backlog >= 0)", max: 9 }],
    ["is an upper bound on a counter", { promql: "sum(failed_total)", max: 9 }],
  ])("a member may never export the metric if the expression %s", async (_, objective) => {
    expect(await judged(objective, between(-9, 99, "absent"))).toMatchObject({ verdict: "pass" });
  });

  test("a lower bound on a counter needs it from every member", async () => {
    const found = await judged({ promql: "failed_total", min: 1 }, between(-9, 99, "absent"), { result: "each" });
    expect(found).toMatchObject({ verdict: "invalid" });
  });

  test("samples of other targets must be recent", async () => {
    const from = (...times: number[]): Options => ({
      edit: (one) => ({
        ...one,
        inputs: [{ selector: "backlog", members: [], others: [{ pod: "kv-1", samples: times.map(msOf) }] }],
      }),
    });
    expect(await judged(backlog, () => 3, from(-1, 14, 29))).toMatchObject({ verdict: "pass" });
    expect(await judged(backlog, () => 3, from(-1))).toMatchObject({ verdict: "invalid", text: saying("no recent") });
  });

  test("a member that is down does not excuse missing statistics of the others", async () => {
    const others = ["kv-1", "kv-2"].map((pod) => ({ pod, samples: [22, 27, 32, 37].map(msOf) }));
    const edit: Options["edit"] = (one) => ({ ...one, inputs: [{ selector: "backlog", members: [], others }] });
    const found = await judged(backlog, () => 3, { ...hit(), edit, map: (value, at) => (at < 22 ? undefined : value) });
    expect(found).toMatchObject({ verdict: "invalid", text: saying("no finite value from 5.0 s to 22.0 s") });
  });

  test("a failed query is reported with its error", async () => {
    const edit: Options["edit"] = (one) => ({ ...one, series: [], inputs: [], problem: "many-to-many matching" });
    expect(await judged(backlog, () => 3, { edit })).toMatchObject({
      verdict: "invalid",
      text: saying("many-to-many"),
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
  ])("%s for half of the time: %s", async (result, verdict) => {
    expect(await judged(backlog, () => 3, { map: from20(result) })).toMatchObject({ verdict });
  });

  test("one series that turns NaN prevents a pass", async () => {
    const found = await judged({ promql: "backlog", max: 9 }, () => 3, { result: "each", map: from20(Number.NaN, 1) });
    expect(found).toMatchObject({ verdict: "invalid", text: saying('{"pod":"kv-1"} had no finite value') });
  });

  test("one series that is always NaN prevents a pass, although its inputs are numbers", async () => {
    const map: Options["map"] = (value, _, member) => (member === 1 ? Number.NaN : value);
    const found = await judged({ promql: "backlog / backlog", max: 9 }, () => 3, { result: "each", map });
    expect(found).toMatchObject({ verdict: "invalid", text: saying('{"pod":"kv-1"} had no finite value') });
  });

  test("an expression that filters may be empty", async () => {
    const found = await judged({ promql: "max(backlog) >= 0", max: 9 }, () => 3, { map: from20(undefined) });
    expect(found).toMatchObject({ verdict: "pass", text: saying("had no finite value") });
  });
});

describe("window edges", () => {
  const from =
    (start: number, before: number, after: number): Scrape =>
    (member, second) =>
      member === 0 && second > start ? after : before;

  test("a value scraped in the warm-up is not judged, and the first scrape of the phase is", async () => {
    const spike =
      (at: number): Scrape =>
      (_, second) =>
        second === at ? 500 : 3;
    expect(await judged(backlog, spike(-0.5))).toMatchObject({ verdict: "pass", value: 3 });
    for (const second of [0.5, 39.5]) expect(await judged(backlog, spike(second))).toMatchObject({ verdict: "fail" });
  });

  test("an error counted in the last moment of the load fails the run", async () => {
    expect(await judged(failures, from(39.9, 0, 1), { result: "each" })).toMatchObject({ verdict: "fail", value: 1 });
    expect(await judged(failures, from(42, 0, 1), { result: "each" })).toMatchObject({ verdict: "pass", value: 0 });
  });

  test("a gauge that changes between the last scrape and the next prevents a pass", async () => {
    const text = saying("was 500 in the first scrape after 40.0 s");
    expect(await judged(backlog, from(39.9, 3, 500))).toMatchObject({ verdict: "invalid", value: 3, text });
  });

  test("a rate may fall when the load stops", async () => {
    const found = await judged({ promql: "rate(backlog[10s])", min: 1 }, from(40, 3, 0), { result: "each" });
    expect(found).toMatchObject({ verdict: "pass", text: saying("first scrape after") });
  });

  test.each([
    [20, "invalid"],
    [21, "pass"],
  ])("a violation at the end of a stage that is followed by %d/s: %s", async (next, verdict) => {
    const level = (rate: number, ms: number) => ({ from: rate, to: rate, ms });
    const levels = [
      level(20, warmupMs),
      { ...level(20, 20_000), name: "calm" },
      { from: next, to: 40 - next, ms: 20_000 },
    ];
    const editSpec: Options["editSpec"] = (spec) => ({ ...spec, arrival: { ...spec.arrival, levels } });
    const found = await judged({ ...backlog, during: "calm" }, from(19.9, 3, 500), { editSpec });
    expect(found).toMatchObject({ verdict, value: 3, text: saying("first scrape after 20.0 s") });
  });
});

describe("a counter that appears with its first event", () => {
  test("counts as 0 if every member was scraped", async () => {
    expect(await judged(failures, () => "absent")).toMatchObject({
      verdict: "pass",
      value: 0,
      text: saying("counts as 0"),
    });
    expect(await judged(failures, (member) => (member === 2 ? "failed" : "absent"))).toMatchObject({
      verdict: "invalid",
    });
  });

  test("does not count as 0 if the members export a similar name", async () => {
    const edit: Options["edit"] = (one) => ({
      ...one,
      inputs: one.inputs.map((input) => ({ ...input, similarNames: ["app_failed_total"] })),
    });
    const found = await judged(failures, () => "absent", { edit });
    expect(found).toMatchObject({ verdict: "invalid", text: saying("The members export app_failed_total") });
  });

  test("any other absent metric makes the run invalid, and the remedy shows the expression", async () => {
    const text = saying("`(max(backlog)) or vector(0)`");
    expect(await judged(backlog, () => "absent")).toMatchObject({ verdict: "invalid", text });
  });

  test("its rate of 0 does not pass", async () => {
    const scrape: Scrape = (_, second) => (second > 20 ? 0 : "absent");
    const found = await judged({ promql: "sum(rate(failed_total[30s]))", max: 0 }, scrape);
    expect(found).toMatchObject({ verdict: "invalid", text: saying("a rate does not count its first value") });
  });
});
