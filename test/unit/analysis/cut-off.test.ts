import { expect, test } from "vitest";
import { measureFailovers } from "../../../analysis/metrics/failover.ts";
import { minorityPartitionsOf, type SentWrite } from "../../../analysis/metrics/partitioned-writes.ts";
import { unshapedLink } from "../../../schema/links/links.ts";
import type { FaultEvidence } from "../../../schema/run/spec.ts";
import { chooseLinks } from "../../../workloads/conductor/network/choose-links.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { endpointsOf } from "../../support/results/link-results.ts";

const actedAtMs = 10_000;
const healedAtMs = 25_000;
/** Members that are not cut off serve again at this time, and the one that was at that. */
const electedAtMs = 18_500;
const rejoinedAtMs = 27_500;

function partition(links: Parameters<typeof chooseLinks>[0], members: number): FaultEvidence {
  const candidates = endpointsOf(members).map(({ pod, ordinal }) => ({ pod, ordinal, role: "" }));
  const chosen = chooseLinks(links, candidates, seededRandom(1));
  return { actedAtMs, healedAtMs, links: chosen, shape: { ...unshapedLink, cut: true } } as unknown as FaultEvidence;
}
const isolated = partition({ isolate: { ordinals: [0] } }, 3);

/** When a write that member 0, the old leader, or another one gets at this time is answered, and whether well. */
function answer(member: number, atMs: number): { readonly atMs: number; readonly ok: boolean } {
  const servesFromMs = member === 0 ? rejoinedAtMs : electedAtMs;
  const isAway = atMs > actedAtMs && atMs < servesFromMs;
  return isAway ? { atMs: atMs + 1_000, ok: false } : { atMs: atMs + 4, ok: true };
}

/** A write every 25 ms to one member after the other. */
function writesTo(members: number, retried: boolean): SentWrite[] {
  return Array.from({ length: 1_600 }, (_, index): SentWrite => {
    const intendedMs = index * 25;
    const endpoint = index % members;
    const first = answer(endpoint, intendedMs);
    if (first.ok || !retried) return { intendedMs, completedMs: first.atMs, ok: first.ok, endpoint, attempts: 1 };
    const next = (endpoint + 1) % members;
    const second = answer(next, first.atMs);
    return { intendedMs, completedMs: second.atMs, ok: second.ok, endpoint: next, attempts: 2 };
  });
}

test.each([
  ["fail", false],
  ["are sent to the next member after a while", true],
])("failover is that of the members that can serve, whether writes to the one that is cut off %s", (_, retried) => {
  const cuts = minorityPartitionsOf([isolated], { endpoints: endpointsOf(3) });
  const [found] = measureFailovers(writesTo(3, retried), [isolated], 0, cuts);
  expect(found).toMatchObject({ state: "recovered", clients: { state: "recovered" } });
  expect(found?.failoverMs).toBeGreaterThanOrEqual(electedAtMs - actedAtMs);
  expect(found?.failoverMs).toBeLessThan(electedAtMs - actedAtMs + 100);
  expect(found?.clients?.failoverMs).toBeGreaterThanOrEqual(rejoinedAtMs - actedAtMs - 75);
});

test("while every user waits for the member that is cut off, nobody knows that the others serve", () => {
  const waiting = writesTo(3, false).filter(
    ({ intendedMs, endpoint }) => intendedMs < actedAtMs || intendedMs > electedAtMs + 3_000 || endpoint === 0,
  );
  const [found] = measureFailovers(
    waiting,
    [isolated],
    0,
    minorityPartitionsOf([isolated], { endpoints: endpointsOf(3) }),
  );
  expect(found?.failoverMs).toBeGreaterThanOrEqual(electedAtMs + 3_000 - actedAtMs);
});

test.each([
  ["one of three", { isolate: { ordinals: [0] } }, 3, [0]],
  ["two of five", { isolate: { ordinals: [1, 3] } }, 5, [1, 3]],
  ["one way only", { from: { ordinals: [2] }, to: "others" }, 3, [2]],
  ["halves of four: no majority is left", "halves", 4, undefined],
  ["one of two: none either", { isolate: { ordinals: [0] } }, 2, undefined],
  ["one link of three: all still reach each other", { from: { ordinals: [0] }, to: { ordinals: [1] } }, 3, undefined],
] as const)("members cut off from the majority: %s", (_, links, members, expected) => {
  const [cut] = minorityPartitionsOf([partition(links as Parameters<typeof chooseLinks>[0], members)], {
    endpoints: endpointsOf(members),
  });
  expect(cut && [...cut.members]).toEqual(expected);
});
