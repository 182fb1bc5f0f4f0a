import { expect, test } from "vitest";
import { faultTimesOf } from "../../../../../checkers/shared/liveness/timeline.ts";
import type { FaultEvidence } from "../../../../../schema/run/spec.ts";

test.each([
  ["pause", { goneAtMs: 1_100, paused: true }, 4_000],
  ["clock", { goneAtMs: null }, 4_000],
  ["slow", { goneAtMs: 1_100 }, Number.POSITIVE_INFINITY],
])(
  "a %s fault whose effect was not confirmed gets an end time only if it cannot still be active",
  (kind, member, toMs) => {
    const fault = { kind, applied: false, actedAtMs: 1_000, forMs: 3_000, members: [{ ...member, readyAtMs: null }] };
    expect(faultTimesOf([fault as FaultEvidence]).faultsToMs).toBe(toMs);
  },
);
