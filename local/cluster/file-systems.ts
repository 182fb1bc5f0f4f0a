import { dedicatedFileSystemKey } from "../../components/kubernetes/labels.ts";
import { messageOf } from "../../schema/errors.ts";
import { exec } from "../../toolchain/exec.ts";
import type { ClusterApi } from "./api.ts";
import { storageClassName } from "./config.ts";

/**
 * The programs that the volume provisioner needs to create loop-mounted file systems, with arguments for testing each.
 */
const probes = { "mkfs.ext4": ["-V"], losetup: ["--find"] } as const;

/**
 * Annotates the cluster's StorageClass with "true" if volumes can have dedicated file systems, or else with the reason
 * why they cannot.
 */
export async function annotateStorageClass(api: ClusterApi): Promise<void> {
  const problems = await Promise.all(
    Object.entries(probes).map(async ([program, args]) => {
      try {
        const { code, stderr } = await exec(program, args);
        return code === 0 ? [] : [`${program}: ${stderr.trim()}`];
      } catch (error) {
        return [messageOf(error)]; // The program is not installed.
      }
    }),
  );
  const annotations = { [dedicatedFileSystemKey]: problems.flat().join("; ") || "true" };
  await api.patch(`/apis/storage.k8s.io/v1/storageclasses/${storageClassName}`, { metadata: { annotations } });
}
