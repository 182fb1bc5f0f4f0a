import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { conclusion } from "../../../analysis/report/conclusion.ts";
import { analyse } from "../../../analysis/summary.ts";
import { logMetric } from "../../../schema/log-lines.ts";
import type { ObjectiveResult, Reason, Summary } from "../../../schema/summary.ts";
import { makeRunFolder } from "../../support/results.ts";
import { shortRun } from "./run.ts";

const folder = await mkdtemp(join(tmpdir(), "orrery-conclusion-"));
await makeRunFolder(folder, { ...shortRun, outage: { fromMs: 4_002, forMs: 900, manner: "refused" } });
const { summary } = await analyse(folder);
await rm(folder, { recursive: true });
const [fault] = summary.faults;
if (fault === undefined) throw new Error("the run has no fault");
const busy: Reason = { check: "busy", text: "Worker 0 was held up 2 s.", fix: "Add CPU.", machine: true };
const violation = {
  kind: "lost-writes",
  description: "Writes were lost.",
  text: "3 were lost",
  at_ms: null,
  allowed: false,
};
const checkers = [
  { name: "durability", title: "Durability", text: "3 of 90 writes were lost", violations: [violation], tables: [] },
];
const missed = {
  metric: "lost_writes",
  kind: "count",
  max: 0,
  value: 3,
  met: false,
  reason: "3 is more than 0",
} as const;
const late = {
  metric: "gap",
  kind: "duration",
  max: 5,
  value: 9,
  met: false,
  reason: "9 ms is more than 5 ms",
} as const;

test("a network that went through a fault is told with its figures", () => {
  expect(conclusion(summary)).toBe(
    "the leader was killed after 4 s; the network elected a new leader and answered again after 955 ms; of 305 acknowledged writes, 305 were read back and none was lost; enough to detect a loss of 0.4 % or more.",
  );
});

describe("a fault", () => {
  const told = (changes: Partial<typeof fault>) => conclusion({ ...summary, faults: [{ ...fault, ...changes }] });
  const calm = { ...fault.failover, state: "none" } as const;

  test("that nobody noticed", () => {
    expect(told({ failover: calm, leaderAfter: null })).toContain(
      "after 4 s; the network kept serving without interruption;",
    );
  });
  test("that slowed writes without stopping them is not described as an outage", () => {
    const meanwhile = fault.meanwhile && { ...fault.meanwhile, gap_ms: 60 };
    expect(told({ meanwhile })).toContain("and returned to normal after 955 ms (longest gap: 60 ms);");
  });
  test("of several members, and of one by its ordinal", () => {
    const target = { role: "follower", count: 2 };
    expect(told({ kind: "pause", target, members: [...fault.members, ...fault.members] })).toContain(
      "2 followers were paused after 4 s;",
    );
    const peers = fault.members.map((member) => ({ ...member, role: "peer" }));
    expect(told({ kind: "slow", members: peers, leaderBefore: null })).toContain("peer kv-0 was slowed down");
    const unknown = fault.members.map((member) => ({ ...member, role: "unknown" }));
    expect(told({ members: unknown, leaderBefore: null })).toMatch(/^kv-0 was killed/);
  });
});

test("without faults the share of answers is told", () => {
  expect(conclusion({ ...summary, faults: [], checkers: [] })).toBe("the network answered 98.3 % of 1,000 operations.");
});

describe("a failure", () => {
  const failed: Summary = { ...summary, verdict: "fail", objectives: [late] };

  test("names what was missed and clears the machine", () => {
    expect(conclusion(failed)).toMatch(
      /^the run failed because gap was 9 ms \(wanted: at most 5 ms\)\. .* The machine was not the cause/,
    );
  });
  test("by a lost write is the network's, however busy the machine was", () => {
    expect(conclusion({ ...failed, checkers, objectives: [missed], warnings: [busy] })).toMatch(
      /lost_writes was 3 .*; 3 of 90 writes were lost\. Writes were lost\. .*busy machine/,
    );
  });
  test("of a log or PromQL objective does not blame a busy machine", () => {
    const withMissed = (objective: ObjectiveResult) =>
      conclusion({ ...failed, objectives: [late, objective], warnings: [busy] });
    expect(withMissed({ ...missed, metric: logMetric("panic") })).toMatch(
      /`orrery logs kv\/\S+` prints the members' logs\.$/,
    );
    expect(withMissed({ ...missed, kind: "value", metric: "max(errors)" })).not.toContain("machine");
  });
  test("on a busy machine names the machine", () => {
    expect(conclusion({ ...failed, warnings: [busy] })).toContain(
      "The machine may be the cause: worker 0 was held up 2 s. Run it again",
    );
  });
});

describe("an invalid run", () => {
  const broken: Reason = { check: "results", text: "Worker 1 has no results.", fix: "Look at its log." };
  const invalid: Summary = { ...summary, verdict: "invalid", reasons: [broken] };

  test("says what is wrong with it and what to do", () => {
    expect(conclusion(invalid)).toBe(
      "this run says nothing about the network, because it was not measured as planned. Worker 1 has no results. Look at its log.",
    );
  });
  test("blames no busy machine for a member that somebody deleted", () => {
    const deleted: Reason = { check: "members", text: "Pod kv-1: deleted.", fix: "Delete no pods." };
    expect(conclusion({ ...invalid, reasons: [broken, deleted], warnings: [busy] })).toContain(
      "because it was not measured as planned. Pod kv-1: deleted. Delete no pods.",
    );
  });
  test("blames no busy machine for a version that does not serve", () => {
    const stopped: Reason = { check: "faults", text: "Fault 1 was not applied: kv-2 does not start.", fix: "Look." };
    const faults: Summary["faults"] = [{ ...fault, kind: "upgrade", applied: false }];
    expect(conclusion({ ...invalid, faults, reasons: [stopped], warnings: [busy] })).toContain(
      "because it was not measured as planned. Fault 1 was not applied: kv-2 does not start. Look.",
    );
  });
  test("does not let a warning about the machine replace the reason", () => {
    expect(conclusion({ ...invalid, warnings: [busy] })).toBe(conclusion(invalid));
  });
  test("names the machine after the reasons that an idle machine would have too", () => {
    expect(conclusion({ ...invalid, reasons: [busy, broken] })).toContain(
      "as planned. Worker 1 has no results. Look at its log. The machine was also too busy: worker 0 was held up 2 s.",
    );
  });
  test("blames the machine where that was the only reason", () => {
    expect(conclusion({ ...invalid, reasons: [busy] })).toContain(
      "because the machine was too busy to measure it. Worker 0 was held up 2 s. Add CPU.",
    );
  });
});

test("a violation that states its cause is not described again, and hides metrics that it left without a value", () => {
  const objectives = [
    { ...late, value: null, reason: "the chain forked" },
    { ...missed, cause: "the chain forked at height 5" },
  ];
  const text = conclusion({ ...summary, verdict: "fail", checkers, objectives });
  expect(text).toMatch(/^the run failed because the chain forked at height 5\. /);
  expect(text).not.toContain(violation.description);
});
