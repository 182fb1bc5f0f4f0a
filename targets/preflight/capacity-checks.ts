import { type Check, check } from "../../toolchain/doctor.ts";
import type { Amounts, FreeCapacity } from "./free-capacity.ts";
import { type Needs, type PodNeed, sum } from "./needs.ts";

/** Oldest Kubernetes the objects we make are tested for: native sidecars and StatefulSet volume retention. */
const oldestMinor = 29;
const rounding = 1e-9; // sums of tenths of a core

/**
 * Compares what a graph asks for with what a cluster has left, in sum. Where pods may run, which node takes which, and the
 * quotas of a namespace are Kubernetes' business: it says so within seconds after the start.
 *
 * @param where Options that lead a command to this cluster, each after a space
 * @param autoscales The cluster adds nodes on demand, so a lack of capacity is only a warning
 */
export function capacityChecks(needs: Needs, room: FreeCapacity, where = "", autoscales = false): Check[] {
  const mayGrow = (found: Check): Check =>
    autoscales && found.status === "fail"
      ? { ...found, status: "warn", fix: "The cluster's autoscaler must add nodes, or the deployment times out." }
      : found;
  return [
    versionCheck(room),
    permissionCheck(room),
    mayGrow(roomCheck(needs, room, where)),
    storageCheck(needs, room),
    ...attachmentChecks(needs, room).map(mayGrow),
    imageCheck(needs, room),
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

function roomCheck({ pods }: Needs, room: FreeCapacity, where: string): Check {
  const asked = { cpu: sum(pods.map(({ cpu }) => cpu)), memory: sum(pods.map(({ memory }) => memory)) };
  const fits = asked.cpu <= room.cpu + rounding && asked.memory <= room.memory && pods.length <= room.pods;
  const closed = room.closedNodes.map((node) => `; ${node}`).join("");
  const left = `${amountsText(room, Math.floor)}, ${room.pods} pods left on ${room.nodes} node(s)${closed}`;
  const needed = `${pods.length} pods with ${amountsText(asked, Math.ceil)}${fits ? "" : largestOf(pods, asked.memory > room.memory ? "memory" : "cpu")}`;
  const held = room.holders.map((one) => `${one.experiment} holds ${amountsText(one, Math.ceil)}`);
  const destroy = room.holders.map(({ experiment }) => `\`npx orrery destroy ${experiment}${where}\``).join(" or ");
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

/** The workload whose pods ask for most of what is scarce. */
function largestOf(pods: readonly PodNeed[], scarce: keyof Amounts): string {
  const [largest] = [...pods].sort((one, other) => other[scarce] - one[scarce]);
  return largest === undefined ? "" : `, up to ${amountsText(largest, Math.ceil)} for a pod of ${largest.workload}`;
}

function storageCheck({ volumes, storageClasses }: Needs, room: FreeCapacity): Check {
  const missing = storageClasses.filter(
    (name) => !room.storageClasses.some((one) => (name === "" ? one.isDefault : one.name === name)),
  );
  const known = room.storageClasses.map(({ name }) => name).join(", ") || "none";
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

/** A cloud attaches a limited number of volumes to a node, often fewer than the node can run pods. */
function attachmentChecks({ volumes, storageClasses }: Needs, room: FreeCapacity): Check[] {
  const used = room.storageClasses.filter(
    ({ name, isDefault }) => storageClasses.includes(name) || (isDefault && storageClasses.includes("")),
  );
  return used.flatMap(({ name, attachments }) => {
    if (attachments === undefined) return [];
    const found = `the nodes can attach ${attachments} more volumes of the StorageClass ${name}`;
    const fix = "Use fewer members or more nodes, or members without a volume.";
    return check("volume attachments", volumes.length <= attachments, found, `${volumes.length} volumes`, fix);
  });
}

/** Images of ours are loaded by `up` and `run`; those of registries are pulled. Neither stands in the way. */
function imageCheck({ images }: Needs, room: FreeCapacity): Check {
  const missing = images.filter((image) => !room.images.includes(image));
  const found = missing.length === 0 ? "all on the nodes" : `to be loaded or pulled: ${missing.join(", ")}`;
  const status = missing.length === 0 ? "ok" : "warn";
  const fix =
    missing.length === 0
      ? ""
      : "No action is needed if the nodes can reach the registry; `orrery up` loads locally built images.";
  return { name: "images", status, found, needed: `${images.length} images`, fix };
}

/** What is left is rounded down and what is needed up, so that "1.10 left, 1.10 needed" is never a refusal. */
type Rounding = (value: number) => number;

const amountsText = ({ cpu, memory }: Amounts, round: Rounding): string =>
  `${(round(Math.round(cpu * 1e6) / 1e4) / 100).toFixed(2)} CPU, ${mebibytes(memory, round)}`;

const mebibytes = (bytes: number, round: Rounding): string => `${round(bytes / 2 ** 20)} MiB`;
