import type { V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { instanceLabel } from "../../../../../components/kubernetes/labels.ts";
import { selectContainer, selectPod, selectPort } from "../../../../../engine/network/cluster/deployed-pods.ts";
import { describePod } from "../../../../../engine/network/cluster/pod-text.ts";

const named = (name: string, experiment = "a"): V1Pod => ({
  metadata: { name, labels: { [instanceLabel]: experiment } },
});
const status = { image: "", imageID: "", ready: false, restartCount: 0 };
const ports = [
  { name: "rpc", containerPort: 8545 },
  { name: "discovery", containerPort: 30303, protocol: "UDP" },
];
const crashing: V1Pod = {
  metadata: { name: "member-0", uid: "current" },
  spec: { containers: [{ name: "node", ports }, { name: "shell" }] },
  status: {
    phase: "Running",
    containerStatuses: [
      {
        ...status,
        name: "node",
        restartCount: 3,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: { terminated: { exitCode: 137, reason: "OOMKilled" } },
      },
      { ...status, name: "shell", state: { running: {} } },
    ],
  },
};

test("a pod is selected by its name, or by a prefix that is unambiguous", () => {
  const pods = [named("member-10"), named("member-2"), named("conductor-5d-x")];
  expect(selectPod(pods, "member-2")).toBe(pods[1]);
  expect(selectPod(pods, "conductor")).toBe(pods[2]);
  expect(() => selectPod(pods, "member-1")).toThrow(/no such pod.*member-10, member-2/s);
  expect(() => selectPod(pods, "member")).toThrow("several pods match");
  expect(() => selectPod([...pods, named("member-2", "b")], "member-2")).toThrow(/--experiment .*: a, b/);
});

test("a crashing member offers its shell, but not its own container", () => {
  expect(selectContainer(crashing, "shell")).toBe("shell");
  expect(() => selectContainer(crashing, true)).toThrow(/node .*CrashLoopBackOff.*Without --container/s);
  expect(() => selectContainer(crashing, "app")).toThrow("one of node, shell");
});

test("a port is the name of a TCP port, or any valid number", () => {
  expect(selectPort(crashing, "rpc")).toBe(8545);
  expect(selectPort(crashing, "6060")).toBe(6060);
  for (const port of ["discovery", "0", "65536", "1e3"]) expect(() => selectPort(crashing, port)).toThrow("rpc (8545)");
});

test("a pod's description has its last exit and its warnings, but not those of an earlier pod with its name", () => {
  const warning = (uid: string) => ({
    metadata: {},
    type: "Warning",
    involvedObject: { uid },
    reason: "BackOff",
    message: uid,
  });
  expect(describePod(crashing, [warning("earlier"), warning("current")])).toMatchObject({
    state: "not ready",
    problems: [expect.stringMatching(/node.*restarts 3.*137 \(OOMKilled\)/), "BackOff: current"],
  });
});
