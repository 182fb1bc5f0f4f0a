import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import type { NetworkInputs } from "../../../../library/components.ts";
import { clusterTarget, Network, Run, Simulation } from "../../../../library/components.ts";
import { defineExperiment } from "../../../../library/index.ts";
import { unknownOutput } from "../../../../pulumi-internals/outputs.ts";
import { replayedState } from "../../../../pulumi-internals/stack-state.ts";
import { pendingValue } from "../../../../schema/files/pending-values.ts";
import { holdName } from "../../../../schema/run/spec.ts";
import type { RenderedResource } from "../../../../stacks/render.ts";
import { render, withoutSecrets } from "../../../../stacks/render.ts";
import { mockExistingResource, sampleSecret } from "../../../../stacks/sample.ts";

const file = "test/e2e/aging-chain.yaml";

/** Previews a program on the state that an earlier graph would leave. */
function preview(program: () => unknown, deployed: readonly RenderedResource[] = []): Promise<RenderedResource[]> {
  const state = deployed.map(({ urn, type, name, inputs }) => ({ urn, type, name, outputs: inputs }));
  return replayedState.run(state, () => render(() => void program(), undefined, mockExistingResource));
}

const ofKind = (graph: readonly RenderedResource[], kind: string) => graph.filter(({ inputs }) => inputs.kind === kind);
const objectUrns = (graph: readonly RenderedResource[]) =>
  graph.flatMap(({ type, urn }) => (type.startsWith("kubernetes:") ? urn : [])).sort();
const membersIn = (graph: readonly RenderedResource[]) =>
  ofKind(graph, "StatefulSet").find(({ name }) => name.endsWith("network-member")) ?? expect.fail("no members");

function simulation(name: string, opts?: pulumi.ComponentResourceOptions): Simulation {
  const experiment = defineExperiment({
    schema: "orrery/v1",
    name,
    network: { system: "kv", replicas: 3 },
    workload: { operations: { put: 1 }, arrival: { rate: "1/s" }, phases: { measure: "5s" } },
  });
  const images = { kv: "example.org/kv:1", driver: "example.org/driver:1", shell: "example.org/shell:1" };
  const target = clusterTarget({ provider: new k8s.Provider(name, {}), images });
  return new Simulation(name, { experiment, target, rootSecret: pulumi.secret(sampleSecret) }, opts);
}

test("any number of networks and simulations share a program", async () => {
  const graph = await preview(() => {
    for (const name of ["first", "secondChain"]) new Network(name, { file });
    for (const name of ["simulation", "other"]) simulation(name);
  });
  expect(new Set(graph.map(({ urn }) => urn)).size).toBe(graph.length);
  expect(new Set(ofKind(graph, "Namespace").map(({ inputs }) => Object(inputs.metadata).name))).toEqual(
    new Set(["orrery-first", "orrery-second-chain", "orrery-simulation", "orrery-other"]),
  );
});

test("the user's transformations reach the children", async () => {
  const label: pulumi.ResourceTransformation = ({ type, props, opts }) =>
    type.endsWith(":StatefulSet") ? { props: { ...props, metadata: { labels: { team: "a" } } }, opts } : undefined;
  const graph = await preview(() => {
    new Network("first", { file }, { transformations: [label] });
    simulation("second", { transformations: [label] });
  });
  const labels = ofKind(graph, "StatefulSet").map(({ inputs }) => Object(inputs.metadata).labels);
  expect(labels).toEqual([{ team: "a" }, { team: "a" }]);
});

describe("inputs", () => {
  test("a preview has every resource although values are unknown, and shows no placeholder", async () => {
    const withValues = (image: pulumi.Input<string>, build: pulumi.Input<string>, cpu: pulumi.Input<string>) =>
      preview(() => new Network("chain", { file, image, env: { BUILD: build }, set: { "network.cpu": cpu } }));
    const unknown = await withValues(unknownOutput(), unknownOutput(), unknownOutput());
    expect(objectUrns(unknown)).toEqual(objectUrns(await withValues("example.org/node:1", "7", "50m")));
    expect(JSON.stringify(unknown)).not.toContain(pendingValue);
    expect(Object(membersIn(unknown).inputs.spec).template.spec.containers[0].image).not.toBeTypeOf("string");
  });

  test("a secret image and a secret variable appear only in secret inputs", async () => {
    const args = { file, image: pulumi.secret("example.org/hidden:1"), env: { TOKEN: pulumi.secret("hunter2") } };
    const graph = await preview(() => new Network("chain", args));
    for (const value of ["example.org/hidden", btoa("hunter2")]) {
      expect(JSON.stringify(graph)).toContain(value);
      expect(JSON.stringify(graph.map(withoutSecrets))).not.toContain(value);
    }
    expect(JSON.stringify(graph)).not.toContain("hunter2");
  });

  test.each<[NetworkInputs, RegExp]>([
    [{}, /either `file` or `experiment`/],
    [{ file, replica: 7 } as NetworkInputs, /^chain replica: there is no such argument.*replicas/],
    [{ file, replicas: 0 }, /network\.replicas/],
    [
      { file, set: { "network.cpu": pulumi.secret("50m") } },
      /only a variable, an image or a chart value .* can be a secret/,
    ],
  ])("invalid arguments are refused with their reason (%#)", async (args, reason) => {
    await expect(preview(() => new Network("chain", args))).rejects.toThrow(reason);
  });
});

