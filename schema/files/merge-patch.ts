/** The rules by which a file changes the experiment that it extends. They follow JSON Merge Patch (RFC 7396). */
import { isDeepStrictEqual } from "node:util";
import type { Path } from "../advice/zod-issues.ts";

type Mapping = Readonly<Record<string, unknown>>;

/** Scalars that keep their source text are objects too, so only a plain object is a mapping. */
const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/**
 * Returns true for a mapping that is one value, and is therefore replaced as a whole. An image that inherited `pull` next
 * to its own `go`, for example, would run the old version wherever images can be pulled.
 */
const isAtomic = (path: Path): boolean =>
  path.at(-1) === "image" || path.at(-1) === "json" || /^workload\.(arrival|operations)$/.test(path.join("."));

const isMerged = (base: unknown, patch: unknown, path: Path): boolean =>
  isMapping(base) && isMapping(patch) && !isAtomic(path);

/** Merges mappings key by key. Any other value of the patch replaces that of the base, and null removes a key. */
export function applyPatch(base: unknown, patch: unknown, path: Path = []): unknown {
  if (!isMerged(base, patch, path)) return patch;
  const merged = new Map(Object.entries(base as Mapping));
  for (const [key, value] of Object.entries(patch as Mapping)) {
    if (value === null) merged.delete(key);
    else merged.set(key, applyPatch(merged.get(key), value, [...path, key]));
  }
  return Object.fromEntries(merged);
}

/** Lists the keys that a patch removes, and whether the base has each. */
export function removalsIn(base: unknown, patch: unknown, path: Path = []): { path: Path; exists: boolean }[] {
  if (!isMerged(base, patch, path)) return [];
  return Object.entries(patch as Mapping).flatMap(([key, value]) =>
    value === null
      ? { path: [...path, key], exists: Object.hasOwn(base as Mapping, key) }
      : removalsIn((base as Mapping)[key], value, [...path, key]),
  );
}

/** Returns the smallest patch that turns the base into the result. */
export function createPatch(base: unknown, result: unknown, path: Path = []): unknown {
  if (!isMerged(base, result, path)) return result;
  const before = new Map(Object.entries(base as Mapping));
  const after = new Map(Object.entries(result as Mapping));
  const changed = [...after].filter(([key, value]) => !isDeepStrictEqual(before.get(key), value));
  return Object.fromEntries([
    ...changed.map(([key, value]) => [key, createPatch(before.get(key), value, [...path, key])]),
    ...[...before.keys()].filter((key) => !after.has(key)).map((key) => [key, null]),
  ]);
}

/** Returns true if the value at a path of the merged result comes from the base alone. */
export function isInherited(base: unknown, patch: unknown, path: Path, depth = 0): boolean {
  if (depth === path.length || !isMerged(base, patch, path.slice(0, depth))) return false;
  const key = String(path[depth]);
  if (!Object.hasOwn(patch as Mapping, key)) return Object.hasOwn(base as Mapping, key);
  return isInherited((base as Mapping)[key], (patch as Mapping)[key], path, depth + 1);
}
