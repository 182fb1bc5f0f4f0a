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

/** The cluster and namespace that hold an experiment's data. */
export interface DataPlace {
  readonly config: KubeConfig;
  readonly namespace: string;
}

/** Returns the deployed StatefulSets, claims and ConfigMaps that the data in a namespace depends on. */
export async function deployedIn({ config, namespace }: DataPlace): Promise<Deployed> {
  const core = coreApi(config);
  const lists = await answered(config, () =>
    Promise.all([
      config.makeApiClient(AppsV1Api).listNamespacedStatefulSet({ namespace }),
      core.listNamespacedPersistentVolumeClaim({ namespace }),
      core.listNamespacedConfigMap({ namespace }),
    ]),
  );
  const kinds = ["StatefulSet", "PersistentVolumeClaim", "ConfigMap"]; // List items do not include their kind.
  return deployedOf(lists.flatMap(({ items }, index) => items.map((item) => ({ ...item, kind: kinds[index] }))));
}

/**
 * Compares data settings like {@link changesOf}, but marks a volume expansion as data loss if the StorageClass does not
 * support it.
 */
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
 * Ensures that volumes outlive their StatefulSets. StatefulSets from Orrery versions up to December 2026 would delete
 * their volumes when replaced or removed.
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
  // Kubernetes removes the owner reference only from the claims of current members, not from those of removed members.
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
 * Expands volumes in place while the pods keep running. Claim templates are immutable, so the affected StatefulSets are
 * deleted with their pods and claims orphaned. The recreated StatefulSets adopt them.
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
const controllerLimitMs = 300_000; // A busy machine can need minutes for work that normally takes a second.

/** Deletes a StatefulSet and orphans its pods and claims. */
async function releasePods(api: AppsV1Api, namespace: string, name: string): Promise<void> {
  await api.deleteNamespacedStatefulSet({ name, namespace, propagationPolicy: "Orphan" });
  await untilTrue(async () => {
    const { items } = await api.listNamespacedStatefulSet({ namespace, fieldSelector: `metadata.name=${name}` });
    return items.length === 0;
  }, `StatefulSet ${name} in ${namespace} still exists after it was deleted to expand its volumes`);
}

/**
 * Polls until a condition is true.
 *
 * @throws RunFailure on timeout
 */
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

/** Returns the claims that request less than the desired volume size. */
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
