import * as pulumi from "@pulumi/pulumi";
import { describe, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { dhtBootstrapName } from "../../../../components/dht/dht-plan.ts";
import type { NetworkInputs } from "../../../../library/components.ts";
import { Network, Run } from "../../../../library/components.ts";
import type { RunChanges } from "../../../../library/network-types.ts";
import { fieldsOfRun } from "../../../../library/overrides.ts";
import { loaderOf } from "../../../../library/pulumi/network-inputs.ts";
import schema from "../../../../library/pulumi/schema.json" with { type: "json" };
import { addSystem } from "../../../../schema/experiment.ts";
import { builtInSystems, systemOf, systems } from "../../../../schema/systems/index.ts";
import { defineSystem, nodeSelectorTerms, type SystemDefinition } from "../../../../schema/systems/system.ts";
import { InputResolver } from "../../../../stacks/component/inputs.ts";
import { render } from "../../../../stacks/render.ts";
import { mockExistingResource } from "../../../../stacks/sample.ts";

const keramik = ["test/fixtures/keramik/small.yaml", "test/fixtures/keramik/basic.yaml"];
const example = (system: string) => `examples/${system}.yaml`;
const experimentOf = async (args: NetworkInputs) => (await loaderOf("x", args, new InputResolver()))().experiment;
const preview = (program: () => unknown) => render(() => void program(), undefined, mockExistingResource);

/** Returns the containers of the members that run an image, once for each pod. */
async function containersWith(image: string, args: NetworkInputs): Promise<{ env?: unknown }[]> {
  const graph = await preview(() => new Network("x", { ...args, image }));
  return graph
    .filter(({ inputs }) => inputs.kind === "StatefulSet" && Object(inputs.metadata).name !== dhtBootstrapName)
    .flatMap(({ inputs }) => {
      const { replicas, template } = Object(inputs.spec);
      return Array(replicas)
        .fill(template.spec.containers.filter((one: { image: string }) => one.image === image))
        .flat();
    });
}

describe.each<[string, NetworkInputs]>([
  ...builtInSystems.map((system): [string, NetworkInputs] => [system, { file: example(system) }]),
  ["ceramic with two groups", { file: example("ceramic"), set: { "network.groups": [{ weight: 2 }, {}] } }],
  ["Keramik's Network", { file: "test/fixtures/keramik/small.yaml" }],
  ["Keramik's Network and Simulation", { file: keramik }],
])("%s", (_, args) => {
  test("`replicas` is the number of members, and each of them runs `image`", async () => {
    const { network } = await experimentOf({ ...args, replicas: 7 });
    expect(systemOf(network).members(network)).toBe(7);
    expect(await containersWith("example.org/member:1", { ...args, replicas: 7 })).toHaveLength(7);
  });
});

test("a run keeps the faults and objectives of the network's `set`, unless it has its own", async () => {
  const set = { faults: [], objectives: [{ metric: "lost_writes", max: 0 }] };
  const load = await loaderOf("x", { file: example("kv"), set }, new InputResolver());
  expect(load({ faults: undefined, objectives: undefined }).experiment).toMatchObject(set);
  expect(load({ objectives: [] }).experiment).toMatchObject({ faults: [], objectives: [] });
});

test.each(["custom", "ceramic"])("`env` reaches the members of %s", async (system) => {
  const [member] = await containersWith("example.org/member:1", { file: example(system), env: { BUILD: "1.10" } });
  expect(member?.env).toContainEqual({ name: "BUILD", value: "1.10" });
});

test.each<[NetworkInputs, RegExp]>([
  ...["kv", "quorum", "dht", "mesh"].map((system): [NetworkInputs, RegExp] => [
    { file: example(system), env: { BUILD: "1" } },
    /network\.env\.BUILD: the system \w+ has no such setting for its members\. Set one of the fields of network: .*image/,
  ]),
  [{ file: keramik, env: { TOKEN: pulumi.secret("hunter2") } }, /cannot be a secret.*pulumi\.unsecret/],
  [{ file: example("dht"), replicas: 2 }, /2 members cannot be divided in the proportion 8:8:8.*network\.fleets/],
  [{ file: [] }, /either `file` or `experiment`/],
])("an argument that cannot work is refused with an alternative (%#)", async (args, reason) => {
  await expect(experimentOf(args)).rejects.toThrow(reason);
});

test("`replicas` keeps the proportions of the fleets, also of those in `set`", async () => {
  const fleets = [
    { name: "many", count: 3 },
    { name: "few", count: 1, client: "fullrt" },
  ];
  const { network } = await experimentOf({
    file: example("dht"),
    replicas: 12,
    set: { "network.fleets": fleets, "network.fleets[0].client": "optprov" },
  });
  expect(network).toMatchObject({
    fleets: [
      { count: 9, client: "optprov" },
      { count: 3, client: "fullrt" },
    ],
  });
});

describe("the system of a package", () => {
  type MemberFields = NonNullable<SystemDefinition<"ring", never, never>["memberFields"]>;

  function ringExperiment(field: string, memberFields: MemberFields = {}) {
    const network = z.strictObject({ system: z.literal("ring"), nodeSelectorTerms, [field]: z.int().default(3) });
    const definition = {
      system: "ring",
      title: "Ring",
      roles: ["member"],
      operations: ["ping"],
      writes: [],
      faults: [],
    };
    addSystem(
      defineSystem({
        ...definition,
        judged: {},
        network,
        memberFields,
        members: (section: never) => section[field],
        holders: () => ({}),
      } as never) as never,
    );
    onTestFinished(() => void Reflect.deleteProperty(systems, "ring"));
    const workload = { operations: { ping: 1 }, arrival: { rate: "1/s" }, phases: { measure: "5s" } };
    return experimentOf({
      experiment: { schema: "orrery/v1", name: "ring", network: { system: "ring" }, workload } as never,
      replicas: 7,
    });
  }

  test("gets `replicas` in its field of that name, or in the field that its definition names", async () => {
    expect((await ringExperiment("replicas")).network).toMatchObject({ replicas: 7 });
    const redirected = await ringExperiment("size", { replicas: (count) => ({ "network.size": count }) });
    expect(redirected.network).toMatchObject({ size: 7 });
  });

  test("refuses `replicas` otherwise, and lists its fields", async () => {
    await expect(ringExperiment("size")).rejects.toThrow(/the system ring has no such setting.*size/);
  });
});

test("a Run on Keramik's files replaces their faults, workload and objectives", async () => {
  const changes = {
    faults: [{ at: "10s", for: "5s", kind: "partition", links: { isolate: { ordinals: [0] } } }],
    workload: { phases: { measure: "60s" } },
    objectives: [{ metric: "success_ratio", min: 0.9 }],
  } satisfies RunChanges;
  const graph = await preview(() => new Run("load", { network: new Network("x", { file: keramik }), ...changes }));
  expect(graph.map(({ inputs }) => inputs.kind)).toContain("DaemonSet");
  const load = await loaderOf("x", { file: keramik }, new InputResolver());
  expect(load(fieldsOfRun(changes)).experiment).toMatchObject({
    name: "x",
    faults: [{ kind: "partition" }],
    workload: { arrival: { users: 10 }, phases: { measure: 60_000 } },
    objectives: [{ metric: "success_ratio" }],
  });
});

test("the schema for other languages accepts `file` as one path and as a list", () => {
  expect(schema.resources["orrery:index:Network"].inputProperties.file).toMatchObject({ $ref: "pulumi.json#/Any" });
});
