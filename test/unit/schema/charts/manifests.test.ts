import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { chartChangesOf } from "../../../../schema/charts/additions.ts";
import { parseObjects } from "../../../../schema/charts/objects.ts";
import { imageKeyOf } from "../../../../schema/charts/sections.ts";
import { secretInputPrefix } from "../../../../schema/files/pending-values.ts";
import { objectLoader, parseExperiment } from "../../../../schema/load.ts";
import { whyNotSavable } from "../../../../schema/saved/problems.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { objectsOf } from "../../../support/graph.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

type Fields = Readonly<Record<string, unknown>>;

const labels = { app: "node" };
const statefulSet = (name: string, pod: Fields = {}, spec: Fields = {}) => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name },
  spec: {
    replicas: 3,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: "node", image: "example.org/team/node:1" }], ...pod },
    },
    ...spec,
  },
});
const object = (kind: string, more: Fields = {}, apiVersion = "v1") => ({
  apiVersion,
  kind,
  metadata: { name: "extra" },
  ...more,
});

async function load(objects: readonly object[], network: Fields = {}, more: Fields = {}) {
  const manifests = join(await temporaryFolder(), "all.yaml");
  await writeFile(manifests, objects.map((one) => stringify(one)).join("---\n"));
  const operations = { get: { get: "/{key}" } };
  const loaded = objectLoader({
    schema: "orrery/v1",
    name: "own",
    network: { system: "custom", deploy: [{ manifests }], ports: { http: 80 }, operations, ...network },
    workload: { operations: { get: 1 }, arrival: { rate: "10/s" }, phases: { measure: "30s" } },
    ...more,
  })({});
  return { ...loaded, manifests };
}

test("reads YAML as Kubernetes does", () => {
  const [parsed] = parseObjects(
    "{apiVersion: v1, kind: X, metadata: {name: x}, mode: 0755, day: 2027-01-05, empty: null}",
  );
  expect(parsed).toEqual({ apiVersion: "v1", kind: "X", metadata: { name: "x" }, mode: 0o755, day: "2027-01-05" });
});

test("an image is selected by the longest end of its repository", () => {
  expect(imageKeyOf("example.org:5000/team/node:1", ["node", "team/node", "de"])).toBe("team/node");
  expect(imageKeyOf("example.org/other-node@sha256:00", ["node"])).toBeUndefined();
});

test("the members and the groups come from the StatefulSets, and a stored run needs no manifests", async () => {
  const { experiment, source, manifests } = await load([statefulSet("a"), statefulSet("b"), statefulSet("seed")], {
    members: ["a", "b"],
  });
  expect(experiment.network).toMatchObject({ replicas: 6, groups: { seed: { replicas: 3 } } });
  expect(whyNotSavable(experiment.network)).toContain("cannot be saved");
  await rm(manifests);
  expect(parseExperiment(source, "experiment.yaml", { recorded: true }).experiment).toEqual(experiment);
});

