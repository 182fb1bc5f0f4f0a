import type { V1Node } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import type { WrittenExperiment } from "../../../schema/experiment.ts";
import { defineExperiment } from "../../../schema/load.ts";
import { zoneLabel } from "../../../schema/placement/zones.ts";
import { nodeChecks } from "../../../targets/preflight/node-checks.ts";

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
function failed(fault: object, { nodes = [node()], version = "v1.34.1", placement = {} }: Case): string[] {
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
  ["a kill on 1.29", kill, { version: "v1.29.9" }, ["version for kill"]],
  ["a kill on 1.30", kill, { version: "v1.30.0-eks-1" }, []],
  ["a clock fault on 1.29", clock, { version: "v1.29.9" }, []],
  ["slow on 1.32", slow, { version: "v1.32.4" }, ["version for slow"]],
  ["slow on 1.33", slow, { version: "v1.33.0" }, []],
  [
    "slow on Docker Engine",
    slow,
    { nodes: [node({ containerRuntimeVersion: "docker://28.1.1" })] },
    ["container runtime"],
  ],
  ["a kill on Docker Engine", kill, { nodes: [node({ containerRuntimeVersion: "docker://28.1.1" })] }, []],
  ["a clock fault on mixed nodes", clock, { nodes: [arm, node()] }, []],
  [
    "a clock fault with the amd64 node cordoned",
    clock,
    { nodes: [arm, node({}, { unschedulable: true })] },
    ["clocks and disks"],
  ],
  ["a clock fault with the amd64 node tainted", clock, { nodes: [arm, tainted] }, ["clocks and disks"]],
  ["a tolerated taint", clock, { nodes: [arm, tainted], placement: { tolerations: [{ key: "pool" }] } }, []],
  [
    "a toleration of another value",
    clock,
    { nodes: [arm, tainted], placement: { tolerations: [{ key: "pool", value: "x" }] } },
    ["clocks and disks"],
  ],
  ["a zone that no node has", { ...kill, target: { zone: "b" } }, { nodes: [node({}, {}, "a")] }, ["faults[0].target"]],
  ["a zone of a node", { ...kill, target: { zone: "a" } }, { nodes: [node({}, {}, "a")] }, []],
  ["a member's zone without labels", { ...kill, target: { zone: { of: 0 } } }, {}, ["faults[0].target"]],
  ["a declared zone", { ...kill, target: { zone: "b" } }, { placement: { zones: ["a", "b"] } }, []],
  ["an unknown node", { ...kill, target: { node: "two" } }, {}, ["faults[0].target"]],
])("%s", (_, fault, cluster, expected) => {
  expect(failed(fault, cluster)).toEqual(expected);
});
