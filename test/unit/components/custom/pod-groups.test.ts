import type { V1ConfigMap, V1NetworkPolicy } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { linkChoiceText } from "../../../../analysis/report/format.ts";
import { InputError } from "../../../../schema/errors.ts";
import { type PlannedLinkFault, readBackPods, runSpecSchema } from "../../../../schema/run/spec.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { stubSection } from "../../../support/chains/stub-chain.ts";
import { objectsOf } from "../../../support/graph.ts";
import { db, experimentWith, kill, partition, sentry, specOf } from "../../../support/pod-groups.ts";

const targetsOf = (fields: object, network?: object) =>
  specOf(experimentWith(fields, network)).faults.map((fault) => ("target" in fault ? fault.target : undefined));

function problemsOf(fields: object, network?: object): string[] {
  try {
    experimentWith(fields, network);
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.problems.map(({ path, rule }) => `${path}: ${rule}`);
  }
}

const followers = { ...stubSection, groups: { sentry: { ...sentry, chain: true, volume: { path: "/data" } }, db } };

describe("endpoints", () => {
  async function deploymentOf(fields: object) {
    const graph = await sampleGraph(experimentWith(fields), { run: "r", target: {} });
    const text = (objectsOf(graph).get("ConfigMap run-r") as V1ConfigMap).data?.["spec.json"] ?? "";
    const callers = graph.filter(({ name }) => name === "run-traffic" || name === "conductor-to-network");
    const ports = callers.flatMap(({ inputs }) => (inputs as V1NetworkPolicy).spec?.egress ?? []);
    const toSentries = ports.filter((rule) => rule.ports?.some(({ port }) => port === 81));
    return { spec: runSpecSchema.parse(JSON.parse(text)), toSentries };
  }

  test("include only the members if the experiment does not refer to any group", async () => {
    const { spec, toSentries } = await deploymentOf({ faults: [partition("halves")] });
    expect(spec.endpoints.map(({ pod }) => pod)).toEqual(["member-0", "member-1", "member-2", "member-3"]);
    expect(spec.parameters).not.toHaveProperty("groups");
    expect(toSentries).toEqual([]);
  });

  test("include all groups if a fault targets a group, and are reachable from the driver and the conductor", async () => {
    const { spec, toSentries } = await deploymentOf({ faults: [kill({ group: "db" })] });
    expect(spec.endpoints.slice(4)).toMatchObject([
      { pod: "member-sentry-0", group: "sentry", ordinal: 4, groupOrdinal: 0, url: expect.stringMatching(/:81$/) },
      { pod: "member-sentry-1", group: "sentry", ordinal: 5, groupOrdinal: 1 },
      { pod: "member-db-0", group: "db", ordinal: 6, groupOrdinal: 0, url: expect.stringMatching(/:5432$/) },
    ]);
    expect(toSentries).toHaveLength(2);
  });

  test("list the pods of groups after the members and their twins, and give those pods no voting weight", () => {
    const { endpoints } = specOf(
      experimentWith({}, { ...followers, setup: { command: ["keys"] }, twins: { of: [0] } }),
    );
    expect(
      endpoints.slice(4).map(({ pod, ordinal, weight, followsChain }) => [pod, ordinal, weight, followsChain]),
    ).toEqual([
      ["member-4", 4, 0, undefined],
      ["member-sentry-0", 5, undefined, true],
      ["member-sentry-1", 6, undefined, true],
      ["member-db-0", 7, undefined, undefined],
    ]);
  });

  test.each([
    [[undefined], [0, 1, 2, 3]],
    [["sentry"], [0, 1, 2, 3, 4, 5]],
    [
      [undefined, "sentry"],
      [0, 1, 2, 3, 4, 5],
    ],
  ])(
    "if read operations are sent to the groups %j, writes are verified by reading from the pods with ordinals %j",
    (destinations, ordinals) => {
      const reads = destinations.map((to, index) => [
        `get${index}`,
        { get: "/{key}", reads: "body", ...(to && { to }) },
      ]);
      const operations = { send: { to: "db", put: "/{key}/{value}", writes: true }, ...Object.fromEntries(reads) };
      expect(readBackPods(specOf(experimentWith({}, { operations }))).map(({ ordinal }) => ordinal)).toEqual(ordinals);
    },
  );

  test("an upgrade replaces the members' pods, but not the pods of groups", () => {
    const actions = [{ at: "20s", upgrade: { image: "node:2" } }];
    expect(specOf(experimentWith({ actions }, followers)).faults).toMatchObject([
      { pods: ["member-3", "member-2", "member-1", "member-0"] },
    ]);
  });
});

