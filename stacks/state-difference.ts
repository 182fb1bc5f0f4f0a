/** Compares the resources that a program declares with a stack's state. Anything that is not clearly equal differs. */

import { isDeepStrictEqual } from "node:util";
import { addedProviderInputs } from "../pulumi-internals/state-fields.ts";
import type { RenderedResource } from "./render.ts";

type Fields = Readonly<Record<string, unknown>>;

/** A resource in a stack's state, with its secrets unwrapped. */
export interface RecordedResource {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  readonly id?: string | undefined;
  readonly inputs: Fields;
  readonly outputs: Fields;
  /** True if the program only reads the resource. */
  readonly isExternal: boolean;
}

interface Declared {
  readonly resources: readonly RenderedResource[];
  /** The existing resources that the program only reads. */
  readonly reads: readonly Pick<RecordedResource, "type" | "name" | "id">[];
}

export const resourceKey = ({ type, name }: Pick<RecordedResource, "type" | "name">): string => `${type}::${name}`;

/** Returns the name of a resource that an update would create, change or delete, or undefined if there is none. */
export function findDifference({ resources, reads }: Declared, state: readonly RecordedResource[]): string | undefined {
  const unmatched = Map.groupBy(
    state.filter((resource) => !isCreatedByEngine(resource)),
    resourceKey,
  );
  for (const read of reads) {
    const recorded = unmatched.get(resourceKey(read))?.pop();
    if (recorded?.isExternal !== true || recorded.id !== read.id) return read.name;
  }
  for (const declared of resources) {
    const recorded = unmatched.get(resourceKey(declared))?.pop();
    if (recorded?.isExternal !== false || (declared.custom && !hasInputs(recorded, declared))) return declared.name;
  }
  return [...unmatched.values()].flat()[0]?.name;
}

const isProvider = (type: string): boolean => type.startsWith("pulumi:providers:");

const isCreatedByEngine = ({ type, name }: RecordedResource): boolean =>
  type === "pulumi:pulumi:Stack" || (isProvider(type) && name.startsWith("default"));

function hasInputs(recorded: RecordedResource, { type, inputs, kept = [] }: RenderedResource): boolean {
  const ignored: readonly string[] = isProvider(type) ? addedProviderInputs : kept;
  const comparable = (fields: Fields) =>
    normalize(ignored.reduce(withoutPath, type === "kubernetes:core/v1:Secret" ? withEncodedData(fields) : fields));
  return isDeepStrictEqual(comparable(withoutGeneratedName(recorded.inputs)), comparable(inputs));
}

/** Kubernetes omits these empty values. Others, such as `runAsUser: 0` or `podSelector: {}`, have a meaning. */
const omittedPath = /^\.(data|binaryData)$|\.metadata\.(annotations|labels)$|\.env\.value$|\.volumeMounts\.readOnly$/;
const quantityPath = /\.(requests|limits|capacity)\.[^.]+$|\.emptyDir\.sizeLimit$/;

/** Removes the differences in notation that the Kubernetes plugin also removes before it records an object. */
function normalize(value: unknown, path = ""): unknown {
  if (Array.isArray(value)) return value.map((item) => normalize(item, path));
  if (typeof value === "string" && path.startsWith(".spec.") && quantityPath.test(path)) return exactQuantity(value);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).flatMap(([key, item]) => {
    const omitted = omittedPath.test(`${path}.${key}`) ? [{}, "", false] : [[]];
    return omitted.some((empty) => isDeepStrictEqual(item, empty)) ? [] : [[key, normalize(item, `${path}.${key}`)]];
  });
  return Object.fromEntries(entries);
}

/** Returns an integer quantity in thousandths. Any other notation is returned as it is. */
function exactQuantity(text: string): bigint | string {
  const [, digits, prefix = "", binary] = /^(\d+)(?:m|([kKMGT])(i)?)?$/.exec(text) ?? [];
  if (digits === undefined) return text;
  const power = BigInt(["", "K", "M", "G", "T"].indexOf(prefix.toUpperCase()));
  return BigInt(digits) * (text.endsWith("m") ? 1n : 1000n) * (binary ? 1024n : 1000n) ** power;
}

export function withoutPath(fields: Fields, path: string): Fields {
  const [first = "", ...rest] = path.split(".");
  const { [first]: value, ...others } = fields;
  if (rest.length === 0 || value === undefined) return others;
  return { ...others, [first]: withoutPath(Object(value), rest.join(".")) };
}

/** Moves a Secret's `stringData` to `data`, as the Kubernetes plugin does. */
function withEncodedData({ stringData, data, ...secret }: Fields): Fields {
  const encoded = Object.entries(stringData ?? {}).map(([key, text]) => [key, Buffer.from(text).toString("base64")]);
  return { ...secret, data: { ...Object(data), ...Object.fromEntries(encoded) } };
}

/** Removes the name and the annotation that the Kubernetes plugin adds to an object without a name. */
function withoutGeneratedName(inputs: Fields): Fields {
  const { name: _, annotations: all, ...metadata } = Object(inputs.metadata);
  const { "pulumi.com/autonamed": isGenerated, ...annotations } = Object(all);
  if (isGenerated === undefined) return inputs;
  return { ...inputs, metadata: { ...metadata, ...(Object.keys(annotations).length > 0 && { annotations }) } };
}
