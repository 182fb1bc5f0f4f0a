import { createHmac } from "node:crypto";
import { stringifyExactJson } from "./exact-numbers.ts";

/** Returns JSON that does not depend on the order of keys, for hashes. */
export const canonicalJson = (value: unknown): string => stringifyExactJson(withSortedKeys(value));

/** Returns a short hash of plain data. */
export const fingerprintOf = (value: unknown, key = ""): string =>
  createHmac("sha256", key).update(canonicalJson(value)).digest("hex").slice(0, 32);

function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, withSortedKeys(Reflect.get(value, key))]));
}
