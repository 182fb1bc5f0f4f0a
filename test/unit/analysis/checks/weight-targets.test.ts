import { expect, test } from "vitest";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/** Returns the outcome of the fault check if the plan names other members than the chain's weights selected. */
async function outcomeWith(weight: string | undefined, chosen: (hit: number[]) => number[]) {
  const { summary } = await analyseSimulatedRun({
    editSpec: (spec) => ({
      ...spec,
      faults: spec.faults.map((fault) => ({ ...fault, target: { ordinals: [7, 8], weight } })),
    }),
    editConductor: (conductor) => ({
      ...conductor,
      faults: conductor.faults.map((fault) => ({
        ...fault,
        target: { ordinals: chosen(fault.members.map(({ ordinal }) => ordinal)) },
      })),
    }),
  });
  return summary.checks.find(({ check }) => check === "faults")?.outcome;
}

test("a fault on a share of the weight must hit the members that had that weight when it started", async () => {
  expect(await outcomeWith("over 1/3", (hit) => hit)).toBe("passed");
  expect(await outcomeWith("over 1/3", () => [7])).toBe("failed");
  expect(await outcomeWith(undefined, (hit) => hit)).toBe("failed");
});
