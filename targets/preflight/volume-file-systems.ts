import { type KubeConfig, StorageV1Api, type V1PersistentVolume, type V1StorageClass } from "@kubernetes/client-node";
import { ownFileSystem, volumeProvisioner } from "../../components/kubernetes/labels.ts";
import { networkSelector } from "../../schema/network/member-pods.ts";
import { type Check, check } from "../../toolchain/doctor.ts";
import { answered, coreApi } from "../kube-client.ts";

/** Provisioners whose volumes are folders of a node or of a file server, in their own names. */
const folders = /local-path|hostpath|\bnfs\b|\befs\b|azurefile|cephfs|filestore/;
const provisionedBy = "pv.kubernetes.io/provisioned-by";
const usual = "storageclass.kubernetes.io/is-default-class";

const name = "power faults";
const needed = "volumes with dedicated file systems";
const blockVolumesFix =
  "Use a cluster with block volumes, such as the embedded cluster or a cloud cluster, or remove the power faults.";

/** The result of {@link powerCheck} for a cluster with folder volumes that does not run yet. */
export const folderVolumesCheck = (target: string): Check =>
  check(name, false, `volumes of ${target} are folders`, needed, blockVolumesFix);

/** The volumes that members have, or are to get. */
export interface MemberVolumes {
  readonly namespace: string;
  /** Absent for the cluster's default. */
  readonly storageClass: string | undefined;
}

/**
 * Checks that members' volumes have file systems of their own: a power failure would hit others, too, if they had not.
 *
 * @throws EnvironmentError when the cluster does not answer
 */
export async function powerCheck(config: KubeConfig, { namespace, storageClass }: MemberVolumes): Promise<Check> {
  return await answered(config, async () => {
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
      storageClass === undefined ? metadata?.annotations?.[usual] === "true" : metadata?.name === storageClass,
    );
    const problem = wanted === undefined ? undefined : problemOf(wanted);
    return check(name, problem === undefined, problem?.found ?? "volumes are file systems", needed, problem?.fix ?? "");
  });
}

/** The agents look at volumes of other kinds before they do anything to them. */
function isFolder({ metadata, spec }: V1PersistentVolume): boolean {
  const { [provisionedBy]: by = "", [ownFileSystem]: own } = metadata?.annotations ?? {};
  return (
    spec?.hostPath !== undefined ||
    spec?.nfs !== undefined ||
    folders.test(by) ||
    (by === volumeProvisioner && own !== "true")
  );
}

function problemOf({ metadata, provisioner }: V1StorageClass): { found: string; fix: string } | undefined {
  const own = metadata?.annotations?.[ownFileSystem];
  if (provisioner !== volumeProvisioner) {
    return folders.test(provisioner)
      ? { found: `volumes of ${provisioner} are folders`, fix: blockVolumesFix }
      : undefined;
  }
  if (own === "true") return undefined;
  return own === undefined
    ? {
        found: "the cluster was started by an earlier version",
        fix: "Run `npx orrery local down` and then the same command again; all data is kept.",
      }
    : {
        found: own,
        fix: "Install e2fsprogs and util-linux, or load the kernel module loop; then run `npx orrery local down` and the same command again.",
      };
}
