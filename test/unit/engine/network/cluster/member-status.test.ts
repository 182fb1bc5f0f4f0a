import { describe, expect, test } from "vitest";
import {
  currentMembers,
  formatMemberStatuses,
  memberStatuses,
} from "../../../../../engine/network/cluster/member-status.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { sampleGraph } from "../../../../../stacks/sample.ts";
import { connectToStub } from "../../../../support/stubs/stub-cluster.ts";

const member = (ordinal: number, peerId?: string) => ({
  group: "g",
  ordinal,
  pod: `g-${ordinal}`,
  url: `http://g-${ordinal}:1`,
  ...(peerId === undefined ? {} : { attributes: { peerId } }),
});
const pod = (name: string, ready: boolean, restartCount = 0) => ({
  metadata: { name },
  status: {
    phase: "Running",
    conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
    containerStatuses: [{ name: "c", image: "", imageID: "", ready, restartCount }],
  },
});

describe("member statuses", () => {
  const members = [member(0, "A"), member(1, "B"), member(2, "C")];
  const statuses = memberStatuses(
    members,
    [pod("g-0", true), pod("g-1", false, 3)],
    new Map([
      ["g-0", ["B", "B", "stranger"]],
      ["g-1", []],
    ]),
  );

  test("include the state of each pod, and count only connections to other members", () => {
    expect(statuses).toMatchObject([
      { ordinal: 0, ready: true, phase: "Running", restarts: 0, connections: 1 },
      { ordinal: 1, ready: false, phase: "Running", restarts: 3, connections: 0 },
      { ordinal: 2, ready: false, phase: "missing", restarts: 0, connections: null },
    ]);
  });

  test("are printed one per line, after the number of ready members", () => {
    expect(formatMemberStatuses(statuses).split("\n")).toEqual([
      "1 of 3 members are ready",
      "g-0  ready                 restarts 0    connected to 1    A",
      "g-1  not ready (Running)   restarts 3    connected to 0    B",
      "g-2  not ready (missing)   restarts 0    C",
    ]);
    expect(formatMemberStatuses(memberStatuses([member(0)], [pod("g-0", true)], new Map()))).toBe(
      "1 of 1 members are ready\ng-0  ready                 restarts 0",
    );
  });
});

test.each([
  ["kv", 4, 4],
  ["kv", 2, 2],
  ["kv", 0, 3],
  ["mesh", 4, 3],
])("a %s network that was deployed with 3 members and is scaled to %i has %i", async (system, replicas, count) => {
  const graph = await sampleGraph((await loadExperiment(`examples/${system}.yaml`)).experiment);
  const pods = graph.flatMap(({ inputs }) => Object(inputs.spec).template ?? []);
  const deployed = [0, 1, 2].map((ordinal) => ({ ...member(ordinal), pod: `${system}-${ordinal}`, zone: "a" }));
  const config = await connectToStub({ items: { statefulsets: [{ spec: { replicas } }] } });
  const members = await currentMembers(config, "ns", deployed, pods);
  expect(members.map((one) => one.pod)).toEqual(Array.from({ length: count }, (_, ordinal) => `${system}-${ordinal}`));
  expect(members[0]).toEqual(deployed[0]);
});
