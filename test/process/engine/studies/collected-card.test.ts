import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStudy, studyFolder, writeStudy } from "../../../../analysis/study/folders.ts";
import { studyHeadline, studyOutcome, studyText } from "../../../../analysis/study/outcome.ts";
import { reportCardRows } from "../../../../analysis/study/report-card.ts";
import { writeStudyReports } from "../../../../analysis/study/reports.ts";
import { initialRecord } from "../../../../engine/studies/initial-record.ts";
import { programDigests } from "../../../../engine/studies/program-digests.ts";
import type { StudyStep } from "../../../../engine/studies/recorded-runs.ts";
import { runScenarios } from "../../../../engine/studies/scenario-study.ts";
import { StudyRuns } from "../../../../engine/studies/study-runs.ts";
import type { Changes } from "../../../../schema/load.ts";
import { type CheckSelection, loadCheck, withScenarios } from "../../../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../../../schema/study/record.ts";
import { runRecord } from "../../../support/results/run-records.ts";
import { clock } from "../../../support/results/studies.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

interface Command extends CheckSelection {
  readonly set?: Changes;
  readonly key?: string;
  readonly options?: { readonly restart?: boolean; readonly context?: string; readonly target?: string };
  /** The verdicts of the scenarios that do not pass. */
  readonly verdicts?: Readonly<Record<string, StudyRun["verdict"]>>;
}

/** Returns a function that acts as `orrery check` with simulated runs, on an experiment whose image has a local file. */
async function createProject() {
  const results = await temporaryFolder();
  const program = join(results, "node");
  await writeFile(program, "first build");
  const now = clock();
  let commands = 0;
  const check = async ({ set, key, options: more, verdicts = {}, ...selection }: Command) => {
    const changes = { "network.image": `{files: {/node: ${program}}}`, ...set };
    const loaded = await loadCheck("examples/custom.yaml", changes, selection);
    const study = key === undefined ? loaded : withScenarios({ ...loaded, key }, loaded.scenarios ?? []);
    const options = { target: "local", results, ...more };
    const messages: string[] = [];
    const reporter = { info: (text: string) => void messages.push(text), warn: () => undefined };
    const initial = (await initialRecord(study, options, reporter)).record;
    const message = messages.join();
    commands += 1;
    const start = { ...initial, id: `card-${commands}`, programs: await programDigests([study.base], options) };
    const ran: string[] = [];
    const execute = async ({ run, settings }: StudyStep): Promise<StudyRun> => {
      const { scenario = "" } = settings;
      ran.push(scenario);
      const verdict = verdicts[scenario] ?? "pass";
      return {
        run,
        settings,
        verdict,
        against: [],
        objectives: [],
        tookMs: 1,
        deployed: false,
        record: runRecord(run, {}),
      };
    };
    const folder = studyFolder(results, start);
    const save = (record: StudyRecord) => writeStudy(folder, record);
    await runScenarios(study, start, { runner: { execute, recover: async () => undefined }, save, reporter, now });
    const record = await readStudy(folder);
    const passed = reportCardRows(record).flatMap(({ name, state }) => (state === "pass" ? name : []));
    return { study, options, initial, record, folder, message, ran, passed, outcome: studyOutcome(record) };
  };
  return { check, program };
}

test("a card keeps the passes of earlier selections, and a full command runs only the rest", async () => {
  const { check } = await createProject();
  const first = await check({ only: ["restart-one"] });
  const second = await check({ only: ["restart-all"] });
  expect(second).toMatchObject({
    ran: ["no-fault", "restart-all"],
    passed: ["no-fault", "restart-one", "restart-all"],
    message: expect.stringContaining("keeping the results of no-fault and restart-one from check/card-1"),
  });
  expect(second.initial.programs).toEqual(first.record.programs);
  expect(studyHeadline(second.record)).toMatch(/^3 passed, 0 failed. Skipped: wipe, /);
  expect(studyText(second.record)).toContain("Earlier commands ran no-fault and restart-one on the same build.");
  expect(await readStudy(first.folder)).toEqual(first.record);

  const full = await check({});
  expect(full.ran).toContain("wipe");
  expect(full.ran.filter((name) => ["restart-one", "restart-all"].includes(name))).toEqual([]);
  expect(new Set(full.passed)).toEqual(new Set([...full.ran, "restart-one", "restart-all"]));
  expect(await check({})).toMatchObject({ ran: full.passed, message: "" });
});

