/**
 * Runs random sequences of commands and kills, and prints what they did. It needs `--import ./replace-modules.ts`.
 * The arguments are the number of sequences and, optionally, `trust-record`, which makes a resumed study trust its record.
 */

import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { mock } from "node:test";
import { inspect, isDeepStrictEqual } from "node:util";
import fc from "fast-check";
import { registerBuiltInCheckers } from "../../../checkers/index.ts";
import { namespaceOf } from "../../../components/names.ts";
import { createReporter } from "../../../engine/events.ts";
import { findGarbage } from "../../../engine/network/garbage.ts";
import { acquireNetwork, NetworkLease } from "../../../engine/network/lease.ts";
import { withStackLocks } from "../../../engine/network/locks.ts";
import { stackName } from "../../../engine/network/pulumi/find-stack.ts";
import { judgeRun } from "../../../engine/run/judge/judge.ts";
import { deployNetwork, runOnce } from "../../../engine/run/run.ts";
import { saveStack } from "../../../engine/save/save-stack.ts";
import type { Session } from "../../../engine/session.ts";
import { runOrResumeStudy } from "../../../engine/studies/run-or-resume.ts";
import { inSlot } from "../../../engine/studies/slots/slot-names.ts";
import { registerBuiltInPresets } from "../../../presets/index.ts";
import { messageOf } from "../../../schema/errors.ts";
import { loadExperiment } from "../../../schema/load.ts";
import type { LoadedStudy } from "../../../schema/study/load.ts";
import { loadCheck, loadStudy } from "../../../schema/study/load.ts";
import { testSeed } from "../level.ts";
import { shortRun } from "../results/analysed-run.ts";
import { makeRunFolder } from "../results/results.ts";
import { cluster, outcomes, project } from "./replace-modules.ts";
import { connection, currentProcess, type SimulatedProcess } from "./simulated-cluster.ts";

const [count, defect] = process.argv.slice(2);
if (defect === "trust-record") {
  const { isAvailableTo } = NetworkLease.prototype;
  NetworkLease.prototype.isAvailableTo = async function (claim) {
    return Boolean(claim.formerIds?.length) || (await isAvailableTo.call(this, claim, connection));
  };
}

registerBuiltInCheckers();
registerBuiltInPresets();
for (const objectives of [[], [{ metric: "put.rate", min: "100000/s" }]]) {
  const folder = join(project, `run-${objectives.length}`);
  await makeRunFolder(folder, { ...shortRun, objectives });
  const outcome = await judgeRun(folder);
  outcomes.set(outcome.summary.verdict, outcome);
}
assert.deepEqual([...outcomes.keys()], ["pass", "fail"]);

const file = resolve("examples/kv.yaml");
const loaded = await loadExperiment(file);
const sweepFile = join(project, "sweep.yaml");
writeFileSync(sweepFile, `{schema: orrery/study/v1, experiment: ${file}, vary: {network.replicas: [3, 5]}, repeat: 1}`);
/** Parsing an experiment for each run would take most of the time. */
const preparsed = (study: LoadedStudy): LoadedStudy => ({
  ...study,
  experimentWith: (settings) =>
    study.points.find((point) => isDeepStrictEqual(point.settings, settings))?.loaded ?? study.experimentWith(settings),
});
const studies = {
  sweep: preparsed(await loadStudy(sweepFile)),
  card: preparsed(await loadCheck(file, {}, { only: ["restart-all"] })),
};
const options = { target: "local", results: join(project, "results") };

const rarely = fc.constantFrom(false, false, false, true);
const commandArbitrary = fc.record({
  kind: fc.constantFrom("sweep", "up", "sweep", "card", "run", "save", "gc", "destroy", "pulumi up", "up elsewhere"),
  destroy: fc.boolean(),
  keepFailed: rarely,
  /** A single command uses the name of the second slot. */
  usesSlotName: rarely,
  /** Other commands start during the load. */
  isDisturbed: rarely,
  parallel: fc.constantFrom(1, 2),
  verdict: fc.constantFrom("pass", "fail"),
  killAfter: fc.option(fc.noBias(fc.nat(36)), { freq: 3 }),
});
type Command = typeof commandArbitrary extends fc.Arbitrary<infer Value> ? Value : never;

const newSession = (): Session => {
  const { signal } = new AbortController();
  return { reporter: createReporter(() => {}), signals: { command: signal, children: signal } };
};
const isStudy = ({ kind }: Command): boolean => kind === "sweep" || kind === "card";
const experimentOf = (command: Command) => inSlot(loaded, command.usesSlotName && !isStudy(command) ? 2 : 1);
const stackOf = (command: Command): string => stackName(experimentOf(command).experiment.name, options);
const uidOf = (stack = "") => cluster.namespaces.get(namespaceOf(stack.replace(/-local$/, "")))?.uid;
const liveUids = (): string[] => [...cluster.namespaces.values()].map(({ uid }) => uid);
const settingsOf = (stack: string): string =>
  existsSync(cluster.fileOf(stack)) ? readFileSync(cluster.fileOf(stack), "utf8") : "";
const stateOf = (stack: string) => JSON.stringify([settingsOf(stack), cluster.stacks.get(stack), uidOf(stack)]);

