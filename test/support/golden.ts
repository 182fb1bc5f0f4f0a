import { Document, visit } from "yaml";
import { labelsOf } from "../../components/kubernetes/labels.ts";
import type { RenderedResource } from "../../stacks/render.ts";

/** Returns the text of a golden file: YAML with sorted keys, with each short map or list on one line. */
export function goldenText(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false, sortMapEntries: true });
  visit(document, {
    Collection: (_, node) => {
      if (JSON.stringify(node).length > 140) return;
      node.flow = true;
      return visit.SKIP;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** Returns the inputs of each resource by URN. Omits `apiVersion` and `kind` if the resource type implies them. */
export function goldenGraph(graph: readonly RenderedResource[]): Record<string, unknown>[] {
  return graph.map(({ urn, type, inputs, secrets }) => {
    const { apiVersion, kind, ...rest } = inputs;
    const isImpliedByType = type.replace("core/", "") === `kubernetes:${String(apiVersion)}:${String(kind)}`;
    const compactInputs: unknown = JSON.parse(JSON.stringify(isImpliedByType ? rest : inputs), shortened);
    const secretInputs = secrets.length === 0 ? {} : { "(secret)": secrets };
    return { [urn.replace("urn:pulumi:render::orrery::", "")]: { ...secretInputs, ...(compactInputs as object) } };
  });
}

/** Parses indented JSON strings, and replaces the standard labels with one label that lists their values. */
function shortened(key: string, value: unknown): unknown {
  if (key === "labels") return shortLabels(value as Record<string, string>);
  if (typeof value !== "string" || !value.startsWith("{\n")) return value;
  const data: unknown = JSON.parse(value);
  return value === `${JSON.stringify(data, null, 2)}\n` ? data : value;
}

function shortLabels(labels: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const [component = "", instance = "", name = ""] = ["component", "instance", "name"].map(
    (part) => labels[`app.kubernetes.io/${part}`],
  );
  const standard = labelsOf({ component, instance, name });
  if (Object.entries(standard).some(([key, value]) => labels[key] !== value)) return labels;
  const others = Object.entries(labels).filter(([key]) => !(key in standard));
  return { owner: `${component} ${instance} ${name}`, ...Object.fromEntries(others) };
}
