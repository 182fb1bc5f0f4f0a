import { setTimeout as delay } from "node:timers/promises";
import {
  AppsV1Api,
  type KubeConfig,
  PatchStrategy,
  StorageV1Api,
  setHeaderOptions,
  type V1StatefulSet,
} from "@kubernetes/client-node";
import { type Deployed, parseDeployedObjects } from "../components/kubernetes/deployed.ts";
import {
  type DataRecord,
  dataChangesOf,
  type SizedVolume,
  type StoredData,
} from "../components/kubernetes/stored-data.ts";
import { RunFailure } from "../schema/errors.ts";
import type { DataChange } from "../schema/results/preview.ts";
import { formatBytes } from "../schema/units.ts";
import { coreApi, withClusterErrors } from "./kube-client.ts";
import { quantityToNumber } from "./preflight/resource-requirements.ts";

/** The cluster and namespace that hold an experiment's data. */
export interface DataLocation {
  readonly config: KubeConfig;
  readonly namespace: string;
}

/** Returns the deployed StatefulSets, claims and ConfigMaps that the data in a namespace depends on. */
export async function readDeployedObjects({ config, namespace }: DataLocation): Promise<Deployed> {
  const core = coreApi(config);
  const lists = await withClusterErrors(config, () =>
    Promise.all([
      config.makeApiClient(AppsV1Api).listNamespacedStatefulSet({ namespace }),
      core.listNamespacedPersistentVolumeClaim({ namespace }),
      core.listNamespacedConfigMap({ namespace }),
    ]),
  );
  const kinds = ["StatefulSet", "PersistentVolumeClaim", "ConfigMap"]; // List items do not include their kind.
  return parseDeployedObjects(
    lists.flatMap(({ items }, index) => items.map((item) => ({ ...item, kind: kinds[index] }))),
  );
}

/**
 * Compares data settings like {@link dataChangesOf}, but marks a volume expansion as data loss if the StorageClass does not
 * support it.
 */
