import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { judge } from "../../../../checkers/service-recovery/judge.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { type SimulatedOperation, startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { withCpuSamples } from "../../../support/results/run-edits.ts";
import { caseCount } from "../../../support/slice.ts";

/** The leader is killed at 4 s and is ready again at 7.2 s. The objective tolerates almost any number of failures. */
const base: RunOptions = { measureMs: 45_000, ratePerSecond: 40, objectives: [{ metric: "success_ratio", min: 0.01 }] };
const outageOf = (forMs: number, manner: "refused" | "held" | "hung" = "refused"): RunOptions => ({
  outage: { fromMs: 4_000, forMs, manner },
});
const permanentOutage = outageOf(600_000);
const withFields = (fields: object): RunOptions => ({ editExperiment: (experiment) => ({ ...experiment, ...fields }) });
const within5s = withFields({ recover: "5s" });

const withVictim = (changes: Partial<FaultEvidence["members"][number]>): RunOptions => ({
  editConductor: (conductor) => ({
    ...conductor,
    faults: conductor.faults.map((fault) => ({
      ...fault,
      members: fault.members.map((member) => ({ ...member, ...changes })),
    })),
  }),
});

async function serviceResult(...options: RunOptions[]) {
  const { summary } = await analyseSimulatedRun(Object.assign({}, base, ...options));
  const { state, text } = summary.properties?.find(({ name }) => name === "service") ?? {};
  return { verdict: summary.verdict, state, text, reasons: summary.reasons };
}

test.each(["refused", "hung"] as const)("the run fails if the network never recovers (%s requests)", async (manner) => {
  expect(await serviceResult(outageOf(600_000, manner))).toMatchObject({
    verdict: "fail",
    state: "violated",
    text: expect.stringMatching(
      /^no put succeeded for \d\d\.\d s after the last fault \((no_leader|timeout)\), against 7 ms at the start/,
    ),
  });
});

test("the service property holds after a slow recovery, unless recovery takes longer than the `recover` timeout", async () => {
  expect(await serviceResult(outageOf(30_000))).toMatchObject({ verdict: "pass", state: "held" });
  expect(await serviceResult(outageOf(7_000), within5s)).toMatchObject({ verdict: "pass", state: "held" });
  expect(await serviceResult(outageOf(10_000), within5s)).toMatchObject({ verdict: "fail", state: "violated" });
  const slow = { timeoutMs: 20_000 };
  expect(await serviceResult(outageOf(10_000, "held"), slow, within5s)).toMatchObject({
    verdict: "fail",
    state: "violated",
  });
});

test("the service property also applies to a run without faults, and an experiment can waive it", async () => {
  expect(await serviceResult({ killAtMs: null })).toMatchObject({ verdict: "pass", state: "held" });
  expect(await serviceResult(permanentOutage, withFields({ waive: ["service"] }))).toMatchObject({
    verdict: "pass",
    state: "violated",
  });
});

test("a fault counts as over even if the killed member never becomes ready, but not while the member is deliberately kept down", async () => {
  expect(await serviceResult(permanentOutage, withVictim({ readyAtMs: null }))).toMatchObject({ state: "violated" });
  const keptDown = withVictim({ readyAtMs: null, down: { fromMs: startAtMs + 6_100, untilMs: null } });
  expect(await serviceResult(permanentOutage, keptDown)).toMatchObject({
    state: "unknown",
    text: "the end of a fault was not observed",
  });
});

test("operations that succeed while a member's start is delayed prove that the network worked before the outage", async () => {
  const lateStart = withVictim({ down: { fromMs: startAtMs - 1_000, untilMs: startAtMs + 6_002 } });
  expect(await serviceResult(permanentOutage, lateStart)).toMatchObject({ state: "violated" });
});

test("the service property is unknown if a run without a recovery phase has only 10 s of load after the last fault", async () => {
  expect(await serviceResult(permanentOutage, { measureMs: 17_000 })).toMatchObject({
    verdict: "invalid",
    state: "unknown",
    text: expect.stringContaining("the run ended before that was decided"),
  });
});

