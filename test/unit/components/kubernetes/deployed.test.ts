import type { V1StatefulSetSpec } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import {
  type Deployed,
  findClaimTemplate,
  nothingDeployed,
  parseDeployedObjects,
} from "../../../../components/kubernetes/deployed.ts";
import { planDeployment } from "../../../../components/plan.ts";
import type { Experiment, WrittenExperiment } from "../../../../schema/experiment.ts";
import { defineExperiment, parseExperiment } from "../../../../schema/load.ts";
import { sampleGraph, sampleTarget } from "../../../../stacks/sample.ts";
import { objectsOf } from "../../../support/graph.ts";

/** These helpers build the data-related fields of the objects that the first release (commit d17dadc) deployed. */
const template = (name: string, storage = "1Gi") => ({
  metadata: { name },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } }, storageClassName: "standard" },
});
const statefulSet = (name: string, system: string, templates: readonly object[], environment: object = {}) => ({
  kind: "StatefulSet",
  metadata: { name, labels: { "app.kubernetes.io/instance": "old", "app.kubernetes.io/name": system } },
  spec: {
    persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled: "Retain" },
    template: {
      spec: { containers: [{ env: Object.entries(environment).map(([name, value]) => ({ name, value })) }] },
    },
    volumeClaimTemplates: templates,
  },
});
const configMap = (name: string, data: Readonly<Record<string, unknown>>) => ({
  kind: "ConfigMap",
  metadata: { name },
  data: Object.fromEntries(Object.entries(data).map(([key, value]) => [key, JSON.stringify(value)])),
});
const store = parseDeployedObjects([
  statefulSet("kv", "kv", [template("data-of-3")]),
  configMap("kv-peers", { "peers.json": { configurationId: 1, peers: [0, 1, 2].map((ordinal) => ({ ordinal })) } }),
]);
const chain = [
  configMap("quorum-network", {
    "network.json": {
      client: "goquorum",
      consensus: "qbft",
      chainId: 1337,
      blockPeriodMs: 1000,
      gasLimit: 480_000_000,
    },
  }),
  configMap("quorum-genesis-fdfee5b4", { "genesis.json": {}, "origin.json": { members: 3 } }),
];

const operations = { kv: "put", quorum: "transfer" } as const;
const experimentOf = (
  system: keyof typeof operations,
  network: object = {},
  actions: readonly object[] = [],
): Experiment =>
  defineExperiment({
    schema: "orrery/v1",
    name: "old",
    network: { system, ...network },
    actions,
    workload: { operations: { [operations[system]]: 1 }, arrival: { rate: "1/s" }, phases: { measure: "60s" } },
  } as unknown as WrittenExperiment);

const target = { storageClass: "standard", pullsImages: false };
const objects = async (experiment: Experiment, deployed: Deployed) =>
  objectsOf(await sampleGraph(experiment, { target, deployed }));

function changes(deployed: Deployed, experiment: Experiment) {
  return planDeployment({ experiment }, sampleTarget(target), deployed).changes.map(({ field, outcome }) => [
    field,
    outcome,
  ]);
}