export async function dataChangesOnCluster(
  place: DataLocation,
  known: DataRecord,
  wanted: StoredData,
): Promise<DataChange[]> {
  const changes = dataChangesOf(known, wanted);
  if (!changes.some(({ outcome }) => outcome === "grows")) return changes;
  const { items } = await withClusterErrors(place.config, () =>
    place.config.makeApiClient(StorageV1Api).listStorageClass(),
  );
  const growing = new Set(items.filter((one) => one.allowVolumeExpansion === true).map((one) => one.metadata?.name));
  const stuck = (await undersizedClaims(place, wanted.volumes)).filter(
    ({ storageClass }) => !growing.has(storageClass),
  );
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
export async function retainVolumes({ config, namespace }: DataLocation): Promise<void> {
  const apps = config.makeApiClient(AppsV1Api);
  const core = coreApi(config);
  const policy = { whenDeleted: "Retain", whenScaled: "Retain" };
  const body = { spec: { persistentVolumeClaimRetentionPolicy: policy } };
  const sets = async () => (await apps.listNamespacedStatefulSet({ namespace })).items;
  for (const { metadata, spec } of await sets()) {
    const isKept = spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted !== "Delete";
    if (!isKept)
      await apps.patchNamespacedStatefulSet({ name: metadata?.name ?? "", namespace, body }, mergePatchOptions);
  }
  const isObserved = ({ metadata, status }: V1StatefulSet) =>
    (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
  await waitForController(
    async () => (await sets()).every(isObserved),
    `StatefulSets in ${namespace} have not applied the policy to retain their volumes`,
  );
  // Kubernetes removes the owner reference only from the claims of current members, not from those of removed members.
  const { items } = await core.listNamespacedPersistentVolumeClaim({ namespace });
  for (const { metadata } of items) {
    const owners = metadata?.ownerReferences ?? [];
    const others = owners.filter(({ kind }) => kind !== "StatefulSet");
    if (others.length === owners.length) continue;
    const body = { metadata: { ownerReferences: others } };
    await core.patchNamespacedPersistentVolumeClaim({ name: metadata?.name ?? "", namespace, body }, mergePatchOptions);
  }
}

/**
 * Expands volumes in place while the pods keep running. Claim templates are immutable, so the affected StatefulSets are
 * deleted with their pods and claims orphaned. The recreated StatefulSets adopt them.
 */
export async function growVolumes(place: DataLocation, volumes: readonly SizedVolume[]): Promise<void> {
  const { config, namespace } = place;
  for (const { name, bytes } of await undersizedClaims(place, volumes)) {
    const body = { spec: { resources: { requests: { storage: formatBytes(bytes) } } } };
    await coreApi(config).patchNamespacedPersistentVolumeClaim({ name, namespace, body }, mergePatchOptions);
  }
  const api = config.makeApiClient(AppsV1Api);
  const { items } = await api.listNamespacedStatefulSet({ namespace });
  for (const { metadata, spec } of items) {
    const name = metadata?.name ?? "";
    const isUndersized = spec?.volumeClaimTemplates?.some((template) =>
      volumes.some(
        ({ set, claim, bytes }) =>
          set === name && claim === template.metadata?.name && requestedBytes(template) < bytes,
      ),
    );
    if (isUndersized === true) await releasePods(api, namespace, name);
  }
}

const mergePatchOptions = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
const controllerLimitMs = 300_000; // A busy machine can need minutes for work that normally takes a second.

/** Deletes a StatefulSet and orphans its pods and claims. */
async function releasePods(api: AppsV1Api, namespace: string, name: string): Promise<void> {
  await api.deleteNamespacedStatefulSet({ name, namespace, propagationPolicy: "Orphan" });
  await waitForController(async () => {
    const { items } = await api.listNamespacedStatefulSet({ namespace, fieldSelector: `metadata.name=${name}` });
    return items.length === 0;
  }, `StatefulSet ${name} in ${namespace} still exists after it was deleted to expand its volumes`);
}

/**
 * Polls until a condition is true.
 *
 * @throws RunFailure on timeout
 */
async function waitForController(condition: () => Promise<boolean>, timeoutMessage: string): Promise<void> {
  const deadline = Date.now() + controllerLimitMs;
  while (Date.now() < deadline) {
    if (await condition()) return;
    await delay(200);
  }
  throw new RunFailure(
    `${timeoutMessage}, after ${controllerLimitMs / 1000} s. The pods keep running. ` +
      "Check the finalizers and kube-controller-manager, then run the command again.",
  );
}

interface UndersizedClaim {
  readonly name: string;
  readonly field: string;
  readonly storageClass: string | undefined;
  readonly bytes: number;
}

/** Returns the claims that request less than the desired volume size. */
async function undersizedClaims(
  { config, namespace }: DataLocation,
  volumes: readonly SizedVolume[],
): Promise<UndersizedClaim[]> {
  const { items } = await withClusterErrors(config, () =>
    coreApi(config).listNamespacedPersistentVolumeClaim({ namespace }),
  );
  return items.flatMap((item) => {
    const name = item.metadata?.name ?? "";
    const volume = volumes.find((one) => isClaimOf(one, name));
    return volume === undefined || requestedBytes(item) >= volume.bytes
      ? []
      : [{ name, field: volume.field, bytes: volume.bytes, storageClass: item.spec?.storageClassName }];
  });
}

const isClaimOf = ({ claim, set }: SizedVolume, name: string): boolean =>
  set === undefined
    ? name === claim
    : name.startsWith(`${claim}-${set}-`) && /^\d+$/.test(name.slice(`${claim}-${set}-`.length));

const requestedBytes = (claim: {
  readonly spec?: { readonly resources?: { readonly requests?: Readonly<Record<string, string>> } };
}): number => quantityToNumber(claim.spec?.resources?.requests?.storage);
