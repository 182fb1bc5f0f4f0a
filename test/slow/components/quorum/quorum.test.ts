import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { groupKey, memberKey } from "../../../../components/kubernetes/identity.ts";
import { keyGroups, keyPurposeOf } from "../../../../components/quorum/keys.ts";
import { QuorumNetwork } from "../../../../components/quorum/quorum.ts";
import { InputError } from "../../../../schema/errors.ts";
import type { QuorumSection } from "../../../../schema/systems/quorum-network.ts";
import { type RenderedResource, render } from "../../../../stacks/render.ts";
import { sampleGraph, sampleTarget } from "../../../../stacks/sample.ts";
import { resourceRequirementsOf } from "../../../../targets/preflight/resource-requirements.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

const experiment = await loadExample("quorum", "quorum.yaml");
const rootSecret = "5e".repeat(32);
const graphOf = (changes: Partial<QuorumSection>): Promise<RenderedResource[]> =>
  sampleGraph({ ...experiment, network: { ...experiment.network, ...changes } }, { run: "a", rootSecret });
const inputsOf = (graph: readonly RenderedResource[], name: string) => {
  const found = graph.find((resource) => resource.name === name);
  if (found === undefined) throw new Error(`there is no ${name} among ${graph.map((resource) => resource.name)}`);
  return found.inputs;
};
const dataOf = (graph: readonly RenderedResource[], kind: string) => {
  const [found] = [...objectsOf(graph)].filter(([key]) => key.startsWith(`ConfigMap quorum-${kind}`));
  return found?.[1].data as Record<string, string>;
};

