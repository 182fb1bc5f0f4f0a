import { isAlias, isMap, isPair, isScalar, isSeq, stringify, visit } from "yaml";
import { z } from "zod";
import type { Path } from "../advice/zod-issues.ts";
import type { YamlDocument } from "../files/yaml-documents.ts";
import { networkSchema } from "./network.ts";
import { simulationSchema } from "./simulation.ts";

export const schemas = { Network: networkSchema, Simulation: simulationSchema };
export type Kind = keyof typeof schemas;

/** A Kubernetes resource in a YAML document. */
export interface Resource {
  readonly document: YamlDocument;
  /** Its place in the document: of a list, as `kubectl get` prints it, the entry. */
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

/** True for Keramik's resources, and for the kind cluster of its README. */
export const isKeramik = ({ apiVersion, kind }: Resource): boolean =>
  /^(keramik\.3box\.io|kind\.x-k8s\.io)\//.test(String(apiVersion)) || (apiVersion === undefined && isKnown(kind));

/** The kind of a resource that is read here. */
export const kindOf = (resource: Resource): Kind | undefined =>
  isKeramik(resource) && isKnown(resource.kind) ? resource.kind : undefined;

const isKnown = (kind: unknown): kind is Kind => typeof kind === "string" && Object.hasOwn(schemas, kind);

/** A resource in YAML. */
export const textOf = ({ document, root }: Resource): string =>
  root.length === 0 ? String(document) : stringify(document.valueAt(root));

/**
 * A resource's fields as Kubernetes takes them: those without a value are not there, and numbers among variables are texts
 * as they were written, such as 1.10.
 */
export function readAsKubernetes({ document, root }: Resource): unknown {
  const node = document.tree.getIn(root, true);
  if (!isMap(node)) return node;
  visit(node, {
    Pair(_, { key, value }) {
      if (isScalar(key) && key.value === "env") {
        textsIn(value, document.tree);
        return visit.SKIP;
      }
      return value === null || (isScalar(value) && value.value === null) ? visit.REMOVE : undefined;
    },
  });
  return document.valueAt(root);
}

function textsIn(value: unknown, tree: YamlDocument["tree"]): void {
  const node = isAlias(value) ? value.resolve(tree) : value;
  if (isMap(node) || isSeq(node)) {
    for (const item of node.items) textsIn(isPair(item) ? item.value : item, tree);
  } else if (isScalar(node) && typeof node.value !== "string") {
    node.value = node.value === null ? "" : (node.source ?? String(node.value));
  }
}
