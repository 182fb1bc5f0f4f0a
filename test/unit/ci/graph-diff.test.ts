import { describe, expect, test } from "vitest";
import { changedImages } from "../../../ci/changes.ts";
import { footprintOf } from "../../../ci/footprint.ts";
import { diffGraphs } from "../../../ci/graph-diff.ts";
import type { RenderedResource } from "../../../stacks/render.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { loadExample } from "../../support/experiments.ts";
import { shell } from "../../support/graph.ts";

const experiment = await loadExample("kv", "kv.yaml");
const graph = await sampleGraph(experiment, { run: "sample" });

const resource = (inputs: Record<string, unknown>, secrets: string[] = []): RenderedResource => ({
  type: `kubernetes:core/v1:${String(inputs.kind)}`,
  name: "one",
  urn: `urn:pulumi:render::orrery::kubernetes:core/v1:${String(inputs.kind)}::one`,
  custom: true,
  inputs,
  secrets,
});
const secret = (token: string) =>
  resource({ apiVersion: "v1", kind: "Secret", metadata: { name: "keys" }, stringData: { token } }, ["stringData"]);

describe("diffGraphs", () => {
  const noForcedReplacement = async () => [];

  test("reports no changes between equal graphs", async () => {
    expect(await diffGraphs(graph, structuredClone(graph), noForcedReplacement)).toEqual([]);
  });

  test("creates every resource if the old graph is empty, and deletes every resource if the new graph is empty", async () => {
    const objects = graph.filter((one) => one.type.startsWith("kubernetes:")).length;
    const created = await diffGraphs([], graph, noForcedReplacement);
    expect(created.filter((change) => change.kind === "create")).toHaveLength(objects);
    const deleted = await diffGraphs(graph, [], noForcedReplacement);
    expect(deleted.filter((change) => change.kind === "delete")).toHaveLength(objects);
  });

  test("reports a replacement, with its diff, if the provider lists changed fields that cannot be updated in place", async () => {
    const network = { ...experiment.network, memory: 2 ** 30 };
    const withMoreMemory = await sampleGraph({ ...experiment, network }, { run: "sample" });
    const statefulSetChange = async (fields: string[]) => {
      const changes = await diffGraphs(graph, withMoreMemory, async ({ type }) =>
        type.endsWith("StatefulSet") ? fields : [],
      );
      return changes.find(({ type }) => type === "kubernetes:apps/v1:StatefulSet");
    };
    expect(await statefulSetChange([])).toMatchObject({ kind: "update", because: [] });
    const replaced = await statefulSetChange(["spec.template"]);
    // Replacing the StatefulSet loses no data, because its volumes are kept.
    expect(replaced).toMatchObject({ kind: "replace", because: ["spec.template"], stateful: false });
    expect(replaced?.diff).toMatch(/^\+\s+memory: 1Gi$/m);
  });

  test("does not blame a replacement on a field whose value is unchanged", async () => {
    const job = (activeDeadlineSeconds: number) =>
      resource({ kind: "Job", spec: { activeDeadlineSeconds, limits: { cpu: "2000m" } } });
    const [change] = await diffGraphs([job(60)], [job(90)], async () => ["spec.limits.cpu"]);
    expect(change).toMatchObject({ kind: "update", because: [] });
  });

  test("never shows secret values", async () => {
    const [changed] = await diffGraphs([secret("first-value")], [secret("second-value")], noForcedReplacement);
    expect(changed?.diff).toBe("  only secret values change");
    const [created] = await diffGraphs([], [secret("first-value")], noForcedReplacement);
    expect(created?.diff).toContain("+  token: (secret)");
    expect(JSON.stringify(await diffGraphs([secret("first-value")], [], noForcedReplacement))).not.toContain(
      "first-value",
    );
  });
});

test("footprintOf adds up the resource requests of all pods and volumes", async () => {
  const small = footprintOf(graph);
  const network = { ...experiment.network, replicas: 5 };
  const large = footprintOf(await sampleGraph({ ...experiment, network }, { run: "sample" }));
  expect(large.objects).toBe(small.objects);
  expect(large.pods).toBe(small.pods + 2);
  expect(large.cpu).toBeCloseTo(small.cpu + 2 * (experiment.network.cpu + shell.cpu), 6);
  expect(large.memory).toBe(small.memory + 2 * (experiment.network.memory + shell.memory));
  expect(large.storage).toBe(small.storage + 2 * experiment.network.storage);
});

test("footprintOf counts an init container only if it is a sidecar or requests more than all regular containers together", () => {
  const container = (cpu: string, more = {}) => ({ resources: { requests: { cpu, memory: "1Mi" } }, ...more });
  const pod = (initContainers: object[]) =>
    footprintOf([
      resource({
        kind: "Deployment",
        spec: {
          replicas: 2,
          template: { spec: { containers: [container("200m"), container("0.1")], initContainers } },
        },
      }),
    ]).cpu;
  expect(pod([])).toBeCloseTo(0.6, 6);
  expect(pod([container("100m")])).toBeCloseTo(0.6, 6);
  expect(pod([container("1")])).toBeCloseTo(2, 6);
  expect(pod([container("100m", { restartPolicy: "Always" })])).toBeCloseTo(0.8, 6);
});

test("an image changes if its own inputs or its base image change", () => {
  expect(changedImages(["docs/images/report.png", "nodes/kv/README.md"])).toEqual([]);
  expect(changedImages(["nodes/kv/src/main.rs"])).toEqual([{ name: "kv", because: ["nodes/kv/src/main.rs"] }]);
  const names = changedImages(["images/base.Containerfile"]).map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["base", "kv", "driver"]));
  expect(names).not.toContain("pause");
});

test.each([
  ["nodes/dht/main.go", "dht"],
  ["nodes/quorum/agent/main.go", "quorum-agent"],
  ["toolchain/cmd/pause/main.go", "pause"],
  ["images/ganache/package-lock.json", "ganache"],
])("a change to %s changes the image %s", (file, name) => {
  expect(changedImages([file])).toEqual([{ name, because: [file] }]);
});

test.each(["workloads/README.md", "schema/README.md", "nodes/dht/main_test.go"])(
  "a change to %s changes no image",
  (file) => {
    expect(changedImages([file])).toEqual([]);
  },
);
