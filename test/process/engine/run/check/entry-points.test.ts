/**
 * Applies the same changes to every system through every entry point. The cluster and Pulumi's engine are stubs, so this
 * proves what is accepted and refused. test/e2e/pulumi-data.test.ts covers the real engine.
 */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { stringify } from "yaml";
import { createReporter } from "../../../../../engine/events.ts";
import { withStackLocks } from "../../../../../engine/network/locks.ts";
import { clusterChecks, planChecks } from "../../../../../engine/run/check/checks.ts";
import type { Caller } from "../../../../../engine/run/check/proposal.ts";
import { deployNetwork } from "../../../../../engine/run/run.ts";
import { sessionOf } from "../../../../../engine/session.ts";
import { clusterTarget, Network, Simulation } from "../../../../../library/components.ts";
import { deploy } from "../../../../../library/index.ts";
import { knownValue } from "../../../../../pulumi-internals/outputs.ts";
import type { StateResources } from "../../../../../pulumi-internals/stack-state.ts";
import { messageOf } from "../../../../../schema/errors.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { builtInSystems } from "../../../../../schema/systems/index.ts";
import { sampleSecret } from "../../../../../stacks/sample.ts";
import { sliceOf } from "../../../../support/slice.ts";
import { deployedState, fakeHome, fakePulumi } from "../../../../support/stubs/fake-pulumi.ts";
import type { StubCluster } from "../../../../support/stubs/stub-cluster.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";
import { runOnStubEngine } from "../../../../support/stubs/stub-engine.ts";

const name = `entry-${process.pid}`;
const namespace = `orrery-${name}`;
const context = "stub";
const stack = `${name}-context-${context}`;
const imageNames = ["driver", "shell", "kv", "goquorum", "quorum-agent", "ceramic", "kubo", "dht", "mesh"];
const images = Object.fromEntries(imageNames.map((image) => [image, `example.org/${image}:1`]));

type Section = Record<string, unknown>;

interface SystemCase {
  readonly network: Section;
  readonly operation: string;
  readonly accepted: Readonly<Record<string, Section>>;
  readonly refused: Readonly<Record<string, readonly [Section, string]>>;
}

const shrinks = "a volume of 256Mi cannot shrink to 128Mi.";
const custom = { image: "example.org/node:1", ports: { http: 80 }, operations: { read: { get: "/" } } };
const ceramicGroups = (storage: string) => ({ groups: [{ storage, ipfs: { kind: "go" } }] });

const systems: Readonly<Record<string, SystemCase>> = {
  kv: {
    network: { replicas: 3, storage: "256Mi" },
    operation: "put",
    accepted: { "more members": { replicas: 5 } },
    refused: { "a smaller volume": [{ storage: "128Mi" }, shrinks] },
  },
  quorum: {
    network: { consensus: "raft", nodes: 6, storage: "256Mi" },
    operation: "transfer",
    accepted: { "more members": { nodes: 7 }, "fewer members that keep a quorum": { nodes: 4 } },
    refused: {
      "too few members": [{ nodes: 2 }, "with only 2 of them the chain would halt permanently."],
      "another consensus": [{ consensus: "qbft" }, "was created with raft and cannot be used with qbft."],
    },
  },
  ceramic: {
    network: { replicas: 2, ...ceramicGroups("256Mi") },
    operation: "create",
    accepted: { "more members": { replicas: 3 } },
    refused: { "a smaller volume": [ceramicGroups("128Mi"), shrinks] },
  },
  dht: {
    network: { fleets: [{ name: "default", count: 4 }] },
    operation: "provide",
    accepted: { "more members": { fleets: [{ name: "default", count: 6 }] } },
    refused: {},
  },
  mesh: {
    network: { peers: 4 },
    operation: "write",
    accepted: { "more members": { peers: 6 } },
    refused: {},
  },
  custom: {
    network: { ...custom, replicas: 2, volume: { path: "/data", storage: "256Mi" } },
    operation: "read",
    accepted: { "another image": { image: "example.org/node:2" } },
    refused: {
      "a smaller volume": [{ volume: { path: "/data", storage: "128Mi" } }, shrinks],
      "a volume that cannot grow": [{ volume: { path: "/data", storage: "1Gi" } }, "cannot grow from 256Mi to 1Gi"],
      "a missing Secret": [{ env: { TOKEN: { secret: "team/token", key: "a" } } }, "secret team/token: none"],
    },
  },
};

/** The state of a stack, and the cluster. */
interface World {
  readonly state: StateResources;
  readonly members: unknown;
  readonly cluster: StubCluster;
}

