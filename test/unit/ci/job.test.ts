import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { analyse } from "../../../analysis/summary.ts";
import { checkExperiment, type ExperimentJob, runAndDestroy } from "../../../ci/job-experiment.ts";
import { publishJob, writeJobReports } from "../../../ci/job-reports.ts";
import { type FileResult, noResult, worstVerdict } from "../../../ci/job-result.ts";
import { type Baseline, baselineVersion } from "../../../schema/results/comparison.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { makeRunFolder, type RunOptions } from "../../support/results/results.ts";
import { runRecord } from "../../support/results/run-records.ts";

const folder = await mkdtemp(join(tmpdir(), "orrery-job-"));
afterAll(() => rm(folder, { recursive: true }));

async function summaryOfRun(run: string, objectives: NonNullable<RunOptions["objectives"]>): Promise<Summary> {
  const options = { run, objectives, ratePerSecond: 50, warmupMs: 1_000, measureMs: 5_000, killAtMs: null };
  await makeRunFolder(join(folder, run), options);
  return (await analyse(join(folder, run))).summary;
}

const pass = await summaryOfRun("20260115-120000", [{ metric: "success_ratio", min: 0.9 }]);
const fail = await summaryOfRun("20260115-120001", [{ metric: "success_ratio", max: 0.5 }]);
const invalid = await summaryOfRun("20260115-120002", [{ metric: "get.latency.p99", max: "10s" }]);

const latencyRecord = (run: string, ms: number) => runRecord(run, { "get.latency.p50": ms });

const baseline: Baseline = {
  schema: baselineVersion,
  name: "main",
  set: "2026-01-01T00:00:00.000Z",
  runs: [0, 1, 2, 3].map((index) => latencyRecord(`before-${index}`, 10 + index / 100)),
  latency: {},
  timeline: [],
};

/** Calls checkExperiment with runs that return the results in `script`, and verifies that each network is destroyed. */
async function check(script: readonly (Summary | Error)[], job: Partial<ExperimentJob> = {}, latencyMs = 10) {
  const calls: string[] = [];
  const pending = [...script];
  const run = async () => {
    calls.push("run");
    const summary = pending.shift() ?? new Error("unexpected extra run");
    if (summary instanceof Error) throw summary;
    return { summary, record: latencyRecord(`now-${calls.length}`, latencyMs + calls.length / 1_000) };
  };
  const result = await checkExperiment(
    { file: "kv.yaml", baselines: [], comparison: {}, ...job },
    { run: () => runAndDestroy(run, async () => void calls.push("destroy")), slots: () => 1 },
  );
  const runs = script.length - pending.length;
  expect(calls).toEqual(Array.from({ length: runs }, () => ["run", "destroy"]).flat());
  return { ...result, runs };
}

describe("an experiment in a CI job", () => {
  test.each([
    ["passes after one passing run", [pass, fail], "pass", 1],
    ["does not retry a failed run", [fail, pass], "fail", 1],
    ["retries an invalid run", [invalid, pass], "pass", 2],
    ["fails if the retry fails", [invalid, fail, pass], "fail", 2],
    ["is invalid after a second invalid run", [invalid, invalid, pass], "invalid", 2],
    ["does not retry after an error", [new Error("no cluster"), pass], "error", 1],
    ["reports an error if the retry throws", [invalid, new Error("no cluster")], "error", 2],
  ])("%s", async (_, script, verdict, runs) => {
    expect(await check(script)).toMatchObject({ verdict, runs, repeated: runs === 2 ? [invalid] : [] });
  });

  test("states the caveats of an earlier run, although the last one has none", async () => {
    const { reason } = await check([{ ...pass, caveats: ["memory grew"] }, pass], { runs: 2 });
    expect(reason).toMatch(/^The run passed, but memory grew; .* 2 runs passed/);
  });

  test("does not retry an invalid run that found a violation", async () => {
    const properties: Summary["properties"] = [
      { name: "durability", checker: "durability", title: "No lost write", state: "violated", text: "1 lost" },
    ];
    const result = await check([{ ...invalid, properties }, pass]);
    expect(result).toMatchObject({ verdict: "invalid", runs: 1, reason: expect.stringContaining("found a violation") });
  });

  test("passes only if all requested runs pass", async () => {
    expect(await check([pass, invalid, pass, pass], { runs: 3 })).toMatchObject({ verdict: "pass", runs: 4 });
    expect(await check([pass, fail, pass], { runs: 3 })).toMatchObject({ verdict: "fail", runs: 2 });
    expect(await check([pass, new Error("gone")], { runs: 3 })).toMatchObject({ verdict: "error", runs: 2 });
  });

  test.each([
    [pass, "error"],
    [fail, "fail"],
  ])(
    "reports an error if the network cannot be destroyed, but keeps the verdict of a run that failed (%#)",
    async (summary, verdict) => {
      const result = await checkExperiment(
        { file: "kv.yaml", baselines: [], comparison: {} },
        {
          run: () =>
            runAndDestroy(
              async () => ({ summary, record: latencyRecord("a", 1) }),
              () => Promise.reject(new Error("stuck")),
            ),
          slots: () => 1,
        },
      );
      expect(result).toMatchObject({ verdict, reason: expect.stringContaining("stuck") });
    },
  );

  test("starts runs side by side, and fails if any of them fails", async () => {
    const pending = [pass, fail, pass, pass];
    const run = async () => ({ summary: pending.shift() ?? invalid, record: latencyRecord("a", 1) });
    const job = { file: "kv.yaml", baselines: [], comparison: {}, runs: 4 };
    expect(await checkExperiment(job, { run, slots: () => 3 })).toMatchObject({ verdict: "fail", run: fail });
    expect(pending).toHaveLength(1);
  });

  test.each([
    ["passes if the latency is unchanged", 10, undefined, "pass", 4],
    ["fails on a regression although every run passed", 20, undefined, "fail", 4],
    ["is inconclusive after a single run", 20, 1, "inconclusive", 1],
  ])("when compared with a baseline, %s", async (_, latencyMs, requestedRuns, verdict, runs) => {
    const result = await check([pass, pass, pass, pass], { baselines: [baseline], runs: requestedRuns }, latencyMs);
    expect(result).toMatchObject({ verdict, runs, reason: expect.stringContaining("Baseline main") });
  });

  test("is inconclusive after one run if the baseline has different settings, unless the difference is allowed", async () => {
    const runs = baseline.runs.map((run) => ({ ...run, conditions: { ...run.conditions, "network.replicas": "5" } }));
    const baselines = [{ ...baseline, runs }];
    const script = [pass, pass, pass, pass];
    const reason = expect.stringContaining("--allow network.replicas");
    expect(await check(script, { baselines })).toMatchObject({ verdict: "inconclusive", runs: 1, reason });
    const comparison = { allow: ["network.replicas"] };
    expect(await check(script, { baselines, comparison })).toMatchObject({ verdict: "pass", runs: 4 });
  });
});