describe("the resource graph of a quorum network", () => {
  test("has the same objects for any number of nodes", async () => {
    const small = await graphOf({ nodes: 1 });
    const large = await graphOf({ nodes: 12 });
    expect(large.map(({ urn }) => urn)).toEqual(small.map(({ urn }) => urn));
    expect(small.length).toBeLessThanOrEqual(45);
  });

  test.each(["none", "constellation", "tessera"] as const)(
    "with privacy %s, marks every key as secret and exposes no root, group or member key outside Secrets",
    async (privacy) => {
      const graph = await graphOf({ privacy });
      const isSecret = ({ type }: RenderedResource): boolean => type === "kubernetes:core/v1:Secret";
      for (const { secrets } of graph.filter(isSecret)) expect(secrets).toEqual(["stringData"]);
      const rest = JSON.stringify(graph.filter((resource) => !isSecret(resource)));
      expect(rest).not.toContain(rootSecret);
      for (const group of keyGroups) {
        const key = groupKey(rootSecret, "quorum", group);
        expect(rest).not.toContain(key);
        for (let ordinal = 0; ordinal < 5; ordinal++) {
          for (const purpose of [keyPurposeOf(key, group, ordinal), "x25519"]) {
            expect(rest).not.toContain(memberKey(key, group, ordinal, purpose));
          }
        }
      }
    },
  );

  test("gives the drivers, nodes, bootnode and transaction managers only their respective keys", async () => {
    const graph = await graphOf({ privacy: "constellation" });
    const secretData = (name: string) => inputsOf(graph, name).stringData;
    const key = (group: string) => groupKey(rootSecret, "quorum", group);
    expect(secretData("network-identity")).toEqual({ "group-key": key("node") });
    expect(secretData("network-bootnode-identity")).toEqual({ "group-key": key("bootnode") });
    expect(secretData("network-ptm-identity")).toEqual({ "group-key": key("ptm") });
    expect(secretData("network-credentials")).toEqual({ "accounts-key": key("account"), accounts: "64" });
    const mounted = JSON.stringify(inputsOf(graph, "run-driver").spec);
    expect(mounted).toContain('"secretName":"quorum-credentials"');
    expect(mounted).not.toContain("quorum-identity");
  });

  test("keeps the genesis ConfigMap name and the pod template when nodes are added", async () => {
    const before = await graphOf({ nodes: 4 });
    const after = await graphOf({ nodes: 6 });
    const template = (graph: RenderedResource[]) =>
      (inputsOf(graph, "network-nodes").spec as { template: object }).template;
    expect(template(after)).toEqual(template(before));
    const genesisNames = (graph: RenderedResource[]) =>
      [...objectsOf(graph).keys()].filter((key) => key.includes("genesis"));
    expect(genesisNames(after)).toEqual(genesisNames(before));
  });

  test("uses a different genesis ConfigMap name for each chain configuration", async () => {
    const names = [];
    const deterministic = { deterministic: true };
    for (const [changes, seed] of [
      [{}, 1],
      [{ chainId: 7 }, 1],
      [{ blockPeriod: 2000 }, 1],
      [{ consensus: "clique" }, 1],
      [{ consensus: "clique", client: "geth" }, 1],
      [deterministic, 1],
      [deterministic, 2],
    ] as const) {
      const network = { ...experiment.network, ...changes };
      const objects = objectsOf(await sampleGraph({ ...experiment, network, seed }, { rootSecret }));
      names.push([...objects.keys()].filter((key) => key.includes("genesis")).join());
    }
    expect(new Set(names).size).toBe(names.length);
  });

  test("counts only validators, not observers, when it computes the PodDisruptionBudget", async () => {
    for (const [changes, maxUnavailable] of [
      [{ nodes: 8, validators: 4 }, 1],
      [{ nodes: 7 }, 2],
      [{ nodes: 1 }, 0],
    ] as const) {
      expect(inputsOf(await graphOf(changes), "network-quorum").spec).toMatchObject({ maxUnavailable: maxUnavailable });
    }
  });

  test("derives the keys of a deterministic network from the seed, not from the stack's secret", async () => {
    const network = { ...experiment.network, deterministic: true };
    const networkFiles = [];
    for (const settings of [
      { rootSecret, seed: 1 },
      { rootSecret: "77".repeat(32), seed: 1 },
      { rootSecret, seed: 2 },
    ]) {
      networkFiles.push(
        dataOf(await sampleGraph({ ...experiment, network, seed: settings.seed }, settings), "network"),
      );
    }
    expect(networkFiles[1]).toEqual(networkFiles[0]);
    expect(networkFiles[2]).not.toEqual(networkFiles[0]);
  });

  test("assigns fixed addresses to the Services, and rejects addresses outside the cluster's range", async () => {
    const addresses = { bootnode: "198.19.0.100", nodes: "198.19.0.99" };
    const graph = await graphOf({ addresses });
    expect(inputsOf(graph, "network-bootnode-service").spec).toMatchObject({ clusterIP: "198.19.0.100" });
    expect(inputsOf(graph, "network-node-service").spec).toMatchObject({ clusterIP: "198.19.0.99" });
    const outOfRange = graphOf({ addresses: { nodes: "10.96.0.99" } });
    await expect(outOfRange).rejects.toBeInstanceOf(InputError);
    await expect(outOfRange).rejects.toThrow(/network\.addresses\.nodes = "10\.96\.0\.99".*198\.19\.0\.0\/17/);
  });

  test("with layout set-per-node, gives each StatefulSet a separate claim and a distinct selector", async () => {
    const graph = await graphOf({ layout: "set-per-node", nodes: 3 });
    const sets = graph
      .filter(({ type }) => type.endsWith(":StatefulSet"))
      .map(({ inputs }) => inputs as unknown as NodeSet);
    expect(sets.map(({ metadata }) => metadata.name)).toEqual(["node-set-1", "node-set-2", "node-set-3"]);
    expect(new Set(sets.map(({ spec }) => JSON.stringify(spec.selector))).size).toBe(3);
    for (const [index, { spec }] of sets.entries()) {
      expect(spec.template.metadata.labels).toMatchObject(spec.selector.matchLabels);
      expect(spec.template.spec.volumes).toContainEqual({
        name: "data",
        persistentVolumeClaim: { claimName: `node-${index + 1}-pv-claim` },
      });
      expect(spec).not.toHaveProperty("volumeClaimTemplates");
    }
    const claims = graph.filter(({ name }) => name.startsWith("network-claim-"));
    expect(claims).toHaveLength(3);
    expect(dataOf(graph, "network")["network.json"]).toContain('"host": "node-set-2-0.quorum.');
  });

  test("with layout set-per-node and volumes, binds each claim to a dedicated, retained local volume", async () => {
    const volumes = { path: "/data", hosts: ["one", "two"] };
    const graph = await graphOf({ layout: "set-per-node", nodes: 3, volumes });
    const createdVolumes = [0, 1, 2].map(
      (ordinal) => inputsOf(graph, `network-volume-${ordinal}`) as unknown as Volume,
    );
    expect(createdVolumes.map(({ spec }) => spec.local.path)).toEqual([
      "/data/qdata_1",
      "/data/qdata_2",
      "/data/qdata_3",
    ]);
    const hosts = createdVolumes.map(
      ({ spec }) => spec.nodeAffinity.required.nodeSelectorTerms[0]?.matchExpressions[0]?.values,
    );
    expect(hosts).toEqual([["one"], ["two"], ["one"]]);
    expect(createdVolumes.map(({ spec }) => spec.persistentVolumeReclaimPolicy)).toEqual([
      "Retain",
      "Retain",
      "Retain",
    ]);
    expect(new Set(createdVolumes.map(({ metadata }) => metadata.name)).size).toBe(3);
    for (const [ordinal, { metadata, spec }] of createdVolumes.entries()) {
      expect(inputsOf(graph, `network-claim-${ordinal}`).spec).toMatchObject({
        volumeName: metadata.name,
        storageClassName: spec.storageClassName,
      });
    }
  });

  test("requires no StorageClass for nodes that use local volumes", async () => {
    const volumes = { path: "/data", hosts: ["one"] };
    expect(resourceRequirementsOf(await graphOf({ layout: "set-per-node", nodes: 3, volumes })).storageClasses).toEqual(
      [""],
    ); // The results volume uses the default StorageClass.
  });

  describe("if the cluster can pull images", () => {
    const graphWithPulls = (changes: Partial<QuorumSection>) => {
      const network = { ...experiment.network, ...changes };
      return sampleGraph({ ...experiment, network }, { rootSecret, target: { pullsImages: true } });
    };
    const podOf = (graph: readonly RenderedResource[]) =>
      (inputsOf(graph, "network-nodes").spec as unknown as NodeSet["spec"]).template.spec;

    test("runs Tessera as the transaction manager, with a generated configuration and keys in a memory volume", async () => {
      const graph = await graphWithPulls({ privacy: "tessera", nodes: 3 });
      const { "tessera.json": document = "", "ptm.json": managers = "" } = dataOf(graph, "network");
      await expect(document).toMatchFileSnapshot("../../../golden/tessera.json");
      const urls = (JSON.parse(managers) as { readonly peers: readonly { readonly url: string }[] }).peers;
      expect((JSON.parse(document) as { readonly peer: unknown }).peer).toEqual(urls.map(({ url }) => ({ url })));
      const { initContainers, containers, volumes } = podOf(graph);
      expect(initContainers.map(({ name }) => name)).toEqual(["agent", "ptm-configuration"]);
      expect(containers.map(({ image }) => image)).toEqual([
        "orrery.dev/goquorum:0123456789ab",
        "orrery.dev/tessera:0123456789ab",
        "orrery.dev/shell:0123456789ab",
      ]);
      expect(containers[1]).toMatchObject({ args: ["-configfile", "/run/ptm/tessera.json"] });
      expect(JSON.stringify(containers[1])).not.toContain("ptm-identity");
      expect(volumes).toContainEqual({ name: "ptm", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } });
    });

    test.each([
      ["for privacy: constellation", { privacy: "constellation" }],
      ["if the experiment selects it", { privacy: "tessera", manager: "stand-in" }],
    ] as const)("uses the stub transaction manager %s", async (_, changes) => {
      const graph = await graphWithPulls(changes);
      expect(podOf(graph).containers.map(({ image }) => image)[1]).toBe("orrery.dev/ptm:0123456789ab");
      expect(dataOf(graph, "network")).not.toHaveProperty("tessera.json");
    });
  });

  test("uses the stub transaction manager and omits Tessera's configuration if the cluster cannot pull images", async () => {
    const graph = await graphOf({ privacy: "tessera" });
    expect(JSON.stringify(graph)).toContain("orrery.dev/ptm:");
    expect(JSON.stringify(graph)).not.toContain("tessera.json");
  });

  test.each([{ bootnode: false }, { consensus: "raft" }] as const)(
    "creates no bootnode resources or settings for %j",
    async (changes) => {
      const graph = await graphOf(changes);
      expect(graph.filter(({ name }) => name.includes("bootnode"))).toEqual([]);
      expect(dataOf(graph, "network")["network.json"]).not.toContain("bootnode");
    },
  );
});

