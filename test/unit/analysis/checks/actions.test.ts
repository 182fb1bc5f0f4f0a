import { expect, test } from "vitest";
import { describeFaults } from "../../../../analysis/report/fault-narrative.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/** Adds evidence that two members were added 4 s into the measure phase and were ready `readyAfterMs` later. */
function withAddedMembers(conductor: ConductorResult, readyAfterMs: number | null): ConductorResult {
  const actedAtMs = (conductor.startAtMs ?? 0) + 6_000;
  const members = [3, 4].map((ordinal) => ({
    pod: `kv-${ordinal}`,
    ordinal,
    role: "new member",
    uid: "",
    replacementUid: null,
    goneAtMs: actedAtMs,
    readyAtMs: readyAfterMs === null ? null : actedAtMs + readyAfterMs,
  }));
  const leader = { leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null };
  const applied = readyAfterMs === null ? { applied: false, reason: "member 3 is not connected" } : { applied: true };
  const times = { plannedAtMs: actedAtMs, actedAtMs };
  const fault = { index: 0, kind: "reconfigure" as const, replicas: 5, members, observations: [] };
  return { ...conductor, faults: [{ ...fault, ...times, ...leader, ...applied }] };
}

const scaledRun = (readyAfterMs: number | null) =>
  analyseSimulatedRun({
    killAtMs: null,
    editExperiment: (experiment) => ({ ...experiment, actions: [{ at: "4s", reconfigure: { replicas: 5 } }] }),
    editSpec: (spec) => ({
      ...spec,
      members: 3,
      faults: [{ index: 0, kind: "reconfigure", atMs: 4_000, replicas: 5 }],
    }),
    editConductor: (conductor) => withAddedMembers(conductor, readyAfterMs),
  });

test("a scaling action is reported like a fault, including the gap in service that it caused", async () => {
  const { summary } = await scaledRun(3_000);
  expect(summary).toMatchObject({ reasons: [], verdict: "pass", faults: [{ meanwhile: { lasted_ms: 3_000 } }] });
  expect(summary.metrics.gap).toBe(summary.faults[0]?.meanwhile?.gap_ms);
  expect(describeFaults(summary)[0]).toContain(
    "the network was scaled to 5 members after 4 s; writes were still acknowledged",
  );
  expect(renderSummary(summary, { color: false, width: 120 })).toMatch(/reconfigure to 5 members kv-3, kv-4 +proved/);
});

test("a scaling action that was not applied makes the run invalid and reports the reason", async () => {
  const { summary } = await scaledRun(null);
  const text = "Fault 1 (reconfigure) was not applied: member 3 is not connected.";
  expect(summary.reasons).toMatchObject([{ check: "faults", text }]);
});

/** Analyses a run with a `request` action, which sends an HTTP request to two members 4 s into the measure phase. */
function requestRun(outcome: Pick<FaultEvidence, "applied" | "reason">, ...results: (readonly [boolean, string])[]) {
  const action = { index: 0, kind: "request" as const, target: { ordinals: [0, 1] } };
  return analyseSimulatedRun({
    killAtMs: null,
    editExperiment: (experiment) => ({
      ...experiment,
      actions: [{ at: "4s", request: { target: action.target, post: "/vote" } }],
      objectives: [{ metric: "gap", max: "1s" }],
    }),
    editSpec: (spec) => ({ ...spec, faults: [{ ...action, atMs: 4_000, request: { post: "/vote" }, timeoutMs: 100 }] }),
    editConductor: (conductor) => {
      const atMs = (conductor.startAtMs ?? 0) + 6_000;
      const answers = results.map(([ok, text], ordinal) => ({ pod: `kv-${ordinal}`, atMs: atMs + 0.01, ok, text }));
      const leader = { leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null };
      const rest = { plannedAtMs: atMs, actedAtMs: atMs, members: [], observations: [] };
      return { ...conductor, faults: [{ ...action, ...outcome, ...leader, ...rest, answers }] };
    },
  });
}

const voted = [true, "responded with status 200, vote counted"] as const;

test("a `request` action is reported with the members' responses, and its impact on the load is still measured after they arrive", async () => {
  const analysis = await requestRun({ applied: true }, voted, voted);
  const { summary } = analysis;
  expect(summary).toMatchObject({ reasons: [], verdict: "pass", faults: [{ failover: { state: "none" } }] });
  expect(summary.faults[0]?.meanwhile?.operations).toBeGreaterThan(100);
  expect(describeFaults(summary)[0]).toContain(
    "a request was sent to 2 members after 4 s; writes were still acknowledged",
  );
  expect(renderSummary(summary, { color: false, width: 120 })).toMatch(/request kv-0, kv-1 +proved/);
  expect(renderReport(analysis)).toContain("kv-1 responded with status 200, vote counted");
});

test("a request action that failed or lacks a response makes the run invalid", async () => {
  const reason = "kv-1 responded with a failure (status 503)";
  const failed = await requestRun({ applied: false, reason }, voted, [false, reason]);
  expect(failed.summary.verdict).toBe("invalid");
  expect(failed.summary.reasons).toContainEqual(
    expect.objectContaining({ text: `Fault 1 (request) was not applied: ${reason}.` }),
  );
  const { summary } = await requestRun({ applied: true }, voted);
  expect(summary.reasons).toMatchObject([{ text: "Fault 1 (request) targeted 2 pods, but succeeded at 1." }]);
});
