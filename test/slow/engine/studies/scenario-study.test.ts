import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { studyHeadline, studyOutcome, studyText } from "../../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../../analysis/study/page.ts";
import { reportCardRows } from "../../../../analysis/study/report-card.ts";
import { reportCardSuite } from "../../../../analysis/study/report-card-formats.ts";
import { renderStudyMarkdown } from "../../../../analysis/study/reports.ts";
import { recoveryLoadMsOf, scenarioResultOf } from "../../../../analysis/study/scenario-runs.ts";
import type { StudyStep } from "../../../../engine/studies/recorded-runs.ts";
import { writeScenarioFiles } from "../../../../engine/studies/scenario-files.ts";
import { runScenarios } from "../../../../engine/studies/scenario-study.ts";
import { deploymentKeyOf } from "../../../../engine/studies/slots/stack-runs.ts";
import { isStudyComplete, newStudyRecord } from "../../../../engine/studies/study.ts";
import { type Changes, loadExperiment } from "../../../../schema/load.ts";
import { type LoadedStudy, loadCheck, loadStudy } from "../../../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../../../schema/study/record.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { runRecord } from "../../../support/results/run-records.ts";
import { clock } from "../../../support/results/studies.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const check = (example: string, changes: Changes = {}, options: Parameters<typeof loadCheck>[2] = {}) =>
  loadCheck(`examples/${example}.yaml`, changes, options);
const experimentOf = (study: LoadedStudy, scenario: string) => study.experimentWith({ scenario }).experiment;
const skippedIn = ({ scenarios = [] }: LoadedStudy) => scenarios.flatMap(({ name, skipped }) => (skipped ? name : []));
const metricsOf = (study: LoadedStudy, scenario: string) =>
  experimentOf(study, scenario).objectives.map(({ metric }) => metric);

const cometbft = await check("cometbft");