interface Volume {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly storageClassName: string;
    readonly persistentVolumeReclaimPolicy: string;
    readonly local: { readonly path: string };
    readonly nodeAffinity: {
      readonly required: {
        readonly nodeSelectorTerms: readonly {
          readonly matchExpressions: readonly { readonly values: readonly string[] }[];
        }[];
      };
    };
  };
}

interface NodeSet {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly selector: { readonly matchLabels: object };
    readonly template: {
      readonly metadata: { readonly labels: object };
      readonly spec: PodSpec & { readonly volumes: readonly object[] };
    };
  };
}

interface PodSpec {
  readonly initContainers: readonly Container[];
  readonly containers: readonly Container[];
}

interface Container {
  readonly name: string;
  readonly image: string;
}

test("two networks in one stack have distinct resource names, pod selectors and keys", async () => {
  const graph = await render(() => {
    const target = sampleTarget();
    for (const [name, secret] of [
      ["one", "01"],
      ["two", "02"],
    ] as const) {
      const namespace = { name, created: pulumi.output(name), resource: target.provider };
      const callers = [{ a: "b" }];
      const networkSecret = pulumi.secret(secret.repeat(32));
      const args = { target, namespace, rootSecret: networkSecret, callers };
      new QuorumNetwork(name, { experiment: { ...experiment, name }, ...args });
    }
  });
  const urns = graph.map(({ urn }) => urn);
  expect(new Set(urns).size).toBe(urns.length);
  const selectors = graph
    .filter(({ type }) => type.endsWith(":StatefulSet"))
    .map(({ inputs }) => JSON.stringify((inputs.spec as { readonly selector: object }).selector));
  expect(new Set(selectors).size).toBe(2);
  const [one, two] = ["one-identity", "two-identity"].map((name) => inputsOf(graph, name).stringData);
  expect(one).not.toEqual(two);
});
