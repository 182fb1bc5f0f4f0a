import { expect, test } from "vitest";
import type { ChangedField } from "../../../../../engine/network/drift/changed-fields.ts";
import { changedFields } from "../../../../../engine/network/drift/changed-fields.ts";
import { describeDrift } from "../../../../../engine/network/drift/find-drift.ts";

const planned = { name: "member", image: "chain:1", args: ["a"], env: [{ name: "PERIOD", value: "0.4" }] };
const variable = (name: string, fields: object = { "f:value": {} }) => ({
  "f:env": { [`k:{"name":"${name}"}`]: { ".": {}, "f:name": {}, ...fields } },
});
const applied = { ".": {}, "f:name": {}, "f:image": {}, "f:args": {}, ...variable("PERIOD") };

/** Describes a live container whose fields are divided between Pulumi and kubectl. Every pod has an injected sidecar. */
function differences(live: object, own: object = {}, foreign: object = {}): string[] {
  const entry = (manager: string, fields: object) => ({
    manager,
    fieldsV1: { "f:spec": { "f:containers": { 'k:{"name":"member"}': fields } } },
  });
  const managedFields = [entry("pulumi-kubernetes-1a", { ...applied, ...own }), entry("kubectl-set", foreign)];
  const object = { metadata: { managedFields }, spec: { containers: [{ name: "mesh" }, { ...planned, ...live }] } };
  return linesOf("Pod", changedFields({ spec: { containers: [planned] } }, object));
}

const linesOf = (kind: string, fields: ChangedField[]): string[] =>
  describeDrift([{ resource: { inputs: { kind }, outputs: { kind, metadata: { name: "a" } } } as never, fields }]);

const withExtra = { env: [...planned.env, { name: "EXTRA", value: "1" }] };

test("defaults, and what an admission controller adds or rewrites, are no drift", () => {
  expect(differences({ image: "mirror.example/chain:1", imagePullPolicy: "Always", ...withExtra })).toEqual([]);
});

test("a value that was changed and then changed back is no drift", () => {
  expect(differences({}, { ...variable("PERIOD", {}), "f:args": undefined }, variable("PERIOD"))).toEqual([]);
});

test.each([
  [
    { env: [{ name: "PERIOD", value: "0.05" }] },
    variable("PERIOD", {}),
    variable("PERIOD"),
    'env[PERIOD].value is "0.05" (planned: "0.4")',
  ],
  [{ args: ["a", "b"] }, { "f:args": undefined }, { "f:args": {} }, 'args is ["a","b"] (planned: ["a"])'],
  [{ args: undefined }, { "f:args": undefined }, {}, 'args is not set (planned: ["a"])'],
  [withExtra, {}, variable("EXTRA"), 'env[EXTRA] is {"name":"EXTRA","value":"1"} (planned: not set)'],
])("an edit to %j is named with both values", (live, own, foreign, text) => {
  expect(differences(live, own, foreign)).toEqual([`Pod a: spec.containers[member].${text}`]);
});

test("a file is shown from its first difference, and a secret is not shown", () => {
  const [before, after] = ["old", "new"].map((end) => ({ kind: "", data: { file: `${"x".repeat(500)}${end}` } }));
  const fields = changedFields(Object(before), Object(after));
  expect(linesOf("ConfigMap", fields).join()).toMatch(/data.file is …x{20}new" \(planned: …x{20}old"\)$/);
  expect(linesOf("Secret", fields)).toEqual(["Secret a: data.file has changed"]);
});

test.each([
  [{ "f:spec": { "f:other": {} } }, true],
  [{ "f:spec": { "f:runAsUser": {} } }, undefined],
])("a changed value is a default only if no manager has set it: %j", (fieldsV1, isDefault) => {
  const live = { metadata: { managedFields: [{ manager: "kubectl-edit", fieldsV1 }] }, spec: { runAsUser: 2000 } };
  expect(changedFields({ spec: { runAsUser: 1000 } }, live).map((field) => field.isDefault)).toEqual([isDefault]);
});
