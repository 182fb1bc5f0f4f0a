import { expect, test } from "vitest";
import type { PlannedUpgrade } from "../../../../../schema/run/spec.ts";
import { statefulSetSchema } from "../../../../../workloads/conductor/kubernetes-objects.ts";
import { type PodVersion, templateOf } from "../../../../../workloads/conductor/upgrades/pod-template.ts";

const container = (name: string) => ({ name, image: `${name}:1`, volumeMounts: [{ name: "data" }, { name: "tmp" }] });
const deployed = statefulSetSchema.parse({
  metadata: { generation: 1 },
  spec: {
    template: {
      metadata: { labels: {} },
      spec: { containers: [container("node"), container("side")], initContainers: [container("init-0")] },
    },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: {} }],
  },
  status: { updateRevision: "deployed" },
});
const initContainers = [{ name: "init-0", image: "node:2" }];
const planned = [
  { program: { image: "node:2", initContainers } },
  { program: { name: "side", image: "side:2" } },
  { program: { image: "node:1", env: [] }, isOriginal: true },
].map((upgrade, index) => ({ ...upgrade, index }) as unknown as PlannedUpgrade);

const templatesOf = (version: PodVersion) =>
  templateOf(deployed, version, planned).patches.map((patch) => Object(patch).spec.template);
const revisionOf = (...upgrades: number[]) => templateOf(deployed, { upgrades }, planned).revision;

test("the patches reset the template, change each container by name, and set the version's label last", () => {
  const templates = templatesOf({ upgrades: [0, 1] });
  expect(templates.map(({ spec }) => spec)).toMatchObject([
    { $patch: "replace", ...deployed.spec.template.spec },
    { containers: [{ name: "node", image: "node:2" }], initContainers },
    { containers: [{ name: "side", image: "side:2" }] },
  ]);
  const labels = templates.map(({ metadata }) => metadata.labels["orrery.dev/version"]);
  expect(labels).toEqual(["incomplete", "incomplete", revisionOf(0, 1)]);
});

test("a rollback restores the revision that the container had before", () => {
  expect(revisionOf(0)).not.toBe("deployed");
  expect(revisionOf(0, 2)).toBe("deployed");
  expect(revisionOf(0, 1, 2)).toBe(revisionOf(1));
});

test.each([
  ["directory", { emptyDir: {} }],
  ["claim", { persistentVolumeClaim: { claimName: "orrery-replay" } }],
] as const)("with a scratch %s, no container mounts the member's own volume", (scratch, source) => {
  const [{ spec }] = templatesOf({ upgrades: [], scratch });
  const mounts = [...spec.containers, ...spec.initContainers].map(({ volumeMounts }) => volumeMounts);
  expect(mounts).toEqual(Array(3).fill([{ name: "scratch-data" }, { name: "tmp" }]));
  expect(spec.volumes).toEqual([{ name: "scratch-data", ...source }]);
});
