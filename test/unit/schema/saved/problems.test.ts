import { readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { loadExperiment, parseExperiment } from "../../../../schema/load.ts";
import { setupSecrets } from "../../../../schema/network/setup.ts";
import { savedNetworkOf } from "../../../../schema/saved/layout.ts";
import { initialDataWarnings } from "../../../../schema/saved/problems.ts";
import { emptySample } from "../../../../schema/saved/sample.ts";
import { standardScenarios } from "../../../../schema/study/standard-scenarios.ts";
import { experimentWith } from "../../../support/custom-startup.ts";
import { savedFile } from "../../../support/saved-files.ts";

const chain = { setup: { command: ["init"] }, chain: { preset: "cometbft" }, groups: {} };
const savedChain = (manifest = {}) =>
  savedFile({
    secrets: setupSecrets,
    manifest: { genesis: { hasSetup: true, weights: [1, 1], twins: [] }, ...manifest },
  });

describe("loading an experiment refuses", () => {
  test("a file that is truncated at any length", async () => {
    const from = await savedFile();
    const bytes = await readFile(from);
    for (const length of [0, 3, 17, 100, bytes.length - 19, bytes.length - 18, bytes.length - 1]) {
      await writeFile(from, bytes.subarray(0, length));
      expect(() => experimentWith({ from })).toThrow(/^network\.from: .* is truncated/);
    }
  });

  test("a damaged manifest, another kind of file, a folder and a missing file", async () => {
    const from = await savedFile();
    const bytes = await readFile(from);
    await writeFile(from, bytes.fill(7, bytes.length - 60, bytes.length - 56));
    expect(() => experimentWith({ from })).toThrow("is damaged");
    for (const other of ["package.json", "docs"])
      expect(() => experimentWith({ from: other })).toThrow("Use network.volume.from");
    expect(() => experimentWith({ from: "absent.orrery" })).toThrow("there is no file");
  });

  test.each([
    [{ format: 2, volumes: "changed" }, {}, /has format 2, .* Update Orrery/],
    [{ system: "kv" }, {}, /of the system kv/],
    [{ hasFixedAddresses: true }, {}, /stable addresses/],
    [{}, { volume: { path: "/data", storage: "1Mi" } }, /volume\.storage: a volume of 1Mi is too small for the 2Mi/],
    [{}, { replicas: 1 }, /network\.replicas: 2 pods were saved/],
    [{}, { volume: undefined }, /network\.volume is not set/],
    [{}, { setup: chain.setup }, /created without a setup/],
  ])("the manifest %j with the settings %j", async (manifest, network, message) => {
    const from = await savedFile({ manifest });
    expect(() => experimentWith({ ...network, from })).toThrow(message);
  });

  test.each([
    [{}, { replicas: 3 }, /network\.weights: .*1, 1, 0/],
    [{}, { twins: { of: [0] } }, /twins' volumes/],
    [{}, { chain: { preset: "evm", final: "head", accounts: 9 } }, /needs 9 accounts/],
    [{ wasUpgraded: true }, { chain: { preset: "cometbft", replay: true } }, /upgraded before it was saved/],
  ])("settings that would blame a sound chain: %j, %j", async (manifest, network, message) => {
    const from = await savedChain(manifest);
    expect(() => experimentWith({ ...chain, ...network, from })).toThrow(message);
  });

  test("an upgrade at a height that has passed", async () => {
    const from = await savedChain({ sample: { ...emptySample, finalHeight: 600 } });
    const actions = "[{at: {height: 40}, upgrade: {image: 'node:2', switch: exit}}]";
    await expect(loadExperiment("examples/cometbft.yaml", { "network.from": from, actions })).rejects.toThrow(
      "height 40 has passed",
    );
  });

  test("capture.volumes for a system that cannot be saved", async () => {
    await expect(loadExperiment("examples/mesh.yaml", { "capture.volumes": "true" })).rejects.toThrow(
      "only kv and custom",
    );
  });
});

test.each([
  [{}, []],
  [{ replicas: 3, weights: [1, 1, 0] }, [/no keys of their own/]],
  [{ chain: { preset: "cometbft", clockSlots: true } }, [/counts slots by the clock.*2027-01-01/]],
])("the settings %j warn of %s", async (network, warnings) => {
  const experiment = experimentWith({ ...chain, ...network, from: await savedChain() });
  expect(initialDataWarnings(experiment).map(({ rule }) => rule)).toEqual(
    warnings.map((text) => expect.stringMatching(text)),
  );
});

test("the path is relative to its file, and a past run opens without it", async () => {
  const saved = await savedFile();
  const file = join(dirname(saved), "later.yaml");
  await writeFile(file, `extends: ${process.cwd()}/examples/custom.yaml\nnetwork: {from: network.orrery}`);
  const { experiment, source } = await loadExperiment(file);
  expect(savedNetworkOf(experiment.network)?.path).toBe(saved);
  await rm(saved);
  expect(parseExperiment(source, "experiment.yaml", { recorded: true }).experiment).toEqual(experiment);
});

test("a report card does not empty a disk that volume.from has filled", () => {
  const { network } = experimentWith({ replicas: 3, volume: { path: "/data", from: "/export" } });
  const skipped = standardScenarios(network).filter(({ whyFatal }) => whyFatal?.includes("volume.from"));
  expect(skipped.map(({ name }) => name)).toEqual(["wipe", "late-start"]);
});
