import { describe, expect, test } from "vitest";
import { sampleGraph } from "../../../stacks/sample.ts";
import { capacityChecks } from "../../../targets/preflight/capacity-checks.ts";
import type { FreeCapacity } from "../../../targets/preflight/free-capacity.ts";
import { requestsOf, resourceRequirementsOf, sum } from "../../../targets/preflight/resource-requirements.ts";
import { loadExample } from "../../support/experiments.ts";
import { shell } from "../../support/graph.ts";

const gibi = 2 ** 30;
const experiment = await loadExample("kv", "kv.yaml");
const needs = resourceRequirementsOf(await sampleGraph(experiment, { run: "sample" }));
const askedCpu = sum(needs.pods.map(({ cpu }) => cpu));
const room: FreeCapacity = {
  version: "v1.34.4",
  nodes: 1,
  closedNodes: [],
  cpu: 8,
  memory: 16 * gibi,
  pods: 110,
  holders: [],
  storageClasses: [{ name: "standard", isDefault: true }],
  images: needs.images,
  refused: [],
};
const failing = (changes: Partial<FreeCapacity>) =>
  capacityChecks(needs, { ...room, ...changes }, " --target kind").filter(({ status }) => status === "fail");

test("a load that drivers cannot remember is refused before anything is made", async () => {
  const { workload } = experiment;
  const heavy = {
    ...experiment,
    workload: {
      ...workload,
      phases: { ...workload.phases, measure: 4 * 3_600_000 },
      arrival: { rate: 10_000, process: "uniform" as const },
      parameters: { ...workload.parameters, keys: 10_000_000 },
    },
  };
  const asked = resourceRequirementsOf(await sampleGraph(heavy, { run: "sample" }));
  expect(failing({ memory: 8 * gibi })).toEqual([]);
  const refused = capacityChecks(asked, { ...room, memory: 8 * gibi }).filter(({ status }) => status === "fail");
  expect(refused).toMatchObject([{ name: "room", needed: expect.stringMatching(/MiB for a pod of Job run-sample$/) }]);
});

describe("what the kv example needs", () => {
  test("is every pod of its network, conductor and drivers with their requests, and a volume for each member and for results", () => {
    const byWorkload = Object.groupBy(needs.pods, (pod) => pod.workload);
    const counts = Object.fromEntries(Object.entries(byWorkload).map(([name, pods]) => [name, pods?.length]));
    expect(counts).toMatchObject({ "StatefulSet kv": 3, "Job run-sample": 2 });
    const { cpu, memory } = experiment.network;
    expect(byWorkload["StatefulSet kv"]?.[0]).toMatchObject({ cpu: cpu + shell.cpu, memory: memory + shell.memory });
    expect(needs.volumes.filter((bytes) => bytes === gibi)).toHaveLength(3 + 1);
  });

  test("counts sidecars with the containers and init containers by the largest", () => {
    const requests = (cpu: string) => ({ resources: { requests: { cpu, memory: "1Mi" } } });
    const spec = {
      containers: [requests("100m"), requests("200m")],
      initContainers: [{ ...requests("50m"), restartPolicy: "Always" }, requests("1")],
    };
    expect(requestsOf(spec)).toEqual({ cpu: 1, memory: 3 * 2 ** 20 });
  });
});

describe("a cluster", () => {
  test("with enough of everything has no failed check", () => expect(failing({})).toEqual([]));

  test.each<[string, Partial<FreeCapacity>, string, RegExp]>([
    ["too little CPU", { cpu: 0.2 }, "room", /^0\.20 CPU, 16384 MiB, 110 pods left on 1 node/],
    ["too little memory", { memory: gibi / 8 }, "room", /128 MiB/],
    ["too few pods", { pods: 3 }, "room", /3 pods left/],
    [
      "no node that takes pods",
      { nodes: 0, cpu: 0, memory: 0, pods: 0, closedNodes: ["one is cordoned", "two has the taint gpu:NoSchedule"] },
      "room",
      /on 0 node\(s\); one is cordoned; two has the taint gpu:NoSchedule$/,
    ],
    [
      "no default StorageClass",
      { storageClasses: [{ name: "slow", isDefault: false }] },
      "storage",
      /^no StorageClass \(default\) among slow$/,
    ],
    ["an old version", { version: "v1.27.3" }, "version", /^v1\.27\.3$/],
    ["no right to make namespaces", { refused: ["create namespaces"] }, "permissions", /^refused: create namespaces$/],
  ])("with %s is refused with that reason alone", (_, changes, name, found) => {
    expect(failing(changes)).toMatchObject([{ name, found: expect.stringMatching(found) }]);
  });

  test("names the pods that ask for most of what is scarce", () => {
    expect(failing({ memory: 0 })[0]?.needed).toMatch(/a pod of Job run-sample$/);
    const large = { workload: "StatefulSet kv", cpu: 64, memory: 0 };
    const [check] = capacityChecks({ ...needs, pods: [...needs.pods, large] }, room).filter(
      ({ name }) => name === "room",
    );
    expect(check?.needed).toMatch(/up to 64\.00 CPU, 0 MiB for a pod of StatefulSet kv$/);
  });

  test("that is full says what takes the room, and the command that removes it", () => {
    const holders = [
      { experiment: "ceramic", cpu: 1.1, memory: gibi },
      { experiment: "old", cpu: 0.05, memory: gibi / 4 },
    ];
    expect(failing({ cpu: 0.2, holders })).toMatchObject([
      {
        found: expect.stringMatching(/; ceramic holds 1\.10 CPU, 1024 MiB; old holds 0\.05 CPU, 256 MiB$/),
        fix: expect.stringMatching(
          /^`npx orrery destroy ceramic --target kind` or `npx orrery destroy old --target kind` frees capacity/,
        ),
      },
    ]);
  });

  test("that has exactly what is needed will do, and one that lacks a thousandth of a core never says it has as much", () => {
    expect(failing({ cpu: askedCpu })).toEqual([]);
    const [check] = failing({ cpu: askedCpu - 0.001 });
    const cpuIn = (text = "") => Number(/([\d.]+) CPU/.exec(text)?.[1]);
    expect(cpuIn(check?.found)).toBeLessThan(cpuIn(check?.needed));
  });

  test("without the images warns only", () => {
    const image = capacityChecks(needs, { ...room, images: [] }).find((check) => check.name === "images");
    expect(image?.status).toBe("warn");
  });
});
