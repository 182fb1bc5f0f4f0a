import { describe, expect, test } from "vitest";
import { baseExperiment } from "../../../../analysis/fault-search/base-experiment.ts";
import { scheduleSettings } from "../../../../analysis/fault-search/schedule.ts";
import { unexpectedExits } from "../../../../analysis/metrics/pod-changes.ts";
import { endpointsOf, type GroupPlan, planGroups } from "../../../../components/custom/custom-plan.ts";
import { planSetup } from "../../../../components/custom/setup-plan.ts";
import { planRun } from "../../../../components/workload/run-spec.ts";
import type { ExperimentOf, WrittenExperiment } from "../../../../schema/experiment.ts";
import { unshapedLink } from "../../../../schema/links/links.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { runSpecSchema } from "../../../../schema/run/spec.ts";
import { type FaultChoice, faultChoices } from "../../../../schema/study/fault-choices.ts";
import { UnreadableResponseError } from "../../../../workloads/core/connector.ts";
import { judgeSimulated, plainChain, type SimulatedChain, type View } from "../../../support/chains/simulated-chain.ts";
import { stubSection } from "../../../support/chains/stub-chain.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

const experimentWith = (network: object, ...faults: object[]) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    faults,
    network: {
      system: "custom",
      image: "node:1",
      replicas: 4,
      ports: { rpc: 80 },
      setup: { command: ["keys"] },
      ...stubSection,
      ...network,
    },
    workload: { operations: { send: 1 }, arrival: { rate: "5/s" }, phases: { measure: "60s" } },
  } as WrittenExperiment) as ExperimentOf<"custom">;