test.each([
  ["orrery:taget", "kind", /Unknown key orrery:taget/],
  ["orrery:target", "knd", /^orrery:target: there is no target "knd"/],
])("the stack setting %s: %s is refused", async (key, value, reason) => {
  const program = () => {
    pulumi.runtime.setConfig(key, value);
    new Network("chain", { file });
  };
  await expect(preview(program)).rejects.toThrow(reason);
});

describe("updates", () => {
  const rootSecret = sampleSecret;

  test("a renamed component keeps the names of its resources", async () => {
    const deployed = await preview(() => new Network("firstName", { file, rootSecret }));
    const renamed = await preview(() => new Network("other", { file, rootSecret, name: "first-name" }), deployed);
    expect(objectUrns(renamed)).toEqual(objectUrns(deployed));
  });

  test("each object gets an alias under another parent, also after an interrupted move", async () => {
    // The URNs of mocks name only the direct parent.
    const below = (parents: string, one: RenderedResource) => ({
      ...one,
      urn: one.urn.replace(/::orrery::(orrery:index:Network\$)?/, () => `::orrery::${parents}orrery:index:Network$`),
    });
    const deployed = await preview(() => new Network("chain", { file, rootSecret }));
    const moved = ofKind(deployed, "Namespace").map((one) => below("team:index:Testnet$", one));
    const remaining = deployed.filter(({ inputs }) => inputs.kind !== "Namespace").map((one) => below("", one));
    const aliases: unknown[] = [];
    const record: pulumi.ResourceTransformation = ({ opts }) => void aliases.push(...(opts.aliases ?? []));
    await preview(() => {
      const parent = new pulumi.ComponentResource("team:index:Testnet", "testnet");
      new Network("chain", { file, rootSecret }, { parent, transformations: [record] });
    }, [...moved, ...remaining]);
    expect(aliases).toEqual(expect.arrayContaining(objectUrns(remaining)));
  });

  test("a change that would lose data is refused", async () => {
    const withStorage = (size: string) => () =>
      new Network("chain", { file, rootSecret, set: { "network.volume.storage": size } });
    const deployed = await preview(withStorage("64Mi"));
    await expect(preview(withStorage("32Mi"), deployed)).rejects.toThrow(/cannot shrink to 32Mi/);
    await expect(preview(() => new Network("chain", { file, name: "other" }), deployed)).rejects.toThrow(/name/);
  });
});

describe("runs", () => {
  const faults = [{ at: "2s", for: "2s", kind: "kill" as const, target: { ordinals: [0] } }];
  const hasHoldContainer = (graph: readonly RenderedResource[]) =>
    JSON.stringify(Object(membersIn(graph).inputs.spec).template.spec.initContainers ?? []).includes(holdName);

  test("the network is deployed for the faults of its runs, and a preview has no Job", async () => {
    const graph = await preview(() => new Run("restart", { network: new Network("chain", { file }), faults }));
    expect(hasHoldContainer(graph)).toBe(true);
    expect(hasHoldContainer(await preview(() => new Network("chain", { file })))).toBe(false);
    expect(ofKind(graph, "Job")).toEqual([]);
  });

  test.each([
    [{ fault: faults }, /^restart fault: there is no such argument/],
    [{ faults: [{ ...faults[0], duration: "2s" }] }, /^restart faults\[0\]\.duration: unknown key/],
    [{ network: undefined }, /^restart: a Run needs the Network/],
  ])("a mistake in the arguments names the run (%#)", async (args, reason) => {
    const program = () => new Run("restart", { network: new Network("chain", { file }), ...Object(args) });
    await expect(preview(program)).rejects.toThrow(reason);
  });

  test("a run that is declared too late for that is refused", async () => {
    const program = () => {
      const network = new Network("chain", { file });
      network.namespace.apply(() => new Run("restart", { network, faults }));
    };
    await expect(render(program, () => ({}))).rejects.toThrow(/not deployed for the faults.*prepareFor/s);
  });
});
