import type { z } from "zod";
import { acceptsPlainText } from "../files/preserve-scalars.ts";
import { childOf, isNode, type JsonSchema, schemaNodesAt } from "../json-schema.ts";
import { orMore, SuggestedValue, type ValidationFinding, valueRange } from "./fixes.ts";
import { yamlText } from "./format-fix.ts";

type Issue = z.core.$ZodIssue;
type Nodes = readonly JsonSchema[];

const typeNames: Readonly<Record<string, string>> = {
  string: "a text",
  integer: "a whole number",
  number: "a number",
  boolean: "true or false",
  array: "a list",
  object: "a mapping of keys to values",
};

/** Describes an invalid field value and suggests valid ones. A custom error message of the field takes precedence. */
export function fieldAdvice(
  issue: Issue,
  schema: JsonSchema,
  path: string,
  written: unknown,
): Pick<ValidationFinding, "rule" | "fix"> {
  const { input, message } = issue;
  const nodes = schemaNodesAt(schema, issue.path, written);
  const sample = sampleOf(nodes[0] ?? {});
  const values = suggestedValues(issue, nodes).map((value) => ({ [path]: value }));
  const leaveOut = isRequired(issue, schema, written) ? [] : [{ [path]: null }];
  if (input === undefined) {
    const text = `${String(issue.path.at(-1))}: ${yamlText(sample)}`;
    return { rule: "it is missing.", fix: { [path]: new SuggestedValue(sample, text) } };
  }
  if (input === null) {
    const empty = acceptsPlainText(nodes) ? [{ [path]: new SuggestedValue("", '"" for an empty string') }] : values;
    return { rule: "it is empty.", fix: [...empty, ...leaveOut] };
  }
  if (input === false && nodes.length > 0 && nodes.every((node) => node.const === true) && leaveOut.length > 0)
    return { rule: "false is the default, and only true can be written.", fix: leaveOut };
  const isTemplate = issue.code === "custom" && issue.params !== undefined; // Templates may contain shell variables.
  if (!isTemplate && typeof input === "string" && /\$(\{\w+\}|[a-z_]\w*)/i.test(input)) {
    const rule = `${describeValue(input)} contains a variable, but variables are not expanded.`;
    return { rule, fix: [{ [path]: sample }, `set it on the command line: --set ${path}=${yamlText(sample)}`] };
  }
  if (message === "" && typeof input === "string" && isNumeric(nodes) && /^\d+(\.\d+)?$/.test(input)) {
    const rule = `${describeValue(input)} is a string.`;
    return { rule, fix: { [path]: new SuggestedValue(Number(input), `${input} without quotes`) } };
  }
  if (message !== "") {
    const found = describeValue(input);
    const isNamed =
      isNode(input) || message.startsWith(found) || (typeof input === "string" && message.includes(found));
    const rule = `${isNamed ? "" : `${found}: `}${message}.`;
    return message.includes("; ") ? { rule } : { rule, fix: values };
  }
  const isTooSmall = issue.code === "too_small" && !isArrayItem(issue);
  return { rule: `${describeViolation(issue, nodes)}.`, fix: [...values, ...(isTooSmall ? leaveOut : [])] };
}

function describeViolation({ code, input }: Issue, nodes: Nodes): string {
  const types = typesOf(nodes);
  const [type = ""] = types;
  const found = describeValue(input);
  if (code === "too_small" || code === "too_big") {
    return Array.isArray(input) ? `a list of ${input.length} has the wrong length` : `${found} is out of range`;
  }
  return code === "invalid_type" && types.length === 1
    ? `${found} is not ${typeNames[type] ?? type}`
    : `${found} is not allowed here`;
}

const describeValue = (input: unknown): string =>
  Array.isArray(input)
    ? "a list"
    : typeof input === "object"
      ? "a mapping"
      : typeof input === "string"
        ? JSON.stringify(input)
        : String(input);

const typesOf = (nodes: Nodes): string[] => [
  ...new Set(nodes.flatMap(({ type }) => (typeof type === "string" ? type : []))),
];

const isNumeric = (nodes: Nodes): boolean => typesOf(nodes).some((type) => type === "integer" || type === "number");

const isArrayItem = ({ path }: Issue): boolean => typeof path.at(-1) === "number";

