import { describe, expect, test } from "vitest";
import { baseExperiment, quietMsOf, reproducerObjectives } from "../../../../analysis/fault-search/base-experiment.ts";
import { type FaultSchedule, scheduleSettings, writtenFault } from "../../../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../../../analysis/fault-search/search.ts";
import { deploymentKeyOf } from "../../../../engine/studies/slots/stack-runs.ts";
import { experimentLoader, loadExperiment } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { twinPartitions } from "../../../../schema/study/twin-partitions.ts";
import { SimulatedFaults, type Weakness } from "../../../support/results/simulated-faults.ts";
import { completeSearch } from "../../../support/results/simulated-slots.ts";
import { planFor } from "../../../support/search-plan.ts";

const load = (settings: Record<string, string> = {}) => loadExperiment("examples/cometbft.yaml", settings);
const withTwins = (of: string) => ({ "network.twins": `{of: ${of}, share: [config/priv_validator_key.json]}` });

async function search(settings: Record<string, string>, weaknesses: Record<string, Weakness>, minutes: number) {
  const { experiment } = await load(settings);
  const choices = faultChoices(experiment);
  const network = new SimulatedFaults(weaknesses, 1);
  const { search: faultSearch } = completeSearch(network, planFor(experiment, choices, minutes));
  return {
    faultSearch,
    schedules: faultSearch.pastRuns.runs.map(({ schedule }) => schedule),
    base: baseExperiment(experiment, { choices, recover: 60_000 }),
  };
}

describe("twinPartitions", () => {
  const texts = (weights: number[], twins: number[]) =>
    twinPartitions({ weights, twins }).map((one) => one.join(" | "));

  test("lists equivalent partitions once, with the most dangerous first", () => {
    expect(texts([1, 1, 1, 1], [0])).toEqual(["0,1,2,3 | 4"]);
    expect(texts([1, 1, 1, 1], [0, 1])).toEqual(["0,1,2,3 | 4,5", "0,1,2,5 | 3,4", "0,1,5 | 2,3,4", "0,1,2,3,5 | 4"]);
  });

  test("does not treat members with different weights as equivalent", () => {
    expect(texts([1, 1, 1, 2], [0])).toHaveLength(2);
  });

  test("returns a short list for a large network with many different weights", () => {
    const weights = Array.from({ length: 30 }, (_, ordinal) => ordinal + 1);
    expect(texts(weights, [0, 1, 2])).toHaveLength(8);
  });
});

test("a search first partitions the twins (copies of one validator), and reduces the schedule of a fork to that partition", async () => {
  const fork: Weakness = (faults) =>
    faults.find(({ name, atMs, backMs }) => name === "partition twins" && backMs - atMs > 7_000)?.atMs;
  const { faultSearch } = await search(withTwins("[0, 1]"), { "forked-chain": fork }, 10);
  expect(faultSearch.pastRuns.runs[0]?.seen.broken).toHaveLength(1);
  expect(faultSearch.findings.get("forked-chain")?.schedule.faults.map((fault) => writtenFault(fault))).toEqual([
    { at: "3s", for: "10s", kind: "partition", links: "twins" },
  ]);
});

test("a search on a chain also keeps killed members down and starts members late, and all runs share one deployment", async () => {
  const { schedules, base } = await search({}, {}, 30);
  const faults = schedules.flatMap(({ faults }) => faults.map((fault, place) => ({ ...writtenFault(fault), place })));
  const kills = faults.filter(({ kind }) => kind === "kill");
  expect(new Set(kills.map((kill) => "for" in kill))).toEqual(new Set([true, false]));
  expect(new Set(faults.filter(({ kind }) => kind === "start").map(({ place }) => place))).toEqual(new Set([0]));
  const empty: FaultSchedule = { faults: [], measureMs: 20_000, load: 1 };
  const experiments = await Promise.all(
    [empty, ...schedules].map((schedule) => load(scheduleSettings(schedule, base))),
  );
  expect(new Set(experiments.map(deploymentKeyOf)).size).toBe(1);
});

test("minimization removes a downtime that the failure does not require", async () => {
  const crash: Weakness = (faults) => faults.find(({ kind }) => kind === "kill")?.atMs;
  const { faultSearch } = await search({}, { crash }, 20);
  expect(faultSearch.findings.get("crash")?.schedule.faults).toEqual([
    expect.not.objectContaining({ forMs: expect.anything() }),
  ]);
});

test("a search with twins (duplicated validators) erases the data of twins only, and never reduces the number of members", async () => {
  const { experiment } = await load(withTwins("[0]"));
  const erasingChoices = faultChoices(experiment).filter(({ forgets }) => forgets);
  expect(erasingChoices.map(({ name }) => name)).toEqual(["start twin late", "wipe twin"]);
  expect(baseExperiment(experiment).smaller).toBeUndefined();
});

test("a search adds no objective on lost transactions, and passes its recovery timeout to each run", async () => {
  const { experiment } = await load({ objectives: "[]" });
  const { settings } = baseExperiment(experiment, { choices: [], recover: 60_000 });
  const inSearch = (await load(settings)).experiment;
  expect(inSearch.objectives.map(({ metric }) => metric)).toEqual(["success_ratio"]);
  expect(inSearch.recover).toBe(60_000);
  expect(reproducerObjectives("stalled-chain", experiment)).toBe("[]");
});

test("with a quorum_gap objective, a search keeps it, makes enclosing faults long enough to miss it, and targets pods by ordinal", async () => {
  const load = await experimentLoader("examples/known-bugs/cometbft-3406.yaml");
  const { experiment } = load({});
  const plan = planFor(experiment, faultChoices(experiment, ["kill", "partition"]), 10);
  const search = new FaultSearch({ ...plan, quietMs: quietMsOf(experiment) });
  const first = search.propose() ?? expect.fail("no first run");
  search.ended(first, new SimulatedFaults({}, 1).execute(first.schedule));
  const schedule = search.propose()?.schedule ?? expect.fail("no second run");
  const settings = scheduleSettings(schedule, baseExperiment(experiment));
  expect(load(settings).experiment.objectives[0]).toMatchObject({ metric: "quorum_gap", max: 10_000 });
  expect(settings.faults).not.toMatch(/target: \{ ?role/);
  const span = schedule.faults.find(({ spans }) => spans) ?? expect.fail("no span");
  const endMs = span.atMs + (span.forMs ?? 0);
  const last = schedule.faults.findLast(({ atMs }) => atMs < endMs) ?? span;
  expect(endMs - search.pastRuns.endOf(last)).toBeGreaterThan(10_000);
});

test("a search partitions a chain that one member can extend only on request", async () => {
  const kindsFor = async (quorum: string, requested?: ["partition"]) => {
    const { experiment } = await loadExperiment("examples/litecoin.yaml", { "network.chain.quorum": quorum });
    return faultChoices(experiment, requested).map(({ fault }) => fault.kind);
  };
  expect(await kindsFor("any")).not.toContain("partition");
  expect(await kindsFor("any", ["partition"])).toContain("partition");
  expect(await kindsFor("over 1/2")).toContain("partition");
});