describe("selectors", () => {
  test.each([
    [{ group: "sentry" }, { ordinals: [4, 5], place: "group sentry" }],
    [
      { group: "sentry", ordinals: [1] },
      { ordinals: [5], place: "group sentry ordinal 1" },
    ],
    [{ share: 1 }, { ordinals: [0, 1, 2, 3] }],
    [{ weight: "over 2/3" }, { ordinals: [1, 2, 3] }],
  ])("the fault target %j resolves to %j", (target, planned) => {
    expect(targetsOf({ faults: [kill(target)] }, followers)).toEqual([planned]);
  });

  test("`count` picks pods at random based on the seed, and concurrent faults pick different pods", () => {
    const one = kill({ group: "sentry", count: 1 });
    const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
    const chosen = (...faults: object[]) =>
      new Set(
        seeds.map((seed) =>
          targetsOf({ seed, faults })
            .flatMap((target) => Object(target).ordinals)
            .join(),
        ),
      );
    expect(chosen(one, one)).toEqual(new Set(["4,5", "5,4"]));
    expect(chosen(one, kill({ group: "sentry", ordinals: [0] }))).toEqual(new Set(["5,4"]));
  });

  test("a list of selectors puts members and pods of groups on the same side of a partition", () => {
    const sides = [0, 1].map((side) => [{ ordinals: [side, side + 2] }, { group: "sentry", ordinals: [side] }]);
    const [{ links }] = specOf(experimentWith({ faults: [partition({ between: sides })] })).faults as [
      PlannedLinkFault,
    ];
    expect(links).toMatchObject({ between: [{ ordinals: [0, 2, 4] }, { ordinals: [1, 3, 5] }] });
    expect(linkChoiceText(links)).toBe(
      "links between ordinal 0, 2 + group sentry ordinal 0 and ordinal 1, 3 + group sentry ordinal 1",
    );
  });

  test.each([
    [{ a: [0, { group: "sentry", ordinals: [1] }, { group: "db" }], b: [1] }, [0, 5, 6]],
    [
      ["a", "b"],
      [0, 2, 4, 6],
    ],
  ])("with the zones %j, a fault that targets zone a selects the ordinals %j", (zones, ordinals) => {
    const fields = { placement: { zones }, faults: [kill({ zone: "a" })] };
    expect(targetsOf(fields, followers)).toEqual([{ ordinals, place: "zone a" }]);
  });
});

describe("validation", () => {
  const all = { ordinals: [0, 1, 2, 3] };
  const request = (target: object, port: string) => ({ actions: [{ at: "6s", request: { target, port, get: "/" } }] });

  test.each([
    ["a kill of all members together with a group", { faults: [kill(all), kill({ group: "sentry" })] }],
    ["a partition that isolates all members from the groups", { faults: [partition({ isolate: all })] }],
    ["a wipe of a group that has a volume", { faults: [{ ...kill({ group: "sentry" }), kind: "wipe" }] }],
    [
      "a late start of as many pods as there are members",
      { faults: [{ ordinals: [1, 2, 3] }, { group: "sentry" }].map((target) => ({ ...kill(target), kind: "start" })) },
    ],
    [
      "a request to a group while all members are down",
      { faults: [kill({ share: 1 })], ...request({ group: "db" }, "sql") },
    ],
    [
      "an objective on the block lag of a group's pod that follows the chain",
      { objectives: [{ metric: "block_lag.5", max: 3 }] },
    ],
  ])("accepts %s", (_, fields) => {
    expect(problemsOf(fields, followers)).toEqual([]);
  });

  test.each([
    [{ faults: [kill({ ordinals: [4] })] }, "there is no member 4 among 4"],
    [{ faults: [partition({ isolate: [{ ordinals: [4] }] })] }, "isolate[0].ordinals: there is no member 4 among 4"],
    [{ faults: [kill({ group: "sentry" }), kill({ group: "sentry", count: 1 })] }, "the same member is hit"],
    [{ faults: [{ ...kill({ group: "db" }), kind: "wipe" }] }, "the group db has no volume"],
    [{ faults: [partition({ isolate: [all, { group: "sentry" }, { group: "db" }] })] }, "no other is left"],
    [request({ group: "db" }, "rpc"), 'there is no port "rpc"'],
    [{ objectives: [{ metric: "block_lag.6", max: 3 }] }, "there is no member 6"],
  ])("rejects %j", (fields, text) => {
    expect(problemsOf(fields, followers)).toEqual([expect.stringContaining(text)]);
  });
});

describe("the fault search", () => {
  const namesOf = (network: object) =>
    faultChoices(experimentWith({}, network), ["kill", "start", "partition"])
      .map(({ name }) => name)
      .filter((name) => name.includes("group"));

  test("targets only the groups whose pods sync the blockchain", () => {
    expect(namesOf(followers)).toEqual([
      "kill group sentry",
      "kill all of group sentry",
      "start group sentry late",
      "partition group sentry",
    ]);
    expect(namesOf({})).toEqual([]);
  });

  test("never chooses a fault that would erase a group's data if the group cannot recover that data", () => {
    expect(namesOf({ operations: { send: { to: "db", get: "/" } } })).toEqual(["partition group db"]);
  });
});
