import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { recoveryLoadMsOf } from "../../../../analysis/metrics/merge-workers.ts";
import { studyHeadline, studyOutcome, studyText } from "../../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../../analysis/study/page.ts";
import { reportCardRows } from "../../../../analysis/study/report-card.ts";
import { reportCardSuite } from "../../../../analysis/study/report-card-formats.ts";
import { renderStudyMarkdown } from "../../../../analysis/study/reports.ts";
import { scenarioResultOf } from "../../../../analysis/study/scenario-runs.ts";
import type { StudyStep } from "../../../../engine/studies/recorded-runs.ts";
import { runScenarios } from "../../../../engine/studies/scenario-study.ts";
import { isStudyComplete, newStudyRecord } from "../../../../engine/studies/study.ts";
import type { Changes } from "../../../../schema/load.ts";
import { type LoadedStudy, loadCheck, loadStudy } from "../../../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../../../schema/study/record.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { runRecord } from "../../../support/results/run-records.ts";
import { clock } from "../../../support/results/studies.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const check = (example: string, changes: Changes = {}, options: Parameters<typeof loadCheck>[2] = {}) =>
  loadCheck(`examples/${example}.yaml`, changes, options);

const cometbft = await check("cometbft");

type Behavior = (scenario: string, attempt: number) => Partial<StudyRun> | undefined;

/** Runs a study on a network that passes, unless `behavior` returns other fields for a run. */
async function simulate(study: LoadedStudy, behavior: Behavior, from?: StudyRecord, budgetMs?: number) {
  const steps: StudyStep[] = [];
  let record = from ?? newStudyRecord(study, new Date(0));
  const execute = async (step: StudyStep): Promise<StudyRun> => {
    const { run, settings } = step;
    const attempt = steps.filter((one) => one.settings.scenario === settings.scenario).length;
    steps.push(step);
    const passed = {
      verdict: "pass",
      conclusion: "all held.",
      record: runRecord(run, { finality_gap: 1_200 }),
    } as const;
    const fields = { ...passed, ...behavior(`${settings.scenario}`, attempt) };
    return { run, settings, against: [], objectives: [], tookMs: 60_000, deployed: false, ...fields };
  };
  const save = async (changed: StudyRecord) => {
    record = changed;
  };
  const warnings: string[] = [];
  const reporter = { info: () => undefined, warn: (text: string) => void warnings.push(text) };
  const runner = { execute, recover: async () => undefined };
  await runScenarios(study, record, { runner, save, reporter, now: clock(), budgetMs }).catch((error: Error) => {
    if (error.message !== "killed") throw error;
  });
  const stepOf = (name: string) => steps.findLast(({ settings }) => settings.scenario === name);
  // A new network runs the baseline before a standard scenario.
  const redeployed = steps.flatMap(({ needsNewNetwork, settings: { scenario } }, index) =>
    needsNewNetwork ? [scenario === "no-fault" ? steps[index + 1]?.settings.scenario : scenario] : [],
  );
  return { record, steps, stepOf, redeployed, warnings };
}