describe("refuses", () => {
  test.for([
    [object("ClusterRole", {}, "rbac.authorization.k8s.io/v1"), /ClusterRole\/extra is refused.*omit.*ClusterRole/s],
    [object("Service", { spec: { type: "NodePort" } }), /its type NodePort opens ports on the nodes/],
    [statefulSet("extra", { hostNetwork: true }), /its pods reach the node through hostNetwork/],
    [statefulSet("extra", { volumes: [{ name: "root", hostPath: { path: "/" } }] }), /a hostPath volume/],
    [statefulSet("node"), /StatefulSet\/node is defined twice/],
    [statefulSet("other"), /the releases have several StatefulSets/],
  ] as const)("the object in case %#", async ([extra, message]) => {
    await expect(load([statefulSet("node"), extra])).rejects.toThrow(message);
  });

  test.for([
    [{ twins: { of: [0] } }, /a twin needs the keys of its member/],
    [{ command: ["node"] }, /the releases in `deploy` describe the pods/],
    [{ members: ["nod"] }, /nod is no StatefulSet of the releases/],
    [{ groups: { seed: {} } }, /a group is a StatefulSet that is not in `members`/],
    [{ deploy: [{ manifests: "./missing" }] }, /the release net cannot be rendered/],
    [{ deploy: [{ manifests: "a", kustomize: "b" }] }, /a release has one of/],
    [{ deploy: [{ manifests: "a", set: {} }] }, /only a Helm chart has/],
    [{ deploy: [{ manifests: "a" }, { manifests: "b" }] }, /each release needs its own `name`/],
    [{ deploy: [{ manifests: "a", omit: ["a/b/c"] }] }, /an entry is a kind/],
    [{ deploy: [{ helm: "oci://registry.example/node" }] }, /needs `version`/],
    [{ deploy: [{ helm: "oci://registry.example/node", version: "^1" }] }, /a version is exact/],
    [{ deploy: undefined, image: "node:1", members: ["node"] }, /only to a network with `deploy`/],
    [{ chain: { preset: "evm", final: { depth: 2 }, replay: true } }, /`replay` does not work with `deploy`/],
    [{ images: { "team/nod": "other:1" } }, /no container runs team\/nod/],
  ] as const)("%j", async ([network, message]) => {
    await expect(load([statefulSet("node")], network)).rejects.toThrow(message);
  });

  test("a secret value in the name of an image", async () => {
    const containers = [{ name: "node", image: `node:${secretInputPrefix}0` }];
    await expect(load([statefulSet("node", { containers })])).rejects.toThrow(/secret value is part of an image/);
  });

  test("releases without a StatefulSet", async () => {
    await expect(load([object("ConfigMap")])).rejects.toThrow(/no StatefulSet with a pod/);
  });

  test("an upgrade without a Helm release", async () => {
    const actions = [{ at: "5s", upgrade: { set: { tag: 2 } } }];
    await expect(load([statefulSet("node")], {}, { actions })).rejects.toThrow(/Helm release/);
  });

  test("a rolling restart that Kubernetes would not carry out", async () => {
    const manual = statefulSet("node", {}, { updateStrategy: { type: "OnDelete" } });
    await expect(load([manual], {}, { faults: [{ at: "5s", kind: "rolling-restart" }] })).rejects.toThrow(/OnDelete/);
  });
});

describe("the deployed objects", () => {
  const deployed = async (...args: Parameters<typeof load>) => {
    const { experiment } = await load(...args);
    const objects = objectsOf(await sampleGraph(experiment));
    return {
      objects,
      template: Object(objects.get("StatefulSet node")?.spec).template,
      changes: chartChangesOf(experiment).join("\n"),
    };
  };

  test("get the sidecar only for a fault that needs it, as the user of the program", async () => {
    const set = statefulSet("node", { securityContext: { runAsUser: 1001 } });
    const plain = await deployed([set]);
    expect(plain.template.spec).toEqual({
      ...set.spec.template.spec,
      containers: [expect.objectContaining({ name: "node" })],
    });
    expect(plain.changes).not.toContain("sidecar");
    const { template, changes } = await deployed(
      [set],
      {},
      { faults: [{ at: "5s", kind: "kill", target: { ordinals: [0] } }] },
    );
    expect(template.spec.containers[1]).toMatchObject({ name: "shell", securityContext: { runAsUser: 1001 } });
    expect(changes).toContain("sidecar");
  });

  test("run a replacement with the user and the entrypoint of the published image", async () => {
    const images = { node: { image: "other:2", user: 0, entrypoint: ["node"] } };
    const { template } = await deployed([statefulSet("node")], { images });
    expect(template.spec.containers).toMatchObject([
      { image: "other:2", command: ["node"], securityContext: { runAsUser: 0 } },
    ]);
  });

  test("keep a release's restrictions on traffic, and lose its egress to the internet", async () => {
    const spec = {
      podSelector: { matchLabels: labels },
      policyTypes: ["Egress"],
      egress: [{ ports: [{ port: 9000 }] }],
    };
    const { template, objects } = await deployed([
      statefulSet("node"),
      object("NetworkPolicy", { spec }, "networking.k8s.io/v1"),
    ]);
    expect(Object.keys(template.metadata.labels).filter((label) => label.includes("open"))).toEqual([
      "orrery.dev/open-ingress",
    ]);
    expect(Object(objects.get("NetworkPolicy extra")?.spec).egress).toEqual([
      { to: [{ podSelector: { matchLabels: { "orrery.dev/from-release": "true" } } }], ports: [{ port: 9000 }] },
    ]);
  });
});
