import type { V1PersistentVolume, V1PersistentVolumeClaimSpec, V1StatefulSet } from "@kubernetes/client-node";
import type { RenderedResource } from "../../stacks/render.ts";
import { quantityToNumber } from "../../targets/preflight/resource-requirements.ts";

/**
 * The parts of a resource graph that affect stored data, derived only from its Kubernetes objects: the volume claims,
 * and the values that must stay the same for a program to find its data again.
 */
export interface GraphData {
  /** The size of each claim in bytes. */
  readonly sizes: ReadonlyMap<string, number>;
  /** Values that must not change while data is stored, keyed by the claim, container or resource they belong to. */
  readonly fixed: ReadonlyMap<string, string>;
  /** The names of the StatefulSets that run the network's members. */
  readonly sets: readonly string[];
}

export function graphData(graph: readonly RenderedResource[]): GraphData {
  const objectsOfKind = <Kind>(kind: string) =>
    graph.filter(({ inputs }) => inputs.kind === kind).map(({ inputs }) => inputs as Kind);
  const sets = objectsOfKind<V1StatefulSet>("StatefulSet");
  const volumes = new Map(
    objectsOfKind<V1PersistentVolume>("PersistentVolume").map((volume) => [volume.metadata?.name, volume.spec]),
  );
  const claims = [
    ...objectsOfKind<{ metadata: { name: string }; spec: V1PersistentVolumeClaimSpec }>("PersistentVolumeClaim").map(
      ({ metadata, spec }) => [metadata.name, spec] as const,
    ),
    ...sets.flatMap(({ metadata, spec }) =>
      Array.from({ length: spec?.replicas ?? 1 }, (_, ordinal) => ordinal).flatMap((ordinal) =>
        (spec?.volumeClaimTemplates ?? []).map(
          (template) => [`${template.metadata?.name}-${metadata?.name}-${ordinal}`, template.spec ?? {}] as const,
        ),
      ),
    ),
  ];
  const locations = claims.map(([name, { storageClassName, volumeName }]) => {
    const { local, nodeAffinity } = volumes.get(volumeName) ?? {};
    return [`claim ${name}`, JSON.stringify([storageClassName, local, nodeAffinity])] as const;
  });
  const keys = graph.filter(({ name }) => /^network-(.*-)?identity$/.test(name));
  return {
    sizes: new Map(claims.map(([name, spec]) => [name, quantityToNumber(spec.resources?.requests?.storage)])),
    fixed: new Map([
      ...locations,
      ...keys.map(({ name, inputs }) => [name, JSON.stringify(inputs.stringData)] as const),
      ...sets.flatMap(programs),
      ...graph.flatMap(documents),
    ]),
    sets: sets
      .filter(({ metadata }) => metadata?.labels?.["app.kubernetes.io/component"] === "network")
      .map(({ metadata }) => metadata?.name ?? "")
      .filter((name) => name !== "cas" && name !== "ganache"),
  };
}

/** Returns the container images that determine the format of stored data, and the name of the genesis ConfigMap. */
function programs({ metadata, spec }: V1StatefulSet): [string, string][] {
  const pod = spec?.template.spec;
  const containers = [...(pod?.initContainers ?? []), ...(pod?.containers ?? [])];
  return [
    ...containers
      .filter(({ name }) => ["ipfs", "ptm", "cas"].includes(name))
      .map(({ name, image }): [string, string] => [`${metadata?.name} ${name}`, image ?? ""]),
    ...(pod?.volumes ?? [])
      .filter(({ name }) => name === "genesis")
      .map(({ configMap }): [string, string] => ["first block", configMap?.name ?? ""]),
  ];
}

/** Returns the settings that determine where js-ceramic looks for its state. */
function documents({ name, inputs }: RenderedResource): [string, string][] {
  const data = (inputs.data ?? {}) as Readonly<Record<string, string>>;
  if (data["daemon-config.json"] === undefined) return [];
  const { network, indexing } = JSON.parse(data["daemon-config.json"]) as Record<string, Record<string, string>>;
  return [[name, JSON.stringify([network?.name, indexing?.db?.split(":")[0]])]];
}

/** Returns the names of the objects whose data would be lost in a change from `before` to `after`. */
export function losses(before: GraphData, after: GraphData): string[] {
  const shrunk = [...before.sizes].filter(([name, bytes]) => (after.sizes.get(name) ?? bytes) < bytes);
  const changed = [...before.fixed].filter(([name, value]) => (after.fixed.get(name) ?? value) !== value);
  const removed = before.sets.filter((name) => !after.sets.includes(name));
  const isReplaced = removed.length > 0 && after.sets.some((name) => !before.sets.includes(name));
  return [...shrunk, ...changed].map(([name]) => name).concat(isReplaced ? removed : []);
}

/** Returns the names of the claims that are larger in `after`. */
export const growth = (before: GraphData, after: GraphData): string[] =>
  [...before.sizes].filter(([name, bytes]) => (after.sizes.get(name) ?? 0) > bytes).map(([name]) => name);