function specOf(network: object, ...faults: object[]) {
  const experiment = experimentWith(network, ...faults);
  const endpoints = endpointsOf(planGroups(experiment.network, "n", String)[0] as GroupPlan, experiment.network);
  return runSpecSchema.parse(
    planRun(experiment, "run", { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://c" }),
  );
}
const partition = (links: unknown, more: object = {}) => ({ at: "5s", for: "5s", kind: "partition", links, ...more });
const kill = (target: object) => ({ at: "5s", kind: "kill", target });
const oneTwin = { twins: { of: [1] } };

describe("planning a network with twins (second copies of validators)", () => {
  test("gives a twin the next ordinal, and marks both copies", () => {
    expect(
      specOf({ ...oneTwin, weights: [2, 7, 2, 2] }).endpoints.map(({ pod, twin, weight }) => [pod, twin, weight]),
    ).toEqual([
      ["member-0", undefined, 2],
      ["member-1", 4, 7],
      ["member-2", undefined, 2],
      ["member-3", undefined, 2],
      ["member-4", 1, 0],
    ]);
  });

  test("passes twins and voting weights to the setup command, and records them as the inputs that produced its output", () => {
    const { env, inputs = "" } = planSetup(experimentWith({ ...oneTwin, weights: [2, 7, 2, 2] }).network, "n") ?? {};
    expect(env).toMatchObject({ ORRERY_TWINS: "member-4.member.n.svc.cluster.local", ORRERY_WEIGHTS: "2 7 2 2" });
    expect(String(env?.ORRERY_MEMBERS).split(" ")).toHaveLength(4);
    expect(JSON.parse(inputs)).toMatchObject({ "network.twins": '{"of":[1]}', "network.weights": "2, 7, 2, 2" });
  });

  test.each([
    [{ twins: { of: [0] } }, [0, 1, 3], [4, 2]],
    [{ twins: { of: [0, 1] } }, [0, 1, 2], [4, 5, 3]],
    [{ twins: { of: [0] }, weights: [1, 1, 1, 2] }, [0, 3], [4, 1, 2]],
  ])("partitions the network %j into %j and %j", (network, one, other) => {
    expect(specOf(network, partition("twins")).faults).toMatchObject([
      { links: { between: [{ ordinals: one }, { ordinals: other }] } },
    ]);
  });

  test("isolates the two copies alternately with `alternating-twins`", () => {
    const { faults } = specOf(oneTwin, partition("alternating-twins", { repeat: { every: "5s", times: 3 } }));
    expect(faults).toMatchObject([4, 1, 4].map((ordinal) => ({ links: { isolate: { ordinals: [ordinal] } } })));
  });

  test.each([
    [{}, { weight: "under 1/3" }, [0]],
    [{}, { weight: "over 1/3" }, [2, 3]],
    [{}, { weight: "over 2/3" }, [1, 2, 3]],
    [{ replicas: 6 }, { weight: "under 1/3" }, [0]],
    [{ replicas: 6 }, { weight: "over 1/3" }, [3, 4, 5]],
    [{ weights: [7, 2, 2, 1] }, { weight: "under 1/3" }, [1, 3]],
    [{ twins: { of: [0] } }, { weight: "under 1/3" }, [0, 4]],
    [oneTwin, { role: "twin" }, [4]],
    [oneTwin, { role: "twin", count: 2 }, [4, 1]],
    [oneTwin, { role: "honest", count: 2 }, [0, 2]],
  ])("with the network settings %j, the fault target %j selects the pod ordinals %j", (network, target, ordinals) => {
    expect(specOf(network, kill(target)).faults).toMatchObject([{ target: { ordinals } }]);
  });

  test("resolves a role in `links` to all pods with that role", () => {
    expect(specOf(oneTwin, partition({ isolate: { role: "twin" } })).faults).toMatchObject([
      { links: { isolate: { ordinals: [4, 1] } } },
    ]);
  });

  test.each<[object, object[], RegExp]>([
    [{}, [partition("twins")], /the network has no twins/],
    [{}, [kill({ role: "twin" })], /0 pods with the role twin/],
    [{ replicas: 3 }, [kill({ weight: "under 1/3" })], /no member has under 1\/3/],
    [oneTwin, [partition("alternating-twins")], /only if the fault repeats/],
    [{ twins: { of: [4] } }, [], /distinct members from 0 to 3/],
    [{ twins: { of: [0, 1, 2] } }, [], /two honest members/],
    [{ ...oneTwin, setup: undefined }, [], /twins need `setup`/],
    [{ twins: { of: [0], share: ["../0/key"] } }, [], /relative to the member's folder/],
    [{ weights: [1, 2] }, [], /one weight for each of the 4 members/],
  ])("rejects the network %j with the faults %j", (network, faults, message) => {
    expect(() => experimentWith(network, ...faults)).toThrow(message);
  });

  test("ranks the partition of twins first in a fault search", () => {
    const [first] = faultChoices(experimentWith(oneTwin)).toSorted((one, other) => one.rank - other.rank);
    expect(first?.fault).toEqual({ kind: "partition", links: "twins" });
  });

  test("in a fault search, skips the check that the twins were separated only for runs that do not partition the twins", () => {
    const experiment = experimentWith(oneTwin);
    const waivedWith = (choice: FaultChoice) =>
      scheduleSettings(
        { faults: [{ choice, gap: "back", atMs: 1_000 }], measureMs: 20_000, load: 1 },
        baseExperiment(experiment),
      ).waive;
    const { true: [separating] = [], false: others = [] } = Object.groupBy(faultChoices(experiment), ({ fault }) =>
      String(fault.links === "twins"),
    );
    expect(waivedWith(separating ?? expect.fail())).toBe("[]");
    expect(new Set(others.map(waivedWith))).toEqual(new Set(["[twins]"]));
    expect(baseExperiment(experimentWith({})).waive).toBeUndefined();
  });
});

test("a twin that crashes does not count as a restart", () => {
  const ends = [{ container: "member", atMs: 5, exitCode: 2, reason: "Error" }];
  const pods = [0, 1, 2, 3, 4].map((ordinal) => podRecord(`member-${ordinal}`, { ends, seenAtMs: 0, readyAtMs: 0 }));
  const conductor = { members: { pods }, faults: [], startAtMs: 1 };
  const exits = unexpectedExits({ spec: specOf(oneTwin), conductor } as never);
  expect(exits.map(({ pod }) => pod)).toEqual(["member-0", "member-2", "member-3"]);
});

describe("the verdict of a run with twins", () => {
  /** Judges four validators, of which the first `twins` have a twin. The copies are separated from 5 s to 10 s. */
  function judgeWith(
    twins: number,
    change: (member: number, ms: number, head: number) => Partial<View> | undefined,
    depth = 0,
    faults = [twins === 1 ? cut([0, 1, 3], [4, 2]) : cut([0, 1, 2], [4, 5, 3])],
  ) {
    const chain: SimulatedChain = plainChain({
      depth,
      members: 4 + twins,
      twins: [0, 1].slice(0, twins),
      faults,
      view: (member, ms) => ({ head: chain.heightAt(ms), ...change(member, ms, chain.heightAt(ms)) }),
    });
    return judgeSimulated(chain);
  }
  function cut(one: number[], other: number[], actedAtMs = 5_000, healedAtMs = 10_000) {
    const links = one.flatMap((from) => other.map((to) => ({ from: `member-${from}`, to: `member-${to}` })));
    return { actedAtMs, healedAtMs, links, shape: { ...unshapedLink, cut: true } };
  }
  const other = { branch: { name: "other", from: 11 } };

  test("is a pass if only the twins fork or stall after the partition starts", async () => {
    const { verdict, texts } = await judgeWith(1, (member, _, head) =>
      member === 4 ? other : member === 0 ? { head: Math.min(head, 11) } : {},
    );
    expect(verdict).toBe("pass");
    expect(texts.twins).toBe(
      "the copies of 1 validator were separated for 5 s, with honest members on both sides; twins have 25 % of the voting weight, less than a third",
    );
  });

  test("reports the voting weight of the twins if honest members fork", async () => {
    const { texts } = await judgeWith(2, (member) => (member >= 3 ? other : {}));
    expect(texts.agreement).toMatch(
      /^the chain forked at height 11, .*member-3 finalized block other-11; .*; twins have 50 % of the voting weight, more than a third$/,
    );
  });

  test("reports that a final block was replaced after the partition, and states the twins' weight only once, with a caveat", async () => {
    const { violations = [], texts } = await judgeWith(
      1,
      (member, ms) => (member === 3 && ms < 11_000 ? other : {}),
      2,
    );
    expect(violations.map(({ cause }) => cause)).toEqual([
      "the chain forked at height 11, with member-3 in the minority",
      "member-3 replaced its final block at height 11 after the partition healed",
    ]);
    expect(texts.agreement).toContain(
      "less than a third (the limit of BFT protocols, which finality by depth need not meet)",
    );
    expect(texts.retention).not.toContain("voting weight");
    expect(violations[0]?.proof?.rows.at(-1)?.[0]).toMatch(/^\d+ \(shared\)$/);
  });

  test.each([
    ["there is no partition", [], "no partition separated the copies"],
    ["the partition separates only honest members", [cut([1], [2, 3])], "no partition separated the copies"],
    ["all honest members are on one side", [cut([4], [0, 1, 2, 3])], "did not leave each copy with honest members"],
    ["only the link between the copies is cut", [cut([0], [4])], "did not leave each copy with honest members"],
    [
      "another partition isolates a copy at the same time",
      [cut([0, 1, 3], [4, 2]), cut([4], [2])],
      "did not leave each copy with honest members",
    ],
    ["a member is on neither side", [cut([0, 1], [4, 2])], "may have been bridged by"],
    [
      "a group is on neither side",
      [{ ...cut([0, 1, 3], [4, 2]), relayGroups: ["sentry"] }],
      "may have been bridged by the group sentry",
    ],
    [
      "the partition is too short for a block",
      [cut([0, 1, 3], [4, 2], 5_000, 5_500)],
      "the partition lasted 500 ms, and a block needs about 2 s",
    ],
  ])("is invalid, although the twins are healthy, if %s", async (_, faults, reason) => {
    const { verdict, texts } = await judgeWith(1, () => ({}), 0, faults);
    expect(verdict).toBe("invalid");
    expect(texts.twins).toContain(reason);
  });

  test("leaves the twins property unchecked if the copies are isolated alternately", async () => {
    const turns = [cut([4], [0, 1, 2, 3], 4_000, 7_000), cut([0], [4, 1, 2, 3], 7_000, 10_000)];
    const { verdict, states } = await judgeWith(1, () => ({}), 0, turns);
    expect([verdict, states.twins]).toEqual(["pass", "not-checked"]);
  });

  test.each<[string, Parameters<typeof judgeWith>[1], string]>([
    [
      "the twin had stalled",
      (member) => (member === 4 ? { head: 5 } : {}),
      "member-4 was at height 5 while the chain was at 9",
    ],
    [
      "the twin had stalled just before the partition",
      (member, _, head) => (member === 4 ? { head: Math.min(head, 7) } : {}),
      "member-4 had stopped at height 7 while its side was at 9",
    ],
    [
      "the original member had stalled",
      (member, ms) => (member === 0 && ms < 9_000 ? { head: 5 } : {}),
      "member-0 was at height 5",
    ],
    [
      "the twin is on a different chain",
      (member) => (member === 4 ? { branch: { name: "own", from: 0 } } : {}),
      "member-4 had another block",
    ],
    [
      "the twin does not sign",
      (member) => {
        if (member === 4) throw new UnreadableResponseError("it does not sign blocks");
        return {};
      },
      "member-4 could not be verified: it does not sign blocks",
    ],
    [
      "the twin returns no block",
      (member) => (member === 4 ? { keeps: 0 } : {}),
      "no final block of member-4 could be compared",
    ],
  ])("reports an unknown result if %s", async (_, change, reason) => {
    const { violations, unknown = [] } = await judgeWith(1, change);
    expect(violations).toEqual([]);
    expect(unknown.map(({ text }) => text)).toEqual([
      expect.stringContaining(`tested nothing: when the partition began, at 4 s, ${reason}`),
    ]);
  });
});
