import { describe, expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { capacityChecks } from "../../../../targets/preflight/capacity-checks.ts";
import type { FreeCapacity } from "../../../../targets/preflight/free-capacity.ts";
import { requestsOf, resourceRequirementsOf, sum } from "../../../../targets/preflight/resource-requirements.ts";
import { loadExample } from "../../../support/experiments.ts";
import { shell } from "../../../support/graph.ts";

const gibi = 2 ** 30;
const experiment = await loadExample("kv", "kv.yaml");
const requirements = resourceRequirementsOf(await sampleGraph(experiment, { run: "sample" }));
const requestedCpu = sum(requirements.pods.map(({ cpu }) => cpu));
const capacity: FreeCapacity = {
  version: "v1.34.4",
  nodes: 1,
  closedNodes: [],
  cpu: 8,
  memory: 16 * gibi,
  pods: 110,
  holders: [],
  storageClasses: [{ name: "standard", isDefault: true }],
  images: requirements.images,
  refused: [],
};
const failedChecks = (changes: Partial<FreeCapacity>) =>
  capacityChecks(requirements, { ...capacity, ...changes }, " --target kind").filter(({ status }) => status === "fail");

test("rejects a workload whose driver pods need more memory than the cluster has free", async () => {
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
  const heavyRequirements = resourceRequirementsOf(await sampleGraph(heavy, { run: "sample" }));
  expect(failedChecks({ memory: 8 * gibi })).toEqual([]);
  const failures = capacityChecks(heavyRequirements, { ...capacity, memory: 8 * gibi }).filter(
    ({ status }) => status === "fail",
  );
  expect(failures).toMatchObject([{ name: "room", needed: expect.stringMatching(/MiB for a pod of Job run-sample$/) }]);
});

describe("the resource requirements of the kv example", () => {
  test("include the CPU and memory requests of member and driver pods, one volume per member, and one volume for results", () => {
    const byWorkload = Object.groupBy(requirements.pods, (pod) => pod.workload);
    const counts = Object.fromEntries(Object.entries(byWorkload).map(([name, pods]) => [name, pods?.length]));
    expect(counts).toMatchObject({ "StatefulSet kv": 3, "Job run-sample": 2 });
    const { cpu, memory } = experiment.network;
    expect(byWorkload["StatefulSet kv"]?.[0]).toMatchObject({ cpu: cpu + shell.cpu, memory: memory + shell.memory });
    expect(requirements.volumes.filter((bytes) => bytes === gibi)).toHaveLength(3 + 1);
  });

  test("add sidecar requests to container requests, and count only the largest init container", () => {
    const requests = (cpu: string) => ({ resources: { requests: { cpu, memory: "1Mi" } } });
    const spec = {
      containers: [requests("100m"), requests("200m")],
      initContainers: [{ ...requests("50m"), restartPolicy: "Always" }, requests("1")],
    };
    expect(requestsOf(spec)).toEqual({ cpu: 1, memory: 3 * 2 ** 20 });
  });
});

describe("the capacity checks", () => {
  test("pass on a cluster with enough resources", () => expect(failedChecks({})).toEqual([]));

  test.each<[string, Partial<FreeCapacity>, string, RegExp]>([
    ["too little CPU", { cpu: 0.2 }, "room", /^0\.20 CPU, 16384 MiB, 110 pods left on 1 node/],
    ["too little memory", { memory: gibi / 8 }, "room", /128 MiB/],
    ["too few pods", { pods: 3 }, "room", /3 pods left/],
    [
      "no schedulable node",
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
    ["an old Kubernetes version", { version: "v1.27.3" }, "version", /^v1\.27\.3$/],
    [
      "no permission to create namespaces",
      { refused: ["create namespaces"] },
      "permissions",
      /^refused: create namespaces$/,
    ],
  ])("report exactly one failure for a cluster with %s", (_, changes, name, found) => {
    expect(failedChecks(changes)).toMatchObject([{ name, found: expect.stringMatching(found) }]);
  });

  test("name the workload whose pods request the most of the scarce resource", () => {
    expect(failedChecks({ memory: 0 })[0]?.needed).toMatch(/a pod of Job run-sample$/);
    const large = { workload: "StatefulSet kv", cpu: 64, memory: 0 };
    const [check] = capacityChecks({ ...requirements, pods: [...requirements.pods, large] }, capacity).filter(
      ({ name }) => name === "room",
    );
    expect(check?.needed).toMatch(/up to 64\.00 CPU, 0 MiB for a pod of StatefulSet kv$/);
  });

  test("list the experiments that occupy a full cluster, and the commands that destroy them", () => {
    const holders = [
      { experiment: "ceramic", cpu: 1.1, memory: gibi },
      { experiment: "old", cpu: 0.05, memory: gibi / 4 },
    ];
    expect(failedChecks({ cpu: requestedCpu - 1, holders })).toMatchObject([
      {
        found: expect.stringMatching(/; ceramic holds 1\.10 CPU, 1024 MiB; old holds 0\.05 CPU, 256 MiB$/),
        fix: expect.stringContaining(
          "the data of ceramic, free capacity with `npx orrery destroy ceramic --target kind`.",
        ),
      },
    ]);
    const fixWith = (cpu: number) => failedChecks({ cpu, holders })[0]?.fix;
    expect(fixWith(requestedCpu - 1.12)).toContain("destroy ceramic --target kind` and `npx orrery destroy old");
    expect(fixWith(requestedCpu - 1.2)).not.toContain("destroy");
  });

  test("separate the requests of the network, the connector and Orrery, and advise only what can be enough", async () => {
    const { experiment: custom } = await loadExperiment("examples/connector-go.yaml", { "network.cpu": "40m" });
    const needs = resourceRequirementsOf(await sampleGraph(custom, { run: "sample" }));
    const total = sum(needs.pods.map(({ cpu }) => cpu));
    const checkWithout = (cpu: number) =>
      capacityChecks(needs, { ...capacity, cpu: total - cpu }).find(({ name }) => name === "room");
    expect(checkWithout(0.05)?.fix.replaceAll(/, \d+ MiB/g, "")).toContain(
      "The network requests 0.13 CPU; the connector 0.10 CPU; Orrery's own pods (setup, conductor, fault agent, drivers) 0.13 CPU.",
    );
    expect(checkWithout(0.05)?.fix).toMatch(/\. Lower the members' `cpu` or their number, or network.connector.cpu/);
    expect(checkWithout(0.15)?.fix).toMatch(/\. Lower the members' `cpu` or their number, and network.connector.cpu/);
    expect(checkWithout(total - 0.01)?.fix).toMatch(/\. Smaller members are not enough/);
  });

  test("pass with exactly enough CPU, and do not round away a shortfall of one millicore", () => {
    expect(failedChecks({ cpu: requestedCpu })).toEqual([]);
    const [check] = failedChecks({ cpu: requestedCpu - 0.001 });
    const cpuIn = (text = "") => Number(/([\d.]+) CPU/.exec(text)?.[1]);
    expect(cpuIn(check?.found)).toBeLessThan(cpuIn(check?.needed));
  });

  test("only warn if images are missing from the cluster", () => {
    const image = capacityChecks(requirements, { ...capacity, images: [] }).find((check) => check.name === "images");
    expect(image?.status).toBe("warn");
  });
});
