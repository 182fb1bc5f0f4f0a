/** Renders charts with the real Helm. These tests need no cluster. */
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { draftExperiment, releaseAt } from "../../cli/custom/chart-experiment.ts";
import { currentRelease } from "../../components/custom/releases/stored-release.ts";
import { portableExperiment } from "../../engine/run/tested/portable-experiment.ts";
import { withoutActions } from "../../library/pulumi/card/study.ts";
import type { ExperimentOf } from "../../schema/experiment.ts";
import { imagesByPlace } from "../../schema/images/image-places.ts";
import { loadExperiment, parseExperiment } from "../../schema/load.ts";
import { loadCheck } from "../../schema/study/load.ts";
import { copyExampleChart, edits } from "../support/example-chart.ts";

const place = { namespace: "orrery-chart", secretInputs: {} };

/** Returns the cookie after an installation, after a second deployment, and after a change of a value. */
async function cookiesOf(file: string) {
  const deploy = async (level: string, stored?: ReturnType<typeof currentRelease>) => {
    const { experiment } = await loadExperiment(file, { "network.deploy[0].set.logLevel": level });
    const { deploy: [release] = [], rendered } = (experiment as ExperimentOf<"custom">).network;
    return currentRelease(release ?? expect.fail("no release"), rendered?.digests.net, place, {
      stored,
      isRunning: true,
    });
  };
  const installed = await deploy("info");
  const releases = [installed, await deploy("info", installed), await deploy("debug", installed)];
  expect(releases.map(({ revision }) => revision)).toEqual([1, 1, 2]);
  return releases.map(({ objects }) => objects.find(({ kind }) => kind === "Secret")?.data?.cookie);
}

test("a generated value changes only with the release, and not even then if the chart looks it up", async () => {
  const [first, again, changed] = await cookiesOf(await copyExampleChart(edits.regeneratedSecret));
  expect([again === first, changed === first]).toEqual([true, false]);
  expect(new Set(await cookiesOf(await copyExampleChart(edits.keptSecret)))).toEqual(new Set([expect.any(String)]));
});

test("what a run tests depends on the templates, and not on their folder", async () => {
  const tested = async (file: string) => portableExperiment((await loadExperiment(file)).experiment);
  const sound = await tested(await copyExampleChart());
  expect(await tested(await copyExampleChart())).toEqual(sound);
  expect(await tested(await copyExampleChart(edits.hiddenPeers))).not.toEqual(sound);
});

test("the card of a chart has an upgrade with unchanged values, and omits the experiment's own upgrade", async () => {
  const { points } = await loadCheck(await copyExampleChart(), {}, {});
  const faults = points.map(({ loaded }) => loaded.experiment.faults);
  expect(faults.filter((ofScenario) => ofScenario.length !== 1)).toEqual([[]]);
  expect(faults.flat().filter(({ kind }) => kind === "chart-upgrade")).toHaveLength(1);
});

test("a card does not count the image of the experiment's upgrade as tested", async () => {
  const loaded = await loadExperiment(await copyExampleChart(), {
    "network.images": "{}",
    "actions[0].upgrade.set.image": "example/next:2",
  });
  expect([...imagesByPlace(loaded.experiment).values()]).toContain("example/next:2");
  expect([...imagesByPlace(withoutActions(loaded)).values()]).not.toContain("example/next:2");
});

test.for([
  [{ "network.deploy[0].set.replicas": "[1]" }, /StatefulSet net has \[1\] as its number of replicas/],
  [{ "network.deploy[0].values": "[missing.yaml]" }, /cannot be rendered: ENOENT.*missing\.yaml/],
  [{ "actions[0].upgrade.set.replicas": "5" }, /would change the pods from 4 of net to 5 of net/],
  [{ "actions[0].upgrade.members": "2" }, /the chart carries out its own upgrade/],
  [{ "actions[0].upgrade.release": "other" }, /must name one Helm release/],
  [{ actions: "[{at: 20s, upgrade: {}}, {at: 60s, upgrade: {}}]" }, /upgrades each release at most once/],
] as const)("refuses %j", async ([changes, message]) => {
  await expect(loadExperiment(await copyExampleChart(), changes)).rejects.toThrow(message);
});

test("a draft has the chart's ports and preset, and is valid once its marked line is complete", async () => {
  const file = await copyExampleChart();
  const release = releaseAt(join(dirname(file), "validators"), undefined) ?? expect.fail("no release");
  const { name, text } = draftExperiment(release);
  expect([name, text.match(/FILL IN/g)?.length]).toEqual(["validators", 1]);
  const [operations] = /^ {2}operations:\n( {4}.*\n)+/m.exec(await readFile(file, "utf8")) ?? [];
  const { experiment } = parseExperiment(
    text.replace(/^.*FILL IN.*\n/m, () => String(operations)),
    "draft.yaml",
  );
  expect(experiment.network).toMatchObject({ replicas: 4, ports: { rpc: 26_657 }, chain: { preset: "cometbft" } });
});
