import { expect, test } from "vitest";
import { failureAdvice } from "../../../../analysis/report/advice.ts";
import { analyseCrashedRun, measureFromMs } from "../../../support/results/crashed-run.ts";
import { longOutage, withCpuSamples } from "../../../support/results/run-edits.ts";

/** Returns the summary of a run whose kill at 4 s keeps some of the three members down. */
async function summaryWith(count: number, untilMs: number) {
  const { summary } = await analyseCrashedRun([], [], {
    ...longOutage,
    editWorker: withCpuSamples({ nodeBusy: 1 }),
    editConductor: (conductor) => ({
      ...conductor,
      faults: conductor.faults.map((fault) => ({
        ...fault,
        members: Array.from({ length: count }, (_, ordinal) => ({
          ...fault.members[0],
          pod: `kv-${ordinal}`,
          ordinal,
          readyAtMs: measureFromMs + untilMs,
        })),
      })),
    }),
  });
  return summary;
}

test("the faults are named instead of the machine if all members were down for most of the load", async () => {
  const summary = await summaryWith(3, 10_000);
  const text = "Faults kept every member down for 6 s of the 10 s that were measured.";
  expect(summary.reasons).toContainEqual({ check: "machine-starved", text, fix: expect.any(String) });
  expect(failureAdvice({ ...summary, verdict: "fail" })).toContain(text);
});

test.each([
  [2, 10_000],
  [3, 7_000],
])("the machine is still named if %i members were down until %i ms", async (count, untilMs) => {
  const { reasons } = await summaryWith(count, untilMs);
  expect(reasons).toContainEqual(expect.objectContaining({ check: "machine-starved", machine: true }));
});
