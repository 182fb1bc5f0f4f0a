/**
 * Compares a live object with what Pulumi has applied. Kubernetes records who has set each field. Defaults and admission
 * controllers leave a field with Pulumi or with nobody, so only the fields that Pulumi has lost or that another manager
 * has added are compared.
 */

import { isDeepStrictEqual } from "node:util";
import type { KubernetesObject } from "@kubernetes/client-node";

export interface ChangedField {
  /** The path for a reader, such as `spec.containers[member].image`. */
  readonly path: string;
  /** The JSON pointer into the live object. */
  readonly pointer: string;
  readonly planned: unknown;
  readonly live: unknown;
  /** True if no manager has set the live value, so it comes from a default or an admission controller. */
  readonly isDefault?: true;
}

/** A tree of fields in the notation of `managedFields`. */
export interface FieldSet {
  readonly [key: string]: FieldSet;
}

/** A field, with the parts of it that Orrery's field managers and the others own. */
interface Field extends ChangedField {
  readonly own: readonly FieldSet[];
  readonly foreign: readonly FieldSet[];
}

/** The entries of these maps are independent of each other, so each added entry is a change of its own. */
const mapPath = /\.(metadata|annotations|labels|data|binaryData)$/;
const identityPath = /^\.(apiVersion|kind|status|metadata\.(name|namespace))$/;

export function changedFields(planned: object, live: KubernetesObject): ChangedField[] {
  const setsOf = (isOwn: boolean) =>
    (live.metadata?.managedFields ?? [])
      .filter(
        ({ manager = "" }) =>
          manager !== "kube-controller-manager" && manager.startsWith("pulumi-kubernetes") === isOwn,
      )
      .map(({ fieldsV1 = {} }) => fieldsV1 as FieldSet);
  return compare({ path: "", pointer: "", planned, live, own: setsOf(true), foreign: setsOf(false) });
}

function compare(field: Field): ChangedField[] {
  const { path, pointer, planned, live, own, foreign } = field;
  const isDefault = live !== undefined && own.length === 0 && foreign.length === 0;
  const changed = [{ path: path.slice(1), pointer, planned, live, ...(isDefault && { isDefault }) }];
  const hasForeignParts = !foreign.every(isEmpty);
  if (identityPath.test(path) || (own.some(isEmpty) && !hasForeignParts)) return [];
  if (planned === undefined) {
    if (foreign.length === 0 || live === undefined || (typeof live === "object" && isEmpty(live))) return [];
    const isShared = typeof live === "object" && (own.length > 0 || mapPath.test(path));
    return isShared ? compare({ ...field, planned: Array.isArray(live) ? [] : {} }) : changed;
  }
  if (isEmpty(planned) && isEmpty(live)) return [];
  // Some lists and maps, such as the rules of a NetworkPolicy, have one manager for their whole content.
  if (own.length === 0 && foreign.length > 0 && !hasForeignParts)
    return isDeepStrictEqual(planned, live) ? [] : changed;
  if (typeof planned !== "object" || typeof live !== "object") return planned === live ? [] : changed;
  if (!Array.isArray(planned) || !Array.isArray(live)) return propertiesOf(field).flatMap(compare);
  if (planned.every(keyOf)) return itemsOf(field, planned, live).flatMap(compare);
  const differs = (item: unknown, index: number) => compare({ ...field, planned: item, live: live[index] }).length > 0;
  return planned.length !== live.length || planned.some(differs) ? changed : [];
}

/** Returns the JSON patch that undoes the changes. It is one request, because a part of it may leave an invalid object. */
export function undoingPatch(fields: readonly ChangedField[]): object[] {
  // A removal shifts the later items of a list, so those are changed first.
  return fields
    .toSorted((one, other) => other.pointer.localeCompare(one.pointer, "en", { numeric: true }))
    .map(({ pointer: path, planned: value }) =>
      value === undefined ? { op: "remove", path } : { op: "add", path, value },
    );
}

/** Kubernetes omits many empty values. */
const isEmpty = (value: unknown): boolean => !value || (typeof value === "object" && Object.keys(value).length === 0);

function propertiesOf({ path, pointer, planned, live, own, foreign }: Field): Field[] {
  return Object.keys({ ...Object(planned), ...Object(live) }).map((key) => ({
    path: `${path}.${key}`,
    pointer: `${pointer}/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`,
    planned: Object(planned)[key],
    live: Object(live)[key],
    own: own.flatMap((set) => set[`f:${key}`] ?? []),
    foreign: foreign.flatMap((set) => set[`f:${key}`] ?? []),
  }));
}

/** Returns the key by which Kubernetes merges an item of a list, if it has one. */
function keyOf(item: unknown): string | undefined {
  const { mountPath, containerPort, port = containerPort, protocol = "TCP", name, topologyKey } = Object(item);
  return mountPath ?? (port === undefined ? (name ?? topologyKey) : `${port}/${protocol}`);
}

function itemsOf(
  { path, pointer, own, foreign }: Field,
  planned: readonly unknown[],
  live: readonly unknown[],
): Field[] {
  return [...new Set([...planned, ...live].map(keyOf))].map((key) => {
    const isItem = (item: unknown) => keyOf(item) === key;
    const below = (set: FieldSet) =>
      Object.entries(set).flatMap(([name, fields]) =>
        name.startsWith("k:") && isItem(JSON.parse(name.slice(2))) ? fields : [],
      );
    return {
      path: `${path}[${key}]`,
      pointer: `${pointer}/${live.some(isItem) ? live.findIndex(isItem) : "-"}`,
      planned: planned.find(isItem),
      live: live.find(isItem),
      own: own.flatMap(below),
      foreign: foreign.flatMap(below),
    };
  });
}
