import { expect, test } from "vitest";
import { agentObjects } from "../../../../components/workload/fault-agents.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { runSpecSchema } from "../../../../schema/run/spec.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { objectsOf } from "../../../support/graph.ts";

const target = { networkFaults: "chaos-mesh" } as const;
const experimentWith = (faults: string, links = "") =>
  parseExperiment(
    `schema: orrery/v1
name: kv
network: {system: kv, replicas: 3${links}}
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {measure: 60s}}
faults: [${faults}]`,
    "experiment.yaml",
  ).experiment;
const partition = experimentWith("{at: 5s, for: 5s, kind: partition}");

test("with Chaos Mesh, no DaemonSet is deployed and link probes have the same privileges as members", async () => {
  const objects = objectsOf(await sampleGraph(partition, { run: "a", target }));
  const kinds = [...objects.keys()].map((key) => key.split(" ")[0]);
  expect(kinds).not.toContain("DaemonSet");
  expect(kinds.filter((kind) => kind === "Namespace")).toHaveLength(1);
  const members = objects.get("StatefulSet kv") as { spec: { template: { spec: PodSpec } } };
  const { containers, volumes } = members.spec.template.spec;
  const probes = containers.find(({ name }) => name === "link-probes");
  const member = containers.find(({ name }) => name === "kv");
  expect(probes?.securityContext).toEqual(member?.securityContext);
  expect(volumes.map(({ name }) => name)).toContain("link-probes");
  const document = (objects.get("ConfigMap run-a") as { data: Record<string, string> }).data["spec.json"] ?? "";
  expect(runSpecSchema.parse(JSON.parse(document)).linkAgents).toEqual({
    host: "fault-agent.orrery-kv.svc.cluster.local",
    port: 8075,
    changedBy: "Chaos Mesh",
  });
});

interface PodSpec {
  readonly containers: readonly { readonly name: string; readonly securityContext: object }[];
  readonly volumes: readonly { readonly name: string }[];
}

const delay = (at: number, extraFields = "") => `{at: ${at}s, for: 5s, kind: delay, delay: 5ms${extraFields}}`;

test.each([
  ["a link profile", experimentWith("", ", links: {profile: wifi}"), /network\.links.*no profiles/],
  [
    "jitter that preserves packet order",
    experimentWith(delay(1, ", jitter: 1ms, inOrder: true")),
    /no jitter that keeps packets in order/,
  ],
  [
    "overlapping delay faults",
    experimentWith([delay(20), delay(1), delay(4)].join()),
    /next begins at 4000 ms.*Leave 5 s between/,
  ],
])("rejects %s before deploying", async (_, experiment, message) => {
  await expect(sampleGraph(experiment, { target })).rejects.toThrow(message);
});

test("accepts a delay fault that overlaps a partition and is followed by another delay fault", async () => {
  const experiment = experimentWith(`${delay(1)}, ${delay(11)}, {at: 2s, for: 20s, kind: partition}`);
  await expect(sampleGraph(experiment, { target })).resolves.not.toEqual([]);
});

test("the preflight check uses the same fault agent pod spec and namespace settings as a real deployment", async () => {
  const images = (name: string) => `example.org/${name}`;
  const objects = objectsOf(await sampleGraph(partition, { target: { images } }));
  const preflightObjects = agentObjects("orrery-kv", images);
  const agents = objects.get("DaemonSet fault-agent") as { spec: { template: { spec: object } } };
  expect(preflightObjects.inside.map(({ spec }) => ("template" in spec ? spec.template.spec : spec))).toEqual([
    agents.spec.template.spec,
    agents.spec.template.spec,
  ]);
  expect(objects.get("Namespace orrery-kv-faults")).toMatchObject(preflightObjects.namespace);
});
