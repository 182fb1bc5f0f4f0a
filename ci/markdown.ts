import type { DataChange, Footprint, Preview, ResourceChange, StackPreview } from "../schema/results/preview.ts";
import { formatBytes, formatCpu } from "../schema/units.ts";

/** GitHub rejects comments longer than 65,536 characters. */
const maxCommentLength = 60_000;

const changeLabels: Readonly<Record<ResourceChange["kind"], string>> = {
  create: "➕ create",
  update: "📝 update",
  replace: "♻️ replace",
  delete: "❌ delete",
};

/** Stacks with identical changes, usually one experiment on several targets. */
type StackGroup = readonly [StackPreview, ...StackPreview[]];

/**
 * Renders a preview as Markdown for a pull request comment or a job summary. Stacks with identical changes share a
 * section. Diffs are dropped, longest first, until the text fits in a comment. Preview content cannot escape its code
 * span or fence, so it cannot mention users.
 */
export function previewMarkdown(preview: Preview): string {
  const groups = groupIdenticalStacks(preview.stacks);
  const detailed = new Set(groups);
  for (;;) {
    const text = renderPreview(preview, groups, detailed);
    if (text.length <= maxCommentLength || detailed.size === 0) {
      return text.slice(0, maxCommentLength);
    }
    const [longest] = [...detailed].sort(([left], [right]) => renderDiffs(right).length - renderDiffs(left).length);
    detailed.delete(longest as StackGroup);
  }
}

/** Groups stacks with identical changes. The object count is ignored, because some targets have no Ingress. */
function groupIdenticalStacks(stacks: readonly StackPreview[]): StackGroup[] {
  const key = ({ experiment, source, error, changes, data, before, after }: StackPreview) => {
    const footprints = [before, after].map((footprint) => footprint && { ...footprint, objects: 0 });
    // The unchanged lines around a change differ between targets, for example in the StorageClass.
    const changed = changes.map((change) => ({ ...change, diff: change.diff.match(/^[+-].*/gm) }));
    return JSON.stringify([experiment, source, error, changed, data, footprints]);
  };
  return [...Map.groupBy(stacks, key).values()] as unknown as StackGroup[];
}

function renderPreview(preview: Preview, groups: readonly StackGroup[], detailed: ReadonlySet<StackGroup>): string {
  const parts = ["## What this changes", `${code(preview.base.slice(0, 10))} → ${code(preview.head.slice(0, 10))}`];
  const lost = groups.flatMap((group) =>
    group[0].data.filter(isLost).map((change) => `> - ${stackNames(group)}: ${formatDataChange(change)}`),
  );
  if (lost.length > 0) {
    const title =
      "> Existing data on volumes would become unusable; `orrery up` refuses this without `--discard-data`:";
    parts.push(["> [!CAUTION]", title, ...lost].join("\n"));
  }
  const risky = groups.flatMap((group) =>
    group[0].changes.filter(losesState).map((change) => `> - ${stackNames(group)}: ${formatChange(change)}`),
  );
  if (risky.length > 0) {
    parts.push(
      ["> [!WARNING]", "> Resources that hold data or keys would be replaced or deleted:", ...risky].join("\n"),
    );
  }
  if (groups.length === 0) {
    parts.push("No stack changes.");
  }
  parts.push(...groups.map((group) => renderSection(group, detailed.has(group))));
  if (preview.images.length > 0) {
    const list = preview.images.map(({ name, because }) => `- ${code(name)}: ${because.map(code).join(", ")}`);
    parts.push(["### Images that are rebuilt", "Pods that run them are rolled.", "", ...list].join("\n"));
  }
  if (preview.unchanged.length > 0) {
    parts.push(`Unchanged: ${preview.unchanged.map(code).join(", ")}.`);
  }
  return `${parts.join("\n\n")}\n`;
}

const stackNames = (group: StackGroup) => group.map(({ stack }) => code(stack)).join(", ");

function renderSection(group: StackGroup, detailed: boolean): string {
  const [stack] = group;
  const head = `### ${stackNames(group)}`;
  const targets = group.map(({ target }) => code(target)).join(", ");
  const origin = `${code(stack.experiment)} on ${targets}, ${stack.source === "engine" ? "previewed against the cluster" : "rendered without a cluster"}`;
  if (stack.error !== undefined) {
    return [head, origin, "**The preview failed:**", fence(stack.error)].join("\n\n");
  }
  const rows = stack.changes.map(
    (change) =>
      `| ${changeLabels[change.kind]}${losesState(change) ? " ⚠️" : ""} | ${code(shortType(change.type))} | ${code(change.name)} | ${change.because.map(code).join(", ")} |`,
  );
  const table = ["| | resource | name | forced by |", "| --- | --- | --- | --- |", ...rows].join("\n");
  const parts = [head, origin, renderChangeCounts(stack), ...renderDataChanges(stack), table, renderTotals(group)];
  parts.push(
    detailed ? renderDiffs(stack) : "_Details left out: the comment would be too long; they are in the artifact._",
  );
  return parts.join("\n\n");
}

