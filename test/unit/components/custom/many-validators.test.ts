import { expect, test } from "vitest";
import { endpointsOf, type GroupPlan, planGroups } from "../../../../components/custom/custom-plan.ts";
import { planSetup } from "../../../../components/custom/setup-plan.ts";
import { planRun } from "../../../../components/workload/run-spec.ts";
import type { ExperimentOf, WrittenExperiment } from "../../../../schema/experiment.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { runSpecSchema } from "../../../../schema/run/spec.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { systemOf } from "../../../../schema/systems/index.ts";
import { stubSection } from "../../../support/chains/stub-chain.ts";

const ordinals = (length: number, first = 0): number[] => Array.from({ length }, (_, index) => first + index);
const weights = ordinals(200).map((ordinal) => (ordinal === 150 ? 200 : 1));

function planned(fields: object, ...faults: object[]) {
  const network = { system: "custom", image: "node:1", ports: { rpc: 80 }, setup: { command: ["keys"] } };
  const experiment = defineExperiment({
    schema: "orrery/v1",
    name: "x",
    network: { ...network, ...stubSection, replicas: 200, ...fields },
    workload: { operations: { send: 1 }, arrival: { rate: "5/s" }, phases: { measure: "60s" } },
    faults,
  } as WrittenExperiment) as ExperimentOf<"custom">;
  const endpoints = endpointsOf(planGroups(experiment.network, "n", String)[0] as GroupPlan, experiment.network);
  const place = { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://c" };
  return { experiment, spec: runSpecSchema.parse(planRun(experiment, "run", place)) };
}

test("setup receives the weights of all 200 members", () => {
  const weightsOf = (fields: object) => planSetup(planned(fields).experiment.network, "n")?.env.ORRERY_WEIGHTS;
  expect(weightsOf({ weights })).toBe(weights.join(" "));
  expect(String(weightsOf({})).split(" ")).toHaveLength(200);
});

test("a fault that selects its targets by voting weight considers all 200 members", () => {
  const kill = { at: "5s", kind: "kill", target: { weight: "over 1/3" } };
  expect(planned({}, kill).spec.faults).toMatchObject([{ target: { ordinals: ordinals(67, 133) } }]);
});

test("with 200 members, a twin gets ordinal 200, and a `links: twins` partition assigns every member to a side", () => {
  const { spec } = planned({ twins: { of: [150] } }, { at: "5s", for: "5s", kind: "partition", links: "twins" });
  const copies = spec.endpoints.flatMap(({ ordinal, twin }) => (twin === undefined ? [] : [[ordinal, twin]]));
  expect(copies).toEqual([
    [150, 200],
    [200, 150],
  ]);
  const honest = ordinals(200).filter((ordinal) => ordinal !== 150);
  const side = (copy: number, parity: number) => ({
    ordinals: [copy, ...honest.filter((_, index) => index % 2 === parity)],
  });
  expect(spec.faults).toMatchObject([{ links: { between: [side(150, 0), side(200, 1)] } }]);
});

test("with 200 members, a fault search can choose the partition that separates a member from its twin", () => {
  const { experiment } = planned({ twins: { of: [150] } });
  expect(faultChoices(experiment, ["partition"]).map(({ name }) => name)).toContain("partition twins");
});

test.each([
  { system: "custom", replicas: "many" },
  { system: "custom", replicas: 4, weights: [1, -1, 1, 1] },
  { system: "quorum", nodes: 101 },
])("the validator list is empty for the invalid network section %j", (network) => {
  expect(systemOf(network as never).validators).toEqual({ weights: [], twins: [] });
});
