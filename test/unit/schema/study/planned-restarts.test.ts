import { expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { enablingLine, optionalScenarios } from "../../../../schema/study/card-section.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { loadCheck } from "../../../../schema/study/load.ts";

const withoutCard = { card: "{add: []}" };

async function optionalRowsOf(changes: Record<string, string>, only?: string[]) {
  const { scenarios = [] } = await loadCheck("examples/kv.yaml", changes, only ? { only } : {});
  const optional = scenarios.filter(({ name }) => optionalScenarios.some((one) => one === name));
  return optional.map(({ name, skipped }) => (skipped === undefined ? name : `${name} is skipped`));
}

test("a card has rows for planned restarts only if the experiment adds them, or the command selects them", async () => {
  expect(await optionalRowsOf(withoutCard)).toEqual([]);
  expect(await optionalRowsOf(withoutCard, ["stop-all"])).toEqual(["stop-all"]);
  expect(await optionalRowsOf({ card: enablingLine.replace("card: ", "") })).toEqual([
    "evict",
    "stop-all",
    "rolling-restart",
  ]);
});

test("a card skips the eviction of a member that the quorum needs", async () => {
  expect(await optionalRowsOf({ "network.replicas": "2" })).toContain("evict is skipped");
});

test("an objective on planned restarts applies only to the scenarios that measure it", async () => {
  const study = await loadCheck(
    "examples/kv.yaml",
    {
      faults: "[{at: 5s, kind: rolling-restart}]",
      objectives: "[{metric: forced_stops, max: 0}, {metric: rollout_time, max: 1m}]",
    },
    {},
  );
  const metricsOf = (scenario: string) =>
    study
      .experimentWith({ scenario })
      .experiment.objectives.flatMap(({ metric }) => (/^(forced|rollout)_/.test(metric) ? metric : []));
  expect(metricsOf("restart-one")).toEqual([]);
  expect(metricsOf("stop-all")).toEqual(["forced_stops"]);
  expect(metricsOf("rolling-restart")).toEqual(["forced_stops", "rollout_time", "rollout_halt"]);
});

test("a fault search draws planned restarts only on request, and a rollout only of all members", async () => {
  const { experiment } = await loadExperiment("examples/kv.yaml");
  expect(faultChoices(experiment).filter(({ name }) => /^(rolling-restart|stop|evict)/.test(name))).toEqual([]);
  expect(faultChoices(experiment, ["rolling-restart"])).toMatchObject([
    { name: "rolling-restart all members", turns: 3 },
  ]);
  expect(faultChoices(experiment, ["stop", "evict"]).map(({ name }) => name)).toEqual(
    expect.arrayContaining(["stop leader", "stop all members", "evict follower"]),
  );
});
