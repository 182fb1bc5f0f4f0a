import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { readExperiment } from "../../../cli/read-experiment.ts";
import { createConsole } from "../../../cli/terminal/console.ts";
import { fileConfig } from "../../../engine/network/pulumi/stack-file.ts";
import { deployedState, fakeHome, fakePulumi } from "../../support/stubs/fake-pulumi.ts";

/** As in Keramik, a Network is deployed first, and Simulations that refer to its namespace then run on it. */
const network = `keramik-${process.pid}`;
const stack = `${network}-kind`;
const fixtures = "test/fixtures/keramik";
const signal = new AbortController().signal;
const console = createConsole(true);
const session = { console, reporter: console, signals: { command: signal, children: signal } };

let folder: string;
let simulation: (fixture: string, users: number) => Promise<string>;
beforeEach(async () => {
  folder = await fakeHome();
  simulation = async (name, users) => {
    const file = join(folder, name);
    const metadata = { name: "basic", namespace: `keramik-${network}` };
    const spec = { scenario: "ceramic-simple", users, runTime: 2 };
    await writeFile(file, stringify({ apiVersion: "keramik.3box.io/v1alpha1", kind: "Simulation", metadata, spec }));
    return file;
  };
});

/** Writes the stack's configuration and state, as a deploying command would. */
async function deploy(config: object, kubeconfig: string | undefined): Promise<void> {
  const file = join("stacks", `Pulumi.${stack}.yaml`);
  const entries = Object.entries(config).filter(([, value]) => value !== undefined);
  await writeFile(
    file,
    stringify({ config: Object.fromEntries(entries.map(([key, value]) => [`orrery:${key}`, value])) }),
  );
  onTestFinished(() => rm(file));
  await fakePulumi(folder, deployedState(stack, { name: "x", uid: "1b6a" }, { kubeconfig, context: "kind" }));
}

test("a later Simulation uses the settings with which the network was deployed", async () => {
  const changes = { "metadata.name": network, "spec.replicas": "4", "spec.users": "7" };
  const first = [`${fixtures}/small.yaml`, await simulation("first.yaml", 1)];
  await deploy(fileConfig({ files: first, changes }), "here");
  const second = await simulation("second.yaml", 3);
  const loaded = await readExperiment([second], session, { target: "kind", set: { "spec.runTime": "5" } });
  expect(loaded.experiment).toMatchObject({
    name: network,
    network: { replicas: 4 },
    workload: { arrival: { users: 12 }, phases: { measure: 300_000 } },
  });
  expect(loaded.files).toEqual([`${fixtures}/small.yaml`, second]);
  expect(loaded.changes).toEqual({ "metadata.name": network, "spec.replicas": "4", "spec.runTime": "5" });
});

test("a Simulation is rejected with a clear error if its network was never deployed or has been destroyed", async () => {
  const file = await simulation("first.yaml", 1);
  const message = new RegExp(`the network "${network}" is not deployed: .*${stack}\\. Pass the Network file too`);
  await expect(readExperiment([file], session, { target: "kind" })).rejects.toThrow(message);
  await deploy({ experiment: `${fixtures}/small.yaml` }, undefined);
  await expect(readExperiment([file], session, { target: "kind" })).rejects.toThrow(message);
});

test("a Simulation without a namespace is rejected with a suggested fix", async () => {
  const file = join(folder, "nowhere.yaml");
  await writeFile(file, "apiVersion: keramik.3box.io/v1alpha1\nkind: Simulation\nmetadata: {name: a}\n");
  await expect(readExperiment([file], session)).rejects.toThrow(
    /nowhere\.yaml:3 metadata\.namespace: it names no network.*Write keramik-<network>/,
  );
});
