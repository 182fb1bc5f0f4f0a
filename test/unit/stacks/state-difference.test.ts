import { expect, test } from "vitest";
import { findDifference } from "../../../stacks/state-difference.ts";

type Inputs = Record<string, unknown>;
const identity = { urn: "", type: "kubernetes:core/v1:Secret", name: "one" };
const declared = (inputs: Inputs) => ({ ...identity, custom: true, secrets: [], inputs, kept: ["spec.kept"] });
const recorded = (inputs: Inputs) => ({ ...identity, inputs, outputs: {}, isExternal: false });
const differenceOf = (now: Inputs, before: Inputs) =>
  findDifference({ resources: [declared(now)], reads: [] }, [recorded(before)]);
const limits = (cpu: string, memory: string) => ({
  spec: { containers: [{ resources: { limits: { cpu, memory } } }] },
});

test.each([
  ["a generated name", { metadata: {} }, { metadata: { name: "a", annotations: { "pulumi.com/autonamed": "true" } } }],
  ["an empty list", { spec: { ingress: [] } }, { spec: {} }],
  ["an empty variable", { spec: { env: [{ name: "A", value: "" }] } }, { spec: { env: [{ name: "A" }] } }],
  ["the notation of quantities", limits("2000m", "1024Mi"), limits("2", "1Gi")],
  ["the encoding of a Secret", { stringData: { key: "a" } }, { data: { key: "YQ==" } }],
  ["a field whose changes are ignored", { spec: { kept: 1 } }, { spec: { kept: 2 } }],
])("ignores %s", (_, now, before) => {
  expect(differenceOf(now, before)).toBeUndefined();
});

test.each([
  ["a new zero", { spec: { runAsUser: 0 } }, { spec: {} }],
  ["a new empty selector", { spec: { podSelector: {} } }, { spec: {} }],
  ["a new empty file", { data: { value: "" } }, { data: {} }],
  ["a removed field", { spec: {} }, { spec: { replicas: 3 } }],
  ["an emptied list", { spec: { ingress: [] } }, { spec: { ingress: [{}] } }],
  ["another quantity", limits("2", "1G"), limits("2", "1Gi")],
  ["another secret value", { stringData: { key: "b" } }, { data: { key: "YQ==" } }],
  ["a change next to an ignored field", { spec: { kept: 1, size: 1 } }, { spec: { kept: 1, size: 2 } }],
])("detects %s", (_, now, before) => {
  expect(differenceOf(now, before)).toBe("one");
});

test("detects resources that only one side has, and a read of another object", () => {
  expect(findDifference({ resources: [declared({})], reads: [] }, [])).toBe("one");
  expect(findDifference({ resources: [], reads: [] }, [recorded({})])).toBe("one");
  const state = [{ ...recorded({}), id: "default/a", isExternal: true }];
  expect(findDifference({ resources: [], reads: [{ ...identity, id: "default/a" }] }, state)).toBeUndefined();
  expect(findDifference({ resources: [], reads: [{ ...identity, id: "default/b" }] }, state)).toBe("one");
});
