import { expect, test } from "vitest";
import { podsReplaced } from "../../../../analysis/metrics/links.ts";
import { describeFaults } from "../../../../analysis/report/fault-narrative.ts";
import { faultText } from "../../../../analysis/report/fault-text.ts";
import { faultReleaseTimes } from "../../../../checkers/chain/judge/settle-period.ts";
import { faultTimesOf } from "../../../../checkers/shared/liveness/timeline.ts";
import type { PodRecord } from "../../../../schema/network/member-pods.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";

type Member = FaultEvidence["members"][number];

const actedAtMs = startAtMs + 3_000;
const requested = { index: 0, kind: "kill" as const, container: "store", forMs: 2_000, target: { ordinals: [1] } };
const exitOf = (container: string, afterMs: number, exitCode = 1) => {
  return { container, atMs: actedAtMs + afterMs, exitCode, reason: "Error" };
};
const killed = exitOf("store", 100, 137);

const evidenceWith = (changes: Partial<Member> = {}): FaultEvidence => ({
  ...requested,
  plannedAtMs: actedAtMs,
  actedAtMs,
  applied: true,
  members: [
    {
      pod: "kv-1",
      ordinal: 1,
      role: "member",
      uid: "uid-kv-1",
      down: { fromMs: actedAtMs, untilMs: actedAtMs + 2_000 },
      goneAtMs: actedAtMs + 100,
      restartedAtMs: actedAtMs + 3_000,
      readyAtMs: actedAtMs + 4_000,
      replacementUid: null,
      ...changes,
    },
  ],
  leaderBefore: null,
  leaderAfter: null,
  leaderAfterAtMs: null,
  observations: [],
});

/** Returns the summary of a run in which the container `store` of kv-1 was killed for 2 s. */
async function summaryOf(pod: Partial<PodRecord>, member: Partial<Member> = {}) {
  const containers = ["kv", "store", "proxy"].map((name) => ({ name, image: name, digest: null, endedBefore: 0 }));
  const pods = [podRecord("kv-0"), podRecord("kv-1", { containers, ...pod }), podRecord("kv-2")];
  const { summary } = await analyseSimulatedRun({
    killAtMs: 1_000,
    editSpec: (spec) => ({ ...spec, faults: [{ ...requested, atMs: 1_000 }] }),
    editConductor: (conductor) => ({ ...conductor, faults: [evidenceWith(member)], members: { pods } }),
  });
  return summary;
}

test("an exit caused by a container kill is not counted as a crash, and the report shows the actual downtime", async () => {
  const summary = await summaryOf({ ends: [killed] });
  expect(summary).toMatchObject({ verdict: "pass", metrics: { restarts: 0 } });
  expect(summary.warnings.filter(({ check }) => check === "faults")).toEqual([]);
  expect(describeFaults(summary)[0]).toMatch(
    /container store of kv-1 was killed for 2(\.0+)? s \(down for 3(\.0+)? s\)/,
  );
  expect(summary.faults.map(faultText)).toEqual(["kill (container store)"]);
});

test.each([
  ["another container during the fault", exitOf("proxy", 1_000)],
  ["the restarted container before it is ready", exitOf("store", 3_500)],
])("a crash of %s fails the run", async (_, crash) => {
  const summary = await summaryOf({ ends: [killed, crash] });
  expect(summary).toMatchObject({ verdict: "fail", metrics: { restarts: 1 } });
  expect(summary.damage).toMatchObject([
    { kind: "crash", pod: "kv-1", text: expect.stringContaining(crash.container) },
  ]);
});

test("deleting the pod during a container kill makes the run invalid", async () => {
  expect((await summaryOf({ ends: [killed], goneAtMs: actedAtMs + 1_000 })).verdict).toBe("invalid");
});

test("a restart that Kubernetes delays causes a warning and extends the fault period", async () => {
  const late = { restartedAtMs: actedAtMs + 10_000, readyAtMs: null };
  expect(JSON.stringify((await summaryOf({ ends: [killed] }, late)).warnings)).toContain("delayed its restart by 8");
  const endsOf = (fault: FaultEvidence) => [
    ...faultReleaseTimes([fault], { group: "member", ordinal: 1, pod: "kv-1", url: "http://kv-1" }),
    faultTimesOf([fault]).faultsToMs,
  ];
  expect(endsOf(evidenceWith(late))).toEqual([late.restartedAtMs, late.restartedAtMs]);
  expect(endsOf(evidenceWith({ ...late, restartedAtMs: null }))).toEqual([Infinity, Infinity]);
});

test("killing a container does not count as replacing its pod, so the pod is not exempt from link measurements", () => {
  expect(podsReplaced([evidenceWith()], { fromAtMs: actedAtMs, toAtMs: actedAtMs + 1_000 })).toEqual(new Set());
});