test("the service property is not checked if the failing operation never succeeded before the fault", async () => {
  const editOperations = (operations: SimulatedOperation[]) =>
    operations.map((operation) => (operation.operation === "put" ? { ...operation, outcome: "refused" } : operation));
  expect(await serviceResult({ editOperations })).toMatchObject({
    state: "not-checked",
    text: "no put succeeded at the start of the run either",
  });
});

test("an outage that the machine or the cluster may have caused makes the run invalid", async () => {
  const busy = await serviceResult(permanentOutage, { editWorker: withCpuSamples({ nodeBusy: 1 }) });
  expect(busy).toMatchObject({ verdict: "invalid", state: "unknown" });
  expect(busy.reasons).toContainEqual(expect.objectContaining({ check: "service-recovery", machine: true }));
  const deleted = podRecord("kv-1", { goneAtMs: startAtMs + 8_000 });
  const editConductor = (conductor: ConductorResult) => ({
    ...conductor,
    members: { pods: conductor.members?.pods.map((pod) => (pod.pod === "kv-1" ? deleted : pod)) },
  });
  expect(await serviceResult(permanentOutage, { editConductor })).toMatchObject({
    verdict: "invalid",
    state: "unknown",
  });
});

describe("on a blockchain", () => {
  async function kindsAfter(outage: RunOptions, settleMs: number, recover?: number) {
    const { completeRun } = await analyseSimulatedRun({ ...base, ...outage, timeoutMs: 1_000 });
    if (completeRun === null) throw new Error("the run is damaged");
    const recovery = { outageMs: Math.max(30_000, settleMs), unreadyMs: 60_000, waived: [] };
    const spec = { ...completeRun.spec, recovery, chain: { depth: 0, settleMs, operations: ["put"] } };
    const experiment = { ...completeRun.experiment, recover };
    const recorded = { faults: completeRun.conductor.faults, observations: [], operations: () => [] };
    return judge({ ...completeRun, ...recorded, spec, experiment }).violations?.map(({ kind }) => kind);
  }

  test("an outage is tolerated if it is shorter than the time allowed for the chain to settle", async () => {
    expect(await kindsAfter(permanentOutage, 60_000)).toEqual([]);
    expect(await kindsAfter(permanentOutage, 20_000)).toEqual(["no-recovery"]);
  });

  test("an operation gets its timeout in addition to `recover`", async () => {
    expect(await kindsAfter(outageOf(3_200 + 5_800), 60_000, 5_000)).toEqual([]);
    expect(await kindsAfter(outageOf(3_200 + 9_000), 60_000, 5_000)).toEqual(["no-recovery"]);
  });
});

describe.each([
  ["never recovers", permanentOutage],
  ["recovers too late", { ...outageOf(20_000), ...within5s }],
])("the service property of a run that %s", (_, violating) => {
  async function stateWithout(isRemoved: (operation: SimulatedOperation) => boolean) {
    const editOperations = (operations: SimulatedOperation[]) =>
      operations.filter((operation) => !isRemoved(operation));
    return (await serviceResult(violating, { editOperations })).state;
  }

  test("is never reported as held, even if some or all operations are removed from the results", async () => {
    expect(await stateWithout(() => false)).toBe("violated");
    expect(await stateWithout(({ endpoint }) => endpoint === 1)).toBe("violated");
    const undecided = ["unknown", "not-checked"];
    expect(undecided).toContain(await stateWithout(({ operation }) => operation === "put"));
    expect(undecided).toContain(await stateWithout(({ outcome }) => outcome !== "ok"));
    expect(undecided).toContain(await stateWithout(() => true));
  });

  test("is never reported as held, even if the operations in a random time range are removed from the results", async () => {
    const time = fc.integer({ min: 0, max: 47_000 });
    const neverHolds = fc.asyncProperty(time, time, async (fromMs, forMs) => {
      const state = await stateWithout(({ intendedMs }) => intendedMs >= fromMs && intendedMs < fromMs + forMs);
      expect(["violated", "unknown", "not-checked"]).toContain(state);
    });
    const examples: [number, number][] = [
      [0, 6_000],
      [6_000, 20_000],
      [6_000, 47_000],
    ];
    await fc.assert(neverHolds, { numRuns: caseCount({ full: 20, slice: 5 }), seed: 1, examples });
  });
});
