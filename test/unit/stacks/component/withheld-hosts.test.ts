import type { V1Ingress } from "@kubernetes/client-node";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { routesOf } from "../../../../components/kubernetes/ingress-hosts.ts";
import { inSlot } from "../../../../engine/studies/slots/slot-names.ts";
import { knownValue } from "../../../../pulumi-internals/outputs.ts";
import { type LoadedExperiment, loadExperiment } from "../../../../schema/load.ts";
import { declareNetwork } from "../../../../stacks/component/declare-network.ts";
import { NetworkResource } from "../../../../stacks/component/network-resource.ts";
import { withholdHosts } from "../../../../stacks/component/withheld-hosts.ts";
import { type RenderedResource, render } from "../../../../stacks/render.ts";
import { sampleTarget } from "../../../../stacks/sample.ts";
import { targetTraits } from "../../../../targets/registry.ts";
import { allIngressesPath, ingressIn } from "../../../support/ingresses.ts";
import { connectToStub, type StubCluster } from "../../../support/stubs/stub-cluster.ts";

const type = "kubernetes:networking.k8s.io/v1:Ingress";
const ingressesOf = (graph: readonly RenderedResource[]): V1Ingress[] =>
  graph.filter((resource) => resource.type === type).map(({ inputs }) => inputs);
const hostsOf = (ingresses: readonly V1Ingress[]) => ingresses.flatMap(routesOf).map(({ host }) => host);
const created = () => ({});

async function declare(loaded: LoadedExperiment) {
  const traits = await targetTraits("local");
  let urls: unknown;
  const graph = await render(async () => {
    const request = { loaded, traits, createTarget: async () => sampleTarget(traits) };
    const steps = { declare: (parent: pulumi.Resource) => declareNetwork(parent, "network", request) };
    urls = await knownValue(new NetworkResource("test:index:Network", "network", steps).urls);
  }, created);
  return { ingresses: ingressesOf(graph), urls };
}

test.each([
  [
    "custom.yaml",
    { "network.ports.web": "8000", "network.ingress": "{web: {host: a.example.org, tls: {}}}" },
    ["a.example.org"],
    { "members-web": "https://a.example.org/" },
  ],
  [
    "quorum.yaml",
    { observe: "{prometheus: true, ingress: example.org}" },
    ["", "prometheus.example.org"],
    { prometheus: "http://prometheus.example.org/" },
  ],
])("only the first slot of %s claims its hosts", async (file, changes, hosts, urls) => {
  const loaded = await loadExperiment(`examples/${file}`, changes);
  const first = await declare(inSlot(loaded, 1));
  expect(hostsOf(first.ingresses).sort()).toEqual(hosts);
  expect(first.urls).toEqual(urls);

  const copies = [await declare(inSlot(loaded, 2)), await declare(inSlot(loaded, 3))];
  const ingresses = copies.flatMap((copy) => copy.ingresses);
  expect(new Set(hostsOf(ingresses).filter((host) => host.endsWith(".invalid"))).size).toBe(2 * hosts.length);
  expect(ingresses.flatMap(({ spec }) => spec?.tls ?? [])).toEqual([]);
  expect(copies.map((copy) => copy.urls)).toEqual([{}, {}]);
});

describe("an Ingress that any component creates", async () => {
  const { experiment } = await loadExperiment("examples/kv.yaml");
  const namespace = "orrery-kv";
  const withRival = { items: { ingresses: [ingressIn("other")] } };

  interface Situation {
    readonly cluster?: StubCluster;
    readonly before?: V1Ingress;
    readonly isCopy?: boolean;
  }

  async function deploy(spec: object, { cluster, before, isCopy = false }: Situation): Promise<V1Ingress> {
    const state = before === undefined ? [] : [{ urn: "web", type, name: "web", outputs: before }];
    const config = cluster && (await connectToStub(cluster));
    const transformations = [withholdHosts({ experiment, isCopy }, state, async () => config)];
    const graph = await render(() => {
      const parent = new pulumi.ComponentResource("test:index:System", "system", {}, { transformations });
      new k8s.networking.v1.Ingress("web", { metadata: { name: "web" }, spec: pulumi.output(spec) }, { parent });
    }, created);
    return ingressesOf(graph)[0] ?? {};
  }
  const withoutHost = ingressIn(namespace);
  const placeholder = expect.stringMatching(/^\w+\.orrery-kv\.\w+\.invalid$/);

  test("gets a placeholder and a warning if another namespace also has one without a host", async () => {
    // With an engine, a warning waits until its resource is registered.
    const warnings = vi.spyOn(pulumi.log, "warn").mockImplementation(async (_, resource) => {
      await knownValue(resource?.urn);
    });
    onTestFinished(() => warnings.mockRestore());
    expect(hostsOf([await deploy(withoutHost.spec, { cluster: withRival })])).toEqual([placeholder]);
    expect(warnings.mock.calls[0]?.[0]).toContain("web has no URL, because an Ingress in other also has no host");
  });

  test.each<[string, Situation]>([
    ["the other Ingress has a host", { cluster: { items: { ingresses: [ingressIn("other", "a.example.org")] } } }],
    ["it is already deployed without a host", { cluster: withRival, before: withoutHost }],
    ["the user may not list Ingresses", { cluster: { ...withRival, forbidden: [allIngressesPath] } }],
  ])("stays as written if %s", async (_, situation) => {
    expect((await deploy(withoutHost.spec, situation)).spec).toEqual(withoutHost.spec);
  });

  test("keeps its placeholder in a replay, and loses it in an update once the other Ingress is gone", async () => {
    const before = ingressIn(namespace, "a.orrery-kv.taken.invalid");
    expect(hostsOf([await deploy(withoutHost.spec, { before })])).toEqual([placeholder]);
    expect(hostsOf([await deploy(withoutHost.spec, { before, cluster: {} })])).toEqual([""]);
  });

  test("of a copy stays without its host in an update that does not come from the study", async () => {
    const { spec } = ingressIn(namespace, "a.example.org");
    const before = await deploy(spec, { isCopy: true });
    expect(hostsOf([before])).toEqual([placeholder]);
    expect(await deploy(spec, { before, cluster: {} })).toEqual(before);
  });

  test("of a copy has no default backend", async () => {
    const ingress = await deploy({ defaultBackend: { service: { name: "web" } } }, { isCopy: true });
    expect(ingress.spec?.defaultBackend).toBeUndefined();
    expect(hostsOf([ingress])).toEqual([placeholder]);
  });
});
