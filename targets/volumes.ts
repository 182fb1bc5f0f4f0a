import { setTimeout as delay } from "node:timers/promises";
import {
  AppsV1Api,
  type KubeConfig,
  PatchStrategy,
  StorageV1Api,
  setHeaderOptions,
  type V1StatefulSet,
} from "@kubernetes/client-node";
import { type Deployed, deployedOf } from "../components/kubernetes/deployed.ts";
import { changesOf, type DataRecord, type SizedVolume, type StoredData } from "../components/kubernetes/stored-data.ts";
import { RunFailure } from "../schema/errors.ts";
import type { DataChange } from "../schema/results/preview.ts";
import { formatBytes } from "../schema/units.ts";
import { answered, coreApi } from "./kube-client.ts";
import { amount } from "./preflight/needs.ts";

/** The place of data: a namespace of a cluster. */
export interface DataPlace {
  readonly config: KubeConfig;
  readonly namespace: string;
}

/** The objects in a namespace that its data depends on. */
export async function deployedIn({ config, namespace }: DataPlace): Promise<Deployed> {
  const core = coreApi(config);
  const lists = await answered(config, () =>
    Promise.all([
      config.makeApiClient(AppsV1Api).listNamespacedStatefulSet({ namespace }),
      core.listNamespacedPersistentVolumeClaim({ namespace }),
      core.listNamespacedConfigMap({ namespace }),
    ]),
  );
  const kinds = ["StatefulSet", "PersistentVolumeClaim", "ConfigMap"]; // items of a list do not say theirs
  return deployedOf(lists.flatMap(({ items }, index) => items.map((item) => ({ ...item, kind: kinds[index] }))));
}

/** Compares data as {@link changesOf} does. What the cluster cannot grow would be lost. */
export async function changesOfData(place: DataPlace, known: DataRecord, wanted: StoredData): Promise<DataChange[]> {
  const changes = changesOf(known, wanted);
  if (!changes.some(({ outcome }) => outcome === "grows")) return changes;
  const { items } = await answered(place.config, () => place.config.makeApiClient(StorageV1Api).listStorageClass());
  const growing = new Set(items.filter((one) => one.allowVolumeExpansion === true).map((one) => one.metadata?.name));
  const stuck = (await smallClaims(place, wanted.volumes)).filter(({ storageClass }) => !growing.has(storageClass));
  return changes.map((change) => {
    const claim = stuck.find(({ field }) => field === change.field);
    if (claim === undefined) return change;
    const reason = `volumes of StorageClass ${claim.storageClass} cannot grow from ${change.before} to ${change.after} here.`;
    return { ...change, outcome: "lost", reason };
  });
}

/**
 * Has volumes outlive their StatefulSets. Those of versions up to December 2026 would take them along when they are replaced
 * or removed.
 */
