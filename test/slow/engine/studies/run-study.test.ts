import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { studyText } from "../../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../../analysis/study/page.ts";
import { Interrupted } from "../../../../cli/terminal/interrupt.ts";
import { createReporter } from "../../../../engine/events.ts";
import type { StudyRunner, StudyStep } from "../../../../engine/studies/recorded-runs.ts";
import { StackRuns } from "../../../../engine/studies/slots/stack-runs.ts";
import { isStudyComplete, newStudyRecord, runStudy } from "../../../../engine/studies/study.ts";
import { StudyRuns } from "../../../../engine/studies/study-runs.ts";
import { loadStudy } from "../../../../schema/study/load.ts";
import { type StudyRecord, type StudyRun, settingsText } from "../../../../schema/study/record.ts";
import { clock, SimulatedRuns } from "../../../support/results/studies.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const study = await loadStudy("examples/study-kv.yaml");
const network = { capacity: 2_000, noise: 0.05 };

/** Runs a study and returns the last saved record, which is all that remains if the command is killed. */
async function runAndSave(record: StudyRecord, runner: StudyRunner, now = clock()): Promise<StudyRecord> {
  let saved = record;
  const save = async (changed: StudyRecord) => {
    saved = structuredClone(changed);
  };
  const reporter = { info: () => undefined, warn: () => undefined };
  await runStudy(study, record, { runner, save, reporter, now }).catch(() => undefined);
  return saved;
}

const orderOf = ({ runs }: StudyRecord): string[] => runs.map(({ settings }) => settingsText(settings));

test("runs each combination of settings `repeat` times, grouped by network settings and reordered in each repetition", async () => {
  const record = await runAndSave(newStudyRecord(study, new Date(0)), new SimulatedRuns(network));
  const order = orderOf(record);
  expect(order).toHaveLength(18);
  const first = order.slice(0, 9);
  const second = order.slice(9);
  expect(new Set(first).size).toBe(9);
  expect([...first].sort()).toEqual([...second].sort());
  expect(first).not.toEqual(second);
  const networks = record.runs.map(({ settings }) => settings["network.replicas"]);
  expect(networks.filter((replicas, index) => replicas !== networks[index - 1]).length).toBeLessThanOrEqual(6);
  expect(isStudyComplete(study, record)).toBe(true);
});

test("a study that is repeatedly killed and resumed executes the same runs in the same order", async () => {
  const uninterrupted = await runAndSave(newStudyRecord(study, new Date(0)), new SimulatedRuns(network));
  const runs = new SimulatedRuns(network);
  const now = clock();
  let record = newStudyRecord(study, new Date(0));
  for (let kills = 0; !isStudyComplete(study, record); kills += 1) {
    expect(kills).toBeLessThan(30);
    const killAfter = runs.steps.length + 2;
    const runner: StudyRunner = {
      execute: async (step) => {
        if (runs.steps.length >= killAfter) throw new Error("killed");
        return await runs.execute(step);
      },
      // In every second attempt, the interrupted run had completed before the command was killed.
      recover: async (step) => (kills % 2 === 0 ? await runs.execute(step) : undefined),
    };
    record = await runAndSave(record, runner, now);
  }
  expect(orderOf(record)).toEqual(orderOf(uninterrupted));
});

test("retries and records invalid runs, and abandons a combination that has no valid run", async () => {
  const someInvalid = await runAndSave(
    newStudyRecord(study, new Date(0)),
    new SimulatedRuns({ ...network, invalid: (run) => run % 5 === 0 }),
  );
  expect(someInvalid.runs.filter(({ verdict }) => verdict !== "invalid")).toHaveLength(18);
  const allInvalid = await runAndSave(
    newStudyRecord(study, new Date(0)),
    new SimulatedRuns({ ...network, invalid: () => true }),
  );
  expect(allInvalid.runs).toHaveLength(27);
  expect(isStudyComplete(study, allInvalid)).toBe(true);
});

