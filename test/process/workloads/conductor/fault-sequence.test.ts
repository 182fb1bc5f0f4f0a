import { expect, test } from "vitest";
import { CheckFindings } from "../../../../analysis/checks/check.ts";
import { faultsCheck } from "../../../../analysis/checks/faults.ts";
import type { RunExecution } from "../../../../analysis/measured-run.ts";
import type { PlannedFaultEvent } from "../../../../schema/faults/sequences.ts";
import type { FaultEvidence, PlannedFault, RunSpec } from "../../../../schema/run/spec.ts";
import { FaultSequence } from "../../../../workloads/conductor/fault-sequence.ts";
import type { FaultContext } from "../../../../workloads/conductor/faults/context.ts";
import { endAtEvent } from "../../../../workloads/conductor/faults/early-end.ts";
import { initialEvidence } from "../../../../workloads/conductor/faults/execute-fault.ts";

const endpoints = [0, 1, 2].map((ordinal) => ({ group: "node", ordinal, pod: `node-${ordinal}`, url: "http://node" }));
const kill: PlannedFault = { index: 0, kind: "kill", atMs: 0, target: { ordinals: [0] } };

function killed(goneAtMs: number | null, readyAtMs: number | null, ordinal = 0): FaultEvidence {
  const member = {
    pod: `node-${ordinal}`,
    ordinal,
    role: "leader",
    uid: "old",
    replacementUid: "new",
    goneAtMs,
    readyAtMs,
  };
  return { ...initialEvidence(kill, 0), actedAtMs: 0, leaderBefore: "node-0", members: [member] };
}

interface Network {
  readonly leader?: string;
  /** The block height of each member, or undefined if the member is down. */
  readonly heads?: readonly (number | undefined)[];
}

/** Returns a context whose clock advances by a second each time that it is read. */
function contextOf(evidence: readonly FaultEvidence[], { leader = "node-0", heads = [] }: Network = {}) {
  let nowMs = 0;
  const now = () => (nowMs += 1_000);
  const sequence = new FaultSequence({
    spec: { endpoints } as RunSpec,
    now,
    over: new AbortController().signal,
    evidence: () => evidence,
    role: async ({ pod, ordinal }) => ({ pod, ordinal, role: "member", leader }),
    head: async ({ ordinal }) => heads[ordinal] ?? Promise.reject(new Error("connection refused")),
  });
  return { sequence, now };
}

test.each<[PlannedFaultEvent["event"], boolean, string, FaultEvidence, Network?]>([
  ["started", false, "the fault was not injected", initialEvidence(kill, 0)],
  ["started", false, "the member is still up", killed(null, null)],
  ["started", true, "the member is gone", killed(1, null)],
  ["ended", false, "the member is not ready", killed(1, null)],
  ["ended", true, "the member is ready", killed(1, 2)],
  ["leader-changed", false, "the leader is the same", killed(1, 2)],
  ["leader-changed", true, "a majority follows another member", killed(1, null), { leader: "node-1" }],
  ["caught-up", false, "the member is behind", killed(1, 2), { heads: [5, 9, 9] }],
  ["caught-up", false, "no member responds", killed(1, 2)],
  ["caught-up", true, "only other members are behind or down", killed(1, 2), { heads: [9, 5, undefined] }],
])(
  "a wait for the '%s' event of an earlier fault ends with observed=%s if %s",
  async (event, isObserved, _, evidence, network) => {
    const missing = await contextOf([evidence], network).sequence.awaitEvent({ after: 0, event, delayMs: 0 }, 8_000);
    expect(missing).toEqual(isObserved ? undefined : expect.stringContaining("fault 1 was not observed"));
  },
);

test("a wait for an event fails if the event occurs but the configured delay after it would end past the deadline", async () => {
  const { sequence } = contextOf([killed(1, 2)]);
  expect(await sequence.awaitEvent({ after: 0, event: "ended", delayMs: 9_000 }, 8_000)).toContain("too late");
});

test("the target last-restarted ignores faults without a restart, and furthest-behind ignores members that are down", async () => {
  const evidence = [
    killed(1, 5, 1),
    killed(1, 3, 2),
    killed(6, null, 0),
    { ...killed(7, 8, 2), kind: "pause" as const },
  ];
  const { sequence } = contextOf(evidence, { heads: [undefined, 9, 4] });
  expect(await sequence.holderOf("last-restarted")).toBe("node-1");
  expect(await sequence.holderOf("furthest-behind")).toBe("node-2");
  expect(await contextOf([]).sequence.holderOf("last-restarted")).toBeUndefined();
});

test.each([
  [2, []],
  [null, [expect.stringContaining("was to last until the event ended of fault 1, which did not occur within 20 s")]],
])(
  "a downtime that lasts `until` an earlier fault ends is valid only if that fault ends in time (end time: %s)",
  async (readyAtMs, failures) => {
    const timing = { index: 1, forMs: 20_000, until: { after: 0, event: "ended", delayMs: 0 } } as const;
    const evidence = { ...killed(1, 30_000), ...timing, forMs: 20_000, applied: true };
    await endAtEvent(contextOf([killed(1, readyAtMs)]) as unknown as FaultContext, evidence, () => 0);
    expect(evidence.forMs < timing.forMs).toBe(readyAtMs !== null);
    const members = evidence.members.map((member) => ({ ...member, down: { fromMs: 0, untilMs: evidence.forMs } }));
    const spec = { faults: [{ ...kill, ...timing }], phases: { warmupMs: 0, measureMs: 60_000 } };
    const findings = new CheckFindings();
    faultsCheck(
      { spec, conductor: { startAtMs: 0, faults: [{ ...evidence, members }] } } as unknown as RunExecution,
      findings,
    );
    expect(findings.all.map(({ text }) => text)).toEqual(failures);
  },
);
