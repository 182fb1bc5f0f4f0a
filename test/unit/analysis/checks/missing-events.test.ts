import { expect, test } from "vitest";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/** Analyzes a kill with an outage of 3 s, followed by a pause that waits in vain for a new leader. */
async function analyzeSequence(maxFailover: string) {
  const pause = { index: 1, kind: "pause", forMs: 1_000, target: { role: "leader", count: 1 } } as const;
  const when = { after: 0, event: "leader-changed", delayMs: 0 } as const;
  const editSpec = (spec: RunSpec): RunSpec => ({ ...spec, faults: [...spec.faults, { ...pause, atMs: 8_000, when }] });
  const editConductor = (conductor: ConductorResult): ConductorResult => {
    const [kill = expect.fail()] = conductor.faults;
    const plannedAtMs = kill.plannedAtMs + 4_000;
    const missed = {
      ...kill,
      ...pause,
      plannedAtMs,
      actedAtMs: null,
      applied: false,
      members: [],
      reason: "no leader",
    };
    return { ...conductor, faults: [kill, missed] };
  };
  const { summary } = await analyseSimulatedRun({
    measureMs: 20_000,
    outage: { fromMs: 4_000, forMs: 3_000, manner: "refused" },
    objectives: [{ metric: "failover", max: maxFailover }],
    editSpec,
    editConductor,
  });
  return summary;
}

test("a sequence whose event never comes fails if the failover before it misses the objective", async () => {
  const { verdict, metrics, warnings } = await analyzeSequence("1s");
  expect(verdict).toBe("fail");
  expect(metrics.failover).toBeGreaterThan(3_000);
  expect(warnings).toContainEqual(expect.objectContaining({ check: "faults" }));
});

test("it is invalid if the objective is met", async () => {
  expect(await analyzeSequence("5s")).toMatchObject({ verdict: "invalid", reasons: [{ check: "faults" }] });
});