test("a study with repeat and without vary runs the same experiment several times", async () => {
  const file = join(await temporaryFolder(), "again.yaml");
  await writeFile(file, `schema: orrery/study/v1\nexperiment: ${resolve("examples/kv.yaml")}\nrepeat: 4\n`);
  const repeated = await loadStudy(file);
  const reporter = { info: () => undefined, warn: () => undefined };
  const dependencies = { runner: new SimulatedRuns(network), save: async () => undefined, reporter, now: clock() };
  const record = await runStudy(repeated, newStudyRecord(repeated, new Date(0)), dependencies);
  expect(record.runs.map(({ settings }) => settings)).toEqual([{}, {}, {}, {}]);
  expect(isStudyComplete(repeated, record)).toBe(true);
  expect(studyText(record)).toContain("4 runs: 4 passed");
  expect(renderStudy(record)).toContain(record.runs[3]?.run);
});

/** Runs a study in which a run reports a forked chain if `forks` returns true for it. */
async function withForks(file: string, forks: (step: StudyStep, index: number) => boolean) {
  const loaded = await loadStudy(file);
  const simulated = new SimulatedRuns(network);
  const execute = async (step: StudyStep): Promise<StudyRun> => {
    const count = JSON.parse(step.settings["network.twins.of"] ?? "[]").length;
    const isForked = forks(step, simulated.steps.length);
    return {
      ...(await simulated.execute(step)),
      ...(count > 0 && { twins: { count, share: count / 4 } }),
      ...(isForked && { verdict: "fail", violations: ["forked-chain"] }),
    };
  };
  const reporter = { info: () => undefined, warn: () => undefined };
  const dependencies = {
    runner: { execute: execute, recover: simulated.recover },
    save: async () => undefined,
    reporter,
    now: clock(),
  };
  const record = await runStudy(loaded, newStudyRecord(loaded, new Date(0)), dependencies);
  return {
    record,
    redeployed: simulated.steps.flatMap(({ needsNewNetwork }, index) => (needsNewNetwork ? index : [])),
  };
}

test("deploys a new network for the run after a violation", async () => {
  expect((await withForks("examples/study-kv.yaml", (_, index) => index === 4)).redeployed).toEqual([5]);
});

test("a study of Byzantine twins deploys a new network for every run, and groups the violations by the number of twins", async () => {
  const { record, redeployed } = await withForks(
    "examples/study-twins.yaml",
    ({ settings }) => settings["network.twins.of"] === "[0,1]",
  );
  expect(redeployed).toEqual([0, 1, 2, 3]);
  expect(studyText(record).split("\n")).toEqual([
    "2 combinations, 4 runs: 2 passed, 2 failed. With 1 Byzantine validator (25 % of the voting weight): no violation in 2 runs. With 2 Byzantine validators (50 % of the voting weight): forked chain in 2 of 2 runs.",
    "",
    "  network.twins.of [0]: 2 pass",
    "  network.twins.of [0, 1]: 2 fail",
  ]);
});

test.each([
  ["examples/study-twins.yaml", "is already deployed, and the next run needs a new one"],
  ["examples/break-kv.yaml", "is already deployed, and a fault search would destroy it"],
  ["examples/study-kv.yaml", "the network is kept because it was deployed before the study"],
])("if a run of %s needs a new network but the user has one, the study says: %s", async (file, text) => {
  const loaded = await loadStudy(file);
  const messages: string[] = [];
  class OnUsersNetwork extends StudyRuns {
    override discardNetwork = async (_: unknown, refusal?: Error) => (refusal ? Promise.reject(refusal) : false);
    override prepareRun = () => Promise.reject(new Error("the run starts"));
  }
  const slot = { number: 1, session: { reporter: { warn: (warning: string) => messages.push(warning) } } } as never;
  const history = { claim: { id: "study" }, record: () => ({ runs: [] }), save: async () => undefined };
  await new OnUsersNetwork(loaded, { results: "results" }, slot, history)
    .execute({ run: "next", slot: 1, settings: {}, loaded: loaded.base, needsNewNetwork: true })
    .catch(({ message }) => messages.push(message));
  expect(messages[0]).toContain(text);
});

test("starts no further run after an interrupt", async () => {
  const signals = { command: AbortSignal.abort(new Interrupted()), children: new AbortController().signal };
  const slot = { number: 1, session: { reporter: createReporter(() => {}), signals } } as never;
  const runs = new StackRuns(study.base, { results: "results", claim: { id: "study" }, destroy: false }, slot);
  await expect(runs.prepareRun(study.base, "next")).rejects.toThrow(Interrupted);
});
