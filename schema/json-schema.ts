import { z } from "zod";
import { experimentSchema } from "./experiment.ts";
import { systemNames } from "./systems/index.ts";

export type JsonSchema = Readonly<Record<string, unknown>>;

/** Top-level `x-` keys, which exist only to define YAML anchors. */
const extensionKeys = { "^x-": { description: "Values to reuse through aliases (*name) and merge keys (<<: *name)." } };

/** Returns the JSON Schema (2020-12) of the experiment file for editors, with two alternatives per system. */
export function experimentJsonSchema(): JsonSchema {
  const systems = systemNames()
    .map((name) => experimentSchema(name))
    .map((schema) => {
      const { $schema: _, ...system } = writtenJsonSchema(schema);
      return { ...system, patternProperties: extensionKeys };
    });
  const $schema = "https://json-schema.org/draft/2020-12/schema";
  return {
    title: "Orrery experiment",
    $schema,
    ...withDefinitions({ anyOf: [...systems, ...systems.map(asExtension)] }),
  };
}

/** Returns the schema of a file with `extends`. Its mappings can be incomplete, so only its other fields are validated. */
function asExtension(system: JsonSchema): JsonSchema {
  const fields = Object.entries(asSchemaNode(system.properties)).map(([name, field]) => {
    const { type, description } = asSchemaNode(field);
    return [name, type === "array" || type === "string" ? field : { description }];
  });
  const description = "Path of the experiment that this file changes, relative to this file.";
  const properties = { extends: { type: "string", description }, ...Object.fromEntries(fields) };
  return { ...system, properties, required: ["extends"] };
}

/**
 * Keywords whose values are schemas, or lists or mappings of schemas. Any other key that holds a schema is a field
 * name.
 */
const keywords = ["properties", "items", "prefixItems", "additionalProperties", "anyOf", "oneOf"];

/** Moves repeated subschemas into `$defs`, each named after the first field that uses it. */
function withDefinitions(schema: JsonSchema): JsonSchema {
  const useCounts = new Map<string, number>();
  JSON.stringify(schema, (_, part: unknown) => {
    if (!isNode(part)) return part;
    const text = JSON.stringify(part);
    useCounts.set(text, (useCounts.get(text) ?? 0) + 1);
    return useCounts.get(text) === 1 ? part : undefined;
  });
  const names = new Map<string, string>();
  const $defs: Record<string, unknown> = {};
  const withReferences = (part: unknown, field: string): unknown => {
    if (Array.isArray(part)) return part.map((item) => withReferences(item, field));
    if (!isNode(part)) return part;
    const text = JSON.stringify(part);
    const content = () =>
      Object.fromEntries(
        Object.entries(part).map(([key, value]) => [key, withReferences(value, keywords.includes(key) ? field : key)]),
      );
    const isSchema = (part.type ?? part.anyOf ?? part.oneOf) !== undefined;
    if (!isSchema || useCounts.get(text) === 1 || text.length < 100) return content();
    if (!names.has(text)) {
      const name = [...names.values()].includes(field) ? `${field}-${names.size}` : field;
      names.set(text, name);
      $defs[name] = content();
    }
    return { $ref: `#/$defs/${names.get(text)}` };
  };
  return { ...(withReferences(schema, "") as JsonSchema), $defs };
}

const inputSchemaCache = new WeakMap<z.ZodType, JsonSchema>();

/**
 * Returns the JSON Schema of a zod schema's input, for error messages. It keeps the examples of quantities, which zod
 * omits.
 */
export function writtenJsonSchema(schema: z.ZodType): JsonSchema {
  const known = inputSchemaCache.get(schema);
  if (known !== undefined) return known;
  const converted = z.toJSONSchema(schema, {
    io: "input",
    unrepresentable: "any",
    override: ({ zodSchema, jsonSchema }) => {
      const examples = z.globalRegistry.get(zodSchema)?.examples;
      if (Array.isArray(examples)) jsonSchema.examples ??= examples;
    },
  });
  inputSchemaCache.set(schema, converted);
  return converted;
}

/**
 * Returns the schemas of a path, over all alternatives.
 *
 * @param written The document. If given, only the alternatives that match its mappings best are followed.
 */
export function schemaNodesAt(schema: JsonSchema, path: readonly PropertyKey[], written?: unknown): JsonSchema[] {
  let value = written;
  let nodes = bestMatchingNodes(alternatives(schema), value);
  for (const segment of path) {
    value = childOf(value, segment);
    nodes = bestMatchingNodes(
      nodes.flatMap((node) => schemasOfChild(node, segment)),
      value,
    );
  }
  return nodes;
}

/** Returns an entry of a list or mapping, or undefined if the value has no such entry. */
export const childOf = (value: unknown, key: PropertyKey): unknown =>
  typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined;

function schemasOfChild(node: JsonSchema, segment: PropertyKey): JsonSchema[] {
  const properties = asSchemaNode(node.properties)[String(segment)];
  const next = typeof segment === "number" ? node.items : (properties ?? node.additionalProperties);
  return isNode(next) ? alternatives(next) : [];
}

/** Drops the object schemas that match a mapping worse than another one does. */
function bestMatchingNodes(nodes: JsonSchema[], value: unknown): JsonSchema[] {
  const objects = nodes.filter(({ type }) => type === "object");
  if (!isNode(value) || objects.length < 2) return nodes;
  const distances = new Map(objects.map((node) => [node, distance(node, value)]));
  const least = Math.min(...distances.values());
  return nodes.filter((node) => (distances.get(node) ?? least) === least);
}

/** The number of entries of a list or mapping that are compared to recognize an alternative. */
const maxComparedEntries = 30;

/**
 * Counts the keys of a value that a schema does not accept. A wrong constant, such as another `kind`, counts as
 * infinity.
 */
function distance(node: JsonSchema, value: unknown): number {
  if (node.const !== undefined) return node.const === value ? 0 : Number.POSITIVE_INFINITY;
  if (typeof value !== "object" || value === null) return 0;
  const type = Array.isArray(value) ? "array" : "object";
  const keys = Array.isArray(value) ? [...value.keys()] : Object.keys(value);
  return keys.slice(0, maxComparedEntries).reduce((sum: number, key) => {
    const children = schemasOfChild(node, key).filter((child) => child.type !== undefined);
    if (children.length === 0) return sum + (type === "object" && node.additionalProperties === false ? 1 : 0);
    return sum + Math.min(...children.map((child) => distance(child, childOf(value, key))));
  }, 0);
}

/** Returns the names of the properties that the schema accepts at a path; see {@link schemaNodesAt}. */
export const schemaKeysAt = (schema: JsonSchema, path: readonly PropertyKey[], written?: unknown): string[] => [
  ...new Set(
    schemaNodesAt(schema, path, written).flatMap((node) => [
      ...Object.keys(asSchemaNode(node.properties)),
      ...enumKeysOf(node),
    ]),
  ),
];

/** Returns the allowed keys of a record whose keys are an enum. */
function enumKeysOf(node: JsonSchema): string[] {
  const names = asSchemaNode(node.propertyNames).enum;
  return Array.isArray(names) ? names.map(String) : [];
}

function alternatives(node: JsonSchema): JsonSchema[] {
  const nested = [node.oneOf, node.anyOf, node.allOf].flatMap((list) => (Array.isArray(list) ? list : []));
  return [node, ...nested.filter(isNode).flatMap(alternatives)];
}

export function isNode(value: unknown): value is JsonSchema {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function asSchemaNode(value: unknown): JsonSchema {
  return isNode(value) ? value : {};
}
