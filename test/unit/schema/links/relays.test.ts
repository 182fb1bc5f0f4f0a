import { expect, test } from "vitest";
import { stringify } from "yaml";
import { LinkSet } from "../../../../schema/links/link-set.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { relaysAround } from "../../../../workloads/conductor/network/choose-links.ts";

function warningsOf(links: unknown, relays: boolean | undefined, kind = "partition"): string[] {
  const experiment = {
    schema: "orrery/v1",
    name: "relays",
    network: {
      system: "custom",
      image: "example.org/store:1",
      ports: { http: 8080 },
      groups: { sentry: { replicas: 2, ports: { http: 8080 }, relays } },
      operations: { get: { get: "/" } },
    },
    workload: { operations: { get: 1 }, arrival: { rate: "100/s" }, phases: { measure: "30s" } },
    faults: [{ at: "5s", for: "5s", kind, links, ...(kind === "loss" && { share: 0.1 }) }],
  };
  const { warnings } = parseExperiment(stringify(experiment), "x.yaml");
  return warnings.filter(({ path }) => path === "faults[0].links").map(({ rule }) => rule);
}

const first = { ordinals: [0] };
const sentry = (ordinal: number) => ({ group: "sentry", ordinals: [ordinal] });

test.each([
  ["a group of pods is excluded from link faults", { isolate: first }, undefined],
  ["`links: halves` divides only the members and not the relay group", "halves", true],
  ["both sides list only members", { between: [first, { ordinals: [1, 2] }] }, true],
  ["one pod of a relay group is on neither side", { between: [[first, sentry(0)], { ordinals: [1, 2] }] }, undefined],
  ["it is one-way and omits the relay group", { from: first, to: { ordinals: [1, 2] } }, true],
])("warns that relays can bypass a partition if %s", (_, links, relays) => {
  expect(warningsOf(links, relays)).toEqual([expect.stringContaining("the group sentry has pods on neither side")]);
});

test.each([
  ["the group has relays: false", "halves", false],
  ["the relay group is on the side opposite the isolated member", { isolate: first }, true],
  ["all links are cut", "all", true],
  [
    "every pod is assigned to a side",
    {
      between: [
        [first, sentry(0)],
        [{ ordinals: [1, 2] }, sentry(1)],
      ],
    },
    undefined,
  ],
])("does not warn about a partition if %s", (_, links, relays) => {
  expect(warningsOf(links, relays)).toEqual([]);
});

test("a warning lists the members that are on neither side of a partition", () => {
  expect(warningsOf({ between: [first, { ordinals: [1] }] }, false)).toEqual([
    expect.stringMatching(/members .*: 2\.$/),
  ]);
});

test("does not warn about link faults other than partitions", () => {
  expect(warningsOf("halves", undefined, "loss")).toEqual([]);
});

test("relaysAround returns the relay groups that have a pod that the link fault does not affect", () => {
  const endpoints = ["member-0", "member-1", "sentry-0", "sentry-1", "rpc-0"].map((pod, ordinal) => ({
    pod,
    ordinal,
    group: pod.slice(0, -2),
    url: `http://${pod}`,
  }));
  const links = new LinkSet({ from: ["member-0", "sentry-0"], to: ["member-1", "rpc-0"], bothWays: true });
  expect(relaysAround(links, { endpoints, relayGroups: ["sentry", "rpc", "boot"] })).toEqual(["sentry", "boot"]);
  expect(relaysAround(links, { endpoints })).toEqual([]);
});
