import type { V1Node } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import type { WrittenExperiment } from "../../../../schema/experiment.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { zoneLabel } from "../../../../schema/placement/zones.ts";
import { nodeChecks } from "../../../../targets/preflight/node-checks.ts";

const node = (info: object = {}, spec: object = {}, zone?: string) =>
  ({
    metadata: { name: "one", labels: zone === undefined ? {} : { [zoneLabel]: zone } },
    spec,
    status: {
      nodeInfo: { architecture: "amd64", containerRuntimeVersion: "containerd://2.1.0", ...info },
      conditions: [{ type: "Ready", status: "True" }],
    },
  }) as V1Node;

interface Case {
  readonly nodes?: readonly V1Node[];
  readonly version?: string;
  readonly placement?: object;
}

/** Returns the names of the checks that fail for an experiment with one fault. */
function failedChecks(fault: object, { nodes = [node()], version = "v1.34.1", placement = {} }: Case): string[] {
  const written: object = {
    schema: "orrery/v1",
    name: "x",
    network: { system: "kv" },
    placement,
    workload: { operations: { put: 1 }, arrival: { rate: "50/s" }, phases: { measure: "60s" } },
    faults: [{ at: "10s", target: { ordinals: [0] }, ...fault }],
  };
  const experiment = defineExperiment(written as WrittenExperiment);
  return nodeChecks(experiment, { version, nodes }).flatMap(({ name, status }) => (status === "fail" ? name : []));
}

const kill = { kind: "kill" };
const slow = { kind: "slow", for: "10s", cpu: "20m" };
const clock = { kind: "clock", for: "5s", offset: "1m" };
const arm = node({ architecture: "arm64" });
const tainted = node({}, { taints: [{ key: "pool", value: "test", effect: "NoSchedule" }] });

test.each<[string, object, Case, string[]]>([
  ["rejects a kill fault on Kubernetes 1.29", kill, { version: "v1.29.9" }, ["version for kill"]],
  ["accepts a kill fault on Kubernetes 1.30", kill, { version: "v1.30.0-eks-1" }, []],
  ["accepts a clock fault on Kubernetes 1.29", clock, { version: "v1.29.9" }, []],
  ["rejects a slow fault on Kubernetes 1.32", slow, { version: "v1.32.4" }, ["version for slow"]],
  ["accepts a slow fault on Kubernetes 1.33", slow, { version: "v1.33.0" }, []],
  [
    "rejects a slow fault on Docker Engine",
    slow,
    { nodes: [node({ containerRuntimeVersion: "docker://28.1.1" })] },
    ["container runtime"],
  ],
  [
    "accepts a kill fault on Docker Engine",
    kill,
    { nodes: [node({ containerRuntimeVersion: "docker://28.1.1" })] },
    [],
  ],
  ["accepts a clock fault on a mix of arm64 and amd64 nodes", clock, { nodes: [arm, node()] }, []],
  [
    "rejects a clock fault if the only amd64 node is cordoned",
    clock,
    { nodes: [arm, node({}, { unschedulable: true })] },
    ["clocks and disks"],
  ],
  ["rejects a clock fault if the only amd64 node is tainted", clock, { nodes: [arm, tainted] }, ["clocks and disks"]],
  [
    "accepts a clock fault if the amd64 node's taint is tolerated",
    clock,
    { nodes: [arm, tainted], placement: { tolerations: [{ key: "pool" }] } },
    [],
  ],
  [
    "rejects a clock fault if the toleration does not match the taint's value",
    clock,
    { nodes: [arm, tainted], placement: { tolerations: [{ key: "pool", value: "x" }] } },
    ["clocks and disks"],
  ],
  [
    "rejects a target zone that has no nodes",
    { ...kill, target: { zone: "b" } },
    { nodes: [node({}, {}, "a")] },
    ["faults[0].target"],
  ],
  ["accepts a target zone that has a node", { ...kill, target: { zone: "a" } }, { nodes: [node({}, {}, "a")] }, []],
  [
    "rejects a member's zone as a target if nodes have no zone labels",
    { ...kill, target: { zone: { of: 0 } } },
    {},
    ["faults[0].target"],
  ],
  [
    "accepts a target zone that the placement declares",
    { ...kill, target: { zone: "b" } },
    { placement: { zones: ["a", "b"] } },
    [],
  ],
  ["rejects an unknown target node", { ...kill, target: { node: "two" } }, {}, ["faults[0].target"]],
])("%s", (_, fault, cluster, expected) => {
  expect(failedChecks(fault, cluster)).toEqual(expected);
});
