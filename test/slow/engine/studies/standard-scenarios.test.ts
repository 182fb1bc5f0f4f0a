import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { writeScenarioFiles } from "../../../../engine/studies/scenario-files.ts";
import { deploymentKeyOf } from "../../../../engine/studies/slots/stack-runs.ts";
import { type Changes, loadExperiment } from "../../../../schema/load.ts";
import { type LoadedStudy, loadCheck, loadStudy } from "../../../../schema/study/load.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const check = (example: string, changes: Changes = {}, options: Parameters<typeof loadCheck>[2] = {}) =>
  loadCheck(`examples/${example}.yaml`, changes, options);
const experimentOf = (study: LoadedStudy, scenario: string) => study.experimentWith({ scenario }).experiment;
const skippedIn = ({ scenarios = [] }: LoadedStudy) => scenarios.flatMap(({ name, skipped }) => (skipped ? name : []));
const metricsOf = (study: LoadedStudy, scenario: string) =>
  experimentOf(study, scenario).objectives.map(({ metric }) => metric);

const cometbft = await check("cometbft");

describe("the standard scenarios", () => {
  test("share one deployment, and replace the faults of the experiment", () => {
    expect(new Set(cometbft.points.map(({ loaded }) => deploymentKeyOf(loaded))).size).toBe(1);
    expect(cometbft.points.map(({ loaded }) => loaded.experiment.faults.length)).toEqual([0, ...Array(14).fill(1)]);
  });

  test("omit the partitions if both sides can extend a chain that counts confirmations", async () => {
    expect(skippedIn(await check("litecoin", { "network.replicas": "4" }))).toEqual(["minority-partition", "split"]);
    expect(skippedIn(await check("litecoin", { "network.chain.quorum": "over 1/2" }))).toEqual([]);
  });

  test("require progress only while a quorum is unaffected, within less time than the fault lasts", () => {
    const bounded = cometbft.points.filter(({ settings }) =>
      metricsOf(cometbft, `${settings.scenario}`).includes("finality_gap"),
    );
    expect(bounded.map(({ settings }) => settings.scenario).join()).toBe(
      "restart-one,wipe,late-start,long-downtime,slow-links,minority-partition,clock-skew,evict,rolling-restart",
    );
    const { faults, objectives } = experimentOf(cometbft, "minority-partition");
    expect(objectives.find(({ metric }) => metric === "finality_gap")?.max).toBeLessThan(Object(faults[0]).for);
  });

  test.each([
    ["cometbft", {}, [0, 1]],
    ["cometbft", { "network.weights": "[1, 1, 5, 3]" }, [2]],
    ["cometbft", { "network.replicas": "8", "network.chain.quorum": "at least 7/8" }, [0, 1]],
    ["known-bugs/nats-7564", { "network.replicas": "5" }, [0, 1, 2]],
    ["kv", { "network.replicas": "5" }, [0, 1, 2]],
  ])("take the quorum of %s with %j away by killing %j", async (example, changes, ordinals) => {
    const study = await check(example, changes, { only: ["quorum-loss"] });
    expect(experimentOf(study, "quorum-loss").faults).toMatchObject([{ target: { ordinals } }]);
  });

  test("spare a validator that no quorum can do without", async () => {
    const study = await check("cometbft", { "network.weights": "[1, 2, 6, 1]" });
    expect(experimentOf(study, "long-downtime").faults).toMatchObject([{ target: { ordinals: [1] } }]);
  });

  test("skip what no network of that shape survives, and expect no progress without a quorum", async () => {
    const three = await check("cometbft", { "network.replicas": "3", faults: "[]" });
    expect(skippedIn(three)).toEqual(["wipe", "late-start", "evict"]);
    expect(metricsOf(three, "long-downtime")).not.toContain("finality_gap");
    expect(skippedIn(await check("mesh"))).toEqual([
      "wipe",
      "clock-skew",
      "quorum-loss",
      "restart-all",
      "stop-all",
      "power-failure",
    ]);
  });

  test("include each container and each group", async () => {
    expect(experimentOf(await check("ethereum"), "container-consensus").faults).toMatchObject([
      { container: "consensus" },
    ]);
    expect((await check("cometbft-sentries")).vary.scenario).toEqual(
      expect.arrayContaining(["group-sentry", "group-rpc"]),
    );
  });

  test("leave no group that could bridge a partition", async () => {
    const study = await check("cometbft", { "network.groups.proxy": "{command: [proxy], ports: {http: 80}}" });
    for (const scenario of ["minority-partition", "split"])
      expect(
        study
          .experimentWith({ scenario })
          .warnings.map(({ rule }) => rule)
          .join(),
      ).not.toContain("neither side");
  });

  test("keep the objectives on data, and drop those on speed", async () => {
    const kv = await check("kv");
    expect(metricsOf(kv, "no-fault")).toEqual(["success_ratio", "lost_writes", "persisted_ratio", "replicated_ratio"]);
    expect(metricsOf(kv, "clock-skew")).toEqual(["lost_writes", "halt", "success_ratio"]);
    expect(metricsOf(await check("mesh"), "minority-partition")).toContain("delivered_ratio");
  });

  test("read back the writes of earlier rows, unless the experiment turns that off", async () => {
    const observeIn = async (changes: Changes) => experimentOf(await check("kv", changes), "restart-all").observe;
    expect(await observeIn({})).toMatchObject({ earlierWrites: true });
    expect(await observeIn({ "observe.earlierWrites": "false" })).toMatchObject({ earlierWrites: false });
  });

  test("keep observing replication if an override set it", async () => {
    const study = await check("kv", { "observe.replication": "{deadline: 5s}" });
    const file = join(await temporaryFolder(), "card.yaml");
    const fields = `experiment: ${resolve("examples/kv.yaml")}, set: {observe.replication: {deadline: 5s}}`;
    await writeFile(file, `{schema: orrery/study/v1, ${fields}, scenarios: [standard]}`);
    for (const one of [study, await loadStudy(file)])
      expect(experimentOf(one, "no-fault").observe.replication).toEqual({ deadline: 35_000 });
  });

  test("require operations to succeed in the second half of a long downtime", async () => {
    const { objectives, workload } = experimentOf(await check("kv", {}, { only: ["long-downtime"] }), "long-downtime");
    expect(workload.arrival).toMatchObject({
      rate: 300,
      stages: [{ ms: 25_000 }, { name: "downtime", ms: 20_000 }, {}],
    });
    expect(objectives.flatMap(({ stage, metric, min }) => (stage ? `${metric} ${min}` : []))).toEqual([
      "put.success_ratio during downtime 0.5",
      "get.success_ratio during downtime 0.5",
      "success_ratio during downtime 0.9",
    ]);
  });

  test("keep a stricter bound on halts, and require no acknowledgements from users that a partition can block", async () => {
    const changes = { objectives: "[{metric: halt, max: 6s}]", "workload.arrival": "{users: 4}" };
    const study = await check("custom", changes);
    expect(experimentOf(study, "long-downtime").objectives).toContainEqual(
      expect.objectContaining({ metric: "halt", max: 6_000 }),
    );
    expect(metricsOf(study, "follower-partition")).not.toContain("halt");
  });

  test("refuse twins, unknown names, and a card without its baseline", async () => {
    await expect(check("quorum-twins")).rejects.toThrow("network.twins: the standard scenarios assume");
    await expect(check("kv", {}, { only: ["wiep"] })).rejects.toThrow(/^--only: .*did you mean "wipe"/);
    await expect(check("kv", {}, { skip: ["no-fault"] })).rejects.toThrow("--skip");
  });

  test("take the usual gap from the run without a fault, unless the experiment states one", async () => {
    const settings = { scenario: "split", gap: "1400ms" };
    expect((await check("cometbft")).experimentWith(settings).experiment.usualGap).toBe(1_400);
    expect((await check("cometbft", { usualGap: "9s" })).experimentWith(settings).experiment.usualGap).toBe(9_000);
  });

  test("of Keramik's Network are written as complete experiments", async () => {
    const folder = await temporaryFolder();
    const network = "test/fixtures/keramik/small.yaml";
    const study = await loadCheck(network, {}, { only: ["restart-all"] });
    const [, file = ""] = await writeScenarioFiles(study, network, { folder, results: folder });
    const { experiment } = await loadExperiment(file);
    expect(experiment).toMatchObject({ name: "small", network: { replicas: 2 }, faults: [{ kind: "kill" }] });
  });

  test("are written as files that extend the experiment and load as the same run", async () => {
    const folder = await temporaryFolder();
    const study = await check("cometbft", { "network.image": "node:2" }, { only: ["split"], scale: 2 });
    const write = () => writeScenarioFiles(study, "examples/cometbft.yaml", { folder, results: folder });
    const [, file = ""] = await write();
    expect(await readFile(file, "utf8")).not.toContain("setup");
    const { prepareFor: _, ...expected } = study.experimentWith({
      scenario: "split",
      scale: "2",
      after: "40s",
    }).experiment;
    expect((await loadExperiment(file)).experiment).toEqual(expected);
    await expect(write()).rejects.toThrow("it already exists");
  });
});
