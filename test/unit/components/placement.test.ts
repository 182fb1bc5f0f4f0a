import type { V1ConfigMap, V1DaemonSet, V1NetworkPolicy, V1StatefulSet } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { planGroups } from "../../../components/custom/custom-plan.ts";
import type { ExperimentOf, WrittenExperiment } from "../../../schema/experiment.ts";
import { defineExperiment } from "../../../schema/load.ts";
import { runSpecSchema } from "../../../schema/run/spec.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { objectsOf } from "../../support/graph.ts";

const experimentWith = (fields: object, network: object = {}) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    ...fields,
    network: {
      system: "custom",
      image: "node:1",
      replicas: 4,
      ports: { rpc: 80 },
      operations: { get: { get: "/" } },
      ...network,
    },
    workload: { operations: { get: 1 }, arrival: { rate: "1/s" }, phases: { measure: "60s" } },
  } as WrittenExperiment) as ExperimentOf<"custom">;

const objectsWith = async (fields: object, network: object = {}, traits: object = {}) =>
  objectsOf(await sampleGraph(experimentWith(fields, network), { run: "r", target: traits }));

const faults = [
  { at: "5s", kind: "kill", target: { zone: "b" } },
  { at: "20s", for: "5s", kind: "partition", links: { isolate: { zone: { of: 2 } } } },
];

describe("zones", () => {
  const plannedIn = (objects: Awaited<ReturnType<typeof objectsWith>>) =>
    runSpecSchema.parse(JSON.parse((objects.get("ConfigMap run-r") as V1ConfigMap).data?.["spec.json"] ?? "")).faults;

  test.each([[["a", "b"]], [{ a: [0, 2], b: [1, 3] }]])(
    "if the experiment declares the zones %j, they resolve to pod ordinals without permission to list nodes",
    async (zones) => {
      const objects = await objectsWith({ faults, placement: { zones } });
      expect(plannedIn(objects)).toMatchObject([
        { target: { ordinals: [1, 3], place: "zone b" } },
        { links: { isolate: { ordinals: [0, 2], place: "zone a" } } },
      ]);
      expect([...objects.keys()].filter((key) => key.startsWith("ClusterRole"))).toEqual([]);
    },
  );

  test("if the experiment declares no zones, the conductor looks them up and gets permission to list nodes", async () => {
    const objects = await objectsWith({ faults });
    expect(plannedIn(objects)).toMatchObject([{ target: { zone: "b" } }, { links: { isolate: { zone: { of: 2 } } } }]);
    expect(objects.get("ClusterRole orrery-x-zones")).toMatchObject({
      rules: [{ resources: ["nodes"], verbs: ["list"] }],
    });
  });

  test("a fault on a declared zone is rejected if it overlaps another fault on a member of that zone", () => {
    const both = [faults[0], { at: "5s", for: "5s", kind: "pause", target: { ordinals: [3] } }];
    expect(() => experimentWith({ faults: both, placement: { zones: ["a", "b"] } })).toThrow("the same member is hit");
  });
});

test("all pods get the tolerations, and all except the fault agents are protected from autoscaler eviction", async () => {
  const objects = await objectsWith({ faults, placement: { tolerations: [{ key: "pool", value: "test" }] } });
  for (const key of ["StatefulSet member", "Deployment conductor", "Job run-r", "DaemonSet fault-agent"]) {
    const { metadata, spec } = (objects.get(key) as V1StatefulSet).spec?.template ?? {};
    expect(spec?.tolerations, key).toContainEqual({ key: "pool", value: "test", operator: "Equal" });
    expect(metadata?.annotations, key).toEqual(
      key.startsWith("DaemonSet")
        ? undefined
        : { "karpenter.sh/do-not-disrupt": "true", "cluster-autoscaler.kubernetes.io/safe-to-evict": "false" },
    );
  }
  const agents = objects.get("DaemonSet fault-agent") as V1DaemonSet;
  expect(agents.spec?.template.spec?.tolerations).toContainEqual({ operator: "Exists", effect: "NoSchedule" });
  expect(agents.metadata?.annotations).toEqual({ "pulumi.com/skipAwait": "true" });
});

test("NetworkPolicies use port-only rules instead of 0.0.0.0/0, which Cilium does not apply to pods and nodes", async () => {
  const target = { apiServerCidr: "0.0.0.0/0", serviceCidr: "0.0.0.0/0" };
  const graph = await sampleGraph(experimentWith({ observe: { prometheus: true } }), { run: "r", target });
  const policies = graph
    .map(({ inputs }) => inputs)
    .filter(({ kind }) => kind === "NetworkPolicy") as V1NetworkPolicy[];
  expect(JSON.stringify(policies)).not.toContain("0.0.0.0/0");
  const rules = policies.flatMap(({ spec }) => [...(spec?.ingress ?? []), ...(spec?.egress ?? [])]);
  expect(rules).toContainEqual({ ports: [{ protocol: "TCP", port: 8070 }] });
  expect(rules.filter((rule) => Object.keys(rule).length === 0)).toEqual([]);
});

test("a list of 1,000 members is stored once in a ConfigMap, and the container's arguments refer to it through variables", async () => {
  const args = [
    "--id={name}",
    "--peers={members.map(m, m.host).join(',')},{host} $$HOME {members.map(m, m.name).join(' ')}",
  ];
  const network = { replicas: 1_000, args };
  const objects = await objectsWith({}, network);
  const { data = {} } = objects.get("ConfigMap member-texts") as V1ConfigMap;
  const [container] = (objects.get("StatefulSet member") as V1StatefulSet).spec?.template.spec?.containers ?? [];
  const values = new Map(
    container?.env?.map(({ name, valueFrom }) => [name, data[valueFrom?.configMapKeyRef?.key ?? ""]]),
  );
  const expanded = container?.args?.map((text) =>
    text.replace(/\$\$|\$\((\w+)\)/g, (all, name) => values.get(name) ?? all),
  );
  expect(expanded).toEqual(planGroups(experimentWith({}, network).network, "orrery-x", String)[0]?.args);
  expect(JSON.stringify(container).length).toBeLessThan(4_000);
});

test("rejects an argument that exceeds Linux's 128 KiB limit before deploying", async () => {
  const args = ["--id=1", "{members.map(m, m.host + m.host + m.host + m.host).join(',')}"];
  await expect(objectsWith({}, { replicas: 1_000, args })).rejects.toThrow(/network\.args\[1\] .* 128 KiB/);
});
