import { expect, test } from "vitest";
import { measureFailovers } from "../../../../analysis/metrics/failover.ts";
import { minorityPartitionsOf, type SentWrite } from "../../../../analysis/metrics/partitioned-writes.ts";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { chooseLinks } from "../../../../workloads/conductor/network/choose-links.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { endpointsOf } from "../../../support/results/link-results.ts";

const actedAtMs = 10_000;
const healedAtMs = 25_000;
/** The majority serves writes again from `electedAtMs`, and the isolated member from `rejoinedAtMs`. */
const electedAtMs = 18_500;
const rejoinedAtMs = 27_500;

function partition(links: Parameters<typeof chooseLinks>[0], members: number): FaultEvidence {
  const candidates = endpointsOf(members).map(({ pod, ordinal }) => ({ pod, ordinal, role: "" }));
  const chosen = chooseLinks(links, candidates, seededRandom(1));
  return { actedAtMs, healedAtMs, links: chosen, shape: { ...unshapedLink, cut: true } } as unknown as FaultEvidence;
}
const isolated = partition({ isolate: { ordinals: [0] } }, 3);

/** Returns the completion time and the result of a write sent to a member. Member 0 is the isolated former leader. */
function responseOf(member: number, atMs: number): { readonly atMs: number; readonly ok: boolean } {
  const servesFromMs = member === 0 ? rejoinedAtMs : electedAtMs;
  const isUnavailable = atMs > actedAtMs && atMs < servesFromMs;
  return isUnavailable ? { atMs: atMs + 1_000, ok: false } : { atMs: atMs + 4, ok: true };
}

/** Returns one write every 25 ms, sent to the members in round-robin order. */
function writesTo(members: number, retried: boolean): SentWrite[] {
  return Array.from({ length: 1_600 }, (_, index): SentWrite => {
    const intendedMs = index * 25;
    const endpoint = index % members;
    const first = responseOf(endpoint, intendedMs);
    if (first.ok || !retried) return { intendedMs, completedMs: first.atMs, ok: first.ok, endpoint, attempts: 1 };
    const next = (endpoint + 1) % members;
    const second = responseOf(next, first.atMs);
    return { intendedMs, completedMs: second.atMs, ok: second.ok, endpoint: next, attempts: 2 };
  });
}

test.each([
  ["fail", false],
  ["are retried on the next member", true],
])(
  "failover ends when the majority side of a partition serves writes again, even if writes to the isolated member %s",
  (_, retried) => {
    const cuts = minorityPartitionsOf([isolated], { endpoints: endpointsOf(3) });
    const [failover] = measureFailovers(writesTo(3, retried), [isolated], 0, cuts);
    expect(failover).toMatchObject({ state: "recovered", clients: { state: "recovered" } });
    expect(failover?.failoverMs).toBeGreaterThanOrEqual(electedAtMs - actedAtMs);
    expect(failover?.failoverMs).toBeLessThan(electedAtMs - actedAtMs + 100);
    expect(failover?.clients?.failoverMs).toBeGreaterThanOrEqual(rejoinedAtMs - actedAtMs - 75);
  },
);

test("failover includes the time in which all clients are blocked on the isolated member", () => {
  const waiting = writesTo(3, false).filter(
    ({ intendedMs, endpoint }) => intendedMs < actedAtMs || intendedMs > electedAtMs + 3_000 || endpoint === 0,
  );
  const [failover] = measureFailovers(
    waiting,
    [isolated],
    0,
    minorityPartitionsOf([isolated], { endpoints: endpointsOf(3) }),
  );
  expect(failover?.failoverMs).toBeGreaterThanOrEqual(electedAtMs + 3_000 - actedAtMs);
});

test.each([
  ["finds one isolated member of three", { isolate: { ordinals: [0] } }, 3, [0]],
  ["finds two isolated members of five", { isolate: { ordinals: [1, 3] } }, 5, [1, 3]],
  ["finds a member that is cut off in one direction only", { from: { ordinals: [2] }, to: "others" }, 3, [2]],
  ["finds no minority if four members are split in half", "halves", 4, undefined],
  ["finds no minority if one of two members is isolated", { isolate: { ordinals: [0] } }, 2, undefined],
  [
    "finds no minority if only one link among three members is cut",
    { from: { ordinals: [0] }, to: { ordinals: [1] } },
    3,
    undefined,
  ],
] as const)("minorityPartitionsOf %s", (_, links, members, expected) => {
  const [cut] = minorityPartitionsOf([partition(links as Parameters<typeof chooseLinks>[0], members)], {
    endpoints: endpointsOf(members),
  });
  expect(cut && [...cut.members]).toEqual(expected);
});