const empty: World = { state: [], members: [], cluster: {} };

let folder: string;
let messages: string[];
beforeEach(async () => {
  folder = await fakeHome();
  messages = [];
  onTestFinished(() => rm(join("stacks", `Pulumi.${stack}.yaml`), { force: true }));
});

async function writeExperiment(system: string, changes: Section = {}): Promise<string> {
  const { network, operation } = systems[system] ?? expect.fail(system);
  const workload = { operations: { [operation]: 1 }, arrival: { users: 1 }, phases: { measure: "10s" } };
  const file = join(folder, "experiment.yaml");
  const section = { system, ...network, ...changes };
  await writeFile(file, stringify({ schema: "orrery/v1", name, network: section, workload }));
  return file;
}

async function connect({ cluster }: World): Promise<string> {
  const kubeconfig = await writeKubeconfig(join(folder, "kubeconfig"), context, await stubCluster(cluster));
  vi.stubEnv("KUBECONFIG", kubeconfig);
  return kubeconfig;
}

async function openStack(world: World): Promise<void> {
  const kubeconfig = await connect(world);
  const access = { kubeconfig: world.state.length > 0 ? kubeconfig : undefined, context };
  const state = deployedState(stack, { name: namespace, uid: "1b6a" }, access);
  Object.assign(Object(state.deployment.resources[0]?.outputs), { members: world.members });
  await fakePulumi(folder, state);
  const settings = stringify({ config: { "orrery:rootSecret": { secure: "v1:00" } } });
  await writeFile(join("stacks", `Pulumi.${stack}.yaml`), settings);
}

async function runProgram(program: () => unknown, world: World, isPreview = false): Promise<StateResources> {
  await connect(world);
  const config = { "orrery:context": context, "orrery:images": JSON.stringify(images) };
  return await runOnStubEngine(program, { state: world.state, isPreview, config, log: (text) => messages.push(text) });
}

const network = (file: string) => new Network(name, { file, rootSecret: sampleSecret });

interface EntryPoint {
  readonly caller: Caller;
  apply(file: string, world: World): Promise<unknown>;
}

const entryPoints = {
  command: {
    caller: "command",
    async apply(file, world) {
      await openStack(world);
      const loaded = await loadExperiment(file);
      const session = sessionOf(createReporter(() => {}));
      await withStackLocks((locks) => deployNetwork(loaded, { context, image: images }, locks, session));
    },
  },
  library: {
    caller: "command",
    async apply(file, world) {
      await openStack(world);
      await (await deploy(file, { context, image: images })).destroy();
    },
  },
  Network: { caller: "update", apply: (file, world) => runProgram(() => network(file), world) },
  "Network in a preview": { caller: "preview", apply: (file, world) => runProgram(() => network(file), world, true) },
  Simulation: {
    caller: "update",
    async apply(file, world) {
      const { experiment } = await loadExperiment(file);
      await runProgram(() => {
        const target = clusterTarget({ provider: new k8s.Provider("mine", { context }), images });
        new Simulation(name, { experiment, target, rootSecret: pulumi.secret(sampleSecret) });
      }, world);
    },
  },
} as const satisfies Record<string, EntryPoint>;

type EntryName = keyof typeof entryPoints;

/** `deploy()` always creates a new network, so it refuses every change. */
const updating: readonly EntryName[] = ["command", "Network", "Network in a preview", "Simulation"];
/** A first preview contacts no cluster. */
const creating: readonly EntryName[] = ["command", "library", "Network", "Simulation"];

/** Returns the error of each entry point, or "accepted". */
async function outcomesOf(names: readonly EntryName[], file: string, world: World): Promise<Record<string, string>> {
  const outcomes: Record<string, string> = {};
  for (const one of names) outcomes[one] = await entryPoints[one].apply(file, world).then(() => "accepted", messageOf);
  return outcomes;
}

const same = (names: readonly EntryName[], outcome: unknown) => Object.fromEntries(names.map((one) => [one, outcome]));

/** Returns the world after a system's first deployment. */
async function deployed(system: string): Promise<World> {
  const file = await writeExperiment(system);
  let members: unknown;
  const state = await runProgram(async () => {
    members = await knownValue(network(file).members);
  }, empty);
  const objects = (kind: string) => state.map(({ outputs }) => Object(outputs)).filter((one) => one.kind === kind);
  const statefulsets = objects("StatefulSet").map((set) => ({ ...set, status: { readyReplicas: 1 } }));
  const persistentvolumeclaims = statefulsets.flatMap(({ metadata, spec }) =>
    (spec.volumeClaimTemplates ?? []).map((claim: { metadata: { name: string } }) => ({
      ...claim,
      metadata: { name: `${claim.metadata.name}-${metadata.name}-0` },
    })),
  );
  const items = { statefulsets, persistentvolumeclaims, configmaps: objects("ConfigMap") };
  return { state, members, cluster: { namespaces: { [namespace]: "1b6a" }, items } };
}