/** Describes the effect on volume data, if the stack has volumes and is neither new nor removed. */
function renderDataChanges({ before, after, data, changes }: StackPreview): string[] {
  if (before === null || after === null || before.storage === 0) return [];
  // A program can remove one of its networks, which the warning at the top reports.
  if (data.length === 0 && changes.some((change) => change.kind === "delete" && losesState(change))) return [];
  const verdict = data.some(isLost) ? "**Data on volumes would be lost.**" : "Data on volumes is kept.";
  const condition = (change: DataChange) => (isLost(change) ? "" : ", if the StorageClass can grow volumes");
  return [[verdict, ...data.map((change) => `- ${formatDataChange(change)}${condition(change)}`)].join("\n")];
}

const isLost = ({ outcome }: DataChange) => outcome === "lost";
const formatDataChange = ({ field, before, after }: DataChange) => `${code(field)}: ${code(before)} → ${code(after)}`;

function renderChangeCounts({ changes }: StackPreview): string {
  const number = (kind: ResourceChange["kind"]) => changes.filter((change) => change.kind === kind).length;
  const words = { create: "to create", update: "to update", replace: "to replace", delete: "to delete" } as const;
  return Object.entries(words)
    .map(([kind, word]) => ({ count: number(kind as ResourceChange["kind"]), word }))
    .filter(({ count }) => count > 0)
    .map(({ count, word }) => `**${count}** ${word}`)
    .join(", ");
}

function renderTotals(group: StackGroup): string {
  const [{ before, after }] = group;
  const rows: (readonly [string, (footprint: Footprint) => string])[] = [
    ["Kubernetes objects", (footprint) => String(footprint.objects)],
    ["pods", (footprint) => String(footprint.pods)],
    ["CPU requested", (footprint) => formatCpu(footprint.cpu)],
    ["memory requested", (footprint) => formatBytes(footprint.memory)],
    ["volumes", (footprint) => formatBytes(footprint.storage)],
  ];
  const lines = rows.map(([name, show]) => {
    const [old, now] = [before, after].map((footprint) => (footprint === null ? "–" : show(footprint)));
    return `| ${name} | ${old} | ${old === now ? "" : "**"}${now}${old === now ? "" : "**"} |`;
  });
  const money = (value: number | null) => (value === null ? "–" : `$${value.toFixed(2)}`);
  for (const { target, costPerHour } of group) {
    if (costPerHour === undefined) continue;
    const name = `estimated cost per hour of a dedicated cluster on ${code(target)}`;
    lines.push(`| ${name} | ${money(costPerHour.before)} | ${money(costPerHour.after)} |`);
  }
  return ["| total | before | after |", "| --- | ---: | ---: |", ...lines].join("\n");
}

function renderDiffs({ changes }: StackPreview): string {
  const blocks = changes.map((change) => `${formatChange(change)}\n\n${fence(change.diff, "diff")}`);
  return `<details><summary>Differences</summary>\n\n${blocks.join("\n\n")}\n\n</details>`;
}

const losesState = (change: ResourceChange) =>
  change.stateful && (change.kind === "replace" || change.kind === "delete");

const formatChange = (change: ResourceChange) =>
  `${changeLabels[change.kind]} ${code(shortType(change.type))} ${code(change.name)}`;

/** Shortens `kubernetes:apps/v1:StatefulSet` to `StatefulSet`. Types of other providers are unchanged. */
const shortType = (type: string) => (type.startsWith("kubernetes:") ? (type.split(":").at(-1) ?? type) : type);

/**
 * Formats text as a code span. Backticks, line breaks and pipes are replaced so that the text cannot escape the span or
 * its table cell.
 */
const code = (text: string) => `\`${text.replaceAll(/[`|\r\n]/g, "'")}\``;

/** Formats text as a code block whose fence is longer than any run of backticks in the text. */
function fence(text: string, language = ""): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const bar = "`".repeat(longest + 1);
  return `${bar}${language}\n${text}\n${bar}`;
}
