/** The position of a value in a JSON document: keys and list indexes. */
export type JsonPath = readonly (string | number)[];

/** In these fields, leading zeros are data. Clients pad other hex values, such as signatures, differently. */
const byteFields: readonly unknown[] = ["input", "data", "extraData"];

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** Returns a test for the paths that end with one of the fields, such as `logs.logIndex`. Indexes do not count. */
export function matchesAnyField(fields: readonly string[]): (path: JsonPath) => boolean {
  const endings = fields.map((field) => `.${field}`);
  return (path) => {
    const text = `.${path.filter((key) => typeof key === "string").join(".")}`;
    return endings.some((ending) => text.endsWith(ending));
  };
}

/** Returns a text that is equal for equal values in any notation. A list stands for its length, and null for an empty list. */
export function canonicalText(value: unknown, key: JsonPath[number] | undefined): string {
  if (value === null || Array.isArray(value)) return `${value?.length ?? 0} items`;
  if (isObject(value)) return "an object";
  const text = String(value);
  if (!/^0x[\da-f]*$/i.test(text))
    return Number.isSafeInteger(value) || /^\d+$/.test(text) ? BigInt(text).toString() : text;
  return byteFields.includes(key) || text === "0x" ? text.toLowerCase() : BigInt(text).toString();
}

/** Returns the path of the first difference. A field that only one document has is no difference. */
export function firstDifference(
  one: unknown,
  other: unknown,
  mayDiffer: (path: JsonPath) => boolean,
  path: JsonPath = [],
): JsonPath | undefined {
  if (one === other || one === undefined || other === undefined || mayDiffer(path)) return undefined;
  if (canonicalText(one, path.at(-1)) !== canonicalText(other, path.at(-1))) return path;
  if (!isObject(one) || !isObject(other)) return undefined;
  for (const key of Object.keys(one)) {
    const found = firstDifference(one[key], other[key], mayDiffer, [...path, Array.isArray(one) ? Number(key) : key]);
    if (found !== undefined) return found;
  }
  return undefined;
}

export const valueAt = (document: unknown, path: JsonPath): unknown =>
  path.reduce((value, key) => (isObject(value) ? value[key] : undefined), document);

export const formatPath = (path: JsonPath): string =>
  path
    .map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`))
    .join("")
    .replace(/^\./, "");

export function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `a list of ${value.length}`;
  const text = isObject(value) ? "an object" : String(value);
  return text.length > 160 ? `${text.slice(0, 160)}…` : text;
}