test("the table has every system", () => {
  expect(Object.keys(systems).sort()).toEqual([...builtInSystems].sort());
});

describe.each(Object.entries(systems))("%s", (system, { accepted, refused }) => {
  test("every entry point accepts a new network", async () => {
    expect(await outcomesOf(creating, await writeExperiment(system), empty)).toEqual(same(creating, "accepted"));
  });

  test.each(Object.entries(accepted))("every entry point accepts %s", async (_, changes) => {
    const world = await deployed(system);
    expect(await outcomesOf(updating, await writeExperiment(system, changes), world)).toEqual(
      same(updating, "accepted"),
    );
  });

  test.each(Object.entries(refused))("every entry point refuses %s", async (_, [changes, reason]) => {
    const world = await deployed(system);
    const outcomes = await outcomesOf(updating, await writeExperiment(system, changes), world);
    expect(outcomes).toEqual(same(updating, expect.stringContaining(reason)));
    expect(outcomes.Network).not.toMatch(/(pulumi|orrery) destroy/);
  });

  test("every entry point refuses to replace it with another system", async () => {
    const world = await deployed(system);
    const file = await (system === "kv" ? writeExperiment("mesh") : writeExperiment("kv"));
    const reason = `the data on the volumes was created with ${system} and cannot be used with`;
    expect(await outcomesOf(updating, file, world)).toEqual(same(updating, expect.stringContaining(reason)));
  });
});

describe.each(sliceOf(Object.keys(systems), 2))("for %s", (system) => {
  test("every entry point refuses the namespace of another stack's network", async () => {
    const world = { ...empty, cluster: (await deployed(system)).cluster };
    const reason = `the namespace ${namespace} holds a network that this stack did not create.`;
    const outcomes = await outcomesOf(creating, await writeExperiment(system), world);
    expect(outcomes).toEqual(same(creating, expect.stringContaining(reason)));
  });

  test("the library refuses to replace a deployed network", async () => {
    const world = await deployed(system);
    await expect(entryPoints.library.apply(await writeExperiment(system), world)).rejects.toThrow(/keeps its data/);
  });

  test("a full cluster stops the command, and causes a warning in a program that may add nodes", async () => {
    const world = { ...empty, cluster: { items: { nodes: [] } } };
    const reason = expect.stringContaining("room: 0.00 CPU, 0 MiB, 0 pods left");
    expect(await outcomesOf(creating, await writeExperiment(system), world)).toEqual({
      ...same(["command", "library"], reason),
      ...same(["Network", "Simulation"], "accepted"),
    });
    expect(messages.filter((text) => text.startsWith("room"))).toEqual([reason, reason]);
  });
});

test.each(Object.keys(entryPoints) as EntryName[])(
  "%s runs every check that it does not skip for a reason",
  async (entry) => {
    const { caller, apply } = entryPoints[entry];
    const world = entry === "library" ? empty : await deployed("kv");
    const list = [...planChecks, ...clusterChecks];
    const expected = list.filter(({ skippedBy }) => !skippedBy?.[caller]).map(({ check }) => check.name);
    const called: string[] = [];
    for (const one of list) {
      const { name } = one.check;
      vi.spyOn(one, "check").mockImplementation(async () => void called.push(name));
    }
    onTestFinished(() => void vi.restoreAllMocks());
    await apply(await writeExperiment("kv"), world);
    expect(called).toEqual(expected);
  },
);

test.each([
  "engine/run/set-up.ts",
  "library/network.ts",
  "library/pulumi/checks.ts",
  "stacks/component/stored-data.ts",
])("%s has no check of its own", async (file) => {
  expect(await readFile(file, "utf8")).not.toMatch(/\brequire[A-Z]|\bthrow (new|\w+\()/);
});

test("a Network warns that it ignores a ttl", async () => {
  const file = await writeExperiment("kv");
  await runProgram(() => new Network(name, { file, set: { ttl: "1h" } }), empty, true);
  expect(messages).toContainEqual(expect.stringContaining("`ttl` has no effect in a Network"));
});
