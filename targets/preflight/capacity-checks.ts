import { type Check, check } from "../../toolchain/doctor.ts";
import type { FreeCapacity } from "./free-capacity.ts";
import { freeCapacityCheck, mebibytes } from "./free-capacity-check.ts";
import { type ResourceRequirements, sum } from "./resource-requirements.ts";

/**
 * The oldest supported Kubernetes minor version. Orrery's objects use native sidecars and StatefulSet volume retention.
 */
const oldestMinor = 29;

/**
 * Compares the total requests of a deployment with the cluster's free capacity. Pod placement and namespace quotas are
 * left to Kubernetes, which reports such problems within seconds of the deployment.
 *
 * @param targetArgs The CLI options that select this cluster, each preceded by a space
 * @param autoscales True if the cluster adds nodes on demand, so that a lack of capacity is only a warning
 */
export function capacityChecks(
  needs: ResourceRequirements,
  capacity: FreeCapacity,
  targetArgs = "",
  autoscales = false,
): Check[] {
  const warnIfAutoscaling = (found: Check): Check =>
    autoscales && found.status === "fail"
      ? { ...found, status: "warn", fix: "The cluster's autoscaler must add nodes, or the deployment times out." }
      : found;
  return [
    versionCheck(capacity),
    permissionCheck(capacity),
    warnIfAutoscaling(freeCapacityCheck(needs, capacity, targetArgs)),
    storageCheck(needs, capacity),
    ...attachmentChecks(needs, capacity).map(warnIfAutoscaling),
    imageCheck(needs, capacity),
  ];
}

function versionCheck({ version }: FreeCapacity): Check {
  const minor = Number(/^v1\.(\d+)/.exec(version)?.[1] ?? 0);
  return check("version", minor >= oldestMinor, version, `v1.${oldestMinor} or later`, "Use a newer cluster.");
}

function permissionCheck({ refused }: FreeCapacity): Check {
  return check(
    "permissions",
    refused.length === 0,
    refused.length === 0 ? "granted" : `refused: ${refused.join(", ")}`,
    "permission to create namespaces and their resources",
    "Request these permissions, or use another user in the kubeconfig.",
  );
}

function storageCheck({ volumes, storageClasses }: ResourceRequirements, capacity: FreeCapacity): Check {
  const missing = storageClasses.filter(
    (name) => !capacity.storageClasses.some((one) => (name === "" ? one.isDefault : one.name === name)),
  );
  const known = capacity.storageClasses.map(({ name }) => name).join(", ") || "none";
  return check(
    "storage",
    missing.length === 0,
    missing.length === 0
      ? `StorageClasses ${known}`
      : `no StorageClass ${missing.map((name) => name || "(default)").join(", ")} among ${known}`,
    `${volumes.length} volumes, ${mebibytes(sum(volumes), Math.ceil)}`,
    "Give the cluster a StorageClass with a provisioner, and mark one as the default.",
  );
}

/** Returns the StorageClasses of a cluster that provision the volumes of a deployment. */
export const usedStorageClasses = (
  { storageClasses }: ResourceRequirements,
  capacity: Pick<FreeCapacity, "storageClasses">,
) =>
  capacity.storageClasses.filter(
    ({ name, isDefault }) => storageClasses.includes(name) || (isDefault && storageClasses.includes("")),
  );

/** Checks the volume attachment limits. Cloud nodes can often attach fewer volumes than they can run pods. */
function attachmentChecks(needs: ResourceRequirements, capacity: FreeCapacity): Check[] {
  const { volumes } = needs;
  return usedStorageClasses(needs, capacity).flatMap(({ name, attachments }) => {
    if (attachments === undefined) return [];
    const found = `the nodes can attach ${attachments} more volumes of the StorageClass ${name}`;
    const fix = "Use fewer members or more nodes, or members without a volume.";
    return check("volume attachments", volumes.length <= attachments, found, `${volumes.length} volumes`, fix);
  });
}

/**
 * Reports the images that are not on the nodes yet. This is only a warning, because they are loaded or pulled during
 * deployment.
 */
function imageCheck({ images }: ResourceRequirements, capacity: FreeCapacity): Check {
  const missing = images.filter((image) => !capacity.images.includes(image));
  const found = missing.length === 0 ? "all on the nodes" : `to be loaded or pulled: ${missing.join(", ")}`;
  const status = missing.length === 0 ? "ok" : "warn";
  const fix =
    missing.length === 0
      ? ""
      : "No action is needed if the nodes can reach the registry; `orrery up` loads locally built images.";
  return { name: "images", status, found, needed: `${images.length} images`, fix };
}
