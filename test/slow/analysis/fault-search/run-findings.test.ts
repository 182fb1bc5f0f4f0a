import { expect, test } from "vitest";
import { runFindingsOf } from "../../../../analysis/fault-search/run-findings.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { durability, withCpuSamples } from "../../../support/results/run-edits.ts";

const inSearch: RunOptions = {
  objectives: [{ metric: "success_ratio", min: 0 }],
  measureMs: 20_000,
  editExperiment: (written) => ({ ...written, recover: "5s" }),
};
const findingsOf = async (options: RunOptions) => runFindingsOf(await analyseSimulatedRun({ ...inSearch, ...options }));
const failuresOf = async (options: RunOptions) => (await findingsOf(options)).broken.map(({ what }) => what);

/** No write succeeds between the fault and the end of the run. */
const permanentOutage = { outage: { fromMs: 4_000, forMs: 60_000, manner: "refused" } } as const;
const busy = withCpuSamples({ nodeBusy: 1 });

test("a temporary outage is not a finding if the network recovers", async () => {
  const outage = { fromMs: 4_000, forMs: 3_000, manner: "hung" } as const;
  const { conclusive, broken, faults } = await findingsOf({ outage });
  expect([conclusive, broken]).toEqual([true, []]);
  expect(faults).toMatchObject([{ kind: "kill", whom: "1 × leader", atMs: expect.any(Number) }]);
});

test("a permanent outage is a finding, unless the machine had no idle CPU or the run was too short", async () => {
  expect(await failuresOf(permanentOutage)).toEqual(["no-recovery"]);
  expect(await findingsOf({ ...permanentOutage, editWorker: busy })).toMatchObject({ conclusive: false, broken: [] });
  expect(await findingsOf({ ...permanentOutage, measureMs: 9_000 })).toMatchObject({ conclusive: false, broken: [] });
});

test("a run that stopped early is inconclusive, and its missed rate objective is not a finding", async () => {
  const { summary, completeRun } = await analyseSimulatedRun({ objectives: [{ metric: "put.rate", min: "5000/s" }] });
  const workers = completeRun?.workers.map((one) => ({
    ...one,
    result: { ...one.result, phases: one.result.phases.slice(0, 2) },
  }));
  expect(runFindingsOf({ summary, completeRun }).broken).toHaveLength(1);
  expect(runFindingsOf({ summary, completeRun: { ...completeRun, workers } as never })).toMatchObject({
    conclusive: false,
    broken: [],
  });
});

test("a run with an unknown property is inconclusive, and a waived property is listed as not checked", async () => {
  const { summary, completeRun } = await analyseSimulatedRun(inSearch);
  const properties = summary.properties?.map((one) => ({ ...one, state: "unknown" as const }));
  expect(runFindingsOf({ summary: { ...summary, properties }, completeRun }).conclusive).toBe(false);
  const waived = await findingsOf({ editExperiment: (written) => ({ ...written, waive: ["service"] }) });
  expect(waived).toMatchObject({ conclusive: true, notChecked: expect.arrayContaining(["service"]) });
});

test("if a fault was not applied, a rate below its minimum is inconclusive, but a rate above its maximum is a finding", async () => {
  const editConductor = (conductor: ConductorResult) => ({
    ...conductor,
    faults: conductor.faults.map((fault) => ({ ...fault, applied: false })),
  });
  expect(await findingsOf({ editConductor })).toMatchObject({ conclusive: true, faults: [{ atMs: null }] });
  const objectives = [{ metric: "put.rate", min: "5000/s" }];
  expect(await findingsOf({ editConductor, objectives })).toMatchObject({ conclusive: false, broken: [] });
  expect(await failuresOf({ editConductor, objectives: [{ metric: "put.rate", max: "1/s" }] })).toEqual(["put-rate"]);
});