describe("a report card", () => {
  const failed = { verdict: "fail", conclusion: "the run failed because members <forked>." } as const;

  test("passes on one network if every scenario passes", async () => {
    const { record, redeployed } = await simulate(cometbft, () => undefined);
    expect([studyOutcome(record), studyHeadline(record), redeployed]).toEqual(["pass", "15 passed, 0 failed.", []]);
    expect(isStudyComplete(cometbft, record)).toBe(true);
  });

  test("fails one row in every format, and runs the next on a new network", async () => {
    const study = await check("cometbft", {}, { skip: ["wipe"] });
    const { record, redeployed, stepOf } = await simulate(study, (name) => (name === "split" ? failed : undefined));
    expect(redeployed).toEqual(["clock-skew"]);
    expect(studyText(record)).toContain("FAIL: 13 passed, 1 failed. Failed: split. Skipped: wipe.");
    expect(studyText(record)).toMatch(/✕ fail +split +The network splits/);
    expect(renderStudyMarkdown(record)).toMatch(/\| split \| ❌ fail \|.*\| Members &lt;forked&gt;\. \|/);
    expect(renderStudy(record)).toContain(`${stepOf("split")?.run}/report.html">split</a>`);
    const cases = reportCardSuite(record).cases.filter(({ outcome }) => outcome !== "passed");
    expect(cases.map(({ name, outcome }) => `${name} ${outcome}`)).toEqual(["wipe skipped", "split failed"]);
  });

  test("states what the scenarios with faults cannot see", async () => {
    const { record } = await simulate(cometbft, (name) => ({
      blindSpots: [name === "no-fault" ? "recovery" : "state", ...(name === "wipe" ? ["older data"] : [])],
    }));
    expect(studyText(record)).toContain("These runs cannot see state.");
    expect(studyText(record)).toContain("The run of wipe cannot see older data.");
  });

  test("does not claim to have no faults if all scenarios with a fault failed", async () => {
    const { record } = await simulate(cometbft, (name) =>
      name === "no-fault" ? { blindSpots: ["recovery"] } : failed,
    );
    expect(studyText(record)).not.toContain("cannot see");
  });

  test("stops if the network fails without a fault", async () => {
    const { record, steps } = await simulate(cometbft, () => failed);
    expect(steps).toHaveLength(1);
    expect(studyText(record)).toContain("must pass no-fault first");
    expect([studyOutcome(record), isStudyComplete(cometbft, record)]).toEqual(["fail", true]);
  });

  test("repeats an invalid run with more load on a new network, and is invalid after three", async () => {
    const { record, steps, redeployed } = await simulate(cometbft, (name, attempt) =>
      name === "wipe" || (name === "split" && attempt === 0) ? { verdict: "invalid" } : undefined,
    );
    const wipes = steps.filter(({ settings }) => settings.scenario === "wipe");
    expect(wipes.map(({ loaded }) => loaded.experiment.workload.phases.measure)).toEqual([30_000, 55_000, 80_000]);
    expect(redeployed).toEqual(["wipe", "wipe", "late-start", "split"]);
    expect([studyOutcome(record), studyHeadline(record)]).toEqual(["invalid", "14 passed, 0 failed. Invalid: wipe."]);
  });

  test("is inconclusive until it is complete, and resumes on a new network after an interruption", async () => {
    const killed = await simulate(cometbft, (name) => {
      if (name === "split") throw new Error("killed");
      return undefined;
    });
    expect(studyOutcome(killed.record)).toBe("inconclusive");
    expect(reportCardSuite(killed.record).cases.at(-1)?.outcome).toBe("failed");
    expect((await simulate(cometbft, () => undefined, killed.record, 1_000)).steps).toEqual([]);
    const resumed = await simulate(cometbft, () => undefined, killed.record);
    expect([resumed.steps.length, resumed.redeployed, studyOutcome(resumed.record)]).toEqual([9, ["split"], "pass"]);
  });

  test("repeats no-fault within a budget only if a scenario can follow it", async () => {
    const { record } = await simulate(cometbft, (name) => {
      if (name === "restart-one") throw new Error("killed");
      return undefined;
    });
    const idle = { ...record, current: null };
    // With the assumed overhead, no-fault takes 45 s and restart-one takes 45 s.
    const short = await simulate(cometbft, () => undefined, idle, 60_000);
    expect([short.steps, short.warnings]).toEqual([
      [],
      [expect.stringMatching(/must pass no-fault first. Raise --budget/)],
    ]);
    const long = await simulate(cometbft, () => undefined, idle, 100_000);
    expect(long.steps.slice(0, 2).map(({ settings }) => settings.scenario)).toEqual(["no-fault", "restart-one"]);
    expect(long.warnings).toEqual([]);
  });

  test("adapts its times to slow finality and slow restarts", async () => {
    const restart = { kind: "kill", whom: "", atMs: 20_000, backMs: 80_000, leaderMs: null };
    const { stepOf, record } = await simulate(cometbft, (name) => ({
      record: runRecord(name, { finality_gap: 16_000 }),
      ...(name === "restart-one" && { seen: { conclusive: true, broken: [], faults: [restart] } }),
    }));
    const { faults, workload } = stepOf("minority-partition")?.loaded.experiment ?? {};
    expect(faults).toMatchObject([{ at: 20_000, for: 100_000 }]);
    expect(workload?.phases.measure).toBe(120_000 + 60_000);
    expect(stepOf("split")?.loaded.experiment.workload.phases.measure).toBe(80_000 + 10_000 + 60_000);
    expect(stepOf("restart-all")?.loaded.experiment.workload.phases.measure).toBe(20_000 + 90_000 + 60_000);
    expect(studyText(record)).toContain("multiplied by 4");
    expect(reportCardRows(record)[1]?.result).toContain("The restart took 60 s.");
  });

  test("repeats a run that was too short for a slow restart with enough load for that restart, not twice as much", async () => {
    const faults = [{ kind: "kill", whom: "", atMs: 5_000, backMs: 45_000, leaderMs: null }];
    const { steps } = await simulate(cometbft, (name, attempt) =>
      name === "restart-one" && attempt === 0
        ? { verdict: "invalid", seen: { conclusive: true, broken: [], faults } }
        : undefined,
    );
    const restarts = steps.filter(({ settings }) => settings.scenario === "restart-one");
    expect(restarts.map(({ loaded }) => loaded.experiment.workload.phases.measure)).toEqual([30_000, 80_000]);
  });

  test("does not accept a pass whose load ended before the members were back", async () => {
    const { summary } = await analyseSimulatedRun();
    const measureMs = summary.phases?.measure_ms ?? 0;
    const verdictWith = (backMs: number | null, isStandard = true) => {
      const faults = [{ kind: "kill", whom: "", atMs: 0, backMs, leaderMs: null }];
      return scenarioResultOf(summary, { conclusive: true, broken: [], faults }, isStandard).verdict ?? summary.verdict;
    };
    expect([measureMs - 5_000, measureMs - 1_000, null].map((ms) => verdictWith(ms))).toEqual([
      "pass",
      "invalid",
      "invalid",
    ]);
    expect(verdictWith(null, false)).toBe("pass");
  });

  test("counts the load of the recovery phase", async () => {
    const { summary, completeRun } = await analyseSimulatedRun();
    const faults = [{ kind: "kill", whom: "", atMs: 0, backMs: summary.phases?.measure_ms ?? 0, leaderMs: null }];
    const verdictWith = (checkedAtMs: number, hasLoad: boolean) => {
      const recovery = { fromMs: 1_000, checkedAtMs, settledMs: checkedAtMs, hasLoad, supply: [] };
      const workers = completeRun?.workers.map(({ result }) => ({ result: { ...result, recovery } }));
      const loadMs = recoveryLoadMsOf(workers ?? []);
      return (
        scenarioResultOf(summary, { conclusive: true, broken: [], faults }, true, loadMs).verdict ?? summary.verdict
      );
    };
    expect([verdictWith(6_000, true), verdictWith(5_000, true), verdictWith(6_000, false)]).toEqual([
      "pass",
      "invalid",
      "invalid",
    ]);
  });

  test.each([
    [29_000, []],
    [null, ["wipe"]],
  ])(
    "repeats a pass with too little load on the same network if the member was back (%s)",
    async (backMs, expected) => {
      const seen = {
        conclusive: true,
        broken: [],
        faults: [{ kind: "wipe", whom: "", atMs: 0, backMs, leaderMs: null }],
      };
      const { steps, redeployed } = await simulate(cometbft, (name, attempt) =>
        name === "wipe" && attempt === 0 ? { verdict: "invalid", against: ["load-after-fault"], seen } : undefined,
      );
      expect(steps.filter(({ settings }) => settings.scenario === "wipe")).toHaveLength(2);
      expect(redeployed).toEqual(expected);
    },
  );

  test("quotes why a run is invalid, even if the reason is too long for the run's conclusion", async () => {
    const { summary } = await analyseSimulatedRun();
    const text = `Fault 1 (power) was not applied: volume pvc-${"0".repeat(60)} is a folder of a shared file system.`;
    const reasons = [{ check: "faults", text, fix: "Use block volumes." }];
    const seen = { conclusive: false, broken: [], faults: [] };
    expect(scenarioResultOf({ ...summary, verdict: "invalid", reasons }, seen, true).conclusion).toBe(text);
  });
});

