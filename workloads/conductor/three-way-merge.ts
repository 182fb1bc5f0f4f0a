import { isDeepStrictEqual } from "node:util";

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns the items of a list by their names, if each has its own. */
function byName(list: unknown): Map<unknown, unknown> | undefined {
  if (!Array.isArray(list)) return undefined;
  const items = new Map(list.map((item) => [Object(item).name, item]));
  return items.size === list.length && !items.has(undefined) ? items : undefined;
}

/**
 * Applies the difference between two versions of a manifest to the live object, as Helm does. Whatever Kubernetes, Orrery or
 * a Pulumi transformation has added to the object is kept.
 */
export function threeWayMerge(before: unknown, after: unknown, live: unknown): unknown {
  if (isDeepStrictEqual(before, after)) return live;
  const [earlier, wanted, found] = [before ?? [], after ?? [], live].map(byName);
  if (earlier && wanted && found) {
    const isAdded = (name: unknown) => !earlier.has(name) && !wanted.has(name);
    const names = [...found.keys()];
    const firstOwn = names.findIndex((name) => !isAdded(name));
    const leading = firstOwn < 0 ? names : names.slice(0, firstOwn);
    const merged = [...leading, ...wanted.keys(), ...names.slice(leading.length).filter(isAdded)];
    return merged.map((name) => threeWayMerge(earlier.get(name), wanted.get(name), found.get(name)));
  }
  if (!isFields(after) || !isFields(live)) return after;
  const old = isFields(before) ? before : {};
  const fields = Object.keys({ ...live, ...after }).map((key) => [key, threeWayMerge(old[key], after[key], live[key])]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
