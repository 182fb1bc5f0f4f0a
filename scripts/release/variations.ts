/** A change that sets one field of an experiment file to a value. */
export interface Variation {
  /** The path to the field from the root. Numbers are list indexes. */
  readonly path: readonly (string | number)[];
  readonly value: unknown;
}

/** The subset of JSON Schema that this module reads. */
export interface JsonSchema {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly items?: JsonSchema;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly propertyNames?: JsonSchema;
  readonly oneOf?: readonly JsonSchema[];
  readonly anyOf?: readonly JsonSchema[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly type?: string;
  readonly unit?: string;
  readonly default?: unknown;
  readonly examples?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly required?: readonly string[];
}

/** Sample values for string fields whose schema specifies only a unit. */
const sampleValuesByUnit: Readonly<Record<string, readonly string[]>> = {
  duration: ["50ms", "500ms", "1s", "5s", "30s", "10m"],
  size: ["16B", "2Ki", "64Mi", "256Mi", "1Gi"],
  cores: ["50m", "1", "2"],
  rate: ["1/s", "50/s", "2000/s"],
  "bits per second": ["1Mbit", "1Gbit"],
};

/**
 * Lists single-field changes, with several values for every field of a schema. The resulting experiments are not
 * necessarily valid.
 */
export function variationsOf(schema: JsonSchema, path: Variation["path"] = []): Variation[] {
  const branches = [...(schema.oneOf ?? []), ...(schema.anyOf ?? [])];
  const direct = valuesOf(schema).map((value) => ({ path, value }));
  const fields = Object.entries(schema.properties ?? {}).flatMap(([key, field]) => variationsOf(field, [...path, key]));
  const elements = schema.items === undefined ? [] : variationsOf(schema.items, [...path, 0]);
  return [...direct, ...fields, ...elements, ...branches.flatMap((branch) => variationsOf(branch, path))];
}

function valuesOf(schema: JsonSchema): unknown[] {
  const { minimum, maximum, unit = "" } = schema;
  const listed = schema.const === undefined ? (schema.enum ?? []) : [schema.const];
  const bounds = [minimum, maximum, 1, 2, 3, 5, 10, 100].filter((value) => value !== undefined);
  const isNumber = schema.type === "number" || schema.type === "integer";
  const values = [
    ...listed,
    ...(schema.examples ?? []),
    ...(schema.default === undefined ? [] : [schema.default]),
    ...(schema.type === "boolean" ? [true, false] : []),
    ...(isNumber ? bounds : []),
    ...(sampleValuesByUnit[unit] ?? []),
    ...(schema.type === "object" ? [minimalObject(schema)] : []),
  ];
  const texts = new Set<string>();
  return values.filter((value) => !texts.has(JSON.stringify(value)) && texts.add(JSON.stringify(value)));
}

/** Returns an object that has only the required fields. */
function minimalObject({ properties = {}, required = [] }: JsonSchema): unknown {
  return Object.fromEntries(
    required.flatMap((key) => {
      const field = properties[key];
      if (field === undefined || "default" in field) return [];
      return [[key, valuesOf(field)[0]]];
    }),
  );
}

/** Returns a copy of an experiment with one field changed. */
export function applyVariation(experiment: unknown, { path: [key, ...rest], value }: Variation): unknown {
  if (key === undefined) return value;
  const inner = (of: unknown) => applyVariation(of, { path: rest, value });
  if (typeof key === "number") {
    const list: readonly unknown[] = Array.isArray(experiment) ? experiment : [];
    return [inner(list[key]), ...list.slice(1)];
  }
  const fields = typeof experiment === "object" && experiment !== null ? { ...experiment } : {};
  return { ...fields, [key]: inner((fields as Readonly<Record<string, unknown>>)[key]) };
}
