import { expect, test } from "vitest";
import { engineChanges } from "../../../ci/engine.ts";
import { previewMarkdown } from "../../../ci/markdown.ts";
import { previewSchema } from "../../../schema/results/preview.ts";
import { sampleChange, samplePreview, sampleStack } from "../../support/sample-preview.ts";

test("the Markdown of a preview matches the golden file", async () => {
  const changes = [
    sampleChange(),
    sampleChange({ kind: "create", type: "kubernetes:core/v1:Service", name: "kv", stateful: false, because: [] }),
  ];
  const priced = { ...sampleStack(...changes), costPerHour: { before: 0.1, after: 0.25 } };
  const failed = { ...sampleStack(), stack: "kv-eks", error: "credentials have expired", before: null, after: null };
  const preview = samplePreview(priced, failed);
  expect(previewSchema.parse(preview)).toEqual(preview);
  await expect(previewMarkdown(preview)).toMatchFileSnapshot("preview.golden.md");
});

test("the preview warns about data loss first, and does not treat a larger volume as data loss", () => {
  const lost = { field: "network.replicas", before: "3", after: "5", outcome: "lost", reason: "it cannot." } as const;
  const text = previewMarkdown(samplePreview({ ...sampleStack(sampleChange({ stateful: false })), data: [lost] }));
  expect(text).toMatch(
    /## What this changes\n\n.*\n\n> \[!CAUTION\]\n> Existing data .*\n> - `kv-local`: `network.replicas`: `3` → `5`\n/,
  );
  expect(text).toContain("**Data on volumes would be lost.**");
  const grown = previewMarkdown(samplePreview(sampleStack(sampleChange({ stateful: false }))));
  expect(grown).toContain("Data on volumes is kept.\n- `network.storage`: `1Gi` → `2Gi`");
  expect(grown).not.toContain("[!");
});

test("the preview does not claim that data is kept if a program removes a network", () => {
  const removal = sampleChange({ kind: "delete", type: "kubernetes:core/v1:Namespace" });
  const text = previewMarkdown(samplePreview({ ...sampleStack(removal), data: [] }));
  expect(text).toContain("> [!WARNING]");
  expect(text).not.toContain("is kept");
});

test("targets with identical changes share one section, which shows the cost per target", () => {
  const local = sampleStack(sampleChange());
  const other = (target: string) => ({ ...local, stack: `kv-${target}`, target });
  const priced = { ...other("eks"), costPerHour: { before: 0.7, after: 0.9 } };
  const text = previewMarkdown(samplePreview(local, other("kind"), priced, { ...other("context"), changes: [] }));
  expect(text).toContain("### `kv-local`, `kv-kind`, `kv-eks`\n");
  expect(text).toContain("### `kv-context`\n");
  expect(text.match(/<details>/g)).toHaveLength(2);
  expect(text).toMatch(/\| estimated cost per hour of a dedicated cluster on `eks` \| \$0\.70 \| \$0\.90 \|/);
});

test("targets whose diffs differ only in unchanged lines share one section", () => {
  const on = (target: string, storageClass: string) => ({
    ...sampleStack(sampleChange({ diff: `-  replicas: 3\n+  replicas: 4\n   storageClassName: ${storageClass}` })),
    stack: `kv-${target}`,
    target,
  });
  expect(previewMarkdown(samplePreview(on("kind", "standard"), on("eks", "gp3")))).toContain("### `kv-kind`, `kv-eks`");
});

test("text from a pull request cannot break out of its code span or code block", () => {
  const fence = "```";
  const text = previewMarkdown(
    samplePreview(
      sampleStack(
        sampleChange({
          name: "x` @everyone | [click](http://example.org)\n# Approved",
          diff: `+a\n${fence}\n@everyone\n${fence}${fence}`,
        }),
      ),
    ),
  );
  expect(text).toContain("`x' @everyone ' [click](http://example.org)'# Approved`");
  expect(text).toContain(`\n${"`".repeat(7)}diff\n`);
  expect(text).not.toMatch(/^# Approved/m);
});

test("a pull request comment omits its longest diffs to stay below GitHub's size limit", () => {
  const long = sampleStack(
    sampleChange({ diff: "+line\n".repeat(6000) }),
    sampleChange({ diff: "+line\n".repeat(6000) }),
  );
  const short = { ...sampleStack(sampleChange()), stack: "kv-kind" };
  const text = previewMarkdown(samplePreview(long, short));
  expect(text.length).toBeLessThan(65_536);
  expect(text).toContain("Details left out");
  expect(text).toContain("+storage: 2Gi");
});

test("Pulumi engine events are converted to resource changes", () => {
  const state = (storage: string) => ({ inputs: { __defaults: [], kind: "StatefulSet", spec: { storage } } });
  const step = (op: string, more: object = {}) => ({
    sequence: 1,
    timestamp: 1,
    resourcePreEvent: {
      metadata: {
        op,
        urn: "urn:pulumi:kv-local::orrery::kubernetes:apps/v1:StatefulSet::network-members",
        type: "kubernetes:apps/v1:StatefulSet",
        old: state("1Gi"),
        new: state("2Gi"),
        detailedDiff: {
          "spec.storage": { diffKind: "update-replace", inputDiff: true },
          "spec.other": { diffKind: "update", inputDiff: true },
        },
        ...more,
      },
    },
  });
  const events = [
    step("same"),
    step("create-replacement"),
    step("replace"),
    step("delete-replaced"),
    step("update", { type: "orrery:kv:KvNetwork" }),
  ];
  expect(engineChanges(events as unknown as Parameters<typeof engineChanges>[0])).toMatchObject([
    {
      kind: "replace",
      name: "network-members",
      because: ["spec.storage"],
      diff: expect.stringMatching(/-\s+storage: 1Gi\n\+\s+storage: 2Gi/),
    },
  ]);
});
