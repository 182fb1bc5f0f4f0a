import { expect, test } from "vitest";
import { faultPeriods } from "../../../../checkers/service-recovery/fault-periods.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";

test.each([
  ["pause", { goneAtMs: 1_100, paused: true }, 4_000],
  ["clock", { goneAtMs: null }, 4_000],
  ["slow", { goneAtMs: 1_100 }, Number.POSITIVE_INFINITY],
])(
  "a %s fault whose effect was not confirmed gets an end time only if it cannot still be active",
  (kind, member, toMs) => {
    const fault = { kind, applied: false, actedAtMs: 1_000, forMs: 3_000, members: [{ ...member, readyAtMs: null }] };
    expect(faultPeriods({ faults: [fault] } as ConductorResult)).toMatchObject([{ toMs }]);
  },
);
