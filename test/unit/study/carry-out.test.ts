import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { studyText } from "../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../analysis/study/page.ts";
import type { StudyRunner, StudyStep } from "../../../cli/studies/recorded-runs.ts";
import { StackRuns } from "../../../cli/studies/stack-runs.ts";
import { isStudyComplete, newStudyRecord, runStudy } from "../../../cli/studies/study.ts";
import { StudyRuns } from "../../../cli/studies/study-runs.ts";
import { createConsole } from "../../../cli/terminal/console.ts";
import { Interrupted } from "../../../cli/terminal/interrupt.ts";
import { loadStudy } from "../../../schema/study/load.ts";
import { type StudyRecord, type StudyRun, settingsText } from "../../../schema/study/record.ts";
import { clock, SimulatedRuns } from "../../support/results/studies.ts";
import { temporaryFolder } from "../toolchain/support.ts";

const study = await loadStudy("examples/study-kv.yaml");
const network = { capacity: 2_000, noise: 0.05 };

/** Carries a study out, and keeps what a killed command would leave behind. */
async function carryOut(record: StudyRecord, runner: StudyRunner, now = clock()): Promise<StudyRecord> {
  let saved = record;
  const save = async (changed: StudyRecord) => {
    saved = structuredClone(changed);
  };
  const console = { info: () => undefined, warn: () => undefined };
  await runStudy(study, record, { runner, save, console, now }).catch(() => undefined);
  return saved;
}

const orderOf = ({ runs }: StudyRecord): string[] => runs.map(({ settings }) => settingsText(settings));

