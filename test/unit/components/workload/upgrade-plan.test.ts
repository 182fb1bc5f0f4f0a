import { expect, test } from "vitest";
import { upgradePatchBuilder } from "../../../../components/systems.ts";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { loadExperiment } from "../../../../schema/load.ts";

const url = "http://unused";
const endpoints = [
  ...[0, 1, 2, 3].map((ordinal) => ({ group: "member", ordinal, pod: `member-${ordinal}`, url })),
  ...[0, 1].map((index) => ({ group: "sentry", ordinal: 4 + index, groupOrdinal: index, pod: `sentry-${index}`, url })),
];

async function plan(...actions: object[]) {
  const changes = { actions: JSON.stringify(actions), faults: "[]", "network.weights": "[3, 5, 1, 1]" };
  const { experiment } = await loadExperiment("examples/cometbft-sentries.yaml", changes);
  const programOf = upgradePatchBuilder(experiment, { namespace: "test", images: () => "node:1" });
  return planRun(experiment, "run", { namespace: "test", endpoints, podSelector: {}, conductorUrl: url, programOf });
}

test("an upgrade at start is not a fault, and selects members by their voting weight", async () => {
  const spec = await plan(
    { at: "0s", upgrade: { image: "node:2", members: { ordinals: [2, 3, 1] } } },
    { at: "start", upgrade: { image: "node:2", members: { weight: "under 1/3" } } },
  );
  expect(spec.upgradesBeforeLoad).toMatchObject([{ index: 1, pods: ["member-0"] }]);
  expect(spec.faults).toMatchObject([{ index: 0, pods: ["member-2", "member-3", "member-1"] }]);
});

test("a group can switch at the members' height, and does not inherit their new image", async () => {
  const late = [{ members: { ordinals: [0] }, delay: "2s" }];
  const { faults } = await plan(
    { at: { height: 20 }, upgrade: { image: "node:2", switch: "exit" } },
    { at: { height: 20 }, upgrade: { group: "sentry", args: ["--new"], switch: "exit", late } },
  );
  expect(faults[1]).toMatchObject({
    pods: ["sentry-1", "sentry-0"],
    program: { image: "node:1", args: ["--new"] },
    delaysMs: { "sentry-0": 2_000 },
  });
});

test("two upgrades of the members cannot share a height", async () => {
  const actions = ["node:2", "node:3"].map((image) => ({ at: { height: 20 }, upgrade: { image, switch: "exit" } }));
  await expect(plan(...actions)).rejects.toThrow("may be due before");
});