describe("the standard scenarios", () => {
  test("share one deployment, and replace the faults of the experiment", () => {
    expect(new Set(cometbft.points.map(({ loaded }) => deploymentKeyOf(loaded))).size).toBe(1);
    expect(cometbft.points.map(({ loaded }) => loaded.experiment.faults.length)).toEqual([0, ...Array(11).fill(1)]);
  });

  test("omit the partitions if both sides can extend a chain that counts confirmations", async () => {
    expect(skippedIn(await check("litecoin", { "network.replicas": "4" }))).toEqual(["minority-partition", "split"]);
    expect(skippedIn(await check("litecoin", { "network.chain.quorum": "over 1/2" }))).toEqual([]);
  });

  test("require progress only while a quorum is unaffected, within less time than the fault lasts", () => {
    const bounded = cometbft.points.filter(({ settings }) =>
      metricsOf(cometbft, `${settings.scenario}`).includes("finality_gap"),
    );
    expect(bounded.map(({ settings }) => settings.scenario).join()).toBe(
      "restart-one,wipe,late-start,long-downtime,slow-links,minority-partition,clock-skew",
    );
    const { faults, objectives } = experimentOf(cometbft, "minority-partition");
    expect(objectives.find(({ metric }) => metric === "finality_gap")?.max).toBeLessThan(Object(faults[0]).for);
  });

  test.each([
    ["cometbft", {}, [0, 1]],
    ["cometbft", { "network.weights": "[1, 1, 5, 3]" }, [2]],
    ["cometbft", { "network.replicas": "8", "network.chain.quorum": "at least 7/8" }, [0, 1]],
    ["known-bugs/nats-7564", { "network.replicas": "5" }, [0, 1, 2]],
    ["kv", { "network.replicas": "5" }, [0, 1, 2]],
  ])("take the quorum of %s with %j away by killing %j", async (example, changes, ordinals) => {
    const study = await check(example, changes, { only: ["quorum-loss"] });
    expect(experimentOf(study, "quorum-loss").faults).toMatchObject([{ target: { ordinals } }]);
  });

  test("spare a validator that no quorum can do without", async () => {
    const study = await check("cometbft", { "network.weights": "[1, 2, 6, 1]" });
    expect(experimentOf(study, "long-downtime").faults).toMatchObject([{ target: { ordinals: [1] } }]);
  });

  test("skip what no network of that shape survives, and expect no progress without a quorum", async () => {
    const three = await check("cometbft", { "network.replicas": "3", faults: "[]" });
    expect(skippedIn(three)).toEqual(["wipe", "late-start"]);
    expect(metricsOf(three, "long-downtime")).not.toContain("finality_gap");
    expect(skippedIn(await check("mesh"))).toEqual([
      "wipe",
      "clock-skew",
      "quorum-loss",
      "restart-all",
      "power-failure",
    ]);
  });

  test("include each container and each group", async () => {
    expect(experimentOf(await check("ethereum"), "container-consensus").faults).toMatchObject([
      { container: "consensus" },
    ]);
    expect((await check("cometbft-sentries")).vary.scenario).toEqual(
      expect.arrayContaining(["group-sentry", "group-rpc"]),
    );
  });

  test("leave no group that could bridge a partition", async () => {
    const study = await check("cometbft", { "network.groups.proxy": "{command: [proxy], ports: {http: 80}}" });
    for (const scenario of ["minority-partition", "split"])
      expect(
        study
          .experimentWith({ scenario })
          .warnings.map(({ rule }) => rule)
          .join(),
      ).not.toContain("neither side");
  });

  test("keep the objectives on data, and drop those on speed", async () => {
    const kv = await check("kv");
    expect(metricsOf(kv, "no-fault")).toEqual(["success_ratio", "lost_writes", "persisted_ratio", "replicated_ratio"]);
    expect(metricsOf(kv, "clock-skew")).toEqual(["lost_writes", "halt", "success_ratio"]);
    expect(metricsOf(await check("mesh"), "minority-partition")).toContain("delivered_ratio");
  });

  test("read back the writes of earlier rows, unless the experiment turns that off", async () => {
    const observeIn = async (changes: Changes) => experimentOf(await check("kv", changes), "restart-all").observe;
    expect(await observeIn({})).toMatchObject({ earlierWrites: true });
    expect(await observeIn({ "observe.earlierWrites": "false" })).toMatchObject({ earlierWrites: false });
  });

  test("keep observing replication if an override set it", async () => {
    const study = await check("kv", { "observe.replication": "{deadline: 5s}" });
    const file = join(await temporaryFolder(), "card.yaml");
    const fields = `experiment: ${resolve("examples/kv.yaml")}, set: {observe.replication: {deadline: 5s}}`;
    await writeFile(file, `{schema: orrery/study/v1, ${fields}, scenarios: [standard]}`);
    for (const one of [study, await loadStudy(file)])
      expect(experimentOf(one, "no-fault").observe.replication).toEqual({ deadline: 35_000 });
  });

  test("require operations to succeed in the second half of a long downtime", async () => {
    const { objectives, workload } = experimentOf(await check("kv", {}, { only: ["long-downtime"] }), "long-downtime");
    expect(workload.arrival).toMatchObject({
      rate: 300,
      stages: [{ ms: 25_000 }, { name: "downtime", ms: 20_000 }, {}],
    });
    expect(objectives.flatMap(({ stage, metric, min }) => (stage ? `${metric} ${min}` : []))).toEqual([
      "put.success_ratio during downtime 0.5",
      "get.success_ratio during downtime 0.5",
      "success_ratio during downtime 0.9",
    ]);
  });

  test("keep a stricter bound on halts, and require no acknowledgements from users that a partition can block", async () => {
    const changes = { objectives: "[{metric: halt, max: 6s}]", "workload.arrival": "{users: 4}" };
    const study = await check("custom", changes);
    expect(experimentOf(study, "long-downtime").objectives).toContainEqual(
      expect.objectContaining({ metric: "halt", max: 6_000 }),
    );
    expect(metricsOf(study, "follower-partition")).not.toContain("halt");
  });

  test("refuse twins, unknown names, and a card without its baseline", async () => {
    await expect(check("quorum-twins")).rejects.toThrow("network.twins: the standard scenarios assume");
    await expect(check("kv", {}, { only: ["wiep"] })).rejects.toThrow(/^--only: .*did you mean "wipe"/);
    await expect(check("kv", {}, { skip: ["no-fault"] })).rejects.toThrow("--skip");
  });

  test("take the usual gap from the run without a fault, unless the experiment states one", async () => {
    const settings = { scenario: "split", gap: "1400ms" };
    expect((await check("cometbft")).experimentWith(settings).experiment.usualGap).toBe(1_400);
    expect((await check("cometbft", { usualGap: "9s" })).experimentWith(settings).experiment.usualGap).toBe(9_000);
  });

  test("of Keramik's Network are written as complete experiments", async () => {
    const folder = await temporaryFolder();
    const network = "test/fixtures/keramik/small.yaml";
    const study = await loadCheck(network, {}, { only: ["restart-all"] });
    const [, file = ""] = await writeScenarioFiles(study, network, { folder, results: folder });
    const { experiment } = await loadExperiment(file);
    expect(experiment).toMatchObject({ name: "small", network: { replicas: 2 }, faults: [{ kind: "kill" }] });
  });

  test("are written as files that extend the experiment and load as the same run", async () => {
    const folder = await temporaryFolder();
    const study = await check("cometbft", { "network.image": "node:2" }, { only: ["split"], scale: 2 });
    const write = () => writeScenarioFiles(study, "examples/cometbft.yaml", { folder, results: folder });
    const [, file = ""] = await write();
    expect(await readFile(file, "utf8")).not.toContain("setup");
    const { prepareFor: _, ...expected } = study.experimentWith({
      scenario: "split",
      scale: "2",
      after: "40s",
    }).experiment;
    expect((await loadExperiment(file)).experiment).toEqual(expected);
    await expect(write()).rejects.toThrow("it already exists");
  });
});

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
  const reporter = { info: () => undefined, warn: () => undefined };
  const runner = { execute, recover: async () => undefined };
  await runScenarios(study, record, { runner, save, reporter, now: clock(), budgetMs }).catch((error: Error) => {
    if (error.message !== "killed") throw error;
  });
  const stepOf = (name: string) => steps.findLast(({ settings }) => settings.scenario === name);
  // A new network runs the baseline before a standard scenario.
  const redeployed = steps.flatMap(({ needsNewNetwork, settings: { scenario } }, index) =>
    needsNewNetwork ? [scenario === "no-fault" ? steps[index + 1]?.settings.scenario : scenario] : [],
  );
  return { record, steps, stepOf, redeployed };
}

describe("a report card", () => {
  const failed = { verdict: "fail", conclusion: "the run failed because members <forked>." } as const;

  test("passes on one network if every scenario passes", async () => {
    const { record, redeployed } = await simulate(cometbft, () => undefined);
    expect([studyOutcome(record), studyHeadline(record), redeployed]).toEqual(["pass", "12 passed, 0 failed.", []]);
    expect(isStudyComplete(cometbft, record)).toBe(true);
  });

  test("fails one row in every format, and runs the next on a new network", async () => {
    const study = await check("cometbft", {}, { skip: ["wipe"] });
    const { record, redeployed, stepOf } = await simulate(study, (name) => (name === "split" ? failed : undefined));
    expect(redeployed).toEqual(["clock-skew"]);
    expect(studyText(record)).toContain("FAIL: 10 passed, 1 failed. Failed: split. Skipped: wipe.");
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
    expect([studyOutcome(record), studyHeadline(record)]).toEqual(["invalid", "11 passed, 0 failed. Invalid: wipe."]);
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
    expect([resumed.steps.length, resumed.redeployed, studyOutcome(resumed.record)]).toEqual([6, ["split"], "pass"]);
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