test("every combination is run as often as it says, network by network, in an order of its own each time", async () => {
  const record = await carryOut(newStudyRecord(study, new Date(0)), new SimulatedRuns(network));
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

test("a study that is killed again and again makes the same runs", async () => {
  const whole = await carryOut(newStudyRecord(study, new Date(0)), new SimulatedRuns(network));
  const runs = new SimulatedRuns(network);
  const now = clock();
  let record = newStudyRecord(study, new Date(0));
  for (let kills = 0; !isStudyComplete(study, record); kills += 1) {
    expect(kills).toBeLessThan(30);
    const dies = runs.made.length + 2;
    const runner: StudyRunner = {
      execute: async (step) => {
        if (runs.made.length >= dies) throw new Error("killed");
        return await runs.execute(step);
      },
      // Of two runs one was complete when its command died.
      recover: async (step) => (kills % 2 === 0 ? await runs.execute(step) : undefined),
    };
    record = await carryOut(record, runner, now);
  }
  expect(orderOf(record)).toEqual(orderOf(whole));
});

test("invalid runs are repeated and counted, and a combination without valid ones is given up", async () => {
  const some = await carryOut(
    newStudyRecord(study, new Date(0)),
    new SimulatedRuns({ ...network, invalid: (run) => run % 5 === 0 }),
  );
  expect(some.runs.filter(({ verdict }) => verdict !== "invalid")).toHaveLength(18);
  const none = await carryOut(
    newStudyRecord(study, new Date(0)),
    new SimulatedRuns({ ...network, invalid: () => true }),
  );
  expect(none.runs).toHaveLength(27);
  expect(isStudyComplete(study, none)).toBe(true);
});

test("a study with repeat and without vary runs the same experiment several times", async () => {
  const file = join(await temporaryFolder(), "again.yaml");
  await writeFile(file, `schema: orrery/study/v1\nexperiment: ${resolve("examples/kv.yaml")}\nrepeat: 4\n`);
  const repeated = await loadStudy(file);
  const console = { info: () => undefined, warn: () => undefined };
  const means = { runner: new SimulatedRuns(network), save: async () => undefined, console, now: clock() };
  const record = await runStudy(repeated, newStudyRecord(repeated, new Date(0)), means);
  expect(record.runs.map(({ settings }) => settings)).toEqual([{}, {}, {}, {}]);
  expect(isStudyComplete(repeated, record)).toBe(true);
  expect(studyText(record)).toContain("4 runs: 4 passed");
  expect(renderStudy(record)).toContain(record.runs[3]?.run);
});

/** Runs a study in which the runs that `forks` selects have a violation. */
async function withForks(file: string, forks: (step: StudyStep, index: number) => boolean) {
  const loaded = await loadStudy(file);
  const simulated = new SimulatedRuns(network);
  const make = async (step: StudyStep): Promise<StudyRun> => {
    const count = JSON.parse(step.settings["network.twins.of"] ?? "[]").length;
    const isForked = forks(step, simulated.made.length);
    return {
      ...(await simulated.execute(step)),
      ...(count > 0 && { twins: { count, share: count / 4 } }),
      ...(isForked && { verdict: "fail", violations: ["forked-chain"] }),
    };
  };
  const console = { info: () => undefined, warn: () => undefined };
  const means = {
    runner: { execute: make, recover: simulated.recover },
    save: async () => undefined,
    console,
    now: clock(),
  };
  const record = await runStudy(loaded, newStudyRecord(loaded, new Date(0)), means);
  return { record, renewed: simulated.made.flatMap(({ needsNewNetwork }, index) => (needsNewNetwork ? index : [])) };
}

test("the run after a violation gets a new network", async () => {
  expect((await withForks("examples/study-kv.yaml", (_, index) => index === 4)).renewed).toEqual([5]);
});

test("a study of twins deploys a network for every run, and states how many the chain survives", async () => {
  const { record, renewed } = await withForks(
    "examples/study-twins.yaml",
    ({ settings }) => settings["network.twins.of"] === "[0,1]",
  );
  expect(renewed).toEqual([0, 1, 2, 3]);
  expect(studyText(record).split("\n")).toEqual([
    "2 combinations, 4 runs: 2 passed, 2 failed. With 1 Byzantine validator (25 % of the voting weight): no violation in 2 runs. With 2 Byzantine validators (50 % of the voting weight): forked chain in 2 of 2 runs.",
    "",
    "  network.twins.of [0]: 2 pass",
    "  network.twins.of [0, 1]: 2 fail",
  ]);
});

describe("a run that needs a new network", () => {
  /** Returns what the runner did before it would have started the run. */
  async function prepare(file: string, wasDeployed: boolean, earlier?: Pick<StudyRecord, "wasDeployed">) {
    const loaded = await loadStudy(file);
    const steps = [] as string[];
    class Stub extends StudyRuns {
      override get wasDeployed() {
        return wasDeployed;
      }
      override destroyNetwork = async () => void steps.push("destroy");
      override prepareRun = () => Promise.reject(new Error("run"));
    }
    const session = { console: { warn: () => steps.push("warn") } } as never;
    const runner = new Stub(loaded, { target: "none" }, "results", session, earlier as StudyRecord);
    await runner
      .execute({ run: "next", settings: {}, loaded: loaded.base, needsNewNetwork: true })
      .catch(({ message }) => steps.push(message));
    return steps;
  }

  test("destroys a network that the study deployed, also in an earlier command", async () => {
    expect(await prepare("examples/study-twins.yaml", false)).toEqual(["destroy", "run"]);
    expect(await prepare("examples/study-twins.yaml", true, { wasDeployed: false })).toEqual(["destroy", "run"]);
  });

  test("never destroys a network that was deployed before the study", async () => {
    const refused = [expect.stringContaining("is already deployed, and the next run needs a new one")];
    expect(await prepare("examples/study-twins.yaml", true)).toEqual(refused);
    expect(await prepare("examples/study-twins.yaml", true, { wasDeployed: true })).toEqual(refused);
    expect(await prepare("examples/study-kv.yaml", true)).toEqual(["warn", "run"]);
  });
});

test("no further run starts after an interrupt", async () => {
  const signals = { command: AbortSignal.abort(new Interrupted()), children: new AbortController().signal };
  const runs = new StackRuns(study.base, { target: "none" }, "results", { console: createConsole(true), signals });
  await expect(runs.prepareRun(study.base, "next")).rejects.toThrow(Interrupted);
});
