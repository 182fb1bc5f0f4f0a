import { describe, expect, test } from "vitest";
import { sampleAccount } from "../../../ci/cluster-stack.ts";
import { type AccountState, planCluster } from "../../../eks/plan.ts";
import { parseClusterSettings } from "../../../eks/settings.ts";

function plan(changes: object, state: Partial<AccountState> = {}) {
  const settings = parseClusterSettings({
    region: "eu-west-1",
    owner: "networks",
    ttl: "8h",
    private: true,
    ...changes,
  });
  return planCluster(settings, { ...sampleAccount(settings), ...state });
}

const running = (version: string) => ({ cluster: { version, support: "STANDARD" } }) as const;

describe("the Kubernetes version", () => {
  test.each([
    ["is the default of AWS for a new cluster", undefined, {}, "1.35", "STANDARD"],
    ["stays that of an existing cluster", undefined, running("1.36"), "1.36", "STANDARD"],
    ["does not opt in to extended support by itself", undefined, running("1.34"), "1.34", "STANDARD"],
    ["gets extended support if it is set", "1.34", {}, "1.34", "EXTENDED"],
    ["can be raised by one", "1.36", running("1.35"), "1.36", "STANDARD"],
    ["can stay one that AWS no longer offers", "1.30", running("1.30"), "1.30", "EXTENDED"],
  ])("%s", (_, kubernetes, state, version, support) => {
    expect(plan({ kubernetes }, state)).toMatchObject({ version, support });
  });

  test.each([
    ["1.37", {}, "EKS has no version 1.37 in eu-west-1. Choose from 1.34, 1.35, 1.36."],
    ["1.35", running("1.36"), "a change to 1.35 would replace it. Set 1.36"],
    ["1.36", running("1.34"), "Upgrade to 1.35 first."],
  ])("%s is rejected with %j", (kubernetes, state, message) => {
    expect(() => plan({ kubernetes }, state)).toThrow(message);
  });
});

describe("zones", () => {
  test("default to the first two that the account can use", () => {
    expect(plan({}, { zones: ["b", "c", "d"] }).nodeZones).toEqual(["b", "c"]);
  });

  test("keep their address ranges if the list changes, and a removed one keeps its subnets", () => {
    const publicSubnets = [
      { zone: "a", range: "10.0.1.0/24" },
      { zone: "b", range: "10.0.0.0/24" },
    ];
    const { zones, nodeZones } = plan({ zones: ["c", "a"] }, { publicSubnets });
    expect(zones.map(({ letter, slot }) => `${slot}${letter}`)).toEqual(["0b", "1a", "2c"]);
    expect(nodeZones).toEqual(["c", "a"]);
  });

  test("that the account cannot use are rejected", () => {
    expect(() => plan({ zones: ["a", "b"] }, { zones: ["b", "c"] })).toThrow(
      "orrery-eks:cluster.zones: this account cannot use zone a for EKS in eu-west-1. Choose from b, c.",
    );
  });
});

test.each([
  [[], "Check its name"],
  [[{ type: "m7i.xlarge", zone: "c" }], "It is available in c."],
])("an instance type that the zones do not offer is rejected: %j", (offerings, fix) => {
  expect(() => plan({}, { offerings })).toThrow(`m7i.xlarge is not available in zone a or b of eu-west-1. ${fix}`);
});