/** @returns the stack whose network the command has given to the user, if any */
async function execute(command: Command): Promise<string | undefined> {
  const { kind, destroy, keepFailed, parallel } = command;
  const [session, stack] = [newSession(), stackOf(command)];
  switch (kind) {
    case "sweep":
    case "card": {
      const { kept } = await runOrResumeStudy(
        studies[kind],
        file,
        { ...options, destroy, keepFailed, parallel },
        session,
      );
      return kept ?? (kind === "sweep" && !destroy ? stack : undefined);
    }
    case "run":
      await withStackLocks((locks) => runOnce(experimentOf(command), { ...options, destroy }, locks, session));
      return destroy ? undefined : stack;
    case "up":
    case "up elsewhere":
      await withStackLocks((locks) => deployNetwork(experimentOf(command), options, locks, session));
      return stack;
    case "pulumi up":
      // The program fails for a stack whose configuration names no experiment.
      return cluster.stacks.has(stack) && settingsOf(stack).includes("orrery:experiment")
        ? cluster.pulumi(["up", "--stack", stack]).then(() => stack)
        : undefined;
    case "save":
      return void (cluster.stacks.has(stack) && (await saveStack(stack, "saved.orrery", options, session)));
    case "destroy":
      if (!cluster.stacks.has(stack)) return undefined;
      return void (await withStackLocks(async (locks) =>
        (await acquireNetwork(stack, locks, session)).destroyOnRequest(),
      ));
    case "gc":
      for (const one of (await findGarbage(options, session)) ?? []) if (one.stays === undefined) await one.delete();
      return undefined;
  }
}

const counts = { finished: 0, killed: 0, refused: 0 };

// The ID of a study is the second in which it starts. Simulated commands take only milliseconds, so on the real clock, a new
// study could get the ID of a finished one, and with it the claim to that study's network.
const commandMs = 60_000;
mock.timers.enable({ apis: ["Date"], now: Date.now() });

async function executeAsProcess(command: Command): Promise<{ end: keyof typeof counts; given?: string | undefined }> {
  const killed = Promise.withResolvers<{ end: "killed" }>();
  const own: SimulatedProcess = {
    effectsLeft: command.killAfter ?? Number.POSITIVE_INFINITY,
    onKill: () => killed.resolve({ end: "killed" }),
    verdict: command.verdict,
    duringLoad:
      command.isDisturbed && command.parallel === 1 && command.killAfter === null ? () => disturb(command) : undefined,
  };
  const ended = currentProcess.run(own, execute, command).then(
    (given) => ({ end: "finished" as const, given }),
    (error: unknown) => {
      if (!/is (already |not )?deployed|is (locked|in use) by/.test(messageOf(error))) throw error;
      return { end: "refused" as const };
    },
  );
  const result = await Promise.race([killed.promise, ended]);
  counts[result.end] += 1;
  return result;
}

async function disturb(running: Command): Promise<void> {
  const before = stateOf(stackOf(running));
  const other = { ...running, isDisturbed: false, usesSlotName: experimentOf(running) !== loaded };
  for (const kind of ["up", "run", "save", "destroy"] as const)
    assert.equal((await executeAsProcess({ ...other, kind })).end, "refused", `${kind} did not meet the lock`);
  await executeAsProcess({ ...other, kind: "gc" });
  assert.equal(stateOf(stackOf(running)), before, "another command changed a stack that was in use");
}

async function checkSequence(commands: readonly Command[]): Promise<void> {
  cluster.reset();
  rmSync(options.results, { recursive: true, force: true, maxRetries: 3 });
  /** The UIDs of the namespaces that hold a user's data, and of those that no user has asked to keep. */
  const [usersData, temporary] = [new Set<string | undefined>(), new Set<string | undefined>()];
  for (const command of [...commands, { ...(commands[0] as Command), kind: "gc" as const, killAfter: null }]) {
    const { kind, destroy, keepFailed } = command;
    const stack = stackOf(command);
    const before = { uids: liveUids(), settings: settingsOf(stack), state: stateOf(stack), uid: uidOf(stack) };
    if (kind === "destroy") usersData.delete(before.uid);
    mock.timers.tick(commandMs);
    const { end, given } = await executeAsProcess(command);
    // Another checkout has its own copy of the settings.
    if (kind === "up elsewhere" && before.settings.includes("orrery:experiment"))
      writeFileSync(cluster.fileOf(stack), before.settings);

    for (const uid of usersData)
      assert.ok(uid === undefined || liveUids().includes(uid), `${kind} deleted a user's data`);
    if (end === "refused" && kind !== "sweep" && usersData.has(before.uid ?? ""))
      assert.equal(stateOf(stack), before.state, `a refused ${kind} changed the stack`);
    usersData.add(uidOf(given));
    if (isStudy(command)) for (const uid of liveUids()) if (!before.uids.includes(uid)) temporary.add(uid);
    if (isStudy(command) && keepFailed) temporary.clear();
    if (kind === "run" || kind.includes("up") || (kind === "sweep" && !destroy)) temporary.delete(uidOf(stack));
  }
  assert.deepEqual(
    liveUids().filter((uid) => temporary.has(uid)),
    [],
    "gc left a temporary network",
  );
}

try {
  const sequences = fc.array(commandArbitrary, { minLength: 3, maxLength: 7 });
  const seed = defect === undefined ? { seed: testSeed } : { seed: 1, endOnFailure: true };
  await fc.assert(fc.asyncProperty(sequences, checkSequence), { numRuns: Number(count), ...seed });
  process.stdout.write(JSON.stringify(counts));
} catch (error) {
  process.stderr.write(inspect(error));
  process.exitCode = 1;
}
rmSync(project, { recursive: true });
process.exit(); // The killed commands still have timers.
