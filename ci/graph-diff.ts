import { isDeepStrictEqual } from "node:util";
import { structuredPatch } from "diff";
import { stringify } from "yaml";
import type { ReplacingFields } from "../pulumi-internals/force-new.ts";
import { parsePath } from "../schema/advice/zod-issues.ts";
import type { ResourceChange } from "../schema/results/preview.ts";
import { objectName, type RenderedResource, withoutSecrets } from "../stacks/render.ts";
import { withoutPath } from "../stacks/state-difference.ts";

/**
 * Kinds whose deletion destroys data, keys or the objects they contain. StatefulSet is not listed, because its volumes
 * outlive it.
 */
const statefulKinds = new Set(["PersistentVolumeClaim", "PersistentVolume", "Namespace", "Secret", "StorageClass"]);
const maxDiffLength = 20_000; // The limit for the diff of one resource, in characters.

/**
 * Lists the changes between two graphs in the order of the newer graph, with deletions last. Resources are matched by
 * URN, which consists of the type, the parents' types and the name.
 */
export async function diffGraphs(
  before: readonly RenderedResource[],
  after: readonly RenderedResource[],
  replacingFields: ReplacingFields,
): Promise<ResourceChange[]> {
  const old = new Map(customResources(before).map((resource) => [resource.urn, resource]));
  const current = customResources(after);
  const kept = new Set(current.map((resource) => resource.urn));
  const gone = customResources(before).filter((resource) => !kept.has(resource.urn));
  const changes = current.map((resource) => diffResource(old.get(resource.urn), resource, replacingFields));
  return [
    ...(await Promise.all(changes)).flat(),
    ...gone.map((resource) => changeOf("delete", resource, undefined, [])),
  ];
}

const customResources = (graph: readonly RenderedResource[]) =>
  graph.filter((resource) => resource.custom && !resource.type.startsWith("pulumi:providers:"));

async function diffResource(
  before: RenderedResource | undefined,
  after: RenderedResource,
  replacingFields: ReplacingFields,
): Promise<ResourceChange[]> {
  if (before === undefined) return [changeOf("create", undefined, after, [])];
  const applied = ({ inputs }: RenderedResource) => (after.kept ?? []).reduce(withoutPath, inputs);
  if (isDeepStrictEqual(applied(before), applied(after))) return [];
  // The plugin normalizes only one side, so it also reports quantities such as 2000m that have not changed.
  const valueAt = (field: string, { inputs }: RenderedResource) =>
    parsePath(field).reduce((value, key) => Object(value)[key], inputs as unknown);
  const isSame = (field: string) =>
    valueAt(field, after) !== undefined && isDeepStrictEqual(valueAt(field, before), valueAt(field, after));
  const fields = (await replacingFields(before, after)).filter((field) => !isSame(field));
  return [changeOf(fields.length > 0 ? "replace" : "update", before, after, fields)];
}

/** Describes the change of one resource for display. At least one of `before` and `after` must be defined. */
export function changeOf(
  kind: ResourceChange["kind"],
  before: RenderedResource | undefined,
  after: RenderedResource | undefined,
  because: readonly string[],
): ResourceChange {
  const resource = (after ?? before) as RenderedResource;
  return {
    ...identifyResource(resource),
    kind,
    because: because.slice(0, 50),
    diff: unifiedDiff(resourceYaml(before), resourceYaml(after)),
  };
}

function identifyResource(resource: RenderedResource): Pick<ResourceChange, "type" | "name" | "stateful"> {
  const stateful = statefulKinds.has(String(resource.inputs.kind));
  return { type: resource.type, name: objectName(resource), stateful };
}

const resourceYaml = (resource: RenderedResource | undefined) =>
  resource === undefined
    ? ""
    : stringify(withoutSecrets(resource), { sortMapEntries: true, aliasDuplicateObjects: false });

/** Returns a unified diff without file headers. A long diff is truncated at a line boundary. */
function unifiedDiff(before: string, after: string): string {
  const { hunks } = structuredPatch("", "", before, after, "", "", { context: 3 });
  const all = hunks
    .flatMap(({ oldStart, newStart, lines }) => [`@@ -${oldStart} +${newStart} @@`, ...lines])
    .filter((line) => !line.startsWith("\\ "))
    .join("\n");
  if (all === "") {
    return "  only secret values change";
  }
  if (all.length <= maxDiffLength) {
    return all;
  }
  const end = all.lastIndexOf("\n", maxDiffLength);
  return `${all.slice(0, end)}\n… ${all.slice(end).split("\n").length - 1} more lines`;
}
