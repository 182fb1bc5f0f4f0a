/** An object that records the managers of its fields, as an API server does for server-side apply. */

import { isDeepStrictEqual } from "node:util";

// biome-ignore lint/suspicious/noExplicitAny: The simulation handles objects of every kind.
export type Json = any;

/** The lists whose items Kubernetes merges by a key. All other lists are single values. */
const mergeKeys: Readonly<Record<string, readonly string[]>> = {
  "f:containers": ["name"],
  "f:initContainers": ["name"],
  "f:env": ["name"],
  "f:volumes": ["name"],
  "f:volumeMounts": ["mountPath"],
  "f:ports": ["containerPort", "port"],
};
const separator = "\n";
const serverField = /^f:(status|metadata\nf:(uid|generation|resourceVersion|creationTimestamp|managedFields))(\n|$)/;

export const isRecord = (value: unknown): value is Record<string, Json> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns the values in an object by their paths, in the notation of `managedFields`. */
function leavesOf(value: Json, path: readonly string[] = []): [string, Json][] {
  if (value === undefined || value === null) return [];
  const keys = mergeKeys[path.at(-1) ?? ""];
  const keyOf = (item: Json) => `k:${JSON.stringify(item, [...(keys ?? [])])}`;
  const children = isRecord(value)
    ? Object.entries(value).map(([name, child]) => [`f:${name}`, child])
    : Array.isArray(value) && keys !== undefined
      ? value.map((item) => [keyOf(item), item])
      : [];
  if (children.length > 0) return children.flatMap(([step, child]) => leavesOf(child, [...path, step]));
  const text = path.join(separator);
  return serverField.test(text) ? [] : [[text, value]];
}

function treeOf(leaves: Iterable<readonly [string, Json]>): Json {
  const tree = {};
  for (const [path, value] of leaves) {
    const steps = path.split(separator);
    const last = steps.pop() ?? "";
    let node: Json = tree;
    for (const step of steps) {
      if (!isRecord(node[step])) node[step] = {};
      node = node[step];
    }
    node[last] ??= structuredClone(value);
  }
  return tree;
}

function objectOf(tree: Json): Json {
  if (!isRecord(tree)) return tree;
  const entries = Object.entries(tree);
  if (entries[0]?.[0].startsWith("k:")) return entries.map(([, item]) => objectOf(item));
  return Object.fromEntries(entries.map(([step, child]) => [step.slice(2), objectOf(child)]));
}

/** The same name is another manager in an apply than in an update. */
const applier = (name: string) => `${name} Apply`;

export class ManagedObject {
  #fields = new Map<string, { readonly value: Json; readonly managers: readonly string[] }>();

  get content(): Json {
    return objectOf(treeOf([...this.#fields].map(([path, { value }]) => [path, value])));
  }

  get managedFields(): Json[] {
    const fields = [...this.#fields];
    return [...new Set(fields.flatMap(([, { managers }]) => managers))].map((manager) => ({
      manager: manager.split(" ")[0],
      operation: manager.split(" ")[1],
      fieldsType: "FieldsV1",
      fieldsV1: treeOf(fields.filter(([, { managers }]) => managers.includes(manager)).map(([path]) => [path, {}])),
    }));
  }

  /** Returns the managers from whom applying the object would take a field. */
  conflicts(name: string, object: Json): string[] {
    const manager = applier(name);
    return leavesOf(object).flatMap(([path, value]) => {
      const field = this.#fields.get(path);
      return field === undefined || isDeepStrictEqual(field.value, value)
        ? []
        : field.managers.filter((other) => other !== manager);
    });
  }

  /** Sets the manager's fields. Those that it omits are removed, unless they have another manager too. */
  apply(name: string, object: Json): void {
    const manager = applier(name);
    const before = this.#fields;
    this.#fields = new Map();
    for (const [path, value] of leavesOf(object)) {
      const field = before.get(path);
      const shared = field !== undefined && isDeepStrictEqual(field.value, value) ? field.managers : [];
      this.#fields.set(path, { value, managers: [...new Set([...shared, manager])] });
    }
    for (const [path, field] of before) {
      const managers = field.managers.filter((other) => other !== manager);
      if (!this.#fields.has(path) && managers.length > 0) this.#fields.set(path, { ...field, managers });
    }
  }

  adopt(name: string, others: RegExp): void {
    for (const [path, { value, managers }] of this.#fields)
      this.#fields.set(path, { value, managers: managers.map((one) => (others.test(one) ? applier(name) : one)) });
  }

  /** Replaces the content. The manager takes over the fields that change. The others get the managers that the object lists. */
  update(name: string, object: Json): void {
    const entries: Json[] = object.metadata.managedFields ?? this.managedFields;
    const fieldOf = (path: string, value: Json) => {
      if (!isDeepStrictEqual(this.#fields.get(path)?.value, value)) return { value, managers: [`${name} Update`] };
      const owners = entries.filter(({ fieldsV1 }) =>
        path.split(separator).reduce((set, step) => set?.[step], fieldsV1),
      );
      return { value, managers: owners.map(({ manager, operation }) => `${manager} ${operation}`) };
    };
    this.#fields = new Map(leavesOf(object).map(([path, value]) => [path, fieldOf(path, value)]));
  }
}

/** Applies a JSON merge patch. With `byKey`, it also merges the items of lists, as a strategic merge patch does. */
export function merged(target: Json, patch: Json, byKey: boolean, field = ""): Json {
  const [key] = mergeKeys[`f:${field}`] ?? [];
  if (byKey && key !== undefined && Array.isArray(target) && Array.isArray(patch)) {
    if (patch[0]?.$patch === "replace") return patch.slice(1);
    const matchIn = (list: Json[], item: Json) => list.find((one) => one[key] === item[key]);
    const kept = target.map((item) => merged(item, matchIn(patch, item) ?? {}, byKey));
    return [...kept, ...patch.filter((item) => matchIn(target, item) === undefined)];
  }
  if (!isRecord(patch)) return patch;
  const { $patch, ...fields } = patch;
  const result = $patch === "replace" || !isRecord(target) ? {} : { ...target };
  for (const [name, value] of Object.entries(fields)) {
    if (value === null) delete result[name];
    else result[name] = merged(result[name], value, byKey, name);
  }
  return result;
}

/** Applies a JSON patch in place. */
export function applyJsonPatch(target: Json, operations: readonly Json[]): void {
  for (const { op, path, value } of operations) {
    const steps: string[] = path.split("/").map((step: string) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
    const last = steps.pop() ?? "";
    const parent = steps.slice(1).reduce((node, step) => node[step], target);
    const values = op === "remove" ? [] : [value];
    if (op === "test") continue;
    if (Array.isArray(parent))
      parent.splice(last === "-" ? parent.length : Number(last), op === "add" ? 0 : 1, ...values);
    else if (op === "remove") delete parent[last];
    else parent[last] = value;
  }
}
