import { isAlias, isMap, isPair, isScalar, isSeq, stringify, visit } from "yaml";
import { z } from "zod";
import type { Path } from "../advice/zod-issues.ts";
import type { YamlDocument } from "../files/yaml-documents.ts";
import { networkSchema } from "./network.ts";
import { simulationSchema } from "./simulation.ts";

export const keramikSchemas = { Network: networkSchema, Simulation: simulationSchema };
export type KeramikKind = keyof typeof keramikSchemas;

/** A Kubernetes resource in a YAML document. */
export interface Resource {
  readonly document: YamlDocument;
  /**
   * The path of the resource in the document. It points to a list item if the document is a list, as `kubectl get`
   * prints it.
   */
  readonly root: Path;
  readonly apiVersion: unknown;
  readonly kind: unknown;
}

const listSchema = z.looseObject({ kind: z.string().regex(/List$/), items: z.array(z.unknown()) });
const headSchema = z
  .object({ apiVersion: z.unknown(), kind: z.unknown() })
  .catch({ apiVersion: undefined, kind: undefined });

export function resourcesIn(documents: readonly YamlDocument[]): Resource[] {
  return documents.flatMap((document) => {
    const { value } = document;
    const list = listSchema.safeParse(value).data;
    const found =
      list === undefined
        ? [{ root: [], value }]
        : list.items.map((item, index) => ({ root: ["items", index], value: item }));
    return found.map(({ root, value }) => ({ document, root, ...headSchema.parse(value) }));
  });
}

/** Returns true for Keramik's resources, and for the kind cluster configuration from Keramik's README. */
export const isKeramik = ({ apiVersion, kind }: Resource): boolean =>
  /^(keramik\.3box\.io|kind\.x-k8s\.io)\//.test(String(apiVersion)) || (apiVersion === undefined && isKnown(kind));

/** Returns the kind of a Keramik resource, or undefined if Orrery does not read that kind. */
export const kindOf = (resource: Resource): KeramikKind | undefined =>
  isKeramik(resource) && isKnown(resource.kind) ? resource.kind : undefined;

const isKnown = (kind: unknown): kind is KeramikKind => typeof kind === "string" && Object.hasOwn(keramikSchemas, kind);

/** Serializes a resource as YAML. */
export const resourceToYaml = ({ document, root }: Resource): string =>
  root.length === 0 ? String(document) : stringify(document.valueAt(root));

/**
 * Returns a resource's fields as Kubernetes interprets them. Null fields are dropped, and numbers in `env` become
 * strings with their source text, such as 1.10.
 */
export function readAsKubernetes({ document, root }: Resource): unknown {
  const node = document.tree.getIn(root, true);
  if (!isMap(node)) return node;
  visit(node, {
    Pair(_, { key, value }) {
      if (isScalar(key) && key.value === "env") {
        convertScalarsToStrings(value, document.tree);
        return visit.SKIP;
      }
      return value === null || (isScalar(value) && value.value === null) ? visit.REMOVE : undefined;
    },
  });
  return document.valueAt(root);
}

function convertScalarsToStrings(value: unknown, tree: YamlDocument["tree"]): void {
  const node = isAlias(value) ? value.resolve(tree) : value;
  if (isMap(node) || isSeq(node)) {
    for (const item of node.items) convertScalarsToStrings(isPair(item) ? item.value : item, tree);
  } else if (isScalar(node) && typeof node.value !== "string") {
    node.value = node.value === null ? "" : (node.source ?? String(node.value));
  }
}