describe("a key-value store that the first release deployed", () => {
  test("keeps the existing names of its volumes", async () => {
    const kv = { ...(await objects(experimentOf("kv"), store)).get("StatefulSet kv") };
    const { volumeClaimTemplates, template: pod } = kv.spec as V1StatefulSetSpec;
    expect(volumeClaimTemplates?.map(({ metadata }) => metadata?.name)).toEqual(["data-of-3"]);
    const mounts = pod.spec?.containers.flatMap(({ volumeMounts = [] }) => volumeMounts) ?? [];
    // Both the member and its shell mount the volume.
    expect(mounts.filter(({ mountPath }) => mountPath === "/data").map(({ name }) => name)).toEqual([
      "data-of-3",
      "data-of-3",
    ]);
  });

  test("can scale up: the peer list includes the new members, and the initial members are unchanged", async () => {
    const { data } = (await objects(experimentOf("kv", { replicas: 5 }), store)).get("ConfigMap kv-peers") ?? {};
    const list = JSON.parse((data as Record<string, string>)["peers.json"] ?? "");
    expect(list.members).toEqual([0, 1, 2]);
    const known: readonly { readonly ordinal: number }[] = [...list.peers, ...list.candidates];
    expect(known.map(({ ordinal }) => ordinal)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });

  test.each([
    ["with unchanged settings", experimentOf("kv", { storage: "1Gi" }), []],
    ["with larger volumes", experimentOf("kv", { storage: "2Gi" }), [["network.storage", "grows"]]],
    ["with smaller volumes", experimentOf("kv", { storage: "512Mi" }), [["network.storage", "lost"]]],
    ["as another system", experimentOf("quorum"), [["network.system", "lost"]]],
  ])(
    "is checked for data changes when redeployed %s, although it has no record of its stored data",
    (_, experiment, expected) => {
      expect(changes(store, experiment)).toEqual(expected);
    },
  );
});

test("the peer list has only the members that the experiment needs, because first-release images treat every peer as a member", async () => {
  const peersOf = async (experiment: Experiment) => {
    const { data } = (await objects(experiment, nothingDeployed)).get("ConfigMap kv-peers") ?? {};
    return JSON.parse((data as Record<string, string>)["peers.json"] ?? "").peers.length;
  };
  expect(await peersOf(experimentOf("kv", { replicas: 3 }))).toBe(3);
  // Images of the second release read `members`, but can only add members that are listed in `peers`.
  const grows = experimentOf("kv", { replicas: 3 }, [{ at: "10s", reconfigure: { replicas: 5 } }]);
  expect(await peersOf(grows)).toBe(5);
});

describe("a quorum network that the first release deployed", () => {
  const deployed = parseDeployedObjects([statefulSet("quorum", "quorum", [template("data")]), ...chain]);

  test("keeps its genesis block when the number of nodes changes", async () => {
    const names = [...(await objects(experimentOf("quorum", { nodes: 5 }), deployed)).keys()];
    expect(names.filter((name) => name.includes("genesis"))).toEqual(["ConfigMap quorum-genesis-fdfee5b4"]);
  });

  test.each([
    ["with unchanged settings", {}, []],
    ["with another chain id", { chainId: 7 }, [["network.chainId", "lost"]]],
    ["with other accounts", { accounts: 9 }, [["network.accounts", "lost"]]],
    ["with one StatefulSet per node", { layout: "set-per-node" }, [["network.layout", "lost"]]],
  ])(
    "is checked for data changes when redeployed %s, although it has no record of its stored data",
    (_, network, expected) => {
      expect(changes(deployed, experimentOf("quorum", network))).toEqual(expected);
    },
  );

  test("keeps the volume claims of all nodes, including removed ones, if it has one StatefulSet per node", async () => {
    const ordinals = [1, 2, 3, 4, 5];
    const owned = parseDeployedObjects([
      ...ordinals.map((node) => statefulSet(`node-set-${node}`, "quorum", [])),
      ...ordinals.map((node) => ({ kind: "PersistentVolumeClaim", ...template(`node-${node}-pv-claim`) })),
      ...chain,
    ]);
    const experiment = experimentOf("quorum", { layout: "set-per-node", nodes: 4 });
    const claims = (await sampleGraph(experiment, { target, deployed: owned })).filter(
      ({ type, name }) =>
        /^kubernetes:core\/v1:PersistentVolumeClaim(Patch)?$/.test(type) && name.startsWith("network-"),
    );
    expect(claims.map(({ type, name }) => `${type} ${name}`)).toEqual(
      [4, 0, 1, 2, 3].map((node) => `kubernetes:core/v1:PersistentVolumeClaim network-claim-${node}`),
    );
  });
});

test("a Keramik network keeps the defaults that it was deployed with, unless the file overrides them", () => {
  const keramik = (spec: string) =>
    parseExperiment(
      `apiVersion: keramik.3box.io/v1alpha1\nkind: Network\nmetadata: {name: old}\nspec: ${spec}\n`,
      "keramik.yaml",
    );
  const environment = { CERAMIC_GROUP: "ceramic-0", CERAMIC_IPFS_KIND: "go", CERAMIC_NETWORK: "inmemory" };
  const peers = statefulSet("ceramic-0", "ceramic", [template("ceramic-data"), template("ipfs-data")], environment);
  const deployed = parseDeployedObjects([peers]);
  const outcomes = (spec: string) => {
    return planDeployment(keramik(spec), sampleTarget(target), deployed).changes.map(({ field, outcome }) => [
      field,
      outcome,
    ]);
  };
  expect(outcomes("{replicas: 2}")).toEqual([]);
  expect(outcomes("{replicas: 2, networkType: local}")).toEqual([["network.networkType", "lost"]]);
  expect(outcomes("{replicas: 2, ceramic: [{storage: {size: 2Gi}}]}")).toEqual([
    ["network.groups.ceramic-0.storage", "grows"],
  ]);
});

test("the name of a volume claim template is recovered from the remaining claims if the StatefulSet was deleted", () => {
  const claims = ["data-of-3-kv-0", "data-of-3-kv-1", "data-prometheus-0"].map((name) => ({
    kind: "PersistentVolumeClaim",
    ...template(name),
  }));
  expect(findClaimTemplate(parseDeployedObjects(claims), "kv", "data")).toMatchObject({
    name: "data-of-3",
    storage: "1Gi",
  });
});