describe("a study file with scenarios", () => {
  async function load(text: string) {
    const folder = await temporaryFolder();
    const kv = resolve("examples/kv.yaml");
    await writeFile(join(folder, "five.yaml"), `extends: ${kv}\nname: other\nnetwork: {replicas: 5}\n`);
    await writeFile(join(folder, "card.yaml"), `schema: orrery/study/v1\nexperiment: ${kv}\n${text}\n`);
    return await loadStudy(join(folder, "card.yaml"));
  }

  test("runs a file as it is written, under the experiment's name and on a new network", async () => {
    const study = await load("scenarios: [wipe, five.yaml]\nset: {seed: 3}");
    const { steps, redeployed } = await simulate(study, () => undefined);
    expect(steps.map(({ settings }) => settings.scenario)).toEqual(["no-fault", "wipe", "five"]);
    expect(redeployed).toEqual(["five"]);
    expect(steps[2]?.loaded.experiment).toMatchObject({
      name: "kv",
      seed: 3,
      network: { replicas: 5 },
      faults: [{ at: 15_000 }],
    });
  });

  test("fails a scenario that fails in any of its repetitions", async () => {
    const study = await load("scenarios: [five.yaml]\nrepeat: 3");
    const { record } = await simulate(study, (_, attempt) => (attempt === 1 ? { verdict: "fail" } : undefined));
    expect(studyOutcome(record)).toBe("fail");
    expect(renderStudyMarkdown(record)).toContain("Runs: pass, fail, pass.");
  });

  test.each([
    ["scenarios: [five.yaml, ./five.yaml]", "card.yaml:3 scenarios: two scenarios have the name five"],
    ["scenarios: [standrad]", 'did you mean "standard"'],
    ["scenarios: [six.yaml]", "six.yaml: there is no such file"],
    ["scenarios: [standard]\nvary: {seed: [1, 2]}", "cannot also vary"],
    ["repeat: 2\nskip: [wipe]", "card.yaml:4 skip: it applies only to scenarios"],
  ])("refuses %j", async (text, message) => {
    await expect(load(text)).rejects.toThrow(message);
  });
});
