import type { V1PersistentVolume, V1PersistentVolumeClaimSpec, V1StatefulSet } from "@kubernetes/client-node";
import type { RenderedResource } from "../../stacks/render.ts";
import { quantityToNumber } from "../../targets/preflight/resource-requirements.ts";

/**
 * Effects of a change of graphs on data, read from the Kubernetes objects alone: claims by name, and whatever must stay
 * the same for a program to find its data again.
 */
export interface GraphData {
  /** Bytes of each claim. */
  readonly sizes: ReadonlyMap<string, number>;
  /** Values that cannot change under data, by owner. */
  readonly fixed: ReadonlyMap<string, string>;
  /** StatefulSets of the network's members. */
  readonly sets: readonly string[];
}

export function graphData(graph: readonly RenderedResource[]): GraphData {
  const of = <Kind>(kind: string) =>
    graph.filter(({ inputs }) => inputs.kind === kind).map(({ inputs }) => inputs as Kind);
  const sets = of<V1StatefulSet>("StatefulSet");
  const volumes = new Map(of<V1PersistentVolume>("PersistentVolume").map((one) => [one.metadata?.name, one.spec]));
  const claims = [
    ...of<{ metadata: { name: string }; spec: V1PersistentVolumeClaimSpec }>("PersistentVolumeClaim").map(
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
  const places = claims.map(([name, { storageClassName, volumeName }]) => {
    const { local, nodeAffinity } = volumes.get(volumeName) ?? {};
    return [`claim ${name}`, JSON.stringify([storageClassName, local, nodeAffinity])] as const;
  });
  const keys = graph.filter(({ name }) => /^network-(.*-)?identity$/.test(name));
  return {
    sizes: new Map(claims.map(([name, spec]) => [name, quantityToNumber(spec.resources?.requests?.storage)])),
    fixed: new Map([
      ...places,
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

/** Programs that cannot read each other's files, and the first block of a chain. */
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

/** The place where js-ceramic looks for its state. */
function documents({ name, inputs }: RenderedResource): [string, string][] {
  const data = (inputs.data ?? {}) as Readonly<Record<string, string>>;
  if (data["daemon-config.json"] === undefined) return [];
  const { network, indexing } = JSON.parse(data["daemon-config.json"]) as Record<string, Record<string, string>>;
  return [[name, JSON.stringify([network?.name, indexing?.db?.split(":")[0]])]];
}

/** Data that a change from one to the other would cost, by the objects' names. */
export function losses(before: GraphData, after: GraphData): string[] {
  const shrunk = [...before.sizes].filter(([name, bytes]) => (after.sizes.get(name) ?? bytes) < bytes);
  const other = [...before.fixed].filter(([name, value]) => (after.fixed.get(name) ?? value) !== value);
  const gone = before.sets.filter((name) => !after.sets.includes(name));
  const isReplaced = gone.length > 0 && after.sets.some((name) => !before.sets.includes(name));
  return [...shrunk, ...other].map(([name]) => name).concat(isReplaced ? gone : []);
}

/** Claims that are larger afterwards. */
export const growth = (before: GraphData, after: GraphData): string[] =>
  [...before.sizes].filter(([name, bytes]) => (after.sizes.get(name) ?? 0) > bytes).map(([name]) => name);
