import { type JsonSchema, schemaNodesAt } from "../json-schema.ts";
import { bracedNumber, exactDigitsIfRounded } from "./exact-numbers.ts";

/** Returns true if one of the JSON Schema nodes describes a `plainText` field. */
export const acceptsPlainText = (nodes: readonly JsonSchema[]): boolean =>
  nodes.some(({ type }) => String(type) === "string,number,boolean");

/**
 * Restores the source text of numbers and booleans in `plainText` fields, so that `01234` does not become 1234. In a
 * field marked `exactNumbers`, a number that JavaScript would round keeps its digits.
 *
 * @param texts A copy of `value` in which each number and boolean is replaced by its source text
 * @param rounded Called for each integer that is rounded because its field holds a floating-point number
 */
export function preserveScalarSource(
  value: unknown,
  texts: unknown,
  schema: () => JsonSchema,
  rounded: (path: readonly PropertyKey[], digits: string, value: number) => void,
): unknown {
  const replace = (found: unknown, text: unknown, path: readonly PropertyKey[]): unknown => {
    if (Array.isArray(found) && Array.isArray(text)) {
      return found.map((item, index) => replace(item, text[index], [...path, index]));
    }
    if (typeof found === "object" && found !== null) {
      const inner = Object(text) as Readonly<Record<string, unknown>>;
      return Object.fromEntries(
        Object.entries(found).map(([key, one]) => [key, replace(one, inner[key], [...path, key])]),
      );
    }
    const isChanged = (typeof found === "number" || typeof found === "boolean") && String(found) !== text;
    if (!isChanged) return found;
    const root = schema();
    if (acceptsPlainText(schemaNodesAt(root, path))) return text;
    const digits = typeof found === "number" ? exactDigitsIfRounded(found, String(text)) : undefined;
    if (digits === undefined) return found;
    const isExact = path.some((_, depth) =>
      schemaNodesAt(root, path.slice(0, depth + 1)).some((node) => node.exactNumbers),
    );
    if (isExact) return bracedNumber(digits);
    if (Math.abs(Number(found)) > Number.MAX_SAFE_INTEGER) rounded(path, digits, Number(found));
    return found;
  };
  return replace(value, texts, []);
}
