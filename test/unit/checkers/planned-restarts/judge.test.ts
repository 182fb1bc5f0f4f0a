import { describe, expect, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import { statesOf } from "../../../support/results/analysed-run.ts";
import { measureFromMs } from "../../../support/results/crashed-run.ts";
import { analysePlannedRun, type Turn } from "../../../support/results/planned-run.ts";

/** The turns of a rollout, in which the highest ordinal goes first. */
const inTurn = (first: Partial<Turn> = {}) => [{ atMs: 12_000 }, { atMs: 10_000 }, { atMs: 2_100, ...first }] as const;
const wrapper = { programs: [{ container: "kv", name: "sh", handlesSigterm: false, child: "node" }] };

test("a sound rollout passes without a caveat, and reports its times", async () => {
  const run = await analysePlannedRun("rolling-restart", inTurn({ tookMs: 4_000 }));
  expect(statesOf(run)).toMatchObject({
    verdict: "pass",
    shutdown: "held",
    rollout: "held",
    "rollout-progress": "held",
  });
  expect(run.summary.caveats).toBeUndefined();
  expect(run.summary.metrics).toMatchObject({
    stop_time: 4_000,
    forced_stops: 0,
    rollout_time: 11_300,
    rollout_halt: 0,
  });
});

test("a stop has no properties of a rollout", async () => {
  const run = await analysePlannedRun("stop", [{ atMs: 2_100 }, { atMs: 2_100 }, { atMs: 2_100 }]);
  expect(statesOf(run)).toMatchObject({ verdict: "pass", shutdown: "held" });
  expect(statesOf(run)).not.toHaveProperty("rollout");
});

test("a change of the pod template from outside makes a rollout invalid", async () => {
  const run = await analysePlannedRun("rolling-restart", inTurn({ replacement: { revision: "other" } }));
  expect(run.summary.reasons).toMatchObject([{ text: expect.stringContaining("replaced by one with other settings") }]);
});

test("a crash of a member that waits for its turn is not attributed to the rollout", async () => {
  const ends = [{ container: "kv", atMs: measureFromMs + 6_000, exitCode: 2, reason: "Error" }];
  const turns = [{ atMs: 12_000, stopped: { ends } }, { atMs: 10_000 }, { atMs: 2_100 }] as const;
  const { summary } = await analysePlannedRun("rolling-restart", turns);
  expect(conclusion(summary)).toMatch(/^the run failed because kv-0 crashed/);
});

describe("a member that does not shut down on SIGTERM", () => {
  const killed = inTurn({ tookMs: 5_200, exitCode: 137 });

  test("leads the first sentence of a pass", async () => {
    const { summary } = await analysePlannedRun("rolling-restart", killed);
    expect(conclusion(summary)).toMatch(
      /^the run passed, but kv-2 did not stop on SIGTERM, and had to be killed after the grace period of 5 s;/,
    );
  });

  test("fails the run if an objective forbids it", async () => {
    const { summary } = await analysePlannedRun("rolling-restart", killed, {
      objectives: [{ metric: "forced_stops", max: 0 }],
    });
    expect(conclusion(summary)).toMatch(/^the run failed because kv-2 did not stop on SIGTERM/);
  });

  test("is recognized by its missing handler, although it ends at once", async () => {
    const { summary } = await analysePlannedRun("rolling-restart", inTurn({ exitCode: 143, member: wrapper }));
    expect(conclusion(summary)).toContain("because the main process sh does not pass it on to node");
  });

  test.each<[string, Partial<Turn>]>([
    ["handles the signal and then exits with 143, as a JVM does", { exitCode: 143 }],
    ["has no handler, but is ended by its hook", { exitCode: 0, member: wrapper }],
    ["exits with 137 long before its grace period ends", { exitCode: 137 }],
  ])("is not a member that %s", async (_, turn) => {
    const { summary } = await analysePlannedRun("rolling-restart", inTurn(turn));
    expect(summary).toMatchObject({ verdict: "pass", metrics: { forced_stops: 0 } });
  });

  test("cannot be excluded if the processes of a member that SIGTERM ended are unknown", async () => {
    const run = await analysePlannedRun("rolling-restart", inTurn({ exitCode: 143, member: { programs: undefined } }));
    expect(statesOf(run)).toMatchObject({ verdict: "invalid", shutdown: "unknown" });
  });
});

describe("a halt during a rollout", () => {
  const outage = { fromMs: 10_000, forMs: 7_000, manner: "refused" } as const;
  const early = inTurn({ member: { notRejoined: { nextPod: "kv-1", sign: "did not know the leader yet" } } });

  test("is charged to a member that was ready before it had rejoined", async () => {
    const { summary } = await analysePlannedRun("rolling-restart", early, { outage });
    expect(summary.caveats?.[0]).toMatch(
      /^no write succeeded for 7(\.\d)? s during fault 1 \(rolling-restart\), because kv-2 was ready before it had rejoined/,
    );
  });

  test("does not count if `usualGap` allows it", async () => {
    const faults = [{ at: "2s", kind: "rolling-restart" }];
    const editExperiment = (experiment: object) => ({ ...experiment, faults, usualGap: "8s" });
    const { summary } = await analysePlannedRun("rolling-restart", early, { outage, editExperiment });
    expect(summary.metrics.rollout_halt).toBe(0);
  });

  test("is only related to the stopped member without such evidence", async () => {
    const objectives = [{ metric: "rollout_halt", max: "5s" }];
    const { summary } = await analysePlannedRun("rolling-restart", inTurn(), { outage, objectives });
    expect(conclusion(summary)).toMatch(
      /^the run failed because no write .* after Kubernetes had stopped kv-1 \(kv-2 was ready/,
    );
  });

  test("is not claimed for a member that rejoins late without harm", async () => {
    expect((await analysePlannedRun("rolling-restart", early)).summary.caveats).toBeUndefined();
  });
});

describe("an operation that does not end", () => {
  const untouched = { atMs: null };

  test("fails the run if an eviction is refused although every pod is ready", async () => {
    const refused = { atMs: null, member: { refusal: "The disruption budget kv needs 3 healthy pods" } };
    const evidence = { blocked: { sinceMs: measureFromMs + 2_000 } };
    const { summary } = await analysePlannedRun("evict", [refused, refused, refused], { evidence });
    expect(conclusion(summary)).toBe(
      'the run failed because the eviction of kv-0 was never allowed, although every pod was ready: "The disruption budget kv needs 3 healthy pods".',
    );
  });

  const message = "Readiness probe failed: HTTP probe failed with statuscode: 503";
  const events = [{ atMs: measureFromMs + 3_000, lastAtMs: measureFromMs + 9_000, reason: "Unhealthy", message }];
  const stuck = [untouched, untouched, { atMs: 2_100, replacement: { readyAtMs: null, events } }] as const;
  const evidence = { blocked: { sinceMs: measureFromMs + 2_400, unreadyPod: "kv-2" } };

  test("fails the run if it has waited for a pod beyond the deadline for readiness", async () => {
    const { summary } = await analysePlannedRun("rolling-restart", stuck, { evidence, measureMs: 70_000 });
    expect(conclusion(summary)).toMatch(
      /^the run failed because fault 1 \(rolling-restart\) never ended: it waited .* for kv-2 to become ready, whose readiness probe failed with "HTTP probe failed with statuscode: 503"/,
    );
  });

  test("makes the run invalid if the run ends before that deadline", async () => {
    const run = await analysePlannedRun("rolling-restart", stuck, { evidence });
    expect(statesOf(run)).toMatchObject({ verdict: "invalid", rollout: "unknown" });
  });
});

describe("a chart upgrade", () => {
  const steps = { steps: 3, doneSteps: 3 };

  test("fails the run if it regenerates a Secret, although the rollout was harmless", async () => {
    const chart = { ...steps, regenerated: ["net/cookie"] };
    const { summary } = await analysePlannedRun("rolling-restart", inTurn(), { evidence: { chart } });
    expect(conclusion(summary)).toMatch(/^the run failed because an upgrade .* regenerated cookie in Secret net/);
  });

  test("fails the run if a hook fails", async () => {
    const chart = { ...steps, doneSteps: 0, failure: "its hook Job/migrate did not succeed" };
    const evidence = { chart, blocked: { sinceMs: measureFromMs + 3_000 } };
    const { summary } = await analysePlannedRun("rolling-restart", [{ atMs: null }, { atMs: null }, { atMs: null }], {
      evidence,
    });
    expect(conclusion(summary)).toMatch(
      /^the run failed because fault 1 .* failed: its hook Job\/migrate did not succeed/,
    );
  });

  test("does not pass while a hook is still running", async () => {
    const run = await analysePlannedRun("rolling-restart", inTurn(), {
      evidence: { chart: { ...steps, doneSteps: 2 } },
    });
    expect(statesOf(run)).toMatchObject({ verdict: "invalid", rollout: "unknown" });
  });
});

test("a pod that OrderedReady does not create is charged to the pod that is not ready", async () => {
  const first = { atMs: 2_100, replacement: { readyAtMs: null, isOrdered: true } } as const;
  const absent = { atMs: 2_100, member: { replacementUid: null, readyAtMs: null } };
  const { summary } = await analysePlannedRun("stop", [first, absent, absent], { measureMs: 70_000 });
  expect(conclusion(summary)).toMatch(
    /because kv-0 was not ready after .*, and OrderedReady does not create kv-1 and kv-2/,
  );
});
