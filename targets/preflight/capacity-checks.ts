import { type Check, check } from "../../toolchain/doctor.ts";
import type { FreeCapacity, ResourceAmounts } from "./free-capacity.ts";
import { type PodRequests, type ResourceRequirements, sum } from "./resource-requirements.ts";

/**
 * The oldest supported Kubernetes minor version. Orrery's objects use native sidecars and StatefulSet volume retention.
 */
const oldestMinor = 29;
const cpuTolerance = 1e-9; // This absorbs floating-point error in sums of fractional cores.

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

function freeCapacityCheck({ pods }: ResourceRequirements, capacity: FreeCapacity, targetArgs: string): Check {
  const requested = { cpu: sum(pods.map(({ cpu }) => cpu)), memory: sum(pods.map(({ memory }) => memory)) };
  const fits =
    requested.cpu <= capacity.cpu + cpuTolerance && requested.memory <= capacity.memory && pods.length <= capacity.pods;
  const closed = capacity.closedNodes.map((node) => `; ${node}`).join("");
  const left = `${formatAmounts(capacity, Math.floor)}, ${capacity.pods} pods left on ${capacity.nodes} node(s)${closed}`;
  const needed = `${pods.length} pods with ${formatAmounts(requested, Math.ceil)}${fits ? "" : describeLargestPod(pods, requested.memory > capacity.memory ? "memory" : "cpu")}`;
  const held = capacity.holders.map((one) => `${one.experiment} holds ${formatAmounts(one, Math.ceil)}`);
  const destroy = capacity.holders
    .map(({ experiment }) => `\`npx orrery destroy ${experiment}${targetArgs}\``)
    .join(" or ");
  const fix =
    "Request fewer resources (replicas, workers, cpu, memory in the experiment), or use a larger cluster. If it adds nodes on demand, pass --target-option autoscaling=true with --context.";
  return check(
    "room",
    fits,
    [left, ...(fits ? [] : held)].join("; "),
    needed,
    held.length === 0 ? fix : `${destroy} frees capacity and deletes that experiment's data. ${fix}`,
  );
}

/** Describes the workload whose pods request the most of the scarce resource. */
function describeLargestPod(pods: readonly PodRequests[], scarce: keyof ResourceAmounts): string {
  const [largest] = [...pods].sort((one, other) => other[scarce] - one[scarce]);
  return largest === undefined ? "" : `, up to ${formatAmounts(largest, Math.ceil)} for a pod of ${largest.workload}`;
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

/**
 * A rounding function. Free capacity is rounded down and requests are rounded up, so that a failed check never reads
 * "1.10 left, 1.10 needed".
 */
type Rounding = (value: number) => number;

const formatAmounts = ({ cpu, memory }: ResourceAmounts, round: Rounding): string =>
  `${(round(Math.round(cpu * 1e6) / 1e4) / 100).toFixed(2)} CPU, ${mebibytes(memory, round)}`;

const mebibytes = (bytes: number, round: Rounding): string => `${round(bytes / 2 ** 20)} MiB`;
