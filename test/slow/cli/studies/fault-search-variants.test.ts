import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { renderFaultSearch } from "../../../../analysis/fault-search/text.ts";
import { isFaultStudy, runSearch } from "../../../../cli/studies/fault-search.ts";
import type { StudyStep } from "../../../../cli/studies/recorded-runs.ts";
import { isStudyComplete, newStudyRecord } from "../../../../cli/studies/study.ts";
import type { ExperimentOf } from "../../../../schema/experiment.ts";
import { type Changes, loadExperiment } from "../../../../schema/load.ts";
import { loadStudy } from "../../../../schema/study/load.ts";
import { type StudyRun, studyRecordSchema } from "../../../../schema/study/record.ts";
import { runRecord } from "../../../support/results/run-records.ts";
import { clock } from "../../../support/results/studies.ts";

type Experiment = ExperimentOf<"kv">;
const kills = { with: ["kill"], for: "30m" };

async function studyOf(fields: object, control?: Changes) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-variants-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "break.yaml");
  await writeFile(
    file,
    JSON.stringify({ schema: "orrery/study/v1", experiment: resolve("examples/kv.yaml"), break: kills, ...fields }),
  );
  return { folder, study: await loadStudy(file, {}, control) };
}

/** Runs a simulated search. For each run with faults, `outcomeOf` returns a failure kind, "inconclusive" or false. */
async function search(fields: object, outcomeOf: (experiment: Experiment) => string | false, control?: Changes) {
  const { folder, study } = await studyOf(fields, control);
  if (!isFaultStudy(study)) throw new Error("the study is not a fault search");
  const steps: StudyStep[] = [];
  const execute = async (step: StudyStep): Promise<StudyRun> => {
    steps.push(step);
    const { run, settings } = step;
    const experiment = step.loaded.experiment as Experiment;
    const outcome = experiment.faults.length > 0 && outcomeOf(experiment);
    const findings = {
      conclusive: outcome !== "inconclusive",
      broken: outcome && outcome !== "inconclusive" ? [{ what: outcome, atMs: 3_000, text: outcome }] : [],
      faults: experiment.faults.map(({ kind, at }) => ({
        kind,
        whom: "",
        atMs: at,
        backMs: at + 3_000,
        leaderMs: null,
      })),
    };
    const tookMs = experiment.workload.phases.measure + 15_000;
    return {
      run,
      settings,
      seen: findings,
      tookMs,
      verdict: "pass",
      against: [],
      objectives: [],
      deployed: false,
      record: runRecord(run, {}),
    };
  };
  const record = await runSearch(study, newStudyRecord(study, new Date(0)), {
    runner: { execute, recover: async () => undefined },
    save: async () => undefined,
    now: clock(),
    console: { info: () => undefined, warn: () => undefined },
    folder,
    file: "break.yaml",
  });
  expect(isStudyComplete(study, studyRecordSchema.parse(JSON.parse(JSON.stringify(record))))).toBe(true);
  return { record, steps, found: async () => (await loadExperiment(join(folder, "lost-writes.yaml"))).experiment };
}

const vary = { "network.replicas": [3, 5], "workload.parameters.keys": [7, 8, 9], "workload.timeout": ["7s", "8s"] };

test("a search varies settings and load between deployments, and the report lists each value", async () => {
  const { record, steps } = await search({ vary }, () => false);
  expect(renderFaultSearch(record).match(/: survived [1-9]/g)).toHaveLength(7);
  expect(new Set(steps.map(({ settings }) => settings["workload.arrival.rate"])).size).toBe(3);
  expect(steps[1]?.needsNewNetwork).toBe(true);
  expect(steps.map(({ settings }) => settings.faults).join()).toContain("[0, 1, 2, 3, 4]");
});