export async function retainVolumes({ config, namespace }: DataPlace): Promise<void> {
  const apps = config.makeApiClient(AppsV1Api);
  const core = coreApi(config);
  const policy = { whenDeleted: "Retain", whenScaled: "Retain" };
  const body = { spec: { persistentVolumeClaimRetentionPolicy: policy } };
  const sets = async () => (await apps.listNamespacedStatefulSet({ namespace })).items;
  for (const { metadata, spec } of await sets()) {
    const isKept = spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted !== "Delete";
    if (!isKept) await apps.patchNamespacedStatefulSet({ name: metadata?.name ?? "", namespace, body }, asMerge);
  }
  const isSeen = ({ metadata, status }: V1StatefulSet) =>
    (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
  await untilTrue(
    async () => (await sets()).every(isSeen),
    `StatefulSets in ${namespace} have not applied the policy to retain their volumes`,
  );
  // Kubernetes lets go of the claims of members that there are, not of those that have left.
  const { items } = await core.listNamespacedPersistentVolumeClaim({ namespace });
  for (const { metadata } of items) {
    const owners = metadata?.ownerReferences ?? [];
    const others = owners.filter(({ kind }) => kind !== "StatefulSet");
    if (others.length === owners.length) continue;
    const body = { metadata: { ownerReferences: others } };
    await core.patchNamespacedPersistentVolumeClaim({ name: metadata?.name ?? "", namespace, body }, asMerge);
  }
}

/**
 * Grows volumes in place, for pods that go on meanwhile. Kubernetes never changes a claim template, so StatefulSets whose
 * volumes grow are deleted without their pods and claims; the one that is created next takes these over.
 */
export async function growVolumes(place: DataPlace, volumes: readonly SizedVolume[]): Promise<void> {
  const { config, namespace } = place;
  for (const { name, bytes } of await smallClaims(place, volumes)) {
    const body = { spec: { resources: { requests: { storage: formatBytes(bytes) } } } };
    await coreApi(config).patchNamespacedPersistentVolumeClaim({ name, namespace, body }, asMerge);
  }
  const api = config.makeApiClient(AppsV1Api);
  const { items } = await api.listNamespacedStatefulSet({ namespace });
  for (const { metadata, spec } of items) {
    const name = metadata?.name ?? "";
    const outgrown = spec?.volumeClaimTemplates?.some((template) =>
      volumes.some(
        ({ set, claim, bytes }) => set === name && claim === template.metadata?.name && requested(template) < bytes,
      ),
    );
    if (outgrown === true) await releasePods(api, namespace, name);
  }
}

const asMerge = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
const controllerLimitMs = 300_000; // a busy machine takes minutes for what an idle one does in a second

/** Deletes a StatefulSet and leaves its pods and claims to themselves. */
async function releasePods(api: AppsV1Api, namespace: string, name: string): Promise<void> {
  await api.deleteNamespacedStatefulSet({ name, namespace, propagationPolicy: "Orphan" });
  await untilTrue(async () => {
    const { items } = await api.listNamespacedStatefulSet({ namespace, fieldSelector: `metadata.name=${name}` });
    return items.length === 0;
  }, `StatefulSet ${name} in ${namespace} still exists after it was deleted to expand its volumes`);
}

/** @throws RunFailure when Kubernetes does not get that far */
async function untilTrue(holds: () => Promise<boolean>, otherwise: string): Promise<void> {
  const deadline = Date.now() + controllerLimitMs;
  while (Date.now() < deadline) {
    if (await holds()) return;
    await delay(200);
  }
  throw new RunFailure(
    `${otherwise}, after ${controllerLimitMs / 1000} s. The pods keep running. ` +
      "Check the finalizers and kube-controller-manager, then run the command again.",
  );
}

interface SmallClaim {
  readonly name: string;
  readonly field: string;
  readonly storageClass: string | undefined;
  readonly bytes: number;
}

/** Claims that ask for less than they are to have. */
async function smallClaims({ config, namespace }: DataPlace, volumes: readonly SizedVolume[]): Promise<SmallClaim[]> {
  const { items } = await answered(config, () => coreApi(config).listNamespacedPersistentVolumeClaim({ namespace }));
  return items.flatMap((item) => {
    const name = item.metadata?.name ?? "";
    const volume = volumes.find((one) => isClaimOf(one, name));
    return volume === undefined || requested(item) >= volume.bytes
      ? []
      : [{ name, field: volume.field, bytes: volume.bytes, storageClass: item.spec?.storageClassName }];
  });
}

const isClaimOf = ({ claim, set }: SizedVolume, name: string): boolean =>
  set === undefined
    ? name === claim
    : name.startsWith(`${claim}-${set}-`) && /^\d+$/.test(name.slice(`${claim}-${set}-`.length));

const requested = (claim: {
  readonly spec?: { readonly resources?: { readonly requests?: Readonly<Record<string, string>> } };
}): number => amount(claim.spec?.resources?.requests?.storage);