test("a selection that is already decided runs again, and the other passes stay", async () => {
  const { check } = await createProject();
  await check({ only: ["restart-one", "wipe"] });
  expect(await check({ only: ["wipe"], verdicts: { wipe: "fail" } })).toMatchObject({
    ran: ["no-fault", "wipe"],
    passed: ["no-fault", "restart-one"],
    outcome: "fail",
  });
});

test("an earlier failure is named, and fails the card whenever its scenario is selected", async () => {
  const { check } = await createProject();
  await check({ only: ["wipe"], verdicts: { wipe: "fail" } });
  const { record, folder, outcome } = await check({ only: ["restart-one"] });
  expect(outcome).toBe("pass");
  expect(studyHeadline(record)).toMatch(/^2 passed, 0 failed. Failed earlier, and not selected now: wipe\./);
  expect(reportCardRows(record).find(({ name }) => name === "wipe")?.result).toMatch(
    /It failed earlier, in run etcd\//,
  );
  await writeStudyReports(folder, record);
  const full = await check({});
  expect([full.outcome, full.ran.includes("wipe")]).toEqual(["fail", false]);
});

test("an invalid scenario is tried again", async () => {
  const { check } = await createProject();
  await check({ only: ["wipe"], verdicts: { wipe: "invalid" } });
  expect(await check({ only: ["wipe", "restart-one"] })).toMatchObject({
    ran: ["no-fault", "restart-one", "wipe"],
    outcome: "pass",
  });
});

test.each<[string, Command, RegExp]>([
  ["a field", { set: { "network.cpu": "30m" } }, /starting from scratch.*: `network.cpu` changed$/],
  ["the load", { set: { "workload.arrival.rate": "7/s" } }, /: `workload.arrival` changed$/],
  ["the scale", { scale: 2 }, /: the study's scale changed$/],
  ["the target", { options: { target: "kind" } }, /: the cluster target changed from local to kind$/],
  ["--restart", { options: { restart: true } }, /^$/],
])("no pass is kept after a change of %s", async (_, change, message) => {
  const { check } = await createProject();
  await check({ only: ["restart-one"] });
  expect(await check({ only: ["wipe"], ...change })).toMatchObject({
    passed: ["no-fault", "wipe"],
    message: expect.stringMatching(message),
  });
});

test("no pass is kept after a rebuild", async () => {
  const { check, program } = await createProject();
  await check({ only: ["restart-one"] });
  await writeFile(program, "second build");
  expect(await check({ only: ["wipe"] })).toMatchObject({
    passed: ["no-fault", "wipe"],
    message: expect.stringMatching(/: the image custom__node\S+ changed$/),
  });
});

test("no pass is kept from a card that does not identify its scenarios, or by a gate", async () => {
  const { check } = await createProject();
  const { record, folder } = await check({ only: ["restart-one"] });
  const scenarios = record.scenarios?.map(({ digest: _, ...scenario }) => scenario);
  await writeStudy(folder, { ...record, scenarios, inputs: undefined });
  expect((await check({ only: ["wipe"] })).passed).toEqual(["no-fault", "wipe"]);
  await check({ only: ["restart-one"], key: "gate" });
  expect((await check({ only: ["wipe"], key: "gate" })).passed).toEqual(["no-fault", "wipe"]);
});

test("a card with kept runs discards a network that an interrupted command left", async () => {
  const { check } = await createProject();
  await check({ only: ["restart-one"] });
  const { study, options, initial } = await check({ only: ["wipe"] });
  class WithoutCluster extends StudyRuns {
    override discardNetwork = async () => Promise.reject(new Error("discarded"));
  }
  const history = { claim: { id: "card" }, record: () => initial, save: async () => undefined };
  const runner = new WithoutCluster(study, options, {} as never, history);
  await expect(runner.execute({ run: "next", slot: 1, settings: {}, loaded: study.base })).rejects.toThrow("discarded");
});
