import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { judge } from "../../../../checkers/service-recovery/judge.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { type SimulatedOperation, startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { analysed } from "../run.ts";
import { supply } from "../validity-cases/changes.ts";

/** The leader is killed at 4 s and is ready again at 7.2 s. The objective accepts any number of failed operations. */
const base: RunOptions = { measureMs: 45_000, ratePerSecond: 40, objectives: [{ metric: "success_ratio", min: 0.01 }] };
const outageOf = (forMs: number, manner: "refused" | "held" | "hung" = "refused"): RunOptions => ({
  outage: { fromMs: 4_000, forMs, manner },
});
const dead = outageOf(600_000);
const withFields = (fields: object): RunOptions => ({ editExperiment: (written) => ({ ...written, ...fields }) });
const within5s = withFields({ recover: "5s" });

const withVictim = (changes: Partial<FaultEvidence["members"][number]>): RunOptions => ({
  editConductor: (conductor) => ({
    ...conductor,
    faults: conductor.faults.map((fault) => ({
      ...fault,
      members: fault.members.map((one) => ({ ...one, ...changes })),
    })),
  }),
});

async function judged(...options: RunOptions[]) {
  const { summary } = await analysed(Object.assign({}, base, ...options));
  const { state, text } = summary.properties?.find(({ name }) => name === "service") ?? {};
  return { verdict: summary.verdict, state, text, reasons: summary.reasons };
}

test.each(["refused", "hung"] as const)("a network that never serves again fails (%s requests)", async (manner) => {
  expect(await judged(outageOf(600_000, manner))).toMatchObject({
    verdict: "fail",
    state: "violated",
    text: expect.stringMatching(/^no put succeeded for 37\.\d s after the last fault was over$/),
  });
});

test("a slow recovery holds, unless it exceeds `recover`", async () => {
  expect(await judged(outageOf(38_000))).toMatchObject({ verdict: "pass", state: "held" });
  expect(await judged(outageOf(7_000), within5s)).toMatchObject({ verdict: "pass", state: "held" });
  expect(await judged(outageOf(10_000), within5s)).toMatchObject({ verdict: "fail", state: "violated" });
  const slow = { timeoutMs: 20_000 };
  expect(await judged(outageOf(10_000, "held"), slow, within5s)).toMatchObject({ verdict: "fail", state: "violated" });
});

test("the property does not apply without faults, and can be waived", async () => {
  expect(await judged({ killAtMs: null })).toMatchObject({ verdict: "pass", state: undefined });
  expect(await judged(dead, withFields({ waive: ["service"] }))).toMatchObject({
    verdict: "pass",
    state: "not-checked",
  });
});

test("a member that never becomes ready does not prolong the fault, but one that is still kept down does", async () => {
  expect(await judged(dead, withVictim({ readyAtMs: null }))).toMatchObject({ state: "violated" });
  const keptDown = withVictim({ readyAtMs: null, down: { fromMs: startAtMs + 6_100, untilMs: null } });
  expect(await judged(dead, keptDown)).toMatchObject({
    state: "not-checked",
    text: "a fault lasted until the end of the load",
  });
});

test("the operations before a late start show that the network served", async () => {
  const heldBack = withVictim({ down: { fromMs: startAtMs - 1_000, untilMs: startAtMs + 6_002 } });
  expect(await judged(dead, heldBack)).toMatchObject({ state: "violated" });
});

test("10 s of load after the last fault do not show that the network is broken", async () => {
  expect(await judged(dead, { measureMs: 17_000 })).toMatchObject({
    verdict: "pass",
    state: "not-checked",
    text: expect.stringContaining("too little load"),
  });
});

test("an operation that did not succeed before the fault proves nothing", async () => {
  const editOperations = (all: SimulatedOperation[]) =>
    all.map((one) => (one.operation === "put" ? { ...one, outcome: "refused" } : one));
  expect(await judged({ editOperations })).toMatchObject({
    state: "not-checked",
    text: "no put succeeded before the first fault either",
  });
});

test("an outage that the machine or the cluster may have caused makes the run invalid", async () => {
  const busy = await judged(dead, { editWorker: supply({ nodeBusy: 1 }) });
  expect(busy).toMatchObject({ verdict: "invalid", state: "unknown" });
  expect(busy.reasons).toContainEqual(expect.objectContaining({ check: "service-recovery", machine: true }));
  const deleted = podRecord("kv-1", { goneAtMs: startAtMs + 8_000 });
  const editConductor = (conductor: ConductorResult) => ({
    ...conductor,
    members: { pods: conductor.members?.pods.map((pod) => (pod.pod === "kv-1" ? deleted : pod)) },
  });
  expect(await judged(dead, { editConductor })).toMatchObject({ verdict: "invalid", state: "unknown" });
});

describe("on a chain", () => {
  async function kindsAfter(outage: RunOptions, settleMs: number, recover?: number) {
    const { completeRun } = await analysed({ ...base, ...outage, timeoutMs: 1_000 });
    if (completeRun === null) throw new Error("the run is damaged");
    const spec = { ...completeRun.spec, chain: { depth: 0, settleMs, operations: ["put"] } };
    return judge({ ...completeRun, spec, experiment: { ...completeRun.experiment, recover } })?.violations?.map(
      ({ kind }) => kind,
    );
  }

  test("an outage may last as long as the chain is watched after the load", async () => {
    expect(await kindsAfter(dead, 60_000)).toBeUndefined();
    expect(await kindsAfter(dead, 20_000)).toEqual(["no-recovery"]);
  });

  test("an outage may last twice as long as the halt before it", async () => {
    expect(await kindsAfter(outageOf(3_200 + 7_000), 60_000, 5_000)).toBeUndefined();
    expect(await kindsAfter(outageOf(3_200 + 9_000), 60_000, 5_000)).toEqual(["no-recovery"]);
  });
});

describe.each([
  ["never serves again", dead],
  ["serves again too late", { ...outageOf(20_000), ...within5s }],
])("a run that %s does not hold after removing", (_, violating) => {
  async function stateWithout(isRemoved: (operation: SimulatedOperation) => boolean) {
    const editOperations = (all: SimulatedOperation[]) => all.filter((one) => !isRemoved(one));
    return (await judged(violating, { editOperations })).state;
  }

  test("nothing, a member, an operation or everything", async () => {
    expect(await stateWithout(() => false)).toBe("violated");
    expect(await stateWithout(({ endpoint }) => endpoint === 1)).toBe("violated");
    expect(await stateWithout(({ operation }) => operation === "put")).toBe("not-checked");
    expect(await stateWithout(({ outcome }) => outcome !== "ok")).toBe("not-checked");
    expect(await stateWithout(() => true)).toBe("not-checked");
  });

  test("any time span", async () => {
    const time = fc.integer({ min: 0, max: 47_000 });
    const neverHolds = fc.asyncProperty(time, time, async (fromMs, forMs) => {
      const state = await stateWithout(({ intendedMs }) => intendedMs >= fromMs && intendedMs < fromMs + forMs);
      expect(["violated", "not-checked"]).toContain(state);
    });
    const examples: [number, number][] = [
      [0, 6_000],
      [6_000, 20_000],
      [6_000, 47_000],
    ];
    await fc.assert(neverHolds, { numRuns: 20, seed: 1, examples });
  });
});
