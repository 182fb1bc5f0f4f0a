import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { renderStudy } from "../../../analysis/study/page.ts";
import { studyText } from "../../../analysis/study/words.ts";
import type { StudyRunner } from "../../../cli/studies/recorded-runs.ts";
import { StackRuns } from "../../../cli/studies/stack-runs.ts";
import { isComplete, newRecord, runStudy } from "../../../cli/studies/study.ts";
import { createConsole } from "../../../cli/terminal/console.ts";
import { Interrupted } from "../../../cli/terminal/interrupt.ts";
import { loadStudy } from "../../../schema/study/load.ts";
import { type StudyRecord, settingsText } from "../../../schema/study/record.ts";
import { clock, SimulatedRuns } from "../../support/studies.ts";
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
  const record = await carryOut(newRecord(study, new Date(0)), new SimulatedRuns(network));
  const order = orderOf(record);
  expect(order).toHaveLength(18);
  const [first, second] = [order.slice(0, 9), order.slice(9)];
  expect(new Set(first).size).toBe(9);
  expect([...first].sort()).toEqual([...second].sort());
  expect(first).not.toEqual(second);
  const networks = record.runs.map(({ settings }) => settings["network.replicas"]);
  expect(networks.filter((replicas, index) => replicas !== networks[index - 1]).length).toBeLessThanOrEqual(6);
  expect(isComplete(study, record)).toBe(true);
});

test("a study that is killed again and again makes the same runs", async () => {
  const whole = await carryOut(newRecord(study, new Date(0)), new SimulatedRuns(network));
  const runs = new SimulatedRuns(network);
  const now = clock();
  let record = newRecord(study, new Date(0));
  for (let kills = 0; !isComplete(study, record); kills += 1) {
    expect(kills).toBeLessThan(30);
    const dies = runs.made.length + 2;
    const runner: StudyRunner = {
      make: async (step) => {
        if (runs.made.length >= dies) throw new Error("killed");
        return await runs.make(step);
      },
      // Of two runs one was complete when its command died.
      takeUp: async (step) => (kills % 2 === 0 ? await runs.make(step) : undefined),
    };
    record = await carryOut(record, runner, now);
  }
  expect(orderOf(record)).toEqual(orderOf(whole));
});

test("invalid runs are repeated and counted, and a combination without valid ones is given up", async () => {
  const some = await carryOut(
    newRecord(study, new Date(0)),
    new SimulatedRuns({ ...network, invalid: (run) => run % 5 === 0 }),
  );
  expect(some.runs.filter(({ verdict }) => verdict !== "invalid")).toHaveLength(18);
  const none = await carryOut(newRecord(study, new Date(0)), new SimulatedRuns({ ...network, invalid: () => true }));
  expect(none.runs).toHaveLength(27);
  expect(isComplete(study, none)).toBe(true);
});

test("a study with repeat and without vary runs the same experiment several times", async () => {
  const file = join(await temporaryFolder(), "again.yaml");
  await writeFile(file, `schema: orrery/study/v1\nexperiment: ${resolve("examples/kv.yaml")}\nrepeat: 4\n`);
  const repeated = await loadStudy(file);
  const console = { info: () => undefined, warn: () => undefined };
  const means = { runner: new SimulatedRuns(network), save: async () => undefined, console, now: clock() };
  const record = await runStudy(repeated, newRecord(repeated, new Date(0)), means);
  expect(record.runs.map(({ settings }) => settings)).toEqual([{}, {}, {}, {}]);
  expect(isComplete(repeated, record)).toBe(true);
  expect(studyText(record)).toContain("4 runs: 4 passed");
  expect(renderStudy(record)).toContain(record.runs[3]?.run);
});

test("no further run starts after an interrupt", async () => {
  const signals = { command: AbortSignal.abort(new Interrupted()), children: new AbortController().signal };
  const runs = new StackRuns(study.base, { target: "none" }, "results", { console: createConsole(true), signals });
  await expect(runs.request(study.base, "next")).rejects.toThrow(Interrupted);
});
