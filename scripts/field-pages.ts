import { yamlText } from "../schema/advice/format-fix.ts";
import { experimentSchema } from "../schema/experiment.ts";
import { isNode, type JsonSchema, writtenJsonSchema } from "../schema/json-schema.ts";
import { metricForms } from "../schema/objectives/metrics.ts";
import { systemNames, systems, withSectionOverrides } from "../schema/systems/index.ts";

/**
 * Generates the pages in docs/reference/fields/, keyed by path: one for the fields common to all experiments, and one for each
 * system's additional fields.
 */
export function fieldPages(): ReadonlyMap<string, string> {
  const rows = new Map(systemNames().map((name) => [name, rowsOf(writtenJsonSchema(experimentSchema(name)))]));
  const isShared = (row: string): boolean => [...rows.values()].every((own) => own.includes(row));
  const [first = []] = rows.values();
  const pages = [...rows].map(([name, own]) => {
    const { title, roles } = systems[name];
    const system = withSectionOverrides(systems[name], {
      operations: { get: { reads: "body" }, put: { writes: true } },
    });
    const isDescribed = system.operations !== systems[name].operations;
    return [
      `docs/reference/fields/${name}.md`,
      `${generatedNotice}
# Fields: ${title}
An experiment with \`system: ${name}\` has these fields in addition to [the common fields](README.md);
[\`examples/${name}.yaml\`](../../../examples/${name}.yaml) is an example. Member roles: ${roles.map((role) => `\`${role}\``).join(", ")}.

${table(own.filter((row) => !isShared(row)))}

## Metrics
Objectives can use these metrics. See [Metrics](../results-reference.md#metrics) for their definitions.${isDescribed ? " Here the operations are `get`, which reads, and `put`, which writes." : ""}

\`\`\`
${metricForms(system).join("\n")}
\`\`\`
`,
    ] as const;
  });
  return new Map([
    [
      "docs/reference/fields/README.md",
      `${generatedNotice}
# Fields of every experiment
${systemNames()
  .map((name) => `[${name}](${name}.md)`)
  .join(", ")} have additional fields. \`[]\` stands for each entry of a list.
Where fields are marked *one of several*, set one of them, or a pair that belongs together, such as \`from\` and \`to\`.

Quantities have units: durations \`250ms\`, \`30s\`, \`5m\`; sizes \`128B\`, \`512Mi\`, \`1Gi\`; CPU cores \`250m\`, \`2\`; rates
\`500/s\`, \`30/m\`.

${table(first.filter(isShared))}
`,
    ],
    ...pages,
  ]);
}

const generatedNotice = "<!-- generated from schema/ by npm run generate -->";

const table = (rows: readonly string[]): string =>
  ["| field | value | default | meaning |", "| --- | --- | --- | --- |", ...rows].join("\n");

/** A field of a section. Sections with a `kind` have several alternatives. */
interface Field {
  readonly path: string;
  readonly cells: string;
  /** The kind that this field belongs to, if the section has several kinds. */
  readonly kind?: string;
  readonly kinds: number;
}

/** Returns one table row per field, in schema order. */
function rowsOf(schema: JsonSchema): string[] {
  const same = Map.groupBy(fieldsOf(schema, "", new Map()), ({ path, cells }) => `\`${path}\` | ${cells}`);
  return [...same].map(([row, fields]) => {
    const kinds = [...new Set(fields.flatMap(({ kind }) => kind ?? []))];
    const only = kinds.length === 0 || kinds.length === fields[0]?.kinds ? "" : ` (${kinds.join(", ")})`;
    return `| ${row.replace(" | ", `${only} | `)} |`;
  });
}

/**
 * Lists the fields of a schema recursively. A field that occurs again refers to its first occurrence.
 *
 * @param firstPaths The path at which each field first occurred
 */
