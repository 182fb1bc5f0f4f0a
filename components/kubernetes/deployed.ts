import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { storedReleasePrefix } from "../names.ts";

/** A PersistentVolumeClaim or a volume claim template. */
export interface Claim {
  readonly name: string;
  /** The requested size, as a Kubernetes quantity. */
  readonly storage: string;
  /** Undefined means the cluster's default StorageClass. */
  readonly storageClass: string | undefined;
  /** True if the stack only patches the claim, so removing it from the stack does not delete it. */
  readonly isPatched: boolean;
}

/** The state of a deployed StatefulSet. */
export interface DeployedSet {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly templates: readonly Claim[];
  /** The environment variables of all its containers, except those that use `valueFrom`. */
  readonly environment: Readonly<Record<string, string>>;
  /** True if deleting the StatefulSet also deletes its volumes. */
  readonly deletesVolumes: boolean;
}

/** The objects from an earlier deployment that describe an experiment's stored data. */
export interface Deployed {
  readonly sets: readonly DeployedSet[];
  readonly claims: readonly Claim[];
  /** The data of each ConfigMap, by name. */
  readonly configMaps: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The data of the Secrets that store rendered releases, by name. Absent if there is none. */
  readonly releases?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /**
   * True if claim templates must keep their deployed size, as in a preview. An update deletes the StatefulSets before
   * it grows their volumes, but a preview does not, and the API server's dry run rejects a resized template.
   */
  readonly keepsSizes?: boolean;
}

/**
 * The annotation that lets Pulumi overwrite fields that another manager has set. On a claim, it shows that the stack
 * does not own the claim.
 */
export const patchForceAnnotation = "pulumi.com/patchForce";

export const nothingDeployed: Deployed = { sets: [], claims: [], configMaps: {} };

const stringMapSchema = z.record(z.string(), z.string()).default({});
const metadataSchema = z.object({ name: z.string(), labels: stringMapSchema, annotations: stringMapSchema });

const claimSchema = z
  .object({
    metadata: metadataSchema,
    spec: z.object({
      storageClassName: z.string().optional(),
      resources: z.object({ requests: z.object({ storage: z.string() }) }),
    }),
  })
  .transform(({ metadata: { name, annotations }, spec: { storageClassName, resources } }) => ({
    name,
    storage: resources.requests.storage,
    storageClass: storageClassName,
    isPatched: annotations[patchForceAnnotation] !== undefined,
  }));

const containersSchema = z
  .array(z.object({ env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]) }))
  .default([]);

const setSchema = z
  .object({
    metadata: metadataSchema,
    spec: z.object({
      volumeClaimTemplates: z.array(claimSchema).default([]),
      persistentVolumeClaimRetentionPolicy: z.object({ whenDeleted: z.string().optional() }).optional(),
      template: z.object({ spec: z.object({ initContainers: containersSchema, containers: containersSchema }) }),
    }),
  })
  .transform(({ metadata, spec }): DeployedSet => {
    const { initContainers, containers } = spec.template.spec;
    const variables = [...initContainers, ...containers].flatMap(({ env }) => env);
    return {
      ...metadata,
      templates: spec.volumeClaimTemplates,
      environment: Object.fromEntries(
        variables.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]])),
      ),
      deletesVolumes: spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete",
    };
  });

const configMapSchema = z.object({ metadata: metadataSchema, data: stringMapSchema });

/** Extracts the StatefulSets, claims and ConfigMaps from a list of Kubernetes objects of any kind. */
export function parseDeployedObjects(objects: readonly unknown[]): Deployed {
  const ofKind = <Schema extends z.ZodType>(kind: string, schema: Schema): z.output<Schema>[] =>
    objects
      .filter((object) => z.object({ kind: z.literal(kind) }).safeParse(object).success)
      .map((object) => schema.parse(object));
  const releases = ofKind("Secret", z.looseObject({ metadata: metadataSchema }))
    .filter(({ metadata }) => metadata.name.startsWith(storedReleasePrefix))
    .map(({ metadata, data }) => [metadata.name, stringMapSchema.parse(data)]);
  return {
    ...(releases.length > 0 && { releases: Object.fromEntries(releases) }),
    sets: ofKind("StatefulSet", setSchema),
    claims: ofKind("PersistentVolumeClaim", claimSchema),
    configMaps: Object.fromEntries(
      ofKind("ConfigMap", configMapSchema).map(({ metadata, data }) => [metadata.name, data]),
    ),
  };
}

/**
 * Finds a deployed StatefulSet's claim template by name. Falls back to the only template, because earlier versions used
 * different names. If the StatefulSet no longer exists, the templates are inferred from its members' claims.
 */
export function findClaimTemplate({ sets, claims }: Deployed, set: string, name: string): Claim | undefined {
  const templates = sets.find((one) => one.name === set)?.templates ?? inferClaimTemplates(claims, set);
  return templates.find((template) => template.name === name) ?? (templates.length === 1 ? templates[0] : undefined);
}

/** Infers a StatefulSet's templates from its claims, which are named `<template>-<set>-<ordinal>`. */
function inferClaimTemplates(claims: readonly Claim[], set: string): Claim[] {
  const found = claims.flatMap((claim) => {
    const [, name] = /^(.+)-\d+$/.exec(claim.name) ?? [];
    return name?.endsWith(`-${set}`) ? [{ ...claim, name: name.slice(0, -set.length - 1) }] : [];
  });
  return [...new Map(found.map((template) => [template.name, template])).values()];
}

/**
 * Makes StatefulSets keep their deployed claim templates, except for the size. Templates are immutable, so Pulumi would
 * otherwise replace the StatefulSet, and a renamed template would give the members empty volumes.
 *
 * @returns a transformation for the component's `transformations` option
 */
export function keepClaimTemplates(deployed: Deployed): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    const wanted: readonly ClaimTemplate[] = props.spec?.volumeClaimTemplates ?? [];
    if (type !== "kubernetes:apps/v1:StatefulSet" || wanted.length === 0) return undefined;
    const names = new Map<string, string>();
    const volumeClaimTemplates = wanted.map((template) => {
      const kept = findClaimTemplate(deployed, props.metadata.name, template.metadata.name);
      if (kept === undefined) return template;
      names.set(template.metadata.name, kept.name);
      const { storageClassName: _, ...spec } = template.spec;
      return {
        ...template,
        metadata: { ...template.metadata, name: kept.name },
        spec: {
          ...spec,
          ...(kept.storageClass === undefined ? {} : { storageClassName: kept.storageClass }),
          ...(deployed.keepsSizes === true ? { resources: { requests: { storage: kept.storage } } } : {}),
        },
      };
    });
    const { template } = props.spec;
    const pod = { ...template.spec };
    for (const list of ["initContainers", "containers"]) {
      if (pod[list] !== undefined)
        pod[list] = pod[list].map((container: ContainerMounts) => renameMounts(container, names));
    }
    return {
      props: { ...props, spec: { ...props.spec, volumeClaimTemplates, template: { ...template, spec: pod } } },
      opts,
    };
  };
}

interface ClaimTemplate {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly storageClassName?: string };
}

interface ContainerMounts {
  readonly volumeMounts?: readonly { readonly name: string }[];
}

/** Returns the container with its volume mounts renamed according to `names`. */
function renameMounts(container: ContainerMounts, names: ReadonlyMap<string, string>): ContainerMounts {
  const { volumeMounts } = container;
  if (volumeMounts === undefined) return container;
  return {
    ...container,
    volumeMounts: volumeMounts.map((mount) => ({ ...mount, name: names.get(mount.name) ?? mount.name })),
  };
}
