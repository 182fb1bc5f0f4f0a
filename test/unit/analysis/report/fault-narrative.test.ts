import { describe, expect, test } from "vitest";
import { timeAnnotations } from "../../../../analysis/report/charts/run-charts.ts";
import { describeFaults } from "../../../../analysis/report/fault-narrative.ts";
import { faultsTable } from "../../../../analysis/report/tables.ts";
import { summaryWithOutage } from "../../../support/results/analysed-run.ts";

const summary = await summaryWithOutage();
const [fault] = summary.faults;
if (!fault?.meanwhile) throw new Error("the run has no fault that ended");
const { meanwhile } = fault;
const undisturbed = { failover: { ...fault.failover, state: "none", failed: 0 }, failover_ms: null } as const;

const summaryWith = (changes: Partial<typeof fault>) => ({ ...summary, faults: [{ ...fault, ...changes }] });
const descriptionOf = (changes: Partial<typeof fault>) => describeFaults(summaryWith(changes))[0];

describe("the description of a fault", () => {
  test("includes the action, the new leader and the effect on writes", () => {
    expect(descriptionOf({})).toBe(
      "Fault 1: the leader was killed after 4 s; kv-2 became the leader; writes were back to normal after 955 ms (17 failed, longest gap 927 ms).",
    );
  });

  test("states that writes were still acknowledged if none was disturbed, and mentions other failed operations", () => {
    expect(descriptionOf({ ...undisturbed, meanwhile: { ...meanwhile, failed: 0 } })).toMatch(
      /; writes were still acknowledged\.$/,
    );
    expect(descriptionOf({ ...undisturbed, meanwhile: { ...meanwhile, operations: 300, failed: 12 } })).toContain(
      "but 12 of 300 operations failed during the fault",
    );
    expect(descriptionOf({ ...undisturbed, meanwhile: { ...meanwhile, operations: 0, failed: 0 } })).not.toContain(
      "writes",
    );
  });

  test("does not describe slow writes as an outage", () => {
    const failover = { ...fault.failover, failed: 0, delayed: 3 };
    expect(descriptionOf({ failover, failover_ms: 387, meanwhile: { ...meanwhile, gap_ms: 300 } })).toContain(
      "writes were slow for 387 ms (3 late, longest gap 300 ms).",
    );
  });

  test("does not claim that the fault took effect without evidence", () => {
    expect(descriptionOf({ applied: false })).toBe("Fault 1: there is no evidence that it took effect (kill).");
  });

  test("does not deny a fault that was in effect when the run ended", () => {
    expect(descriptionOf({ applied: false, cutShort: true })).toBe(
      "Fault 1: it took effect, but the run ended before it was verified (kill).",
    );
  });

  test("names several members by their role, and a single member by its pod", () => {
    const target = { role: "follower", count: 2 };
    expect(descriptionOf({ kind: "pause", target, members: [...fault.members, ...fault.members] })).toContain(
      "2 followers were paused after 4 s;",
    );
    const peers = fault.members.map((member) => ({ ...member, role: "peer" }));
    expect(descriptionOf({ kind: "slow", members: peers, leaderBefore: null })).toContain("peer kv-0 was slowed down");
    const unknown = fault.members.map((member) => ({ ...member, role: "unknown" }));
    expect(descriptionOf({ members: unknown, leaderBefore: null })).toMatch(/^Fault 1: kv-0 was killed/);
  });
});

test("a fault with an unknown failover is reported without write counts", () => {
  const unknown = {
    failover: { state: "unknown", threshold_ms: null, failed: 0, delayed: 0 },
    failover_ms: null,
  } as const;
  expect(faultsTable(summaryWith(unknown)).rows[0]?.at(-1)).toBe("unknown");
  expect(descriptionOf(unknown)).not.toContain("writes");
});

test.each([
  ["changed", {}, true],
  ["stayed the same", { leaderAfter: fault.leaderBefore }, false],
  ["was not known before", { leaderBefore: null }, false],
])("a new leader is shown only if the leader changed (case: the leader %s)", (_, changes, isShown) => {
  const timeline = { measureFromMs: 0, spec: { phases: { warmupMs: 0, measureMs: 1, cooldownMs: 0 } } };
  const { keys = [] } = timeAnnotations(summaryWith(changes), timeline, 1);
  expect(keys.some(({ name }) => name === "new leader")).toBe(isShown);
  expect(faultsTable(summaryWith(changes)).heads.includes("new leader:")).toBe(isShown);
  expect(descriptionOf(changes)?.includes("became the leader")).toBe(isShown);
});

test("a disturbance that outlasts the measure phase is a lower bound in a run that passed", () => {
  const open = summaryWith({
    failover: { ...fault.failover, state: "not-recovered" },
    failover_ms: null,
    meanwhile: { ...meanwhile, recovery: { state: "not-recovered", ms: null } },
  });
  const cellsOf = (verdict: "pass" | "fail") =>
    faultsTable({ ...open, verdict }).rows[0]?.filter((cell) => /^(not recovered|at least)/.test(String(cell)));
  expect(cellsOf("fail")).toEqual(["not recovered", "not recovered"]);
  expect(cellsOf("pass")).toEqual(["at least 6 s", "at least 2.8 s"]);
  expect(describeFaults(open)[0]).toContain("still failing or late when the measure phase ended");
});

test.each([
  ["as asked", "verified"],
  ["off", "not as requested"],
  ["unproven", "too few probes"],
])("a link fault whose sampled links were %s is described as %s", (state, text) => {
  const links = [
    { from: "kv-0", to: "kv-1" },
    { from: "kv-1", to: "kv-0" },
  ];
  const measured = [{ state, links: 1, probes: 20 }] as NonNullable<typeof fault.measured>;
  expect(descriptionOf({ kind: "delay", members: [], links, measured })).toContain(`(${text} on a sample of 1)`);
});
