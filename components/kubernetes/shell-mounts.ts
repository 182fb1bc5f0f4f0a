/** Chooses the volume mounts of the shell sidecar, through which a member's data can be read while the member is down. */
import { posix } from "node:path";
import type * as k8s from "@pulumi/kubernetes";
import { z } from "zod";

type PodSpec = k8s.types.input.core.v1.PodSpec;

/** Parses a list without its Pulumi outputs, whose values are not known when the pod is declared. */
const plainItems = <Item extends z.ZodType>(item: Item) =>
  z
    .array(z.unknown())
    .catch([])
    .transform((items) => items.flatMap((one) => item.safeParse(one).data ?? []));

const mountSchema = z.object({
  name: z.string(),
  mountPath: z.string(),
  subPath: z.string().exactOptional(),
});
type Mount = z.output<typeof mountSchema>;

const containersSchema = plainItems(
  z.object({ name: z.string(), restartPolicy: z.string().optional(), volumeMounts: plainItems(mountSchema) }),
);
const volumesSchema = plainItems(z.object({ name: z.string(), persistentVolumeClaim: z.unknown().optional() }));

/** The folder with a subfolder for each container whose mount paths are taken. */
const relocatedFolder = "/containers";
const reservedPaths = ["/bin", relocatedFolder];

/**
 * Returns the mounts of the persistent volumes and of `/tmp`, at the paths that the member's containers use. A mount that
 * would overlap a mount of an earlier container moves to `/containers/<container>/<path>`.
 */
export function shellMountsOf(pod: PodSpec): Mount[] {
  const sidecars = containersSchema.parse(pod.initContainers).filter(({ restartPolicy }) => restartPolicy === "Always");
  // A volume that the pod does not list comes from a claim template.
  const transient = volumesSchema.parse(pod.volumes).filter((volume) => volume.persistentVolumeClaim === undefined);
  const holdsData = ({ name, mountPath }: Mount) =>
    mountPath === "/tmp" || !transient.some((volume) => volume.name === name);

  const placed: Mount[] = [];
  for (const { name, volumeMounts } of [...containersSchema.parse(pod.containers), ...sidecars]) {
    const foreign = placed.filter((mount) => !includes(volumeMounts, mount));
    const taken = [...reservedPaths, ...foreign.map(({ mountPath }) => mountPath)];
    for (const mount of volumeMounts.filter((one) => holdsData(one) && !includes(placed, one))) {
      const isTaken = taken.some((path) => overlap(path, mount.mountPath));
      placed.push(isTaken ? { ...mount, mountPath: posix.join(relocatedFolder, name, mount.mountPath) } : mount);
    }
  }
  return placed;
}

const includes = (mounts: readonly Mount[], { name, mountPath, subPath }: Mount): boolean =>
  mounts.some((mount) => mount.name === name && mount.mountPath === mountPath && mount.subPath === subPath);

/** Nested paths overlap too, because the inner mount would create a folder in the outer volume and hide its content. */
function overlap(first: string, second: string): boolean {
  const contains = (outer: string, inner: string) => posix.join(inner, "/").startsWith(posix.join(outer, "/"));
  return contains(first, second) || contains(second, first);
}
