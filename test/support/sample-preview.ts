import { type Preview, previewVersion, type ResourceChange, type StackPreview } from "../../schema/results/preview.ts";

/** Returns a change to a volume claim template, with the given fields overridden. */
export function sampleChange(overrides: Partial<ResourceChange> = {}): ResourceChange {
  return {
    kind: "replace",
    type: "kubernetes:apps/v1:StatefulSet",
    name: "kv",
    stateful: true,
    because: ["spec.volumeClaimTemplates"],
    diff: "@@ -1 +1 @@\n-storage: 1Gi\n+storage: 2Gi",
    ...overrides,
  };
}

/** Returns the preview of a stack with the given changes. */
export function sampleStack(...changes: ResourceChange[]): StackPreview {
  const before = { objects: 21, pods: 4, cpu: 0.9, memory: 2 ** 30, storage: 3 * 2 ** 30 };
  return {
    stack: "kv-local",
    experiment: "examples/kv.yaml",
    target: "local",
    source: "graphs",
    changes,
    data: [{ field: "network.storage", before: "1Gi", after: "2Gi", outcome: "grows", reason: "volumes grow." }],
    before,
    after: { ...before, storage: 6 * 2 ** 30 },
  };
}

/** Returns a preview of the given stacks, for the commit that the fixtures in `test/fixtures/github` refer to. */
export function samplePreview(...stacks: StackPreview[]): Preview {
  return {
    schema: previewVersion,
    base: "0".repeat(40),
    head: "1".repeat(40),
    stacks: stacks.length > 0 ? stacks : [sampleStack(sampleChange())],
    unchanged: ["kv-kind"],
    images: [{ name: "kv", because: ["nodes/kv/src/main.rs"] }],
  };
}