function isRequired({ path }: Issue, schema: JsonSchema, written: unknown): boolean {
  const parentNodes = schemaNodesAt(schema, path.slice(0, -1), written);
  const parent = path.slice(0, -1).reduce(childOf, written);
  if (Array.isArray(parent)) return parentNodes.some(({ minItems = 0 }) => parent.length <= Number(minItems));
  return parentNodes.some(({ required }) => Array.isArray(required) && required.includes(path.at(-1)));
}

/**
 * Returns values that would fix the field: the issue's suggestion (`params.value`) if it has one, otherwise all valid
 * values, or an example if there are too many.
 */
function suggestedValues(issue: Issue, nodes: Nodes): readonly unknown[] {
  const { input } = issue;
  if (issue.code === "custom" && issue.params !== undefined) return [issue.params.value];
  const sample = sampleOf(nodes[0] ?? {});
  const example = [new SuggestedValue(sample, `something like ${yamlText(sample)}`)];
  const [typed, ...others] = nodes.filter(({ type }) => type !== undefined);
  if (typed === undefined || others.some(({ type }) => type !== typed.type)) return example;
  const options = nodes.flatMap((node) => (Array.isArray(node.enum) ? node.enum : (node.const ?? [])));
  if (options.length > 0) return [...new Set(options)];
  if (typed.type === "boolean") return likelyBooleans(input);
  if (typed.type === "integer" || typed.type === "number") return [rangeSample(typed)];
  const isPlain = typeof input === "number" || typeof input === "boolean";
  const text = String(input);
  return isPlain && typed.type === "string" && typed.examples === undefined && acceptsString(typed, text)
    ? [new SuggestedValue(text, `"${text}", with quotes`)]
    : example;
}

const likelyBooleans = (input: unknown): readonly boolean[] =>
  /^(yes|on|y|1)$/i.test(String(input)) ? [true] : /^(no|off|n|0)$/i.test(String(input)) ? [false] : [true, false];

const acceptsString = ({ pattern, minLength = 0 }: JsonSchema, text: string): boolean =>
  text.length >= Number(minLength) && (typeof pattern !== "string" || new RegExp(pattern).test(text));

/** Describes the valid range of a number. Ignores the largest safe integer, which zod emits for a missing bound. */
function rangeSample(node: JsonSchema): SuggestedValue {
  const bound = (value: unknown) =>
    typeof value === "number" && Math.abs(value) < Number.MAX_SAFE_INTEGER ? value : undefined;
  const [least, most, above] = [node.minimum, node.maximum, node.exclusiveMinimum].map(bound);
  if (above !== undefined) {
    return new SuggestedValue(above + 1, `a number above ${above}${most === undefined ? "" : ` and up to ${most}`}`);
  }
  if (least !== undefined) return most === undefined ? orMore(least) : valueRange(least, most);
  return new SuggestedValue(1, "a number");
}

/** Returns an example value that is valid for a JSON Schema node. */
export function sampleOf(node: JsonSchema): unknown {
  const { examples, const: only, enum: options, anyOf, oneOf, prefixItems, items, type } = node;
  const [example] = [examples, options].flatMap((list) => (Array.isArray(list) ? list : []));
  const given = example ?? only ?? (typeof node.default === "object" ? undefined : node.default);
  if (given !== undefined) return given;
  const [alternative] = [anyOf, oneOf].flatMap((list) => (Array.isArray(list) ? list : []));
  if (isNode(alternative)) return sampleOf(alternative);
  if (Array.isArray(prefixItems)) return prefixItems.map(sampleOf);
  if (type === "array") return [sampleOf(isNode(items) ? items : {})];
  if (type === "object") return sampleObject(node);
  return type === "boolean" ? true : String(type).startsWith("string") ? "text" : (node.minimum ?? 1);
}

/** Returns an example object with the required fields, or with the first field if none is required. */
function sampleObject({ properties, required }: JsonSchema): Readonly<Record<string, unknown>> {
  const fields = Object.entries(isNode(properties) ? properties : {});
  const needed = fields.filter(([name]) => Array.isArray(required) && required.includes(name));
  const shown = needed.length > 0 ? needed : fields.slice(0, 1);
  return Object.fromEntries(shown.map(([name, field]) => [name, sampleOf(isNode(field) ? field : {})]));
}
