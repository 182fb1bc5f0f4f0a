import { describe, expect, test } from "vitest";
import type { ClusterTarget } from "../../../../components/cluster-target.ts";
import { groupKey } from "../../../../components/kubernetes/identity.ts";
import { deriveAccounts } from "../../../../nodes/racecourse/accounts.ts";
import { parseSettings } from "../../../../nodes/racecourse/settings.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { unrequestedParts } from "../../../../schema/network/unrequested-parts.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { objectsOf } from "../../../support/graph.ts";

const rootSecret = "5e".repeat(32);
const experimentWith = (racecourse?: object, nodes = 2) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "quorum",
    seed: 1,
    network: { system: "quorum", nodes, ...(racecourse === undefined ? {} : { racecourse }) },
    workload: { operations: { transfer: 1 }, arrival: { rate: "1/s" }, phases: { measure: "10s" } },
  });
const objectsWith = async (racecourse?: object, target: Partial<ClusterTarget> = { ingressClass: "caddy" }) =>
  objectsOf(await sampleGraph(experimentWith(racecourse), { rootSecret, target }));

const dataOf = (object: Record<string, unknown> = {}) => object.data as Record<string, string>;
const deploymentOf = (objects: Awaited<ReturnType<typeof objectsWith>>) =>
  objects.get("Deployment racecourse")?.spec as Deployment;

interface Deployment {
  readonly replicas: number;
  readonly template: {
    readonly spec: { readonly containers: readonly { readonly env: readonly { name: string; value: string }[] }[] };
  };
}

describe("the racecourse web app of a quorum network", () => {
  test("is not deployed unless the experiment enables it", async () => {
    const names = [...(await objectsWith()).keys()].filter((name) => name.includes("racecourse"));
    expect(names).toEqual([]);
  });

  test("is requested through its Service in a run, and is otherwise named as unseen", async () => {
    const experiment = experimentWith({});
    const objects = objectsOf(await sampleGraph(experiment, { run: "r" }));
    const spec = JSON.parse(dataOf(objects.get("ConfigMap run-r"))["spec.json"] ?? "");
    const backends = { racecourse: "http://racecourse.orrery-quorum.svc.cluster.local:3000" };
    expect(spec.exposed).toEqual([{ name: "racecourse", backends }]);
    expect(unrequestedParts(experiment, spec)).toEqual([]);
    expect(unrequestedParts(experiment, {})).toEqual(["whether racecourse works: its page was not requested"]);
  });

  test("admits the drivers on a target without an ingress controller", async () => {
    const graph = await sampleGraph(experimentWith({}));
    const policy = graph.find(({ name }) => name === "network-racecourse-traffic");
    expect(JSON.stringify(policy?.inputs.spec)).toContain('"app.kubernetes.io/name":"driver"');
  });

  test("receives the node URLs in environment variables that the server can parse, and its key in a Secret", async () => {
    const objects = await objectsWith({ players: 3 });
    const deployment = deploymentOf(objects);
    const variables = deployment.template.spec.containers.flatMap(({ env }) => env);
    expect(parseSettings(Object.fromEntries(variables.map(({ name, value }) => [name, value])))).toMatchObject({
      RACECOURSE_NODES: [0, 1].map((node) => `http://quorum-${node}.quorum.orrery-quorum.svc.cluster.local:8545`),
      RACECOURSE_PLAYERS: 3,
      RACECOURSE_HTTP_PORT: 3000,
    });
    expect(objects.get("Secret racecourse-accounts")?.stringData).toEqual({
      "group-key": groupKey(rootSecret, "quorum", "racecourse"),
    });
  });

  test("has its deployer and player accounts funded in the genesis block", async () => {
    const objects = await objectsWith({ players: 3 });
    const genesis = [...objects].find(([name]) => name.startsWith("ConfigMap quorum-genesis"))?.[1];
    const { alloc } = JSON.parse(dataOf(genesis)["genesis.json"] ?? "") as { alloc: object };
    const { deployer, players } = deriveAccounts(groupKey(rootSecret, "quorum", "racecourse"), 3);
    expect(Object.keys(alloc)).toEqual(
      expect.arrayContaining([deployer, ...players].map(({ address }) => address.toLowerCase())),
    );
  });

  test("has an Ingress with the target's ingress class, and with a host and TLS if configured", async () => {
    const plain = (await objectsWith({})).get("Ingress racecourse")?.spec;
    const paths = [
      { path: "/", pathType: "Prefix", backend: { service: { name: "racecourse", port: { name: "http" } } } },
    ];
    expect(plain).toEqual({ ingressClassName: "caddy", rules: [{ http: { paths } }] });
    const secure = { host: "race.test", tls: { secret: "cert" } };
    expect((await objectsWith(secure)).get("Ingress racecourse")?.spec).toEqual({
      ingressClassName: "caddy",
      rules: [{ host: "race.test", http: { paths } }],
      tls: [{ hosts: ["race.test"], secretName: "cert" }],
    });
  });

  test("has no Ingress and allows no traffic from other namespaces if the target has no ingress class", async () => {
    const graph = await sampleGraph(experimentWith({}), { rootSecret });
    const objects = objectsOf(graph);
    expect(objects.has("Ingress racecourse")).toBe(false);
    const policy = graph.find(({ name }) => name === "network-racecourse-traffic")?.inputs.spec;
    expect(JSON.stringify(policy)).not.toContain("namespaceSelector");
  });

  test("may connect only to the nodes' RPC port, and accepts traffic only on its HTTP port", async () => {
    const graph = await sampleGraph(experimentWith({}), { rootSecret, target: { ingressClass: "caddy" } });
    const spec = (name: string) => graph.find((resource) => resource.name === name)?.inputs.spec as Policy;
    const selector = { "app.kubernetes.io/name": "racecourse", "app.kubernetes.io/instance": "quorum" };
    const from = { podSelector: { matchLabels: selector } };
    expect(spec("network-racecourse-to-nodes").ingress).toEqual([
      { from: [from], ports: [{ protocol: "TCP", port: 8545 }] },
    ]);
    expect(spec("network-racecourse-traffic").ingress).toEqual([
      {
        from: [{ ipBlock: { cidr: "198.19.128.0/30" } }, { namespaceSelector: {} }],
        ports: [{ protocol: "TCP", port: 3000 }],
      },
    ]);
  });

  test("has a PodDisruptionBudget only if it has several replicas", async () => {
    expect((await objectsWith({})).has("PodDisruptionBudget racecourse")).toBe(false);
    const several = await objectsWith({ replicas: 2 });
    expect(several.get("PodDisruptionBudget racecourse")?.spec).toMatchObject({ maxUnavailable: 1 });
    expect(deploymentOf(several).replicas).toBe(2);
  });

  test.each([
    [{ tls: {} }, /network\.racecourse\.tls.*a certificate needs a host/],
    [{ host: "Race.Test" }, /network\.racecourse\.host.*lower-case/],
    [{ players: 0 }, /network\.racecourse\.players/],
  ])("rejects the invalid settings %j", (racecourse, message) => {
    expect(() => experimentWith(racecourse)).toThrow(message);
  });
});

interface Policy {
  readonly ingress: readonly object[];
}
