import { expect, test } from "vitest";
import { describeDrift } from "../../../../../engine/network/drift/find-drift.ts";
import { findAddedFields, findReplacedContent } from "../../../../../engine/run/tested/replaced-content.ts";

const member = {
  name: "member",
  image: "orrery.dev/store:1a2b",
  args: ["--sync"],
  env: [{ name: "MODE", value: "safe" }],
  resources: { limits: { memory: "64Mi" } },
};
const statefulSet = (...containers: object[]) => ({
  kind: "StatefulSet",
  spec: { template: { spec: { containers } } },
});

const resourceOf = (fields: object) => ({ type: "", hash: "", inputs: { metadata: { name: "member" }, ...fields } });
const differences = (declared: object, applied: object): string[] =>
  describeDrift(findReplacedContent([resourceOf(declared)], [resourceOf(applied)]));

test.for([
  ["image", { image: "orrery.dev/store:3c4d" }],
  ["args", { args: ["--no-sync"] }],
  ["env[MODE].value", { env: [{ name: "MODE", value: "fast" }] }],
  ["env[MODE]", { env: [] }],
] as const)("another value of a container's %s is reported", ([field, change]) => {
  expect(differences(statefulSet(member), statefulSet({ ...member, ...change }))).toEqual([
    expect.stringContaining(`StatefulSet member: spec.template.spec.containers[member].${field} is `),
  ]);
});

test("a transformation may add to a pod, change its limits, and take the image from a mirror", () => {
  const changed = {
    ...member,
    image: `mirror.example/team/store:1a2b@sha256:${"0".repeat(64)}`,
    args: ["--sync", "--verbose"],
    env: [...member.env, { name: "TEAM", value: "a" }],
    resources: { limits: { memory: "1Gi" } },
  };
  expect(differences(statefulSet(member), statefulSet(changed, { name: "proxy", image: "proxy" }))).toEqual([]);
});

test("the fields that a transformation has added to a pod are named", () => {
  const addedBy = (change: object) =>
    findAddedFields([resourceOf(statefulSet(member))], [resourceOf(statefulSet({ ...member, ...change }))]);
  expect(addedBy({ volumeMounts: [], resources: { limits: { memory: "65536Ki" } } })).toEqual([]);
  expect(addedBy({ args: ["--sync", "--safe"], volumeMounts: [{ mountPath: "/bin" }] })).toEqual([
    "containers[member].args of StatefulSet member",
    "containers[member].volumeMounts of StatefulSet member",
  ]);
});

test("a Secret is compared in either of its forms, and its values are not shown", () => {
  const declared = { kind: "Secret", stringData: { token: "new" } };
  expect(differences(declared, { kind: "Secret", data: { token: btoa("new") } })).toEqual([]);
  expect(differences(declared, { kind: "Secret", data: { token: btoa("old") } })).toEqual([
    "Secret member: data.token has changed",
  ]);
});
