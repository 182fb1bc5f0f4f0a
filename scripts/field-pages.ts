import { yamlText } from "../schema/advice/fixes.ts";
import { experimentSchemas } from "../schema/experiment.ts";
import { isNode, type JsonSchema, writtenJsonSchema } from "../schema/json-schema.ts";
import { metricForms } from "../schema/objectives/metrics.ts";
import { systemNames, systems, withDescribed } from "../schema/systems/index.ts";

/** The pages docs/fields/ by file: the fields that every experiment has, and what each system adds. */
export function fieldPages(): ReadonlyMap<string, string> {
  const rows = new Map(systemNames().map((name) => [name, rowsOf(writtenJsonSchema(experimentSchemas[name]))]));
  const isShared = (row: string): boolean => [...rows.values()].every((own) => own.includes(row));
  const [first = []] = rows.values();
  const pages = [...rows].map(([name, own]) => {
    const { title, roles } = systems[name];
    const system = withDescribed(systems[name], { operations: { get: { reads: "body" }, put: { writes: true } } });
    const isDescribed = system.operations !== systems[name].operations;
    return [
      `docs/fields/${name}.md`,
      `${made}
# Fields: ${title}
An experiment with \`system: ${name}\` has these fields in addition to [the common fields](README.md);
[\`examples/${name}.yaml\`](../../examples/${name}.yaml) is an example. Member roles: ${roles.map((role) => `\`${role}\``).join(", ")}.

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
      "docs/fields/README.md",
      `${made}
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

const made = "<!-- generated from schema/ by npm run generate -->";

const table = (rows: readonly string[]): string =>
  ["| field | value | default | meaning |", "| --- | --- | --- | --- |", ...rows].join("\n");

/** A field of a section; sections with a `kind` have several alternatives. */
interface Field {
  readonly path: string;
  readonly cells: string;
  /** The kind that has the field, where there are several. */
  readonly kind?: string;
  readonly kinds: number;
}

/** A row of the table for each field, in the order of the schema. */
function rowsOf(schema: JsonSchema): string[] {
  const same = Map.groupBy(fieldsOf(schema, "", new Map()), ({ path, cells }) => `\`${path}\` | ${cells}`);
  return [...same].map(([row, fields]) => {
    const kinds = [...new Set(fields.flatMap(({ kind }) => kind ?? []))];
    const only = kinds.length === 0 || kinds.length === fields[0]?.kinds ? "" : ` (${kinds.join(", ")})`;
    return `| ${row.replace(" | ", `${only} | `)} |`;
  });
}

/** @param told The path at which each field was told first */
function fieldsOf(schema: JsonSchema, path: string, told: Map<string, string>): Field[] {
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
      const first = told.get(text) ?? at;
      told.set(text, first);
      const shown = kind !== undefined && isKind ? { ...alternative, ...field } : field;
      const cells = first === at ? cellsOf(shown, need) : ` |  | same as \`${first}\``;
      const own = { path: at, cells, ...(isKind ? {} : { kind }), kinds };
      return first === at ? [own, ...fieldsOf(field, at, told)] : [own];
    });
    return [
      ...fields,
      ...(isNode(items) ? fieldsOf(items, `${path}[]`, told) : []),
      ...(isNode(others) ? fieldsOf(others, `${path}.<name>`, told) : []),
    ];
  });
}

/** The properties of an object, that which tells its kind first. */
const propertiesOf = ({ properties }: JsonSchema): [string, JsonSchema][] =>
  Object.entries(isNode(properties) ? properties : {})
    .flatMap(([name, field]): [string, JsonSchema][] => (isNode(field) ? [[name, field]] : []))
    .toSorted(([, a], [, b]) => Number(b.const !== undefined) - Number(a.const !== undefined));

const kindOf = (schema: JsonSchema): string | undefined =>
  propertiesOf(schema).flatMap(([, { const: value }]) => (typeof value === "string" ? [value] : []))[0];

/** The values that a field takes, in words; alternatives that only older files have are left out. */
function alternativesOf(schema: JsonSchema): JsonSchema[] {
  const nested = schema.oneOf ?? schema.anyOf;
  return Array.isArray(nested) ? nested.filter(({ deprecated }) => !deprecated).flatMap(alternativesOf) : [schema];
}

function cellsOf(field: JsonSchema, need: string): string {
  const { description = "", examples = [], default: usual } = field;
  const [example] = Array.isArray(examples) ? examples : [];
  const isEmpty = usual === undefined || (typeof usual === "object" && Object.keys(usual ?? {}).length === 0);
  const isTold = example === undefined || example === usual || typeof example === "number" || field.enum !== undefined;
  const shown = isTold ? "" : ` For example ${code(example)}.`;
  const cells = [shownValue(field), need || (isEmpty ? "" : code(usual)), `${description}${shown}`];
  return cells.map((cell) => cell.replaceAll("|", "\\|").trim()).join(" | ");
}

const code = (value: unknown): string => `\`${yamlText(value)}\``;

function shownValue(field: JsonSchema): string {
  const { type, unit, minimum, maximum, enum: names, const: value, propertyNames } = field;
  if (value !== undefined) return code(value);
  if (Array.isArray(names)) return names.map(code).join(", ");
  if (isNode(propertyNames) && Array.isArray(propertyNames.enum)) return `by name: ${shownValue(propertyNames)}`;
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
  const [least, most] = bounds.map((bound) => bound?.toLocaleString("en-US"));
  return least === undefined
    ? most === undefined
      ? "number"
      : `up to ${most}`
    : most === undefined
      ? `${least} or more`
      : `${least} to ${most}`;
}
