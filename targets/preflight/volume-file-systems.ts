import { type KubeConfig, StorageV1Api, type V1PersistentVolume, type V1StorageClass } from "@kubernetes/client-node";
import { dedicatedFileSystemKey, volumeProvisioner } from "../../components/kubernetes/labels.ts";
import { isOfNetwork } from "../../schema/network/member-pods.ts";
import { type Check, check } from "../../toolchain/doctor.ts";
import { coreApi, withClusterErrors } from "../kube-client.ts";

/** Matches the names of provisioners whose volumes are folders on a node or a file server. */
const folderProvisioners = /local-path|hostpath|\bnfs\b|\befs\b|azurefile|cephfs|filestore/;
const provisionedBy = "pv.kubernetes.io/provisioned-by";
const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class";

const name = "power faults";
const needed = "volumes with dedicated file systems";
const blockVolumesFix =
  "Use a cluster with block volumes, such as the embedded cluster or a cloud cluster, or remove the power faults.";

/** Returns the {@link powerFaultCheck} result for a target with folder volumes whose cluster is not running yet. */
export const folderVolumesCheck = (target: string): Check =>
  check(name, false, `volumes of ${target} are folders`, needed, blockVolumesFix);

/**
 * Checks that new member volumes get dedicated file systems. On a shared file system, a power fault would also affect
 * other volumes.
 *
 * @param storageClass Undefined for the cluster's default
 * @throws EnvironmentError if the cluster does not respond
 */
export async function powerFaultCheck(config: KubeConfig, storageClass: string | undefined): Promise<Check> {
  const classes = await withClusterErrors(config, () => config.makeApiClient(StorageV1Api).listStorageClass());
  const wanted = classes.items.find(({ metadata }) =>
    storageClass === undefined
      ? metadata?.annotations?.[defaultClassAnnotation] === "true"
      : metadata?.name === storageClass,
  );
  const problem = wanted === undefined ? undefined : problemOf(wanted);
  return check(name, problem === undefined, problem?.found ?? "volumes are file systems", needed, problem?.fix ?? "");
}

/**
 * Checks that the volumes of a deployed network have dedicated file systems.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function deployedVolumesCheck(config: KubeConfig, namespace: string): Promise<Check> {
  const [used, volumes] = await withClusterErrors(config, () =>
    Promise.all([volumesOfNetwork(config, namespace), coreApi(config).listPersistentVolume()]),
  );
  const hasFolder = volumes.items.filter(({ metadata }) => used.has(metadata?.name)).some(isFolder);
  const found = "the deployed network has folders as volumes, which cannot be converted";
  const fix = "Deploy the experiment under another name, or add --fresh, which deletes the network's data.";
  return check(name, !hasFolder, found, needed, fix);
}

/** Returns the names of the network's volumes. Their claims lack the network's label, so its pods identify them. */
async function volumesOfNetwork(config: KubeConfig, namespace: string): Promise<Set<string | undefined>> {
  const [claims, pods] = await Promise.all([
    coreApi(config).listNamespacedPersistentVolumeClaim({ namespace }),
    coreApi(config).listNamespacedPod({ namespace }),
  ]);
  const volumes = pods.items.filter(isOfNetwork).flatMap(({ spec }) => spec?.volumes ?? []);
  const mounted = new Set(volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []));
  const own = claims.items.filter(({ metadata }) => mounted.has(metadata?.name ?? ""));
  return new Set(own.map(({ spec }) => spec?.volumeName));
}

/** Returns true if a volume is known to be a folder. The fault agents verify other volumes before they act on them. */
function isFolder({ metadata, spec }: V1PersistentVolume): boolean {
  const { [provisionedBy]: by = "", [dedicatedFileSystemKey]: annotation } = metadata?.annotations ?? {};
  return (
    spec?.hostPath !== undefined ||
    spec?.nfs !== undefined ||
    folderProvisioners.test(by) ||
    (by === volumeProvisioner && annotation !== "true")
  );
}

function problemOf({ metadata, provisioner }: V1StorageClass): { found: string; fix: string } | undefined {
  const annotation = metadata?.annotations?.[dedicatedFileSystemKey];
  if (provisioner !== volumeProvisioner) {
    return folderProvisioners.test(provisioner)
      ? { found: `volumes of ${provisioner} are folders`, fix: blockVolumesFix }
      : undefined;
  }
  if (annotation === "true") return undefined;
  return annotation === undefined
    ? {
        found: "the cluster was started by an earlier version",
        fix: "Run `npx orrery local down` and then the same command again; all data is kept.",
      }
    : {
        found: annotation,
        fix: "Install e2fsprogs and util-linux, or load the kernel module loop; then run `npx orrery local down` and the same command again.",
      };
}