function fieldsOf(schema: JsonSchema, path: string, firstPaths: Map<string, string>): Field[] {
  const alternatives = alternativesOf(schema);
  const kinds = new Set(alternatives.flatMap((one) => kindOf(one) ?? [])).size;
  return alternatives.flatMap((alternative) => {
    const { items, additionalProperties: others, required = [] } = alternative;
    const kind = kinds > 1 ? kindOf(alternative) : undefined;
    const fields = propertiesOf(alternative).flatMap(([name, field]) => {
      const at = path === "" ? name : `${path}.${name}`;
      const isKind = kind === undefined || field.const === kind;
      const isRequired = Array.isArray(required) && required.includes(name);
      const need = !isRequired ? "" : kinds === 0 && alternatives.length > 1 ? "one of several" : "required";
      const text = JSON.stringify([name, field]);
      const first = firstPaths.get(text) ?? at;
      firstPaths.set(text, first);
      const shown = kind !== undefined && isKind ? { ...alternative, ...field } : field;
      const cells = first === at ? cellsOf(shown, need) : ` |  | same as \`${first}\``;
      const own = { path: at, cells, ...(isKind ? {} : { kind }), kinds };
      return first === at ? [own, ...fieldsOf(field, at, firstPaths)] : [own];
    });
    return [
      ...fields,
      ...(isNode(items) ? fieldsOf(items, `${path}[]`, firstPaths) : []),
      ...(isNode(others) ? fieldsOf(others, `${path}.<name>`, firstPaths) : []),
    ];
  });
}

/** Returns the properties of an object schema, with the discriminator first. */
const propertiesOf = ({ properties }: JsonSchema): [string, JsonSchema][] =>
  Object.entries(isNode(properties) ? properties : {})
    .flatMap(([name, field]): [string, JsonSchema][] => (isNode(field) ? [[name, field]] : []))
    .toSorted(([, a], [, b]) => Number(b.const !== undefined) - Number(a.const !== undefined));

const kindOf = (schema: JsonSchema): string | undefined =>
  propertiesOf(schema).flatMap(([, { const: value }]) => (typeof value === "string" ? [value] : []))[0];

/** Returns the alternatives of a union schema, flattened and without deprecated ones. */
function alternativesOf(schema: JsonSchema): JsonSchema[] {
  const nested = schema.oneOf ?? schema.anyOf;
  return Array.isArray(nested) ? nested.filter(({ deprecated }) => !deprecated).flatMap(alternativesOf) : [schema];
}

function cellsOf(field: JsonSchema, need: string): string {
  const { description = "", examples = [], default: defaultValue } = field;
  const [example] = Array.isArray(examples) ? examples : [];
  const isEmpty =
    defaultValue === undefined || (typeof defaultValue === "object" && Object.keys(defaultValue ?? {}).length === 0);
  const isExampleRedundant =
    example === undefined || example === defaultValue || typeof example === "number" || field.enum !== undefined;
  const shown = isExampleRedundant ? "" : ` For example ${code(example)}.`;
  const cells = [describeType(field), need || (isEmpty ? "" : code(defaultValue)), `${description}${shown}`];
  return cells.map((cell) => cell.replaceAll("|", "\\|").trim()).join(" | ");
}

const code = (value: unknown): string => `\`${yamlText(value)}\``;

function describeType(field: JsonSchema): string {
  const { type, unit, minimum, maximum, enum: names, const: value, propertyNames } = field;
  if (value !== undefined) return code(value);
  if (Array.isArray(names)) return names.map(code).join(", ");
  if (isNode(propertyNames) && Array.isArray(propertyNames.enum)) return `by name: ${describeType(propertyNames)}`;
  if (type === "integer" || type === "number") return `${rangeOf(minimum, maximum)} ${unit ?? ""}`;
  return typeof unit === "string" ? unit : (valueNames[String(type)] ?? "");
}

const valueNames: Readonly<Record<string, string>> = {
  string: "text",
  array: "list",
  boolean: "`true`, `false`",
  "string,number,boolean": "text",
  "string,number": "number, or quantity with a unit",
};

function rangeOf(minimum: unknown, maximum: unknown): string {
  const bounds = [minimum, maximum].map((bound) => (Math.abs(Number(bound)) < 2 ** 53 - 1 ? Number(bound) : undefined));
  const [min, max] = bounds.map((bound) => bound?.toLocaleString("en-US"));
  return min === undefined
    ? max === undefined
      ? "number"
      : `up to ${max}`
    : max === undefined
      ? `${min} or more`
      : `${min} to ${max}`;
}