test("a reproducer keeps only the varied setting that is needed to trigger the failure", async () => {
  const { record, found } = await search(
    { vary: { ...vary, "network.replicas": undefined } },
    ({ workload }) => workload.parameters.keys === 8 && "lost-writes",
  );
  expect(record.found?.[0]?.faults).toMatch(/; with workload.parameters.keys 8$/);
  expect((await found()).workload.parameters).toMatchObject({ keys: 8 });
});

test("a reproducer keeps a setting that its fault depends on, and resets the other settings", async () => {
  const { record } = await search(
    { vary },
    ({ faults }) => JSON.stringify(faults).includes("[0,1,2,3,4]") && "lost-writes",
  );
  expect(record.found?.[0]?.faults).toBe("kill all members at 3s; with network.replicas 5");
});

test("every second search run includes the experiment's actions, and a reproducer keeps the actions if the failure needs them", async () => {
  const set = { actions: [{ at: "20s", upgrade: { image: "store:2" } }], faults: [] };
  const { steps, found } = await search({ set }, ({ actions }) => actions.length > 0 && "lost-writes");
  expect(steps.slice(0, 2).map(({ loaded }) => loaded.experiment.actions.length)).toEqual([0, 1]);
  expect(await found()).toMatchObject({ actions: [{ at: 20_000 }], faults: [{ kind: "kill" }] });
});

test.each([
  [false, 3, "(the control passed 3 runs)"],
  ["lost-writes", 1, "(unconfirmed: the control failed too)"],
  ["crash", 1, "(unconfirmed: the control failed too)"],
  ["inconclusive", 3, "(unconfirmed: the control has no conclusive run)"],
] as const)(
  "if the control (the reproducer on an image with the bug fix) has the outcome %s, the control is run %i times",
  async (outcome, runs, text) => {
    const outcomeOf = ({ network }: Experiment) => (network.image === "fixed:1" ? outcome : "lost-writes");
    const { record, steps, found } = await search({}, outcomeOf, { "network.image": "fixed:1" });
    expect(record.found?.map(({ what }) => what)).toEqual(["lost-writes"]);
    expect(renderFaultSearch(record)).toContain(`Lost writes in 8 of 8 runs ${text}`);
    const controls = steps.filter((_, index) => record.runs[index]?.isControl);
    const { faults, network } = await found();
    expect(controls.map(({ loaded }) => loaded.experiment.faults)).toEqual(Array(runs).fill(faults));
    expect(steps[record.runs.findLastIndex(({ isControl }) => isControl) + 1]?.needsNewNetwork).toBe(true);
    expect(network).not.toHaveProperty("image");
  },
);

test.each([
  [{ vary: { "workload.phases.measure": ["40s"] } }, /sets workload.phases.measure itself/],
  [{ vary: { "network.replicas": [3, "many"] } }, /network.replicas/],
  [{ break: { ...kills, control: { "network.replicas": 3 } } }, /control must change/],
  [{ break: { ...kills, control: { "network.imag": "fixed:1" } } }, /unknown key "imag"/],
])("rejects the study %j", async (fields, message) => {
  await expect(studyOf(fields)).rejects.toThrow(message);
});

test("an excluded fault is never injected, and the report lists the exclusion", async () => {
  const without = ["kill leader", "kill 3 of 5 members"];
  const { record, steps } = await search({ vary, break: { ...kills, without } }, () => false);
  const faults = steps.map(({ settings }) => settings.faults).join();
  expect(faults).toContain("follower");
  expect(faults).not.toContain("leader");
  expect(renderFaultSearch(record)).toContain("Excluded: kill leader, kill 3 of 5 members.");
});

test.each([
  [["kill leadr"], /break\.yaml:1.*without\[0\].*did you mean "kill leader".*kill follower/s],
  [["pause leader"], /no fault "pause leader".*break\.with: kill/s],
  [["kill leader", "kill follower", "kill 2 of 3 members", "kill all members"], /every fault is excluded/],
])("rejects the exclusion of %j", async (without, problem) => {
  await expect(studyOf({ break: { ...kills, without } })).rejects.toThrow(problem);
});