test("a fault is marked as unverified if a validity check rejects its evidence", async () => {
  const editConductor = (conductor: ConductorResult) => ({
    ...conductor,
    faults: conductor.faults.map((fault) => ({
      ...fault,
      members: fault.members.map((member) => ({ ...member, role: "follower" })),
    })),
  });
  expect((await findingsOf({ editConductor })).faults).toMatchObject([{ isUnproved: true }]);

  const links = {
    faults: [{ at: "1s", for: "2s", kind: "partition", links: { isolate: { ordinals: [1] } } }],
  } as const;
  const unmeasured = await findingsOf({ links, editConductor: (conductor) => ({ ...conductor, network: undefined }) });
  expect(unmeasured.faults.map(({ isUnproved }) => isUnproved)).toEqual([undefined, true]);
  expect((await findingsOf({ links })).faults.map(({ isUnproved }) => isUnproved)).toEqual([undefined, undefined]);
});

test("lost writes and writes that are missing on some members are different findings", async () => {
  const lost = { key: "w0-1", expected: ["b"], found: null };
  expect(await failuresOf({ editWorker: durability({ lost: 2, examples: [lost] }) })).toEqual(["lost-writes"]);
  const missing = { missing: 1, members: [], examples: [{ ...lost, lost: false, members: [1] }] };
  expect(await failuresOf({ editWorker: durability(missing) })).toEqual(["different-data"]);
});

test("lost writes are not a finding if their number is within the limit that an objective allows", async () => {
  const editWorker = durability({ lost: 2, examples: [{ key: "w0-1", expected: ["b"], found: null }] });
  expect(await failuresOf({ editWorker, objectives: [{ metric: "lost_writes", max: 5 }] })).toEqual([]);
});

/** Returns a run in which kv-1 exits at these times after the start. */
function crashingAt(...timesMs: number[]): RunOptions {
  const ends = timesMs.map((ms) => ({ container: "kv", atMs: startAtMs + ms, exitCode: 3, reason: "Error" }));
  const pods = [podRecord("kv-0"), podRecord("kv-1", { ends }), podRecord("kv-2")];
  return { killAtMs: null, editConductor: (conductor) => ({ ...conductor, members: { pods } }) };
}

test("a crash is a finding, but makes the run inconclusive if it occurs during a CPU shortage", async () => {
  expect(await failuresOf(crashingAt(9_000))).toEqual(["crash"]);
  expect(await findingsOf({ ...crashingAt(9_000), editWorker: busy })).toMatchObject({ conclusive: false, broken: [] });
});

test("a crash after a CPU shortage is a finding even if an earlier crash occurred during the shortage", async () => {
  const twice = { ...crashingAt(6_000, 20_000), editWorker: withCpuSamples({ nodeBusy: 1 }, 0, 7_000) };
  expect((await findingsOf(twice)).broken).toMatchObject([{ what: "crash", atMs: 18_000 }]);
  const objectives = [{ metric: "restarts", max: 1 }];
  expect(await findingsOf({ ...twice, objectives })).toMatchObject({ conclusive: false, broken: [] });
});

test("a missed objective is a finding only in a valid run", async () => {
  const objectives = [{ metric: "put.rate", min: "5000/s" }];
  expect(await failuresOf({ objectives })).toEqual(["put-rate"]);
  expect(await failuresOf({ objectives, editWorker: busy })).toEqual([]);
});

test("a count above its limit is a finding even if the run has a warning that the machine was overloaded", async () => {
  const { summary, completeRun } = await analyseSimulatedRun({});
  const panics = { metric: "log /panic/", kind: "count", max: 0, value: 2, met: false } as const;
  const slow = { metric: "put.latency.p50", kind: "duration", max: 1, value: 4, met: false } as const;
  const warnings = [{ check: "driver-busy", text: "Held up.", fix: "Add CPU.", machine: true } as const];
  const failed = { ...summary, verdict: "fail" as const, objectives: [panics, slow], warnings };
  expect(runFindingsOf({ summary: failed, completeRun }).broken.map(({ what }) => what)).toEqual(["log-panic"]);
});
