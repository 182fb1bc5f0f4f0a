import { expect, test } from "vitest";
import { describeFaults } from "../../../../analysis/report/fault-narrative.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/** Analyses a run with one kill fault at block height 20 for each argument, which edits that fault's evidence. */
const atHeight = (...edits: ((kill: FaultEvidence) => Partial<FaultEvidence>)[]) =>
  analyseSimulatedRun({
    editSpec: (spec) => ({
      ...spec,
      faults: spec.faults.flatMap((kill) => edits.map((_, index) => ({ ...kill, index, when: { height: 20 } }))),
    }),
    editConductor: (conductor) => ({
      ...conductor,
      faults: conductor.faults.flatMap((kill) => edits.map((edit, index) => ({ ...kill, index, ...edit(kill) }))),
    }),
  });
const observedHeight = (height: number) => () => ({ height: { wanted: 20, seen: height } });
const faultFindings = <One extends { check: string }>(findings: readonly One[]) =>
  findings.filter(({ check }) => check === "faults");

test("the report shows the block height at which a fault was injected, and warns only if it was more than one block late", async () => {
  const analysis = await atHeight(observedHeight(21));
  expect(analysis.summary.verdict).toBe("pass");
  expect(faultFindings(analysis.summary.warnings)).toEqual([]);
  expect(describeFaults(analysis.summary)[0]).toContain("was killed at height 21 after");
  expect(renderReport(analysis)).toMatch(/kill kv-\d at height 21/);
  const { summary } = await atHeight(observedHeight(22));
  expect(faultFindings(summary.warnings)).toMatchObject([{ text: "Fault 1 (kill) acted at height 22 instead of 20." }]);
});

test.each([observedHeight(19), () => ({})])(
  "a run is invalid if there is no evidence that the chain reached the block height that triggers a fault",
  async (edit) => {
    const { summary } = await atHeight(edit);
    expect(summary.reasons).toMatchObject([{ text: "Fault 1 (kill) has no evidence that its height was reached." }]);
  },
);

test.each([
  [{}, "at: {blocks: N}"],
  [{ height: { wanted: 20, seen: null } }, "an earlier block"],
])(
  "a run is invalid if a fault that was due at a block height was never injected, and a fix is suggested",
  async (height, fix) => {
    const { summary } = await atHeight(() => ({ ...height, applied: false, actedAtMs: null, members: [] }));
    expect(summary.verdict).toBe("invalid");
    expect(faultFindings(summary.reasons)).toMatchObject([{ fix: expect.stringContaining(fix) }]);
  },
);

test("two height-triggered faults that overlap on the same member make the run invalid", async () => {
  const second = (afterMs: number) => (kill: FaultEvidence) => {
    const actedAtMs = (kill.members[0]?.readyAtMs ?? 0) + afterMs;
    const members = kill.members.map((member) => ({ ...member, goneAtMs: actedAtMs, readyAtMs: actedAtMs + 100 }));
    return { ...observedHeight(20)(), plannedAtMs: actedAtMs, actedAtMs, members };
  };
  expect(faultFindings((await atHeight(observedHeight(20), second(-1))).summary.reasons)).toMatchObject([
    { text: expect.stringMatching(/^Fault 2 \(kill\) and fault 1 \(kill\) hit kv-\d at the same time/) },
  ]);
  expect(faultFindings((await atHeight(observedHeight(20), second(1))).summary.reasons)).toEqual([]);
});
