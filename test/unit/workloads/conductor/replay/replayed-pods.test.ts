import { expect, test } from "vitest";
import type { ExecutedUpgrade } from "../../../../../schema/results/upgrades.ts";
import type { Endpoint } from "../../../../../schema/run/spec.ts";
import { replayedPods } from "../../../../../workloads/conductor/replay/replay-history.ts";

const url = "http://unused";
const endpoints: Endpoint[] = [
  { group: "member", ordinal: 0, pod: "member-0", url },
  { group: "member", ordinal: 1, pod: "member-1", url },
  { group: "rpc", ordinal: 2, groupOrdinal: 0, followsChain: true, pod: "rpc-0", url },
  { group: "database", ordinal: 3, groupOrdinal: 0, pod: "database-0", url },
];
const upgradeOf = (pods: readonly string[]) =>
  ({ evidence: { members: pods.map((pod) => ({ pod })) } }) as ExecutedUpgrade;

test.each([
  [[], ["rpc-0"]],
  [[["database-0"]], ["rpc-0"]],
  [[["member-0", "member-1"]], ["member-1"]],
  [[["member-0", "member-1"], ["member-0"]], ["member-0"]],
  [
    [["rpc-0"], ["member-0", "member-1"]],
    ["member-1", "rpc-0"],
  ],
])("after upgrades of %j, the history is replayed by %j", (upgraded, expected) => {
  expect(replayedPods(endpoints, upgraded.map(upgradeOf)).map(({ pod }) => pod)).toEqual(expected);
});
