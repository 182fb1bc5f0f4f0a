import { describe, expect, test } from "vitest";
import { minorityPartitionsOf } from "../../../../analysis/metrics/partitioned-writes.ts";
import type { LinkSet } from "../../../../schema/links/link-set.ts";
import { type LinkChoice, unshapedLink } from "../../../../schema/links/links.ts";
import type { FaultEvidence, PlannedMemberFault } from "../../../../schema/run/spec.ts";
import type { FaultContext } from "../../../../workloads/conductor/faults/context.ts";
import { RoleWatch } from "../../../../workloads/conductor/faults/role-watch.ts";
import { selectTargets } from "../../../../workloads/conductor/faults/select-targets.ts";
import { chooseLinks } from "../../../../workloads/conductor/network/choose-links.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { experimentWith, kill, sentry, specOf } from "../../../support/pod-groups.ts";

/** A run with three members and a group of four pods. The group's name, `follower`, is also a role name. */
const spec = specOf(
  experimentWith(
    { faults: [kill({ group: "follower" })] },
    { replicas: 3, groups: { follower: { ...sentry, replicas: 4 } } },
  ),
);
const candidates = spec.endpoints.map((endpoint) => ({ ...endpoint, role: "follower" }));
const linksOf = (choice: LinkChoice) => chooseLinks(choice, candidates, seededRandom(1)) as LinkSet;

describe("link selection", () => {
  test.each<[LinkChoice, number]>([
    ["all", 7],
    [{ isolate: { ordinals: [0] } }, 7],
    [{ from: { ordinals: [3] }, to: "others" }, 7],
  ])("%j also selects the non-member pods of a pod group", (choice, pods) => {
    expect(linksOf(choice).pods).toHaveLength(pods);
  });

  test.each<LinkChoice>(["halves", "bridge", { between: [{ share: 1 }, { role: "follower" }] }])(
    "%j selects only members, not the pods of a pod group",
    (choice) => {
      const { pods } = linksOf(choice);
      expect(pods.length).toBeGreaterThan(1);
      expect(pods.filter((pod) => pod.includes("follower"))).toEqual([]);
    },
  );

  test.each([
    [
      [0, 3, 4, 5, 6],
      [0, 3, 4, 5, 6],
    ],
    [[3], [3]],
  ])("isolating the pods %j is reported as a partition in which the pods %j are the minority", (ordinals, isolated) => {
    const linkGroups = linksOf({ isolate: { ordinals } }).groups;
    const fault = { actedAtMs: 1, healedAtMs: 2, shape: { ...unshapedLink, cut: true }, linkGroups } as FaultEvidence;
    expect(minorityPartitionsOf([fault], spec)).toEqual([{ fromMs: 1, toMs: 2, members: new Set(isolated) }]);
  });
});

test("only members count toward a leader's majority, and a role selector never matches the pods of a pod group", async ({
  onTestFinished,
}) => {
  const watch = new RoleWatch(
    spec.endpoints,
    async ({ pod, ordinal }) => ({
      pod,
      ordinal,
      role: ordinal === 0 ? "leader" : "follower",
      ...(ordinal < 2 && { leader: "member-0" }),
    }),
    Date.now,
  );
  onTestFinished(() => watch.end());
  await expect.poll(() => watch.leader()).toBe("member-0");

  const context = { spec, now: Date.now, over: new AbortController().signal, hit: new Set() } as FaultContext;
  const fault = { index: 1, kind: "kill", atMs: 0, target: { role: "follower", count: 2 } } as PlannedMemberFault;
  const times = { plannedAtMs: 0, latestAtMs: Number.POSITIVE_INFINITY };
  const chosen = await selectTargets(fault, times, { ...context, spec: { ...spec, faults: [] } }, watch);
  expect(
    [chosen]
      .flat()
      .map((target) => Object(target).endpoint.pod)
      .sort(),
  ).toEqual(["member-1", "member-2"]);
});