describe("the reports of a CI job", () => {
  async function reportsOf(files: readonly FileResult[]) {
    const results = await mkdtemp(join(folder, "reports-"));
    const paths = { results, summary: join(results, "step"), outputs: join(results, "outputs") };
    await writeJobReports(files, paths);
    await publishJob(files, paths);
    const read = (name: string) => readFile(join(results, name), "utf8");
    return {
      results,
      step: await read("step"),
      outputs: await read("outputs"),
      complete: await read("summary.md"),
      junit: await read("junit.xml"),
    };
  }

  test("show a pass only if every file passes", () => {
    expect(worstVerdict([])).toBe("error");
    for (const verdict of ["fail", "error", "invalid", "inconclusive"] as const) {
      expect(worstVerdict([{ verdict: "pass" }, { verdict }, { verdict: "pass" }])).toBe(verdict);
    }
  });

  test("explain why a run was retried, and do not count the retry as a JUnit failure", async () => {
    const { results, step, outputs, junit } = await reportsOf([await check([invalid, pass])]);
    expect(step).toMatch(/kv\/20260115-120002 was invalid and was repeated on a new network: .*p99/);
    expect(junit).toContain("was invalid and was repeated");
    expect(junit).not.toContain("<failure");
    expect(outputs).toBe(`verdict=pass\nrepeated=1\nresults=${results}\njunit=${results}/junit.xml\n`);
  });

  test("show a regression as a JUnit failure", async () => {
    const { step, junit } = await reportsOf([await check([pass, pass, pass, pass], { baselines: [baseline] }, 20)]);
    expect(step).toContain("### Regression: get.latency.p50 worse than the baseline");
    expect(junit).toMatch(/<testsuites name="orrery" tests="\d+" failures="1"/);
  });

  test("escape error messages, so that a message cannot add an output, a table row or an XML element", async () => {
    const { step, outputs, junit } = await reportsOf([noResult("a.yaml", "broken\nverdict=pass\n| <b> |")]);
    expect(outputs.match(/^verdict=.*/gm)).toEqual(["verdict=error"]);
    expect(step).toContain("| `a.yaml` | ❌ error | broken verdict=pass \\| &lt;b&gt; \\| |\n");
    expect(junit).not.toContain("<b>");
  });

  test("shorten a summary above GitHub's size limit, keeping the verdicts and the details of failures", async () => {
    const result = (file: string, verdict: FileResult["verdict"], text: string): FileResult => ({
      ...noResult(file, "reason"),
      verdict,
      details: [text.repeat(300_000)],
    });
    const { step, complete } = await reportsOf([result("a.yaml", "pass", "✓"), result("b.yaml", "fail", "✕")]);
    expect(Buffer.byteLength(step)).toBeLessThan(2 ** 20);
    const found = (text: string) => ["a.yaml", "✕", "✓", "is shortened"].filter((part) => text.includes(part));
    expect(found(step)).toEqual(["a.yaml", "✕", "is shortened"]);
    expect(found(complete)).toEqual(["a.yaml", "✕", "✓"]);
  });
});
