import { type KubeConfig, StorageV1Api, type V1PersistentVolume, type V1StorageClass } from "@kubernetes/client-node";
import { dedicatedFileSystemKey, volumeProvisioner } from "../../components/kubernetes/labels.ts";
import { networkSelector } from "../../schema/network/member-pods.ts";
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

/** The location of the existing or planned member volumes. */
export interface MemberVolumes {
  readonly namespace: string;
  /** The StorageClass, or undefined for the cluster's default. */
  readonly storageClass: string | undefined;
}

/**
 * Checks that member volumes have dedicated file systems. On a shared file system, a power fault would also affect
 * other volumes.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function powerFaultCheck(config: KubeConfig, { namespace, storageClass }: MemberVolumes): Promise<Check> {
  return await withClusterErrors(config, async () => {
    const [classes, claims, volumes] = await Promise.all([
      config.makeApiClient(StorageV1Api).listStorageClass(),
      coreApi(config).listNamespacedPersistentVolumeClaim({ namespace, labelSelector: networkSelector }),
      coreApi(config).listPersistentVolume(),
    ]);
    const used = new Set(claims.items.map(({ spec }) => spec?.volumeName));
    const old = volumes.items.filter(({ metadata }) => used.has(metadata?.name)).filter(isFolder);
    if (old.length > 0) {
      const found = `${old.length} existing member volumes are folders and cannot be converted`;
      const fix = "Deploy the experiment under another name, or destroy it first, which deletes its data.";
      return check(name, false, found, needed, fix);
    }
    const wanted = classes.items.find(({ metadata }) =>
      storageClass === undefined
        ? metadata?.annotations?.[defaultClassAnnotation] === "true"
        : metadata?.name === storageClass,
    );
    const problem = wanted === undefined ? undefined : problemOf(wanted);
    return check(name, problem === undefined, problem?.found ?? "volumes are file systems", needed, problem?.fix ?? "");
  });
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
