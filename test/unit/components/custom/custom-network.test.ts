import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseExperiment } from "../../../../schema/load.ts";
import { type PlannedUpgrade, runSpecSchema } from "../../../../schema/run/spec.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";

const example = readFileSync("examples/custom.yaml", "utf8");

/** Renders the example with extra network fields and top-level sections. Returns its objects by kind and name. */
async function rendered(networkFields: string, sections = "") {
  const { experiment } = parseExperiment(
    `${example.replace("  replicas: 3\n", `  replicas: 2\n${networkFields}`)}${sections}`,
    "etcd.yaml",
  );
  const graph = await sampleGraph(experiment, { run: "r" });
  return new Map(
    graph.map(({ inputs }) => {
      const { kind, metadata } = inputs as { kind?: string; metadata?: { name?: string } };
      return [`${kind} ${metadata?.name}`, inputs];
    }),
  );
}

test("a group's arguments can refer to the members, to a group's pods and to the pod's own ordinal", async () => {
  const objects = await rendered(`  groups:
    boot:
      ports: {peer: 9000}
      volume: {path: /boot, storage: 64Mi}
      args: ["{members.map(m, m.host).join(',')}", "{groups.boot[0].name}", "{ordinal}"]
`);
  const host = (ordinal: number) => `member-${ordinal}.member.orrery-etcd.svc.cluster.local`;
  expect(objects.get("StatefulSet member-boot")).toMatchObject({
    spec: {
      replicas: 1,
      volumeClaimTemplates: [{ spec: { resources: { requests: { storage: "64Mi" } } } }],
      template: {
        spec: { containers: [{ args: [`${host(0)},${host(1)}`, "member-boot-0", "$(ORRERY_ORDINAL)"] }, {}] },
      },
    },
  });
});

test("the namespace uses the baseline Pod Security level if any program runs as root", async () => {
  const level = async (networkFields: string) => {
    const { metadata } = (await rendered(networkFields)).get("Namespace orrery-etcd") as {
      metadata: { labels: object };
    };
    return (metadata.labels as Record<string, string>)["pod-security.kubernetes.io/enforce"];
  };
  expect(await level("")).toBe("restricted");
  expect(await level("  runAsUser: 0\n")).toBe("baseline");
  expect(await level("  groups: {boot: {runAsUser: 0, ports: {peer: 9000}}}\n")).toBe("baseline");
});

test("an environment variable from a Secret refers to a copy of that Secret in the experiment's namespace", async () => {
  const objects = await rendered('  env: {TOKEN: {secret: default/etcd, key: token}, NAME: "{name}"}\n');
  const [name, copy] = [...objects].find(([key]) => key.startsWith("Secret secret-")) ?? [];
  expect(copy).toMatchObject({ metadata: { namespace: "orrery-etcd" } });
  const { spec } = objects.get("StatefulSet member") as { spec: { template: { spec: { containers: object[] } } } };
  const secretKeyRef = { name: name?.replace("Secret ", ""), key: "token" };
  expect(spec.template.spec.containers[0]).toMatchObject({
    env: expect.arrayContaining([
      { name: "TOKEN", valueFrom: { secretKeyRef } },
      { name: "NAME", value: "$(ORRERY_POD)" },
    ]),
  });
});

test("deploys Prometheus to scrape a custom network's metrics only if the experiment uses them", async () => {
  const objects = await rendered(`  metrics: {path: /own}
  groups: {boot: {ports: {peer: 9000, web: 80}, metrics: {port: web}}, other: {ports: {peer: 9000}}}
`);
  expect([...objects.keys()]).not.toContain("StatefulSet prometheus");
  const withCharts = await rendered("  metrics: {path: /own}\n", "observe: {charts: {A: a}}\n");
  expect([...withCharts.keys()]).toContain("StatefulSet prometheus");
  expect(JSON.stringify([...withCharts.values()])).toContain("_client._tcp.member.orrery-etcd.svc.cluster.local");
});

test("an upgrade overrides the fields that it specifies and takes the others from the network section", async () => {
  const upgrade = "{at: 2s, upgrade: {image: etcd:2, members: 1, env: {B: '{name}', C: {secret: default/c, key: c}}}}";
  const objects = await rendered("  env: {A: a, B: b}\n", `actions: [${upgrade}, {at: 9s, upgrade: {args: [x]}}]\n`);
  const { data } = objects.get("ConfigMap run-r") as { data: { "spec.json": string } };
  const [, first, second] = runSpecSchema.parse(JSON.parse(data["spec.json"])).faults;
  const secret = { name: "C", valueFrom: { secretKeyRef: { name: "secret-0", key: "c" } } };
  expect(first).toMatchObject({ kind: "upgrade", pods: ["member-1", "member-0"], members: 1 });
  expect(first).toMatchObject({ program: { image: "etcd:2", command: expect.arrayContaining(["etcd"]), args: null } });
  const { env } = (first as PlannedUpgrade).program as { env?: readonly object[] };
  expect(env?.[0]).toEqual({ $patch: "replace" });
  expect(env?.slice(-3)).toEqual([{ name: "A", value: "a" }, { name: "B", value: "$(ORRERY_POD)" }, secret]);
  expect(second).toMatchObject({ program: { image: "orrery.dev/packages__etcd-server:0123456789ab", args: ["x"] } });
  expect([...objects.keys()]).toContain("Secret secret-0");
});
